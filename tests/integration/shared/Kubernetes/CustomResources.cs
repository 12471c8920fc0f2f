using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Clarion.Kubernetes.Yaml;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Kubernetes;

/// <summary>Installs the CRDs from the deployment manifests into a test API server.</summary>
internal static class CustomResources
{
    private const string Path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static readonly TimeSpan InstallTimeout = TimeSpan.FromSeconds(60);
    private static readonly ConcurrentDictionary<LocalApiServer, Lazy<Task>> InstallTasks = new();

    /// <summary>Installs all CRDs once per API server and waits until they are served.</summary>
    public static Task InstallAsync(LocalApiServer server) =>
        InstallTasks.GetOrAdd(
            server, key => new Lazy<Task>(() => InstallAsync(key, GetNames(), CancellationToken.None)))
            .Value;

    /// <summary>Returns the names of all CRDs, for example <c>bgppeers.metallb.io</c>.</summary>
    public static string[] GetNames() => [.. ReadDocuments().Select(GetName)];

    /// <summary>Installs the named CRDs and waits until they are served.</summary>
    public static async Task InstallAsync(
        LocalApiServer server, IReadOnlyCollection<string> names, CancellationToken cancellationToken)
    {
        foreach (var document in ReadDocuments().Where(document => names.Contains(GetName(document))))
            await CreateAsync(server, document.ToJsonString(), cancellationToken);
        await Eventually.WaitUntilAsync("the CRDs are served", InstallTimeout, async pollToken =>
        {
            var list =
                JsonNode.Parse(await server.SendAsync(HttpMethod.Get, Path, null, pollToken))!["items"]!.AsArray();
            return list.Count(item => names.Contains(GetName(item!)) && IsServed(item!)) == names.Count;
        }, cancellationToken);
    }

    private static async Task CreateAsync(LocalApiServer server, string json, CancellationToken cancellationToken)
    {
        try
        {
            await server.SendAsync(HttpMethod.Post, Path, json, cancellationToken);
        }
        catch (HttpRequestException exception) when (exception.Message.Contains(" 409 ", StringComparison.Ordinal))
        {
            // Another test class has already created the CRD.
        }
    }

    private static string GetName(JsonNode document) => document["metadata"]!["name"]!.GetValue<string>();

    private static bool IsServed(JsonNode document) => document["status"]?["conditions"]?.AsArray().Any(condition =>
        condition!["type"]!.GetValue<string>() == "Established"
        && condition["status"]!.GetValue<string>() == "True") ?? false;

    private static IEnumerable<JsonNode> ReadDocuments()
    {
        var text = File.ReadAllText(System.IO.Path.Combine(SourceTree.Root, "deploy", "chart", "clarion-crds.yaml"));
        foreach (var part in text.Split("\n---\n"))
        {
            if (YamlText.TryParse(part, out var node, out _) && node is not null)
                yield return node;
        }
    }
}
