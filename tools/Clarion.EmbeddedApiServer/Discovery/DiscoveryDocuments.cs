using System.Text;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;

namespace Clarion.EmbeddedApiServer.Discovery;

/// <summary>A precomputed response to a discovery or OpenAPI request.</summary>
internal sealed record DiscoveryDocument(string ContentType, byte[] Body);

/// <summary>
/// Provides the API discovery documents (<c>/api</c>, <c>/apis</c> and the paths below them) and <c>/version</c>.
/// </summary>
internal static class DiscoveryDocuments
{
    /// <summary>The Kubernetes version that the embedded API server imitates.</summary>
    public const string KubernetesVersion = $"v1.{MinorVersion}.3";

    private const string MinorVersion = "36";

    private const string JsonContentType = "application/json";

    private static readonly Dictionary<string, DiscoveryDocument> DocumentsByPath = CreateDocuments();

    /// <summary>
    /// Returns the document for a request path without its query string, or <c>null</c> if there is none.
    /// </summary>
    public static DiscoveryDocument? Find(string path) => DocumentsByPath.GetValueOrDefault(path.TrimEnd('/'));

    private static Dictionary<string, DiscoveryDocument> CreateDocuments()
    {
        var documents = new Dictionary<string, JsonObject>(StringComparer.Ordinal)
        {
            ["/api"] = CreateCoreVersions(),
            ["/apis"] = CreateGroupList(),
            ["/version"] = CreateVersionInfo(),
        };
        foreach (var group in ServedKinds.All.Select(kind => kind.Group).Where(group => group.Length > 0).Distinct())
            documents[$"/apis/{group}"] = CreateGroup(group, includeTypeMeta: true);
        foreach (var version in ServedKinds.All.GroupBy(kind => kind.RootPath))
            documents[version.Key] = CreateResourceList(version.First().ApiVersion, version);
        return documents.ToDictionary(
            document => document.Key,
            document =>
                new DiscoveryDocument(JsonContentType, Encoding.UTF8.GetBytes(document.Value.ToJsonString() + "\n")));
    }

    private static JsonObject CreateCoreVersions() => new()
    {
        ["kind"] = "APIVersions",
        ["versions"] = new JsonArray("v1"),
        ["serverAddressByClientCIDRs"] = new JsonArray(),
    };

    private static JsonObject CreateGroupList() => new()
    {
        ["kind"] = "APIGroupList",
        ["apiVersion"] = "v1",
        ["groups"] = new JsonArray([.. ServedKinds.All.Select(kind => kind.Group).Where(group => group.Length > 0)
            .Distinct().Select(group => CreateGroup(group, includeTypeMeta: false))]),
    };

    /// <summary>
    /// Creates an APIGroup, either as a standalone document or as an item of the group list. Versions are in order of
    /// preference: v1, v1beta2, v1beta1.
    /// </summary>
    private static JsonObject CreateGroup(string group, bool includeTypeMeta)
    {
        var versions = ServedKinds.All.Where(kind => kind.Group == group).Select(kind => kind.Version).Distinct()
            .OrderBy(version => version.Contains("beta", StringComparison.Ordinal))
            .ThenByDescending(version => version, StringComparer.Ordinal)
            .Select(version => new JsonObject
            {
                ["groupVersion"] = $"{group}/{version}", ["version"] = version,
            }).ToList();
        var document = includeTypeMeta ? new JsonObject { ["kind"] = "APIGroup", ["apiVersion"] = "v1" } : [];
        document["name"] = group;
        document["versions"] = new JsonArray([.. versions]);
        document["preferredVersion"] = versions[0].DeepClone();
        return document;
    }

    private static JsonObject CreateResourceList(string apiVersion, IEnumerable<ServedKind> kinds) => new()
    {
        ["kind"] = "APIResourceList",
        ["apiVersion"] = "v1",
        ["groupVersion"] = apiVersion,
        ["resources"] = new JsonArray([.. kinds.SelectMany(kind =>
            kind.Subresources.Select(subresource => CreateSubresource(kind, subresource)).Prepend(
                CreateResource(kind)))]),
    };

    private static JsonObject CreateVersionInfo() => JsonNode.Parse($$"""
        {"major":"1","minor":"{{MinorVersion}}","gitVersion":"{{KubernetesVersion}}+clarion-lab","gitCommit":"",
         "gitTreeState":"clean","buildDate":"1970-01-01T00:00:00Z","goVersion":"","compiler":"",
         "platform":"linux/amd64"}
        """)!.AsObject();

    private static JsonObject CreateResource(ServedKind kind)
    {
        var resource = new JsonObject
        {
            ["name"] = kind.Plural,
            ["singularName"] = kind.Kind.ToLowerInvariant(),
            ["namespaced"] = kind.IsNamespaced,
            ["kind"] = kind.Kind,
            ["verbs"] = kind.Verbs.ToJson(),
        };
        if (kind.ShortNames.Count > 0)
            resource["shortNames"] = kind.ShortNames.ToJson();
        if (kind.Categories.Count > 0)
            resource["categories"] = kind.Categories.ToJson();
        return resource;
    }

    private static JsonObject CreateSubresource(ServedKind kind, ServedSubresource subresource)
    {
        var resource = new JsonObject
        {
            ["name"] = $"{kind.Plural}/{subresource.Name}",
            ["singularName"] = "",
            ["namespaced"] = kind.IsNamespaced,
            ["kind"] = subresource.ResponseKind?.Kind ?? kind.Kind,
            ["verbs"] = subresource.Verbs.ToJson(),
        };
        if (subresource.ResponseKind is var (group, version, _))
        {
            resource["group"] = group;
            resource["version"] = version;
        }
        return resource;
    }
}
