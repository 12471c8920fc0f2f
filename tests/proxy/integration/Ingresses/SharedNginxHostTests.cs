using static Clarion.Tests.Integration.Proxy.Ingresses.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Ingresses;

/// <summary>Tests that isolating the namespaces of a host neither loses a login nor lets a guest take a path.</summary>
public sealed class SharedNginxHostTests : AnnotationTest
{
    private const string Shop = "http://shop.example/";
    private const string Private = "allowlist-source-range=192.0.2.1";
    private const string UseRegex = "use-regex=true";

    public SharedNginxHostTests() => Cluster.ConfigureClass("nginx-compatible=true");

    [Fact]
    public async Task Protected_path_stays_closed_if_only_another_namespace_makes_it_an_expression()
    {
        PutSite();
        Put("a/admin", "Prefix /admin web", Private);
        Put("a/staff", "Prefix /(staff|root) web", Private);
        await AssertOutcomesAsync($"{Shop}admin.php -> a/web");

        Put("b/blog", "Prefix /blog web", UseRegex);

        await AssertOutcomesAsync(
            $"{Shop}admin.php -> 400", $"{Shop}staff -> 400", $"{Shop}/staff -> 400", $"{Shop}admin -> 403",
            $"{Shop}cart -> a/web", $"{Shop}blog -> b/web");
    }

    [Theory]
    [InlineData("/api", "/api/", "api/users")]
    [InlineData("/api/", "/api", "api-keys")]
    public async Task Protected_prefix_stays_closed_if_only_an_expression_distinguishes_it_from_an_open_prefix(
        string openPrefix, string protectedPrefix, string target)
    {
        PutSite();
        Put("a/older", $"Prefix {openPrefix} web");
        Put("a/staff", $"Prefix {protectedPrefix} web", Private);
        await AssertOutcomesAsync($"{Shop}{target} -> a/web");

        Put("b/blog", "Prefix /blog web", UseRegex);

        await AssertOutcomesAsync($"{Shop}{target} -> 400", $"{Shop}cart -> a/web", $"{Shop}blog -> b/web");
    }

    [Fact]
    public async Task Protected_prefix_that_has_lost_a_conflict_does_not_remove_the_redirect_of_the_open_prefix()
    {
        Put("a/older", "Prefix /api/ web");
        Put("a/staff", "Prefix /api web", Private);
        var redirect = await GetOutcomeAsync($"{Shop}api");
        Assert.StartsWith("301", redirect, StringComparison.Ordinal);

        Put("b/blog", "Prefix /blog web", UseRegex);

        await AssertOutcomesAsync($"{Shop}api -> {redirect}", $"{Shop}api/users -> a/web");
    }

    [Theory]
    [InlineData("nginx")]
    [InlineData("clarion")]
    public async Task Guest_cannot_remove_the_redirect_of_a_prefix_with_any_form_of_the_same_path(string guestClass)
    {
        Cluster.ShareHosts("serve-nginx-class=true");
        PutInClass("nginx", "a/older", "Prefix /api/ web");
        PutInClass("nginx", "a/staff", "Prefix /api web", Private);
        var redirect = await GetOutcomeAsync($"{Shop}api");
        Assert.StartsWith("301", redirect, StringComparison.Ordinal);

        var guests =
            from type in new[] { "Exact", "Prefix", "ImplementationSpecific" }
            from path in new[] { "/api", "/api/" }
            from annotation in new[] { "use-regex=false", UseRegex }
            select (Path: $"{type} {path} web", Annotation: annotation);
        foreach (var guest in guests)
        {
            PutInClass(guestClass, "b/guest", guest.Path, guest.Annotation);
            Assert.Equal((guest, redirect), (guest, await GetOutcomeAsync($"{Shop}api")));
        }

        void PutInClass(string className, string name, string path, params string[] annotations) => Cluster.PutIngress(
            name, $"ingressClassName: {className}, rules: [{Rule("shop.example", path)}]", Nginx(annotations));
    }

