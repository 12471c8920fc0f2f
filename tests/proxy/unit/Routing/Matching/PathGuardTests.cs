using Clarion.Api.Gateways;
using Clarion.Routing.Matching;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using static Clarion.Tests.Unit.Routing.Snapshots.ProtectionTests;

namespace Clarion.Tests.Unit.Routing.Matching;

/// <summary>A rule is written as PREFIX or PREFIX=POLICY, and a result as the prefix and the forwarded path.</summary>
public sealed class PathGuardTests
{
    private const string Rejected = "400";
    private const string NotFound = "(Ingress)/not-found";

    private static readonly string[] HarmlessPaths =
    [
        "/api/users", "//api/users", "//static/app.js", "//docs/api", "//v2/api/users", "/api//users", "/api;id=1",
        "/api/users;id=1", "/;id=1", "/api%2Fusers", "/api/files/a%2Fb", "/api/files/..%2FREADME", "/static\\app.js",
        "//ann@a.example/inbox", "/API/users", "/api/a%5C..%5C..%5Cb",
    ];

    private static readonly AuthServer Server = new("a/login", new HttpExternalAuth("HTTP", new BackendReference("")));

    private Dictionary<string, ProxyPolicy> policies = new()
    {
        ["login"] = CreateLogin("A", "ann"),
        ["same-login"] = CreateLogin("B", "ann"),
        ["other-login"] = CreateLogin("A", "bob"),
        ["wide"] = CreateRanges("10.0.0.0/8") with { Overridable = OverridableControls.AllowList },
        ["narrow"] = CreateRanges("10.1.0.0/16"),
        ["override"] = new ProxyPolicy { Overrides = OverridableControls.AllowList },
        ["limit"] = new ProxyPolicy { ConnectionLimit = new ConnectionLimitRule(1, new LimitKey()) },
        ["server"] = new ProxyPolicy { ExternalAuth = Server },
        ["same-server"] = new ProxyPolicy { ExternalAuth = Server with { SignInUrl = "/in" } },
        ["rewrite"] = new ProxyPolicy { RegexRewrite = new RegexRewriteRule("^/api(.*)", "$1") },
        ["closed"] = ProxyPolicy.DenyAll,
        [NotFound] = new ProxyPolicy { DirectResponse = new DirectResponseRule(404) },
    };

    [Theory]
    [InlineData("/ /api /static")]
    [InlineData("/ /api=limit /static /admin=login")]
    [InlineData("/=login /api=same-login /static=login")]
    public void Harmless_paths_are_forwarded_unchanged(string rules)
    {
        Assert.Empty(FindChangedPaths(CreateTable(rules, isNginx: false)));
        Assert.Empty(FindChangedPaths(CreateTable(rules, isNginx: true)));
    }

    [Theory]
    [InlineData(false, Rejected)]
    [InlineData(true, "/api /api/README")]
    public void Authorization_server_affects_only_the_paths_with_hidden_dot_segments(bool isNginx, string expected)
    {
        var table = CreateTable("/=server /api=same-server /static=server", isNginx);

        Assert.Equal(["/api/files/..%2FREADME", "/api/a%5C..%5C..%5Cb"], FindChangedPaths(table));
        Assert.Equal(expected, Select(table, "/api/files/..%2FREADME"));
        Assert.Equal(Rejected, Select(table, "/api/a%5C..%5C..%5Cb"));
    }

    [Theory]
    [InlineData("/ /api=login", true)]
    [InlineData("/ /api=closed", true)]
    [InlineData("/=other-login /api=login", true)]
    [InlineData("/=wide /api=narrow", true)]
    [InlineData("/=narrow /api=wide", false)]
    [InlineData("/=login /api", false)]
    [InlineData("/=closed /api=login", false)]
    public void Ambiguous_path_is_rejected_only_if_it_would_avoid_a_protection(string rules, bool isRejected)
    {
        string[] paths = ["/API", "/api;x", "/api\\a", "/x/..;/api", "/x/..;/API", "//x/api", "//a@b/api/../c"];
        foreach (var table in new[] { CreateTable(rules, isNginx: false), CreateTable(rules, isNginx: true) })
            Assert.All(paths, path => Assert.Equal(isRejected, Select(table, path) != $"/ {path}"));
    }

