using Clarion.Api.Gateways;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;
using static Clarion.Tests.Unit.Support.RoutingTestCluster;

namespace Clarion.Tests.Unit.Routing.Matching;

/// <summary>Tests which rule matches a request (HTTPRoute <c>spec.rules[].matches</c>).</summary>
public sealed class RouteTableTests
{
    [Theory]
    [InlineData("a.example", "/", "root")]
    [InlineData("a.example", "/match", "prefix")]
    [InlineData("a.example", "/match/", "prefix")]
    [InlineData("a.example", "/match/more", "prefix")]
    [InlineData("a.example", "/matching", "root")]
    [InlineData("a.example", "/match/exact", "exact")]
    [InlineData("a.example", "/match/exact/", "prefix")]
    [InlineData("a.example", "/Match", "root")]
    [InlineData("A.EXAMPLE", "/match", "prefix")]
    [InlineData("b.example", "/only", "wildcard")]
    [InlineData("a.example", "/only", "root")]
    [InlineData("x.y.example", "/", "wildcard")]
    [InlineData("example", "/", null)]
    [InlineData("other", "/", null)]
    public void Precedence_is_most_specific_host_then_exact_path_then_longest_prefix(
        string host, string path, string? expectedRoute)
    {
        var table = CreateTable(new RoutingTestCluster().AddGateway("front", "80 *.example")
            .AddRoute("root", "front", ["a.example"], CreateBackendRule("web"))
            .AddRoute("prefix", "front", ["a.example"], CreateBackendRule("web", "/match/"))
            .AddRoute("exact", "front", ["a.example"], CreateBackendRule("web", "/match/exact", "Exact"))
            .AddRoute("wildcard", "front", ["*.example"], CreateBackendRule("web"), ageDays: 9));
        Assert.Equal(
            expectedRoute is null ? null : $"a/{expectedRoute}", table.Find(new FakeRequest(host, path))?.Route);
    }

    [Theory]
    [InlineData("/v1", "exact")]
    [InlineData("/v2", "short")]
    [InlineData("/v22", "long")]
    [InlineData("/v22/x", "prefix")]
    [InlineData("/x/v2", "prefix")]
    [InlineData("/v2\n", "prefix")]
    public void Regular_expression_matches_the_whole_path_and_ranks_between_exact_and_prefix(
        string path, string expectedRoute)
    {
        var table = CreateTable(new RoutingTestCluster().AddGateway("front", "80")
            .AddRoute("prefix", "front", [], CreateBackendRule("web"), ageDays: 9)
            .AddRoute("short", "front", [], CreateBackendRule("web", "/v[0-9]+|/w", "RegularExpression"), ageDays: 8)
            .AddRoute("long", "front", [], CreateBackendRule("web", "/v[0-9][0-9]+", "RegularExpression"))
            .AddRoute("exact", "front", [], CreateBackendRule("web", "/v1", "Exact")));
        Assert.Equal($"a/{expectedRoute}", table.Find(new FakeRequest("x", path))!.Route);
    }

    [Theory]
    [InlineData("1.2", "a", true)]
    [InlineData("1.2", "b", false)]
    [InlineData("1.23", "a", false)]
    [InlineData(null, "a", false)]
    public void Headers_and_query_parameters_match_regular_expressions(string? header, string? query, bool isMatch)
    {
        var match = new HttpRouteMatch(
            Headers: [new HttpValueMatch("X-A", @"\d\.\d", "RegularExpression")],
            QueryParams: [new HttpValueMatch("q", "a?", "RegularExpression")]);
        var table = CreateTable(new RoutingTestCluster().AddGateway("front", "80")
            .AddRoute("www", "front", [], CreateBackendRule("web") with { Matches = [match] }));
        var target = query is null ? "/" : $"/?q={Uri.EscapeDataString(query)}";
        Assert.Equal(isMatch, table.Find(new FakeRequest("x", target) { HeaderValue = header }) is not null);
    }

    [Theory]
    [InlineData("/foo", "/foo/bar?x=/foo", "/xyz", "/xyz/bar?x=/foo")]
    [InlineData("/foo/", "/foo/bar", "/xyz/", "/xyz/bar")]
    [InlineData("/foo", "/foo", "/xyz", "/xyz")]
    [InlineData("/foo", "/foo/", "/xyz", "/xyz/")]
    [InlineData("/foo", "/foo/bar", "/", "/bar")]
    [InlineData("/foo", "/foo/bar", "", "/bar")]
    [InlineData("/foo", "/foo", "/", "/")]
    [InlineData("/foo", "/foo/", "", "/")]
    [InlineData("/", "/bar", "/xyz", "/xyz/bar")]
    public void Path_modifier_replaces_the_matched_prefix_or_the_full_path(
        string prefix, string target, string replacement, string expected)
    {
        var rule = new HttpRule("a/www", [], [new HttpRouteMatch(new HttpPathMatch("PathPrefix", prefix))], [], []);
        Assert.Equal(
            expected, PathModifiers.Apply(new HttpPathModifier("ReplacePrefixMatch", null, replacement), rule, target));
        Assert.Equal(
            "/all?q", PathModifiers.Apply(new HttpPathModifier("ReplaceFullPath", "/all"), rule, prefix + "?q"));
        Assert.Equal(target, PathModifiers.Apply(null, rule, target));
    }