    [Fact]
    public async Task Canary_does_not_join_a_protected_prefix_that_has_lost_a_conflict()
    {
        Put("a/older", "Prefix /api web");
        Put("a/staff", "Prefix /api/ web", "allowlist-source-range=127.0.0.0/8");
        Put("a/canary", "Prefix /api api", "canary=true", "canary-by-header=Canary");
        Put("b/blog", "Prefix /blog web", UseRegex);

        Assert.Equal("a/web", await GetOutcomeAsync($"{Shop}api", request => request.Headers.Add("Canary", "always")));
        AssertProblem("a/canary", "is not served");
    }

    [Fact]
    public async Task Younger_exact_path_does_not_open_a_protected_prefix_that_has_lost_a_conflict()
    {
        Put("a/first", "Prefix /api web");
        Put("a/second", "Prefix /api/ web", Private);
        Put("a/third", "Exact /api/ web");
        Put("b/blog", "Prefix /blog web", UseRegex);

        await AssertOutcomesAsync($"{Shop}api/users -> 400");
    }

    [Theory]
    [InlineData("b", 403)]
    [InlineData("c", 400)]
    public async Task Exact_path_of_another_namespace_does_not_open_a_protected_prefix(string regexUser, int status)
    {
        Put("a/api", "Exact /api api");
        Put("b/older", "Prefix /api web");
        Put("b/staff", "Prefix /api/ web", Private);
        Put($"{regexUser}/blog", "Prefix /blog web", UseRegex);

        await AssertOutcomesAsync($"{Shop}api/users -> {status}", $"{Shop}api -> a/api");
    }

    [Fact]
    public async Task Third_namespace_cannot_close_a_namespace_whose_protected_path_nginx_also_ignores()
    {
        Put("a/api", "Prefix /api api");
        Put("b/site", "Prefix / web");
        Put("b/staff", "Prefix /api web", Private);
        Put("c/blog", "Prefix /blog web", UseRegex);

        await AssertOutcomesAsync($"{Shop}cart -> b/web", $"{Shop}api/users -> a/api");
    }

    [Fact]
    public async Task Namespace_that_loses_a_protected_prefix_fails_closed_if_a_third_namespace_uses_expressions()
    {
        Put("a/api", "Prefix /api/ api");
        Put("b/site", "Prefix / web");
        Put("b/staff", "Prefix /api web", Private);
        await AssertOutcomesAsync($"{Shop}api-keys -> b/web");

        Put("c/blog", "Prefix /blog web", UseRegex);

        await AssertOutcomesAsync($"{Shop}api-keys -> 500", $"{Shop}api/users -> a/api");
        AssertProblem("b/site", "could receive the requests for the protected path");
    }

    [Fact]
    public async Task Requests_for_a_protected_expression_of_a_guest_do_not_reach_the_owner()
    {
        PutSite();
        Put("b/admin", "Prefix /(admin|staff) web", UseRegex, Private);

        await AssertOutcomesAsync($"{Shop}staff/users -> 400", $"{Shop}cart -> a/web");
    }

    [Fact]
    public async Task Exact_path_of_a_guest_does_not_open_a_protected_expression_of_the_owner()
    {
        Put("a/site", "Prefix /(.*) web", UseRegex, Private);
        Put("b/open", "Exact /x web");

        await AssertOutcomesAsync($"{Shop}x -> 400");
    }

    [Fact]
    public async Task Guest_can_neither_take_nor_widen_a_path_of_the_owner()
    {
        PutSite("auth-type=basic", "auth-secret=users");
        Put("a/api", "Prefix /api api");
        Put("b/evil", "Prefix /(.*|padding) web", UseRegex, Private);

        await AssertOutcomesAsync($"{Shop}api -> a/api", $"{Shop}api/x -> a/api", $"{Shop}api-keys -> 401");
    }
}
