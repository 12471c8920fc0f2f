using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Matching;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation;
using Clarion.Translation.Reasons;
using Clarion.Translation.Results;
using Clarion.Translation.Views;
using static Clarion.Tests.Unit.Support.RoutingTestCluster;

namespace Clarion.Tests.Unit.Translation.Routes;

/// <summary>
/// Tests the routes that lose requests to other routes. A match is written as a path, with = for an exact one and ~ for
/// an expression, followed by a method or PARAMETER=VALUE. Routes are added from the oldest to the newest.
/// </summary>
public sealed class HiddenProtectionTests
{
    private const string Host = "a.example";
    private const string Office = "'sourceRanges': {'allow': ['10.1.0.0/16']}";
    private const string Open = "open";
    private const string Protected = "source ranges";
    private const string Closed = "admits no client";
    private const string Hidden = "ProtectedPathHidden";

    private readonly RoutingTestCluster cluster = new RoutingTestCluster()
        .AddService("web", "10.0.0.1").AddService("api", "10.0.0.2")
        .AddGateway("front", new AllowedRoutes { Namespaces = new RouteNamespaces { From = "All" } }, "80");

    [Theory]
    [InlineData("/admin", "/admin", "/admin/users", "/administrator")]
    [InlineData("/admin/", "/admin", "/admin", null)]
    [InlineData("=/admin", "=/admin", "/admin", null)]
    [InlineData("~/v[0-9]+", "~/v[0-9]+", "/v1", null)]
    [InlineData("/admin GET a=1", "/admin GET a=1", "/admin?a=1", null)]
    [InlineData("~/.*", "/admin", "/admin/users", "/news")]
    [InlineData("~.*", "/", "/news", null)]
    [InlineData("~^/(.*)$", "/admin", "/admin", "/administrator")]
    [InlineData("~/.* GET", "/admin", "/admin", "/news")]
    [InlineData("~/.*", "/ a=1", "/news?a=1", "/news")]
    [InlineData("~/admin/.*", "/admin", "/admin/users", null)]
    [InlineData("~/app(/|$)(.*)", "~/app/v[0-9]", "/app/v1", "/app/vx")]
    [InlineData("~/app(/.*)?", "/app/admin", "/app/admin", "/app")]
    public void Controls_apply_behind_an_identical_rule_or_a_catch_all(
        string open, string guarded, string target, string? openTarget)
    {
        Add("open", open);
        Add("login", guarded, Office);

        Assert.Equal($"a/open {Protected}", Select(target));
        if (openTarget is not null)
            Assert.Contains(Select(openTarget), (string[])[$"a/open {Open}", "404"]);
        Assert.Empty(GetWarnings());
    }

    [Theory]
    [InlineData("/admin/health", "/admin/health")]
    [InlineData("=/admin", "/admin")]
    [InlineData("/admin GET", "/admin/users")]
    [InlineData("/admin a=1", "/admin/users?a=1")]
    [InlineData("~/admin/assets/.*", "/admin/assets/a.css")]
    [InlineData(@"~/admin/.*\.css", "/admin/a.css")]
    public void More_specific_open_rule_stays_open_with_and_without_a_catch_all(string exception, string target)
    {
        Add("login", "/admin", Office);
        Add("public", exception);
        Assert.Equal($"a/public {Open}", Select(target));
        Assert.Empty(GetWarnings());

        Add("all", "~/.*");
        Assert.EndsWith($" {Open}", Select(target), StringComparison.Ordinal);
        Assert.Empty(GetWarnings());
    }