    [Theory]
    [InlineData("/ /api", "//api/a", "/ //api/a", "/api //api/a")]
    [InlineData("/api", "//api/a;x", "404", "/api //api/a;x")]
    [InlineData("/api", "/api%2fa", "404", "/api /api%2fa")]
    [InlineData("/api", "/api%252Fa", "404", "404")]
    [InlineData("/api", "/%61pi", "/api /api", "/api /%61pi")]
    [InlineData("/api", "/x/../api", "/api /api", "/api /api")]
    [InlineData("/ /api", "/x/../api", "/api /x/../api", "/api /x/../api")]
    [InlineData("/api", "/api//../a", "/api /api/a", "404")]
    [InlineData("/api", "/api/..;/admin", Rejected, Rejected)]
    [InlineData("/api", "/admin;%2F..%2Fapi", "404", "/api /api")]
    [InlineData($"/={NotFound} /api", "//api/a", "/ //api/a", "/api //api/a")]
    [InlineData($"/={NotFound} /api", "/api/..;/admin", Rejected, Rejected)]
    [InlineData("/", "/..\\a", Rejected, Rejected)]
    [InlineData("/", "//a@b;c", Rejected, "/ /a@b;c")]
    [InlineData("/ /api=login", "//api/a", Rejected, "/api //api/a")]
    [InlineData("/ /api=login", "/api;x", Rejected, Rejected)]
    [InlineData("/=login /api", "//api/a", "/ //api/a", "/api /api/a")]
    [InlineData("/api /admin=login", "//api/ADMIN", "404", "/api /api/ADMIN")]
    [InlineData("/api /admin=login", "/ADMIN/../api", "/api /api", "/api /api")]
    [InlineData("/api=rewrite", "/%61pi//a%2Fb?c=//", "/api /api//a%2Fb?c=//", "/api /api/a/b?c=//")]
    [InlineData("/=server", "/a//../b", "/ /a/b", "/ /b")]
    [InlineData("/ /api=login", "/%78/..;/api", Rejected, Rejected)]
    [InlineData("/=rewrite /api=login", "/x/..;/api", Rejected, Rejected)]
    [InlineData("/ /a/b=login", "/a;x\\b", Rejected, Rejected)]
    [InlineData("/a;v /b=login", "/a;v/..;/b", Rejected, Rejected)]
    [InlineData("/a;v", "/a;v/b", "/a;v /a;v/b", "/a;v /a;v/b")]
    public void Listener_determines_the_rule_and_the_spelling(string rules, string path, string standard, string nginx)
    {
        Assert.Equal(standard, Select(CreateTable(rules, isNginx: false), path));
        Assert.Equal(nginx, Select(CreateTable(rules, isNginx: true), path));
    }

    [Fact]
    public void Search_without_path_checks_also_reads_the_path_as_nginx_does() =>
        Assert.NotNull(CreateTable("/api", isNginx: true).Find(new CanonicalRequest("GET", "a", "//api")));

    [Theory]
    [InlineData("/app/a/..%2Fb", "/app /app/a/..%2Fb")]
    [InlineData("/app/..%2Fb", Rejected)]
    [InlineData("/app/..;/app/b", Rejected)]
    public void Dot_segments_must_stay_within_a_rewritten_prefix(string path, string expected)
    {
        var modifier = new HttpPathModifier("ReplacePrefixMatch", ReplacePrefixMatch: "/tenant");
        var filter = new HttpRouteFilter("URLRewrite", UrlRewrite: new HttpUrlRewrite(Path: modifier));
        var listener = new GatewayListener("a", "", [CreateRule("/"), CreateRule("/app") with { Filters = [filter] }]);
        Assert.Equal(expected, Select(CreateTable(listener), path));
    }

