using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Conformance.Wire;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Conformance.Discovery;

public abstract class DiscoveryTests(ServerFixture server) : ConformanceTest(server)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture server) : DiscoveryTests(server);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture server) : DiscoveryTests(server);

    [Fact]
    public async Task Discovery_lists_versions_groups_and_kinds()
    {
        var versions = (await Api.GetAsync("/api")).AssertStatus(200);
        Assert.Equal(("APIVersions", """["v1"]"""), (versions.GetText("kind"), versions.GetText("versions")));
        var groups = (await Api.GetAsync("/apis")).AssertStatus(200);
        Assert.Equal("APIGroupList", groups.GetText("kind"));
        Assert.Contains(groups.Body["groups"]!.AsArray(), group => group.GetText("name") == "metallb.io");
        var kinds = (await Api.GetAsync("/apis/metallb.io/v1beta1")).AssertStatus(200);
        Assert.Equal(("APIResourceList", "metallb.io/v1beta1"), (kinds.GetText("kind"), kinds.GetText("groupVersion")));
        Assert.Contains(kinds.Body["resources"]!.AsArray(), kind => kind.GetText("name") == "ipaddresspools/status");
        var core = (await Api.GetAsync("/api/v1")).AssertStatus(200);
        Assert.Contains(core.Body["resources"]!.AsArray(), kind => kind.GetText("name") == "services");
        var group = (await Api.GetAsync("/apis/metallb.io")).AssertStatus(200);
        Assert.Equal(("APIGroup", "v1beta2"), (group.GetText("kind"), group.GetText("preferredVersion", "version")));
    }

    [Fact]
    public async Task OpenAPI_documents_have_the_paths_and_schemas_that_kubectl_needs()
    {
        foreach (var (version, path, schemaKind) in ((string, string, string)[])[
            ("apis/metallb.io/v1beta1", "/apis/metallb.io/v1beta1/namespaces/{namespace}/ipaddresspools/{name}",
                "IPAddressPool"),
            ("api/v1", "/api/v1/namespaces/{namespace}/services/{name}", "Service")])
        {
            var document = await WaitForOpenApiDocumentAsync(version, path);
            var patch = document.Body["paths"]![path]!["patch"]!;
            Assert.Equal(schemaKind, patch.GetText("x-kubernetes-group-version-kind", "kind"));
            Assert.Contains(
                patch["parameters"]!.AsArray(), parameter => parameter.GetText("name") == "fieldValidation");
            Assert.Contains(
                document.Body["components"]!["schemas"]!.AsObject(),
                schema => schema.Value.GetText("x-kubernetes-group-version-kind", "0", "kind") == schemaKind);
        }
    }

    [Fact]
    public async Task Version_endpoint_returns_the_Kubernetes_version()
    {
        var version = (await Api.GetAsync("/version")).AssertStatus(200);
        Assert.StartsWith("v1.", version.GetText("gitVersion"), StringComparison.Ordinal);
        Assert.Equal("1", version.GetText("major"));
    }

    [Fact]
    public async Task Unknown_resource_returns_NotFound()
    {
        var response = (await Api.GetAsync("/api/v1/foos")).AssertFailure(404, "NotFound");
        Assert.Equal("the server could not find the requested resource", response.GetText("message"));
        Assert.Equal("{}", response.GetText("details"));
    }

    [Fact]
    public async Task Unknown_API_group_returns_a_plain_text_404()
    {
        var response = (await Api.GetAsync("/apis/foo.io/v1")).AssertStatus(404);
        Assert.Equal("404 page not found\n", response.Text);
        Assert.StartsWith("text/plain", response.ContentType, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Invalid_token_returns_Unauthorized()
    {
        var response = (await Api.GetAsync(ConfigMaps, RawApi.Json, ("Authorization", "Bearer wrong")))
            .AssertFailure(401, "Unauthorized");
        Assert.Equal("Unauthorized", response.GetText("message"));
    }

    [Fact]
    public async Task Self_subject_reviews_identify_and_allow_an_administrator()
    {
        var accessReview = (await Api.PostAsync(
            "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
            """
            {"apiVersion":"authorization.k8s.io/v1","kind":"SelfSubjectAccessReview",
             "spec":{"resourceAttributes":{"verb":"create","resource":"services"}}}
            """)).AssertStatus(201);
        Assert.Equal("true", accessReview.GetText("status", "allowed"));
        var selfReview = (await Api.PostAsync(
            "/apis/authentication.k8s.io/v1/selfsubjectreviews",
            """{"apiVersion":"authentication.k8s.io/v1","kind":"SelfSubjectReview"}""")).AssertStatus(201);
        Assert.Contains("system:masters", selfReview.GetText("status", "userInfo", "groups"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Impersonated_request_has_the_permissions_of_the_impersonated_user()
    {
        var forbidden = (await Api.GetAsync(ConfigMaps, RawApi.Json, ("Impersonate-User", "bob")))
            .AssertFailure(403, "Forbidden");
        Assert.Equal(
            $"configmaps is forbidden: User \"bob\" cannot list resource \"configmaps\" in API group \"\" "
            + $"in the namespace \"{Namespace}\"",
            forbidden.GetText("message"));
        (await Api.GetAsync("/apis", RawApi.Json, ("Impersonate-User", "bob"))).AssertStatus(200);
        (await Api.GetAsync(
            ConfigMaps, RawApi.Json, ("Impersonate-User", "bob"), ("Impersonate-Group", "system:masters")))
                .AssertStatus(200);
    }

    [Fact]
    public async Task Path_below_the_status_subresource_returns_404() =>
        (await Api.GetAsync($"/api/v1/namespaces/{Namespace}/status/x")).AssertStatus(404);

    [Fact]
    public async Task Put_on_a_collection_returns_MethodNotAllowed()
    {
        var response = (await Api.PutAsync(ConfigMaps, "{}")).AssertFailure(405, "MethodNotAllowed");
        Assert.Equal("the server does not allow this method on the requested resource", response.GetText("message"));
    }

    /// <summary>
    /// Waits until the OpenAPI index links to a document that has a path. The API server adds CRDs to the documents
    /// asynchronously. The link contains the document's hash, so it becomes a redirect whenever the document changes.
    /// </summary>
    private Task<RawResponse> WaitForOpenApiDocumentAsync(string version, string path) => Eventually.WaitUntilAsync(
        $"the OpenAPI document of {version} has the path {path}",
        TimeSpan.FromSeconds(60),
        async _ =>
        {
            var index = (await Api.GetAsync("/openapi/v3")).AssertStatus(200);
            return (await Api.GetAsync(index.GetText("paths", version, "serverRelativeURL")!)).AssertStatus(200);
        },
        document => document.Body["paths"]![path] is not null,
        TestContext.Current.CancellationToken);
}
