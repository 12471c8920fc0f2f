namespace Clarion.Tests.Integration.Proxy.Ingresses;

/// <summary>Tests the warning for a protected path whose requests go to an unprotected regular expression.</summary>
public sealed class ShadowedPathTests : AnnotationTest
{
    [Theory]
    [InlineData("/api/admin", "use-regex=true", true)]
    [InlineData("/api/a(.*)", "use-regex=true", true)]
    [InlineData("/api/admin(/|$)(.*)", "use-regex=true", false)]
    [InlineData("/api/(a|b)", "use-regex=true", false)]
    [InlineData("/admin", "use-regex=true", false)]
    [InlineData("/api/admin", "allowlist-source-range=192.0.2.2", false)]
    public void Protected_path_is_reported_if_its_text_selects_an_open_expression(
        string path, string apiAnnotation, bool isReported)
    {
        Put("a/api", "ImplementationSpecific /api(/|$)(.*) api", "rewrite-target=/$2", apiAnnotation);
        Put("a/admin", $"ImplementationSpecific {path} web", "allowlist-source-range=192.0.2.1");

        Assert.Equal(isReported ? 1 : 0, Cluster.GetProblems("a/admin").Count);
        if (isReported)
            AssertProblem("a/admin", "Ingress a/api, which has no access control");
    }

    [Theory]
    [InlineData("a/admin", "/api", true)]
    [InlineData("a/admin", "/api(/|$)(.*)", false)]
    [InlineData("b/admin", "/api(/|$)(.*)", true)]
    [InlineData("b/admin", "/api/users(/|$)(.*)", false)]
    public async Task Protected_expression_is_reported_if_an_open_prefix_receives_its_requests(
        string name, string path, bool isShadowed)
    {
        Cluster.ConfigureClass("nginx-compatible=true");
        Put("a/api", "Prefix /api/ api");
        Put(name, $"Prefix {path} web", "use-regex=true", "allowlist-source-range=192.0.2.1");

        Assert.Equal(isShadowed ? "a/api" : "403", await GetOutcomeAsync("http://shop.example/api/users"));
        Assert.Equal(isShadowed ? 1 : 0, Cluster.GetProblems(name).Count);
        if (isShadowed)
            AssertProblem(name, "Ingress a/api, which has no access control");
    }
}
