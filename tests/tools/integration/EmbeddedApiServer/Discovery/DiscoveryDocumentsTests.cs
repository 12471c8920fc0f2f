using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Discovery;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Discovery;

public sealed class DiscoveryDocumentsTests
{
    [Theory]
    [InlineData("/api", "APIVersions")]
    [InlineData("/apis", "APIGroupList")]
    [InlineData("/apis/metallb.io", "APIGroup")]
    [InlineData("/api/v1", "APIResourceList")]
    [InlineData("/apis/metallb.io/v1beta1", "APIResourceList")]
    [InlineData("/apis/metallb.io/v1beta2/", "APIResourceList")]
    public void Each_group_and_version_has_a_discovery_document(string path, string kind)
    {
        var document = DiscoveryDocuments.Find(path)!;
        Assert.Equal("application/json", document.ContentType);
        Assert.Equal(kind, (string?)Read(document)["kind"]);
    }

    [Fact]
    public void Resource_list_includes_subresources()
    {
        var names = Read(DiscoveryDocuments.Find("/api/v1")!)["resources"]!.AsArray()
            .Select(resource => (string)resource!["name"]!);
        Assert.Equal(
            [
                "configmaps", "events", "namespaces", "namespaces/finalize", "namespaces/status",
                "nodes", "nodes/status", "pods", "pods/status", "secrets",
                "serviceaccounts", "serviceaccounts/token", "services", "services/status",
            ],
            names.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Version_document_reports_the_emulated_Kubernetes_version()
    {
        var version = Read(DiscoveryDocuments.Find("/version")!);
        Assert.Equal(("1", "36"), ((string?)version["major"], (string?)version["minor"]));
        Assert.StartsWith("v1.36.", (string?)version["gitVersion"]);
    }

    [Theory]
    [InlineData("/apis/foo.io")]
    [InlineData("/apis/metallb.io/v1")]
    [InlineData("/api/v2")]
    [InlineData("/")]
    public void Unknown_path_has_no_discovery_document(string path) => Assert.Null(DiscoveryDocuments.Find(path));

    private static JsonNode Read(DiscoveryDocument document) => JsonNode.Parse(document.Body)!;
}
