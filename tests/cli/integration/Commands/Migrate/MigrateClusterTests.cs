using System.Text.Json.Nodes;
using Clarion.CommandLine;
using Clarion.Kubernetes.Yaml;
using Clarion.Output;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Commands.Migrate;

public abstract class MigrateClusterTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : MigrateClusterTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture api) : MigrateClusterTests(api);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Migrate_command_converts_the_cluster_ConfigMap_to_objects_that_the_API_server_accepts()
    {
        var server = await api.GetServerAsync();
        var ns = await api.CreateNamespaceAsync(Cancellation);
        using var kubeconfig = TemporaryKubeconfig.Create(server);
        await server.SendAsync(
            HttpMethod.Post, $"/api/v1/namespaces/{ns}/configmaps", await ReadExampleConfigMapAsync(ns), Cancellation);

        var run = await CliRun.RunAsync(["migrate", "--clarion-namespace", ns, "--kubeconfig", kubeconfig.Path]);

        // The exit code also depends on the Services that other tests have created on this server.
        Assert.NotEqual(ExitCode.Unreachable, run.ExitCode);
        var documents = YamlText.ParseAll(run.Output, out var error);
        Assert.Null(error);
        var kinds = new List<string>();
        foreach (var item in documents.Select(document => document.Root).OfType<JsonObject>())
        {
            var path = $"{GetCollectionPath(item)}?fieldValidation=Strict";
            await server.SendAsync(HttpMethod.Post, path, item.ToJsonString(), Cancellation);
            kinds.Add((string)item["kind"]!);
        }

        Assert.Equal(
            ["BFDProfile", "Community", "BGPPeer", "Secret", "BGPPeer", "BGPPeer", "IPAddressPool", "BGPAdvertisement",
                "BGPAdvertisement", "IPAddressPool", "BGPAdvertisement", "IPAddressPool", "L2Advertisement"],
            kinds);
    }

    [Fact]
    public async Task Migrate_command_treats_missing_CRDs_and_a_missing_ConfigMap_as_normal()
    {
        var ns = await api.CreateNamespaceAsync(Cancellation);
        using var kubeconfig = TemporaryKubeconfig.Create(await api.GetServerAsync());

        var run = await CliRun.RunAsync(["migrate", "--clarion-namespace", ns, "--kubeconfig", kubeconfig.Path]);

        Assert.NotEqual(ExitCode.Unreachable, run.ExitCode);
        Assert.DoesNotContain("Cannot list", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("API discovery", run.Error, StringComparison.Ordinal);
    }

    private static async Task<string> ReadExampleConfigMapAsync(string ns)
    {
        var text = await File.ReadAllTextAsync(Examples.GetPath("everything.yaml"), Cancellation);
        Assert.True(YamlText.TryParse(text, out var configMap, out _));
        configMap!["metadata"]!["namespace"] = ns;
        return configMap.ToJsonString();
    }

    private static string GetCollectionPath(JsonObject item)
    {
        var version = (string)item["apiVersion"]!;
        var kind = (string)item["kind"]!;
        var plural = kind == "Community" ? "communities" : kind.ToLowerInvariant() + "s";
        var root = version == "v1" ? "/api/v1" : $"/apis/{version}";
        return $"{root}/namespaces/{item["metadata"]!["namespace"]}/{plural}";
    }
}
