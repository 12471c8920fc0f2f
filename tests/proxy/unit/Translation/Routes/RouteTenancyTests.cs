using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Routing.Matching;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;
using Clarion.Translation.Views;

namespace Clarion.Tests.Unit.Translation.Routes;

/// <summary>Tests multi-tenancy on a Gateway of namespace <c>a</c>, which other namespaces share.</summary>
public sealed class RouteTenancyTests
{
    private readonly RoutingTestCluster cluster =
        new RoutingTestCluster { Tenancy = TrustOptions.ParseDomains("*.example=web,bank.example=bank+login") }
            .AddGateway("front", new AllowedRoutes(new RouteNamespaces("All")), "80")
            .ModifyGateway(spec => spec with { AllowedListeners = new(new RouteNamespaces("All")) });

    [Theory]
    [InlineData("bank.example", "Accepted False HostNotAssigned")]
    [InlineData("bank.example www.example", "clarion-lb.dev/SettingsIgnored True HostNotAssigned")]
    [InlineData("", "clarion-lb.dev/SettingsIgnored True HostNotAssigned")]
    [InlineData("*.example", null)]
    public void Route_gets_no_requests_for_the_name_of_another_namespace(string hostnames, string? condition)
    {
        AddRoute("web", "/", hostnames.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        Assert.Null(FindRoute("BANK.example.", "/"));
        AddRoute("bank", "/account", "bank.example");

        Assert.Equal(condition, FindCondition("HTTPRoute", "web"));
        Assert.Null(FindRoute("bank.example", "/"));
        Assert.Empty(GetTable().FindRouteRules("bank.example", "web/site"));
        Assert.Equal("bank/site", FindRoute("bank.example", "/account"));
        Assert.Equal(hostnames == "bank.example" ? null : "web/site", FindRoute("www.example", "/"));
        Assert.Equal(["bank"], FindViewedNamespaces());

        cluster.Tenancy = Tenancy.Off;
        Assert.Equal("web/site", FindRoute("bank.example", "/"));
        Assert.Equal(hostnames.Contains("bank") ? ["bank", "web"] : ["bank"], FindViewedNamespaces());

        IEnumerable<string> FindViewedNamespaces() =>
            ServedViewBuilder.Build(cluster.CreateGatewayObjects(), cluster.Translate(), ServedQuery.None).Rules
                .Where(rule => rule.Hosts.Contains("bank.example")).Select(rule => rule.Route.Namespace).Order();
    }

    [Theory]
    [InlineData("a", true)]
    [InlineData("login", true)]
    [InlineData("web", false)]
    public void Route_without_hostnames_needs_the_name_of_a_foreign_listener(string ns, bool isServed)
    {
        cluster.ModifyListeners(listener => listener with { Hostname = "bank.example" });
        AddRoute(ns, "/");

        Assert.Equal(isServed, FindRoute("bank.example", "/") is not null);
        Assert.Equal(isServed ? null : "Accepted False HostNotAssigned", FindCondition("HTTPRoute", ns));
    }

    [Theory]
    [InlineData("web", "bank/site")]
    [InlineData("login", "login/site")]
    public void Guard_blocks_only_the_names_of_its_namespace(string ns, string expected)
    {
        AddRoute("bank", "/", "bank.example");
        var rule = RoutingTestCluster.CreateBackendRule("web", "/admin") with
        {
            Name = new string('a', 8_000),
            Filters = [new HttpRouteFilter("ExtensionRef")],
        };
        cluster.AddRoute("site", "front", ["bank.example", "www.example"], rule, ns);
        cluster.Limits = new NamespaceLimits(8_000);

        Assert.Equal(expected, FindRoute("bank.example", "/admin"));
    }

    [Theory]
    [InlineData("web", "a/site")]
    [InlineData("bank", null)]
    public void Protected_path_refuses_other_spellings_only_on_its_assigned_names(string ns, string? expected)
    {
        var grant = $$"""
            {"metadata": {"namespace": "a", "name": "all"}, "spec": {"to": [{"group": "", "kind": "Service"}],
             "from": [{"group": "gateway.networking.k8s.io", "kind": "HTTPRoute", "namespace": "{{ns}}"}]} }
            """;
        cluster.Grants.Add(JsonSerializer.Deserialize(grant, Kinds.ReferenceGrant.Json)!);
        var rule = RoutingTestCluster.CreateBackendRule("web", "/admin") with
        {
            BackendRefs = [new BackendReference("web", Namespace: "a", Port: 80)],
        };
        cluster.AddService("web").AddRoute("site", "front", ["bank.example", "www.example"], rule, ns)
            .AddTrafficPolicy("site", "'jwt': {'issuer': 'i', 'jwks': {'url': 'https://id.test/'}}", "HTTPRoute/site");
        cluster.TrafficPolicies[0] = cluster.TrafficPolicies[0] with { Metadata = CreateMetadata(ns) };
        AddRoute("a", "/", "bank.example");

        Assert.Equal(expected, FindRoute("bank.example", "/ADMIN"));
    }

    [Theory]
    [InlineData("a+b+c", true)]
    [InlineData("a+c", false)]
    public void Rules_of_a_wildcard_serve_a_domain_only_if_it_lists_all_their_authors(string names, bool isAllowed)
    {
        var tenancy = TrustOptions.ParseDomains($"*.example=a+b,shop.example={names}");

        Assert.Equal(isAllowed, tenancy.AllowsRules("*.example", "shop.example"));
    }

    [Fact]
    public void Asterisk_covers_unlisted_names_and_one_domain_suffices_for_a_wildcard()
    {
        var tenancy = TrustOptions.ParseDomains("*=a,shop.example=b,shop.test=b");

        Assert.True(tenancy.Allows("a", "other.example"));
        Assert.True(tenancy.AllowsAny("b", "*.example"));
        Assert.False(tenancy.AllowsAny("b", "*.invalid"));
    }

    [Fact]
    public void Older_TLSRoute_gets_no_connections_for_the_name_of_another_namespace()
    {
        cluster.ModifyListeners(listener => listener with { Protocol = "TLS", Tls = new() { Mode = "Passthrough" } });
        cluster.TlsRoutes.Add(CreateStreamRoute("web", "*.example", "bank.example"));
        Assert.Null(GetTable().FindStream("Bank.example"));
        Assert.Equal("web/site", GetTable().FindStream("www.example")?.Route);

        cluster.TlsRoutes.Add(CreateStreamRoute("bank", "bank.example"));

        Assert.Equal("bank/site", GetTable().FindStream("bank.example")?.Route);
        Assert.DoesNotContain(
            cluster.Translate().GetDiagnostics("TLSRoute", new ObjectKey("bank", "site")),
            entry => entry.Code == "RouteShadowed");
    }

    [Fact]
    public void TCPRoute_needs_no_domain()
    {
        cluster.ModifyListeners(listener => listener with { Protocol = "TCP" });
        cluster.TcpRoutes.Add(CreateStreamRoute("other"));

        Assert.Equal("other/site", GetTable().FindStream("")?.Route);
        Assert.Null(FindCondition("TCPRoute", "other"));
    }

    [Theory]
    [InlineData("bank.example", "HostNotAssigned", "l0")]
    [InlineData("*.example", "Accepted", "web/site/own")]
    public void ListenerSet_cannot_take_or_block_the_name_of_another_namespace(
        string hostname, string reason, string wwwListener)
    {
        AddListenerSet("web", hostname);
        var status = cluster.Translate().ListenerSets.Values.Single();
        Assert.Equal(reason, status.Listeners![0].Conditions[0].Reason);
        Assert.Equal("l0", GetTable().FindListener("bank.example")?.Name);
        Assert.Equal(wwwListener, GetTable().FindListener("www.example")?.Name);

        AddListenerSet("bank", "bank.example");
        Assert.Equal("bank/site/own", GetTable().FindListener("bank.example")?.Name);
    }

    [Theory]
    [InlineData("web", "www.example", true)]
    [InlineData("web", "bank.example", false)]
    [InlineData("bank", "bank.example", false)]
    public void Route_and_its_ListenerSet_both_need_the_name(string ns, string host, bool isServed)
    {
        AddListenerSet("web", "*.example");
        AddRoute(ns, "/", host);
        var parent = new ParentReference("site", Namespace: "web") { Kind = "ListenerSet" };
        cluster.Routes[0] = cluster.Routes[0] with { Spec = cluster.Routes[0].Spec with { ParentRefs = [parent] } };

        Assert.Equal(isServed, FindRoute(host, "/") is not null);
        Assert.Equal(isServed ? null : "Accepted False HostNotAssigned", FindCondition("HTTPRoute", ns));
    }

    [Theory]
    [InlineData("x", "new.example", "add the line '\"new.example\": [web, x]'")]
    [InlineData("x", "bank.example", "replace the domain's line with '\"bank.example\": [bank, login, x]'")]
    [InlineData("007", "", "add the line '\"*\": [\"007\"]'")]
    public void Suggested_line_keeps_the_current_namespaces(string ns, string host, string expected) =>
        Assert.Contains(expected, cluster.Tenancy.CreateError(ns, host).Fix, StringComparison.Ordinal);

    [Theory]
    [InlineData("a.example")]
    [InlineData("A.example=a")]
    [InlineData("*a.example=a")]
    [InlineData(".example=a")]
    [InlineData("a.example=a/b")]
    [InlineData("a.example=a,a.example=b")]
    public void Invalid_assignment_is_rejected(string text) =>
        Assert.Throws<FormatException>(() => TrustOptions.ParseDomains(text));

    /// <summary>The objects of namespace <c>web</c> are the oldest.</summary>
    private static ObjectMeta CreateMetadata(string ns) => new()
    {
        Namespace = ns, Name = "site", CreationTimestamp = DateTimeOffset.UnixEpoch.AddDays(ns == "web" ? 0 : 1),
    };

    private static StreamRoute CreateStreamRoute(string ns, params string[] hostnames) => new()
    {
        Metadata = CreateMetadata(ns),
        Spec = new StreamRouteSpec
        {
            ParentRefs = [new ParentReference("front", Namespace: "a")],
            Hostnames = hostnames,
            Rules = [new StreamRouteRule([new BackendReference("web", Port: 80)])],
        },
    };

    private void AddListenerSet(string ns, string hostname) => cluster.ListenerSets.Add(new ListenerSet
    {
        Metadata = CreateMetadata(ns),
        Spec = new ListenerSetSpec
        {
            ParentRef = new ParentReference("front", Namespace: "a"),
            Listeners = [cluster.Gateways[0].Spec.Listeners[0] with { Name = "own", Hostname = hostname }],
        },
    });

    private void AddRoute(string ns, string path, params string[] hostnames) =>
        cluster.AddRoute("site", "front", hostnames, RoutingTestCluster.CreateBackendRule("web", path), ns);

    private string? FindCondition(string kind, string ns) =>
        cluster.Translate().Routes[new ResourceId(kind, new ObjectKey(ns, "site"))][0].Conditions
            .Where(condition => condition.Reason == "HostNotAssigned").Select(RoutingTestCluster.FormatCondition)
            .SingleOrDefault();

    private string? FindRoute(string host, string path)
    {
        var (rule, spelling) = GetTable().Select(
            new CanonicalRequest("GET", host, path), cluster.Translate().Snapshot.Policies,
            new MatchMeter(long.MaxValue));
        return spelling == SafeSpelling.None ? null : rule?.Route.Text;
    }

    /// <summary>Returns the table that a proxy builds from the serialized snapshot.</summary>
    private RouteTable GetTable()
    {
        var json = JsonSerializer.Serialize(cluster.Translate().Parts.FullUpdate, SnapshotJson.Default.SnapshotChange);
        var assembler = new SnapshotAssembler();
        assembler.TryApply(JsonSerializer.Deserialize(json, SnapshotJson.Default.SnapshotChange)!);
        return new RouteTable(assembler.Assemble().Ports[0]);
    }
}