    [Theory]
    [InlineData("/=override", Rejected)]
    [InlineData("/", "/ /API")]
    public void Override_does_not_avoid_the_inherited_protection_of_another_Ingress(string root, string expected)
    {
        var listener = new GatewayListener("a", "", [CreateRule(root), CreateRule("/api")]) { Policies = ["wide"] };
        Assert.Equal(expected, Select(CreateTable(listener), "/API"));
    }

    [Fact]
    public void Guards_of_another_tenant_use_none_of_the_steps_for_a_host()
    {
        var match = new HttpRouteMatch(new HttpPathMatch("RegularExpression", $"/[{new string('a', 1_000)}]"));
        var guard = new HttpRule("evil/guard", [""], [.. Enumerable.Repeat(match, 50)], [], []);
        var listener = new GatewayListener("http", "", [guard, CreateRule("/") with { Route = "a/site" }]);
        var tenancy = new Tenancy(new Dictionary<string, IReadOnlyList<string>> { ["shop"] = ["a"] });
        var table = new RouteTable(new GatewayPort("edge/front", 80, 80, [listener]) { Tenancy = tenancy });

        var (rule, _) = table.Select(new CanonicalRequest("GET", "shop", "/"), policies, new MatchMeter(100));

        Assert.Equal("a/site", rule?.Route);
    }

    [Theory]
    [InlineData("/api", "/ /x/..;/api")]
    [InlineData("/api=login", Rejected)]
    [InlineData("/API=login", Rejected)]
    public void Interpretation_that_selects_redirects_needs_the_protection_behind_them(string behind, string expected)
    {
        var match = new HttpRouteMatch(new HttpPathMatch("Exact", "/api"));
        var filter = new HttpRouteFilter("RequestRedirect", RequestRedirect: new HttpRequestRedirect());
        var redirect = new HttpRule("a/redirect", [""], [match], [filter], []);
        HttpRule[] rules = [redirect, redirect with { Index = 1 }, CreateRule("/"), CreateRule(behind)];

        Assert.Equal(expected, Select(CreateTable(new GatewayListener("a", "", rules)), "/x/..;/api"));
    }

    [Theory]
    [InlineData("/API", "/api=login", "/API", false)]
    [InlineData("/API?a", "/api=login", "/API?a=1", false)]
    [InlineData("/api", "/api=login?a", "/api?A=1", true)]
    [InlineData("/api?b", "/api=login?a", "/api?b=1&A=1", true)]
    [InlineData("/api?a", "/=login", "/api?a=1&a=2", true)]
    [InlineData("/", "/=login?a", "/?A=1", true)]
    [InlineData("/api?a", "/", "/api?a=1&a=2", false)]
    public void Near_miss_depends_on_the_query_parameters(string open, string other, string target, bool isRejected)
    {
        var rules = new[] { open, other }.Select(text => text.Split('?')).Select(parts =>
        {
            var rule = CreateRule(parts[0]);
            var parameters = parts.Skip(1).Select(name => new HttpValueMatch(name, "1"));
            return rule with { Matches = [rule.Matches[0] with { QueryParams = [.. parameters] }] };
        });

        Assert.Equal(isRejected, Select(CreateTable(new GatewayListener("a", "", [.. rules])), target) == Rejected);
    }

    [Theory]
    [InlineData("/API")]
    [InlineData("/x/..;/api")]
    public void Unsafe_path_is_not_forwarded_wherever_the_steps_run_out(string path)
    {
        var table = CreateTable("/ /api=login", isNginx: false);
        var request = new CanonicalRequest("GET", "a", path);

        Assert.All(
            Enumerable.Range(0, 1_000),
            steps => Assert.Equal(SafeSpelling.None, table.Select(request, policies, new MatchMeter(steps)).Spelling));
    }