    [Fact]
    public void Precedence_for_equal_paths_is_method_then_header_then_query_then_age()
    {
        HttpRouteRule CreateRule(HttpRouteMatch match) => CreateBackendRule("web") with { Matches = [match] };
        var table = CreateTable(new RoutingTestCluster().AddGateway("front", "80")
            .AddRoute("newer", "front", [], CreateBackendRule("web"))
            .AddRoute("older", "front", [], CreateBackendRule("web"), ageDays: 1)
            .AddRoute("query", "front", [], CreateRule(new HttpRouteMatch(QueryParams: [new HttpValueMatch("q", "1")])))
            .AddRoute("header", "front", [], CreateRule(new HttpRouteMatch(Headers: [new HttpValueMatch("X-A", "1")])))
            .AddRoute("method", "front", [], CreateRule(new HttpRouteMatch(Method: "PUT"))));
        Assert.Equal("a/older", table.Find(new FakeRequest("x", "/"))!.Route);
        Assert.Equal("a/query", table.Find(new FakeRequest("x", "/?q=1"))!.Route);
        Assert.Equal("a/header", table.Find(new FakeRequest("x", "/?q=1") { HeaderValue = "1" })!.Route);
        Assert.Equal(
            "a/method",
            table.Find(new FakeRequest("x", "/?q=1", "PUT") { HeaderValue = "1" })!.Route);
    }

    [Fact]
    public void Request_matches_only_routes_of_the_most_specific_listener()
    {
        var cluster = new RoutingTestCluster().AddGateway("front", "80", "80 *.example", "80 a.example");
        foreach (var (name, section) in new[] { ("any", "l0"), ("wildcard", "l1"), ("exact", "l2") })
        {
            cluster.AddRoute(name, "front", [], CreateBackendRule("web", $"/{name}"));
            cluster.Routes[^1] = cluster.Routes[^1] with
            {
                Spec = cluster.Routes[^1].Spec with
                {
                    ParentRefs = [cluster.Routes[^1].Spec.ParentRefs[0] with { SectionName = section }],
                },
            };
        }

        var table = CreateTable(cluster);
        var cases = new[] { ("a.example", "exact"), ("b.example", "wildcard"), ("other", "any") };
        foreach (var (host, expectedRoute) in cases)
        {
            foreach (var path in new[] { "any", "wildcard", "exact" })
            {
                Assert.Equal(
                    path == expectedRoute ? $"a/{path}" : null, table.Find(new FakeRequest(host, $"/{path}"))?.Route);
            }
        }
    }

    [Fact]
    public void Incrementally_built_table_returns_the_same_rules_as_a_new_table()
    {
        string[] hosts = ["", "*.example", "a.example", "b.example", "c.other"];
        var random = new Random(1);
        var rules = new List<HttpRule>();
        var table = (RouteTable?)null;
        for (var step = 0; step < 2_000; step++)
        {
            rules.RemoveAll(_ => random.Next(8) == 0);
            rules.InsertRange(random.Next(rules.Count + 1), Enumerable.Repeat(new HttpRule(
                $"a/{step}", [.. random.GetItems(hosts, 2).Distinct()],
                [new HttpRouteMatch(new HttpPathMatch("PathPrefix", $"/{random.Next(2)}"))],
                [], []), random.Next(2)));
            var port = new GatewayPort("a/front", 80, 80, [new GatewayListener("http", "", [.. rules])]);
            table = new RouteTable(port, table);
            var requests = hosts.SelectMany(host => new[] { new FakeRequest(host, "/0"), new FakeRequest(host, "/1") });
            foreach (var request in requests)
                Assert.Same(new RouteTable(port).Find(request), table.Find(request));
        }
    }

    private static RouteTable CreateTable(RoutingTestCluster cluster) => new(cluster.Translate().Snapshot.Ports[0]);

    /// <summary>A request with an optional <c>X-A</c> header.</summary>
    internal sealed class FakeRequest(string host, string target, string method = "GET")
        : CanonicalRequest(method, host, target)
    {
        public string? HeaderValue { get; init; }

        public override string? GetHeader(string name) => name == "X-A" ? HeaderValue : null;
    }
}
