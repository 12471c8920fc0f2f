using Clarion.Output;
using Clarion.Testing.Clusters;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Commands;

/// <summary>Runs the commands in docs/operations/cli.md with the real executable and kubectl.</summary>
[NeedsTools]
public abstract class CommandLineDocumentTests(ServerFixture api) : IDisposable
{
    private const string PoolsYaml = """
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: documented, namespace: metallb-system}
        spec: {addresses: [198.51.100.0/30]}
        ---
        apiVersion: metallb.io/v1beta1
        kind: L2Advertisement
        metadata: {name: documented, namespace: metallb-system}
        """;

    private const string LegacyConfigMapYaml = """
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: config, namespace: metallb-system}
        data:
          config: |
            address-pools:
            - {name: old, protocol: layer2, addresses: [198.51.100.8/30]}
        """;

    private readonly string folder = Directory.CreateTempSubdirectory("clarion-document-").FullName;

    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : CommandLineDocumentTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture api) : CommandLineDocumentTests(api);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Every_documented_command_runs_as_written()
    {
        var server = await api.GetServerAsync();
        using var kubeconfig = TemporaryKubeconfig.Create(server);
        PrepareWorkingDirectory();
        await RunInShellAsync(kubeconfig, "kubectl create namespace metallb-system || true");
        await RunInShellAsync(kubeconfig, "kubectl apply -f pools.yaml -f config.yaml");
        try
        {
            var commands = await ReadCommandsAsync();
            Assert.NotEmpty(commands);
            foreach (var command in commands)
                await RunInShellAsync(kubeconfig, command);
        }
        finally
        {
            await RunInShellAsync(kubeconfig, "kubectl delete -f pools.yaml -f config.yaml --ignore-not-found");
            await RunInShellAsync(kubeconfig, "kubectl delete -f resources.yaml --ignore-not-found || true");
        }
    }

    public void Dispose()
    {
        Directory.Delete(folder, recursive: true);
        GC.SuppressFinalize(this);
    }

    /// <summary>
    /// Returns the lines of the <c>sh</c> code blocks. The other blocks need an image or a running pod.
    /// </summary>
    private static async Task<IReadOnlyList<string>> ReadCommandsAsync()
    {
        var commands = new List<string>();
        var isInShellBlock = false;
        var path = Path.Combine(LabFolder.Repository, "docs/operations/cli.md");
        foreach (var line in await File.ReadAllLinesAsync(path, Cancellation))
        {
            if (line.StartsWith("```", StringComparison.Ordinal))
                isInShellBlock = line == "```sh";
            else if (isInShellBlock)
                commands.Add(line);
        }

        return commands;
    }

    private void PrepareWorkingDirectory()
    {
        Directory.CreateDirectory(Path.Combine(folder, "bin"));
        File.CreateSymbolicLink(Path.Combine(folder, "bin", "clarion"), SourceTree.Program);
        File.CreateSymbolicLink(Path.Combine(folder, "bin", "kubectl-clarion"), SourceTree.Program);
        File.CreateSymbolicLink(Path.Combine(folder, "bin", "kubectl"), TestTools.GetPath("kubectl"));
        File.WriteAllText(Path.Combine(folder, "pools.yaml"), PoolsYaml);
        File.WriteAllText(Path.Combine(folder, "config.yaml"), LegacyConfigMapYaml);
    }

    /// <summary>
    /// Runs a command in bash. Exit code 1 from <c>clarion</c> is expected, because no component runs in this cluster.
    /// Any other failure fails the test.
    /// </summary>
    private async Task RunInShellAsync(TemporaryKubeconfig kubeconfig, string command)
    {
        var line = $"""
            set -o pipefail; export PATH={folder}/bin:$PATH KUBECONFIG={kubeconfig.Path} HOME={folder}
            cd {folder}; {command}
            """;
        var result = await new Command("bash", ["-c", line]).RunAsync(Cancellation);
        Assert.True(result.ExitCode is 0 or 1, $"{command}\n{result.Output}\n{result.Error}");
        Assert.True(result.ExitCode == 0 || command.StartsWith("clarion ", StringComparison.Ordinal),
            $"{command}\n{result.Output}\n{result.Error}");
    }
}
