using System.Text.Json.Nodes;
using Clarion.Output;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>Tests deploy/install with a real registry and a real API server that has no kubelet.</summary>
[NeedsTools]
public sealed class InstallCommandTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("clarion-install-");
    private readonly Dictionary<string, string> environment = [];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("", "Use --registry REPOSITORY, --kind CLUSTER or --k3s.")]
    [InlineData("--registry", "Option --registry requires a value.")]
    [InlineData("--registry registry.example/clarion:1", "Invalid repository 'registry.example/clarion:1'.")]
    [InlineData("--kind kind --k3s", "Options --kind and --k3s cannot be combined.")]
    [InlineData("--k3s --insecure-registry", "Option --insecure-registry has no effect with --k3s.")]
    [InlineData("--k3s --archive missing.tar", "Archive 'missing.tar' not found.")]
    public async Task Install_rejects_invalid_arguments(string arguments, string message)
    {
        var result = await CreateShellCommand($"deploy/install {arguments}").RunAsync(Cancellation);

        Assert.Equal(2, result.ExitCode);
        Assert.Contains(message, result.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("needs", "kube-apiserver")]
    public async Task Install_pushes_the_image_and_a_second_run_upgrades_it_keeping_the_values_without_a_file()
    {
        TestTools.RequirePrograms("skopeo");
        await using var server = await StartClusterAsync();
        var host = $"127.0.0.1:{FreePorts.Take(1)[0]}";
        await using var registry = await StartRegistryAsync(host);
        var archive = Path.Combine(folder.FullName, "image.tar");
        var installCommand = $"deploy/install --registry {host}/clarion --insecure-registry --archive {archive} "
            + "--namespace balancer --no-wait";

        await SampleImage.BuildAsync("/usr/bin/true", archive, Cancellation);
        await RunAsync($"{installCommand} --set controller.replicas=3");
        var firstImage = await AssertWorkloadsUseArchiveAsync(archive);
        Assert.StartsWith($"{host}/clarion:", firstImage, StringComparison.Ordinal);
        var ns = JsonNode.Parse(await RunAsync("kubectl get namespace balancer -o json"))!;
        Assert.Equal("privileged", (string?)ns["metadata"]!["labels"]!["pod-security.kubernetes.io/enforce"]);

        Assert.Contains(
            "singleNode: true", await RunAsync("helm get values -n balancer clarion"), StringComparison.Ordinal);

        await SampleImage.BuildAsync("/usr/bin/false", archive, Cancellation);
        await RunAsync(installCommand);
        Assert.NotEqual(firstImage, await AssertWorkloadsUseArchiveAsync(archive));
        const string GetReplicas = "kubectl get -n balancer deployment/controller -o jsonpath={.spec.replicas}";
        Assert.Equal("3", await RunAsync(GetReplicas));

        await RunAsync($"echo 'addresses: [192.0.2.0/28]' >{folder}/values.yaml");
        await RunAsync($"{installCommand} --values {folder}/values.yaml");
        Assert.Equal("1", await RunAsync(GetReplicas));
    }

    public void Dispose() => folder.Delete(recursive: true);

    /// <summary>
    /// Checks that the workloads use one image that matches the archive, and returns the image reference.
    /// </summary>
    private async Task<string> AssertWorkloadsUseArchiveAsync(string archive)
    {
        var images = await RunAsync(
            "kubectl get -n balancer deployment/controller daemonset/speaker "
            + "-o 'jsonpath={.items[*].spec.template.spec.containers[*].image}'");
        var image = Assert.Single(images.Split(' ').Distinct());
        Assert.Equal(
            await RunAsync($"skopeo inspect --raw oci-archive:{archive}"),
            await RunAsync($"skopeo inspect --raw --tls-verify=false docker://{image}"));
        return image;
    }

    private async Task<LocalApiServer> StartClusterAsync()
    {
        environment["PATH"] = TestTools.GetSearchPath("kubectl", "helm");
        var server = await LocalApiServer.StartAsync();
        environment["KUBECONFIG"] = Path.Combine(folder.FullName, "kubeconfig");
        environment["KUBECACHEDIR"] = Path.Combine(folder.FullName, "cache");
        await File.WriteAllTextAsync(environment["KUBECONFIG"], LocalKubeconfig.Create(server), Cancellation);
        var node = $$"""
            {"metadata": {"name": "node",
              "labels": {"kubernetes.io/os": "linux", "kubernetes.io/arch": "{{SampleImage.Architecture}}"} } }
            """;
        await server.SendAsync(HttpMethod.Post, "/api/v1/nodes", node, Cancellation);
        return server;
    }

    private async Task<RunningCommand> StartRegistryAsync(string host)
    {
        var configuration = Path.Combine(folder.FullName, "registry.yaml");
        await File.WriteAllTextAsync(configuration, $"""
            version: 0.1
            http:
              addr: {host}
            storage:
              filesystem:
                rootdirectory: {folder.FullName}/registry
            """, Cancellation);
        var registry = new Command("docker-registry", "serve", configuration).Start();
        await Eventually.WaitUntilAsync(
            "the registry is listening", TimeSpan.FromSeconds(60), _ => Task.FromResult(registry.Error),
            log => log.Contains("listening on", StringComparison.Ordinal), Cancellation);
        return registry;
    }

    private Task<string> RunAsync(string commandLine) => CreateShellCommand(commandLine).RunOrThrowAsync(Cancellation);

    private Command CreateShellCommand(string commandLine) => Command.Bash(commandLine) with
    {
        WorkingDirectory = SourceTree.Root,
        Environment = environment,
        TimeLimit = TimeSpan.FromMinutes(3),
    };
}