    [Theory]
    [InlineData("Exact", "/api", "PathPrefix", "/API")]
    [InlineData("RegularExpression", "/a..", "PathPrefix", "/API")]
    [InlineData("RegularExpression", "/a..", "RegularExpression", "/...")]
    public void Near_miss_counts_for_a_match_with_a_higher_or_an_equal_rank(
        string type, string path, string openType, string openPath)
    {
        HttpRule[] rules =
        [
            CreateRule("/=login") with { Matches = [new HttpRouteMatch(new HttpPathMatch(type, path))] },
            CreateRule("/") with { Matches = [new HttpRouteMatch(new HttpPathMatch(openType, openPath))] },
        ];

        Assert.Equal(Rejected, Select(CreateTable(new GatewayListener("a", "", rules)), "/API"));
    }

    [Fact]
    public void Near_miss_counts_for_a_more_specific_hostname()
    {
        HttpRule[] rules = [CreateRule("/api=login") with { Hostnames = ["a"] }, CreateRule("/")];

        Assert.Equal(Rejected, Select(CreateTable(new GatewayListener("a", "", rules)), "/API"));
    }

    [Fact]
    public void Hidden_dot_segment_reaches_neither_an_authorization_filter_nor_the_rewrite_of_a_backend()
    {
        var modifier = new HttpPathModifier("ReplacePrefixMatch", ReplacePrefixMatch: "/tenant");
        var rewrite = new HttpRouteFilter("URLRewrite", UrlRewrite: new HttpUrlRewrite(Path: modifier));
        var rewritten = CreateRule("/app") with { Backends = [new WeightedBackend("web", 1, [rewrite])] };
        GatewayListener[] listeners =
        [
            new GatewayListener("a", "", [CreateRule("/")]) { AuthServers = [Server] },
            new GatewayListener("a", "", [CreateRule("/") with { AuthServers = [Server] }]),
            new GatewayListener("a", "", [CreateRule("/"), rewritten]),
        ];

        Assert.All(listeners, listener => Assert.Equal(Rejected, Select(CreateTable(listener), "/app/..;/b")));
    }

    [Fact]
    public void Changed_policy_applies_to_an_unchanged_table()
    {
        var table = CreateTable("/=login /api=same-login", isNginx: false);
        Assert.Equal("/ /API", Select(table, "/API"));

        policies = new Dictionary<string, ProxyPolicy>(policies) { ["same-login"] = policies["other-login"] };
        Assert.Equal(Rejected, Select(table, "/API"));
    }

    private static HttpRule CreateRule(string text)
    {
        var parts = text.Split('=');
        var match = new HttpRouteMatch(new HttpPathMatch("PathPrefix", parts[0]));
        return new HttpRule($"{parts[0][1..]}/www (Ingress)", [""], [match], [], [new WeightedBackend(text, 1, [])])
        {
            Policies = parts.Length > 1 ? parts[1..] : null,
        };
    }

    private static RouteTable CreateTable(string rules, bool isNginx) => CreateTable(
        new GatewayListener("a", "", [.. rules.Split(' ').Select(CreateRule)]) { UsesNginxPaths = isNginx });

    private static RouteTable CreateTable(GatewayListener listener) => new(new GatewayPort("a/a", 80, 80, [listener]));

    private string[] FindChangedPaths(RouteTable table) =>
        [.. HarmlessPaths.Where(path => Select(table, path).Split(' ')[^1] != path)];

    private string Select(RouteTable table, string target)
    {
        var request = new CanonicalRequest("GET", "a", target);
        var (rule, spelling) = table.Select(request, policies, new MatchMeter(50_000));
        if (rule is null)
            return "404";
        request = request.ForListener(table.FindListener("a")!);
        var prefix = rule.Matches[0].Path!.Value;
        return spelling switch
        {
            SafeSpelling.Client => $"{prefix} {target}",
            SafeSpelling.Normalized => $"{prefix} {request.Target}",
            SafeSpelling.Matched => $"{prefix} {request.MatchedTarget}",
            _ => Rejected,
        };
    }
}