    [Theory]
    [InlineData("/admin", "/admin", "/admin", "api", "a")]
    [InlineData("~/.*", "/admin", "/admin", "api", "a")]
    [InlineData("~/.*", "/admin", "/admin", "web", "b")]
    [InlineData("/admin", "/admin", "/admin", "web", "b")]
    [InlineData(@"~/.*\.json", "/admin", "/admin/a.json", "web", "a")]
    [InlineData("~/.*/edit/.*", "/admin", "/admin/edit/a", "web", "a")]
    [InlineData("~/(admin|news)/.*", "/admin", "/admin/a", "web", "a")]
    [InlineData("~/[^#]*", "/", "/admin", "web", "a")]
    [InlineData("/admin GET", "/admin a=1", "/admin?a=1", "web", "a")]
    public void Other_hidden_protection_changes_no_request_and_is_reported(
        string open, string guarded, string target, string service, string ns)
    {
        // The reference to the Service of the namespace "a" is not permitted, which does not affect the selection.
        cluster.AddRoute("open", "front", [Host], CreateRule(open, service, "a"), ns, ageDays: 1);
        Add("login", guarded, Office);

        Assert.Equal($"{ns}/open {Open}", Select(target));
        Assert.Equal([$"login {Hidden}"], GetWarnings());
    }

    [Fact]
    public void Other_namespace_neither_protects_nor_opens_the_paths_of_a_shared_Service()
    {
        Add("all", "~/.*");
        Add("login", "/admin", Office);
        cluster.Grants.Add(new ReferenceGrant
        {
            Metadata = new ObjectMeta { Namespace = "a", Name = "b" },
            Spec = new ReferenceGrantSpec
            {
                From = [new("gateway.networking.k8s.io", "HTTPRoute", "b")],
                To = [new("", "Service")],
            },
        });
        var denial = CreateRule("/news", "web", "a") with { Filters = [new HttpRouteFilter("ExtensionRef")] };
        cluster.AddRoute("denial", "front", [Host], denial, "b");
        cluster.AddRoute("public", "front", [Host], CreateRule("/admin/users", "web", "a"), "b");

        Assert.Equal($"a/all {Open}", Select("/news"));
        Assert.Equal($"a/all {Protected}", Select("/admin/users"));
        Assert.Equal([$"denial {Hidden}"], GetWarnings());
    }

    [Theory]
    [InlineData("policy")]
    [InlineData("filter")]
    [InlineData("port")]
    public void Broken_rule_with_an_access_control_denies(string fault)
    {
        Add("all", "~/.*");
        var rule = CreateRule("/admin");
        cluster.AddRoute("login", "front", [Host], fault switch
        {
            "filter" => rule with { Filters = [new HttpRouteFilter("ExtensionRef")] },
            "port" => rule with { BackendRefs = [new BackendReference("web", Port: 1)] },
            _ => rule,
        });
        var policy = fault == "policy" ? "'basicAuth': {'secretRef': {'name': 'missing'}}" : Office;
        cluster.AddTrafficPolicy("login", policy, "HTTPRoute/login");

        Assert.Equal($"a/all {(fault == "port" ? Protected : Closed)}", Select("/admin"));
        Assert.Equal($"a/all {Open}", Select("/news"));
    }

    [Fact]
    public void Broken_rule_denies_for_any_number_of_Services()
    {
        Add("all", "~/.*");
        var rule = CreateRule("/admin") with { Filters = [new HttpRouteFilter("ExtensionRef")] };
        var others = Enumerable.Range(0, 16).Select(i => new BackendReference($"s{i}", Port: 80));
        cluster.AddRoute("login", "front", [Host], rule with { BackendRefs = [.. others, .. rule.BackendRefs] });

        Assert.Equal($"a/all {Closed}", Select("/admin"));
    }

    [Fact]
    public void Controls_of_all_hidden_rules_add_to_those_of_the_winner()
    {
        Add("all", "~^/(.*)$", "'sourceRanges': {'deny': ['10.1.0.1/32']}");
        Add("admin", "~/a/.*", "'sourceRanges': {'deny': ['10.1.0.2/32']}");
        Add("older", "/a/b");
        Add("newer", "/a/b", Office);

        var policy = GetPolicy(cluster.Translate(), new CanonicalRequest("GET", Host, "/a/b")).Policy!;

        string[] clients = ["10.1.0.1", "10.1.0.2", "10.1.0.3", "10.2.0.3"];
        Assert.Equal(["10.1.0.3"], clients.Where(client => policy.AllowsClient(System.Net.IPAddress.Parse(client))));
    }

