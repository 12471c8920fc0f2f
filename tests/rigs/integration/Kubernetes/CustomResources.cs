using System.Text.Json.Nodes;
using Clarion.Kubernetes.Yaml;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Kubernetes;

/// <summary>Installs the CRDs from the deployment manifests into a test API server.</summary>
internal static class CustomResources
{
    private const string CrdsPath = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

    /// <summary>Installs all CRDs and waits until they are served.</summary>
    /// <param name="change">Changes each CRD before it is installed, or null.</param>
    public static Task InstallAsync(LocalApiServer server, Action<JsonNode>? change = null)
    {
        var documents = ReadDocuments().ToList();
        if (change is not null)
            documents.ForEach(change);
        return CreateAsync(server, documents, CancellationToken.None);
    }

    /// <summary>Returns the names of all CRDs, for example <c>bgppeers.metallb.io</c>.</summary>
    public static string[] GetNames() => [.. ReadDocuments().Select(GetName)];

    /// <summary>Installs the named CRDs and waits until they are served.</summary>
    public static Task InstallAsync(
        LocalApiServer server, IReadOnlyCollection<string> names, CancellationToken cancellationToken) =>
        CreateAsync(server, ReadDocuments().Where(document => names.Contains(GetName(document))), cancellationToken);

    private static async Task CreateAsync(
        LocalApiServer server, IEnumerable<JsonNode> documents, CancellationToken cancellationToken) =>
        await Task.WhenAll(documents.Select(
            document => server.SendAsync(HttpMethod.Post, CrdsPath, document.ToJsonString(), cancellationToken)));

    private static string GetName(JsonNode document) => document["metadata"]!["name"]!.GetValue<string>();

    /// <summary>Reads the manifests of all CRDs.</summary>
    public static IEnumerable<JsonNode> ReadDocuments()
    {
        var text = File.ReadAllText(Path.Combine(SourceTree.Root, "deploy", "chart", "clarion-crds.yaml"));
        foreach (var part in text.Split("\n---\n"))
        {
            if (YamlText.TryParse(part, out var node, out _) && node is not null)
                yield return node;
        }
    }
}