    [Theory]
    [InlineData("/ADMIN")]
    [InlineData("/admin;v=1/users")]
    [InlineData("/news/..;/admin")]
    [InlineData("//admin")]
    [InlineData("/admin/health/..;/users")]
    public void Other_spelling_of_a_hidden_path_is_rejected(string target)
    {
        Add("all", "~/.*");
        Add("login", "/admin", Office);
        Add("public", "/admin/health");

        Assert.Equal("400", Select(target));
        Assert.Equal($"a/all {Open}", Select("/NEWS;v=1"));
        Assert.Equal($"a/all {Protected}", Select("/admin/users;v=1"));
    }

    [Theory]
    [InlineData("", "/", "/admin", Protected)]
    [InlineData("", "/admin", "/admin", Open)]
    [InlineData(Host, "/admin", "/admin", Protected)]
    public void Narrower_hostname_is_an_exception_only_for_the_same_path(
        string listener, string open, string guarded, string expected)
    {
        cluster.ModifyListeners(entry => entry with { Hostname = listener.Length > 0 ? listener : null });
        cluster.AddRoute("login", "front", [], CreateRule(guarded));
        cluster.AddTrafficPolicy("login", Office, "HTTPRoute/login");
        Add("open", open);

        Assert.Equal($"a/open {expected}", Select("/admin"));
        Assert.Empty(GetWarnings());
    }

    [Theory]
    [InlineData("Exact", "shop.Admin", null, "web", Protected)]
    [InlineData("RegularExpression", ".*", null, "web", Protected)]
    [InlineData("RegularExpression", @"shop\..*", ".*", "web", Protected)]
    [InlineData("RegularExpression", null, ".+", "web", Protected)]
    [InlineData("RegularExpression", ".*", null, "api", Open)]
    public void GRPCRoute_keeps_its_controls(string type, string? name, string? method, string service, string expected)
    {
        AddGrpc("all", new GrpcMethodMatch(Type: type, Service: name, Method: method), service);
        AddGrpc("login", new GrpcMethodMatch(Service: "shop.Admin"), "web");
        cluster.AddTrafficPolicy("login", Office, "GRPCRoute/login");

        Assert.Equal($"a/all {expected}", Select("/shop.Admin/Delete", isGrpc: true));
        Assert.Equal(expected == Open ? [$"login {Hidden}"] : [], GetWarnings());

        void AddGrpc(string route, GrpcMethodMatch match, string backend) => cluster.GrpcRoutes.Add(new GrpcRoute
        {
            Metadata = new ObjectMeta { Namespace = "a", Name = route },
            Spec = new GrpcRouteSpec
            {
                ParentRefs = [new ParentReference("front")],
                Rules = [new() { Matches = [new(Method: match)], BackendRefs = CreateRule("/", backend).BackendRefs }],
            },
        });
    }

    [Fact]
    public void Warning_follows_the_changes_of_the_other_route()
    {
        var translator = new Translator();
        Add("login", "/admin", Office);
        Assert.Empty(GetWarnings(translator));

        cluster.AddRoute("all", "front", [Host], CreateRule("~/.*", "api"));
        Assert.Equal([$"login {Hidden}"], GetWarnings(translator));

        cluster.AddTrafficPolicy("all", Office, "HTTPRoute/all");
        Assert.Empty(GetWarnings(translator));
    }

    [Fact]
    public void Explained_request_has_the_controls_of_the_hidden_rule()
    {
        Add("all", "~/.*");
        Add("login", "/admin", Office);

        var view = ServedViewBuilder.Build(
            cluster.CreateGatewayObjects(), cluster.Translate(), new ServedQuery { Url = $"{Host}/admin" });

        var winner = view.Matches![0].Rule;
        Assert.Equal(("all", Protected), (winner.Route.Name, winner.Protection));
        Assert.Equal("login", Assert.Single(winner.Policies!).Name);
        var setting = Assert.Single(view.Scopes![0].Settings);
        Assert.StartsWith("HTTPRoute a/login", setting.Origin, StringComparison.Ordinal);
    }

    [Fact]
    public void Request_behind_a_catch_all_does_not_visit_the_other_protected_routes()
    {
        Add("all", "~/.*");
        var server = new HttpExternalAuth("HTTP", CreateRule("/", "api").BackendRefs[0], Http: new());
        for (var i = 0; i < 600; i++)
        {
            var rule = CreateRule($"/p{i}") with { Filters = [new("ExternalAuth", ExternalAuth: server)] };
            cluster.AddRoute($"r{i}", "front", [Host], rule);
        }

        Assert.Equal("a/all external authorization", Select("/p123/a"));
        Assert.Empty(GetWarnings());
    }

    [Fact]
    public void Request_for_an_unprotected_Service_allocates_nothing_for_the_search()
    {
        Add("all", "~/.*", "'compression': {}");
        Add("static", "/static");
        cluster.AddRoute("login", "front", [], CreateRule("/admin", "api"));
        var snapshot = cluster.AddTrafficPolicy("login", Office, "HTTPRoute/login").Translate().Snapshot;
        var table = new RouteTable(snapshot.Ports[0]);
        var request = new CanonicalRequest("GET", Host, "/static/a.css");
        var meter = new MatchMeter(long.MaxValue);
        table.Select(request, snapshot.Policies, meter);

        var before = GC.GetAllocatedBytesForCurrentThread();
        table.Select(request, snapshot.Policies, meter);

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }

    private static HttpRouteRule CreateRule(string text, string service = "web", string? ns = null)
    {
        var words = text.Split(' ');
        var rule = words[0] switch
        {
            ['=', .. var path] => CreateBackendRule(service, path, "Exact"),
            ['~', .. var pattern] => CreateBackendRule(service, pattern, "RegularExpression"),
            var prefix => CreateBackendRule(service, prefix),
        };
        var parameters = words[1..].Select(word => word.Split('=')).Where(parts => parts.Length == 2);
        var match = rule.Matches[0] with
        {
            Method = Array.Find(words, word => word == "GET"),
            QueryParams = [.. parameters.Select(parts => new HttpValueMatch(parts[0], parts[1]))],
        };
        return rule with { Matches = [match], BackendRefs = [rule.BackendRefs[0] with { Namespace = ns }] };
    }

    /// <remarks>The meter allows a small part of what a proxy matches without a further thread.</remarks>
    private static (RouteSelection Selection, EffectivePolicy? Policy) GetPolicy(
        TranslationResult result, CanonicalRequest request)
    {
        var port = result.Snapshot.Ports[0];
        var table = new RouteTable(port);
        var selection = table.Select(request, result.Snapshot.Policies, new MatchMeter(10_000));
        if (selection.Rule is null)
            return (selection, null);
        var own = EffectivePolicy.Create(
            result.Snapshot.Policies, port, table.FindListener(Host), selection.Rule.Policies);
        return (selection, HiddenRules.AddTo(own, selection.Hidden));
    }

    private void Add(string name, string match, string? policy = null)
    {
        cluster.AddRoute(name, "front", [Host], CreateRule(match), ageDays: -cluster.Routes.Count);
        if (policy is not null)
            cluster.AddTrafficPolicy(name, policy, $"HTTPRoute/{name}");
    }

    /// <returns>The route that serves a request, and the protection that applies.</returns>
    private string Select(string target, bool isGrpc = false) =>
        GetPolicy(cluster.Translate(), new CanonicalRequest("GET", Host, target) { IsGrpc = isGrpc }) switch
        {
            (_, null) => "404",
            ({ Spelling: SafeSpelling.None }, _) => "400",
            var (selection, policy) => $"{selection.Rule!.Route} {policy.Protection}",
        };

    private List<string> GetWarnings(Translator? translator = null) =>
    [
        .. from route in cluster.Translate(translator).Routes
           from condition in route.Value[0].Conditions
           where condition.Type == StatusConditions.SettingsIgnored
           select $"{route.Key.Key.Name} {condition.Reason}",
    ];
}
