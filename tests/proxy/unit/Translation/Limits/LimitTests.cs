using System.Text.Json;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Routing.Matching;
using Clarion.Translation;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;
using static Clarion.Tests.Unit.Routing.Matching.RouteTableTests;
using static Clarion.Tests.Unit.Support.RoutingTestCluster;

namespace Clarion.Tests.Unit.Translation.Limits;

public sealed class LimitTests
{
    private const string Accepted = "Accepted True Accepted";
    private const string Rejected = "Accepted False LimitExceeded";
    private const string Regex = "RegularExpression";

    private readonly RoutingTestCluster cluster = new RoutingTestCluster()
        .AddGateway("front", new AllowedRoutes(new RouteNamespaces("All")), "80")
        .AddService("web", "10.0.0.1");

    [Fact]
    public void Route_that_may_not_attach_reports_its_references_and_adds_nothing_to_the_snapshot()
    {
        cluster.AddRoute("stray", "front", ["a.example"], CreateBackendRule("web"))
            .ModifyListeners(listener => listener with { Hostname = "b.example" });

        var result = cluster.Translate();

        Assert.Equal(
            ["Accepted False NoMatchingListenerHostname", "ResolvedRefs True ResolvedRefs"],
            GetConditions(result, "stray").Select(FormatCondition));
        Assert.Empty(result.Snapshot.Endpoints);
    }

    [Fact]
    public void Expression_with_many_different_characters_is_served_with_little_memory()
    {
        var text = string.Concat(Enumerable.Range(0x100, 150).Select(code => (char)code));
        cluster.AddRoute("wide", "front", [], CreateBackendRule("web", $"/.{text}", Regex));

        var before = GC.GetAllocatedBytesForCurrentThread();
        var route = FindRoute(cluster.Translate(), $"/x{text}");

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 8 * 1024 * 1024);
        Assert.Equal("a/wide", route);
    }

    [Fact]
    public void Oversized_route_is_rejected_and_not_sent_to_the_proxies()
    {
        var match = new HttpRouteMatch(new HttpPathMatch(Regex, "/.{1000}.{1000}.{1000}"));
        cluster.AddRoute("big", "front", [], new HttpRouteRule { Matches = [.. Enumerable.Repeat(match, 500)] })
            .AddRoute("small", "front", [], CreateBackendRule("web"));

        var result = cluster.Translate();

        Assert.Equal(Rejected, FormatCondition(GetConditions(result, "big")[0]));
        Assert.Equal("a/small", Assert.Single(result.Snapshot.Ports[0].Listeners[0].Rules).Route);
    }

    [Fact]
    public void Newer_route_is_rejected_until_the_older_one_is_deleted()
    {
        var translator = new Translator();
        cluster.AddService("second", "10.0.0.2")
            .AddRoute("old", "front", [], CreateBackendRule("web", "/old/.{200}", Regex), ageDays: 1).FillNamespace();
        cluster.Translate(translator);
        cluster.AddRoute("new", "front", [], CreateBackendRule("second", "/new.{100}", Regex))
            .AddRoute("neighbor", "front", [], CreateBackendRule("web", "/b.{100}", Regex), ns: "b");

        var result = cluster.Translate(translator);

        Assert.Equal(Accepted, FormatCondition(GetConditions(result, "old")[0]));
        Assert.Equal(Rejected, FormatCondition(GetConditions(result, "new")[0]));
        Assert.Matches(
            "^The HTTPRoute needs 4 KiB, .* of namespace a. .* multiTenancy.maxMebibytes.$",
            GetConditions(result, "new")[0].Message);
        Assert.Equal(Accepted, FormatCondition(GetConditions(result, "neighbor", "b")[0]));
        Assert.Equal(["a/web:80"], result.Snapshot.Endpoints.Keys);

        var changes = new TranslationChanges().Add("HTTPRoute", cluster.Routes[0].Metadata.Key);
        cluster.Routes.RemoveAt(0);
        Assert.Equal("a/new", FindRoute(cluster.Translate(translator, changes), $"/new{new string('x', 100)}"));
    }

    [Fact]
    public void Route_is_rejected_while_its_Service_has_too_many_endpoints()
    {
        var translator = new Translator();
        cluster.AddRoute("www", "front", [], CreateBackendRule("web")).FillNamespace().Translate(translator);

        Assert.Equal(Rejected, Scale("10.0.0.1", "10.0.0.2"));
        Assert.Equal(Accepted, Scale("10.0.0.2"));

        string Scale(params string[] addresses)
        {
            cluster.ReplaceEndpoints("web", [.. addresses]);
            var changes = new TranslationChanges().Add("EndpointSlice", new ObjectKey("a", "web"));
            return FormatCondition(GetConditions(cluster.Translate(translator, changes), "www")[0]);
        }
    }

    [Theory]
    [InlineData("/admin", "PathPrefix")]
    [InlineData("/admin/.*", Regex)]
    [InlineData("/admin/.{1,900}", Regex)]
    [InlineData("/ad%6din", "PathPrefix")]
    [InlineData("/ad%6din/.{1,900}", Regex)]
    public void Requests_for_a_rejected_route_with_an_access_control_do_not_fall_through(string path, string type)
    {
        Restrict("HTTPRoute/admin");
        cluster.AddService("admin", "10.0.0.2")
            .AddRoute("open", "front", [], CreateBackendRule("web", "/.*x", Regex), ageDays: 2)
            .AddRoute("rest", "front", [], CreateBackendRule("web"), ageDays: 1)
            .FillNamespace()
            .AddRoute("admin", "front", [], CreateBackendRule("admin", path, type));

        var result = cluster.Translate();

        var guard = new RouteTable(result.Snapshot.Ports[0]).Find(new FakeRequest("x", "/admin/users"))!;
        Assert.Equal(Rejected, FormatCondition(GetConditions(result, "admin")[0]));
        Assert.Equal("a/admin", guard.Route);
        Assert.Empty(guard.Backends);
        Assert.Equal("a/rest", FindRoute(result, "/shop"));
    }

    [Theory]
    [InlineData(true, "a/admin")]
    [InlineData(false, "a/open")]
    public void Calls_for_a_rejected_GRPCRoute_fall_through_only_without_an_access_control(
        bool isRestricted, string expectedRoute)
    {
        cluster.AddService("admin", "10.0.0.2").AddRoute("open", "front", [], CreateBackendRule("web"), ageDays: 1);
        var rule = new GrpcRouteRule
        {
            Matches = [new GrpcRouteMatch(new GrpcMethodMatch(Service: "shop.Admin"))],
            BackendRefs = [new BackendReference("admin", Port: 80)],
        };
        var metadata = CreateMetadata("admin", ageDays: 0, isRestricted);
        cluster.FillNamespace().GrpcRoutes.Add(new GrpcRoute
        {
            Metadata = metadata,
            Spec = new GrpcRouteSpec { ParentRefs = [new ParentReference("front")], Rules = [rule] },
        });

        var result = cluster.Translate();

        var table = new RouteTable(result.Snapshot.Ports[0]);
        var selected = table.Find(new FakeRequest("x", "/shop.Admin/Delete") { IsGrpc = true })!;
        Assert.Equal(Rejected, FormatCondition(result.Routes[new("GRPCRoute", new("a", "admin"))][0].Conditions[0]));
        Assert.Equal(expectedRoute, selected.Route);
        Assert.Equal(isRestricted, selected.Backends.Count == 0);
        Assert.Equal("a/open", table.Find(new FakeRequest("x", "/shop.Cart/Add") { IsGrpc = true })?.Route);
    }

    [Theory]
    [InlineData(true, "a/admin")]
    [InlineData(false, "a/open")]
    public void Connections_for_a_rejected_TLSRoute_fall_through_only_without_an_access_control(
        bool isRestricted, string expectedRoute)
    {
        cluster.AddService("admin", "10.0.0.2")
            .ModifyListeners(listener => listener with { Protocol = "TLS", Tls = new ListenerTls("Passthrough") });
        AddTlsRoute(CreateMetadata("open", ageDays: 1, isRestricted: false), "*.example", "web");
        var admin = CreateMetadata("admin", ageDays: 0, isRestricted);
        cluster.FillNamespace();
        AddTlsRoute(admin, "admin.example", "admin");

        var result = cluster.Translate();

        var table = new RouteTable(result.Snapshot.Ports[0]);
        var selected = table.FindStream("admin.example")!;
        Assert.Equal(Rejected, FormatCondition(result.Routes[new("TLSRoute", new("a", "admin"))][0].Conditions[0]));
        Assert.Equal(expectedRoute, selected.Route);
        Assert.Equal(isRestricted, selected.Backends.Count == 0);
        Assert.Equal("a/open", table.FindStream("www.example")?.Route);

        void AddTlsRoute(ObjectMeta metadata, string hostname, string service) => cluster.TlsRoutes.Add(new StreamRoute
        {
            Metadata = metadata,
            Spec = new StreamRouteSpec
            {
                ParentRefs = [new ParentReference("front")],
                Hostnames = [hostname],
                Rules = [new StreamRouteRule([new BackendReference(service, Port: 80)])],
            },
        });
    }

    [Fact]
    public void Namespace_serves_nothing_if_it_has_too_many_rejected_routes_to_guard()
    {
        cluster.AddRoute("open", "front", [], CreateBackendRule("web", "/open"), ageDays: 1).FillNamespace()
            .AddRoute("neighbor", "front", [], CreateBackendRule("web", "/neighbor"), ns: "b");
        var large = CreateBackendRule("web", $"/{new string('a', 1_000_000)}");
        for (var i = 0; i < 8; i++)
            cluster.AddRoute($"large-{i}", "front", [], large);
        Assert.Equal("a/open", FindRoute(cluster.Translate(), "/open"));

        var result = cluster.AddRoute("last", "front", [], large).Translate();

        Assert.Null(FindRoute(result, "/open"));
        Assert.StartsWith("No route or Ingress", GetConditions(result, "open")[0].Message, StringComparison.Ordinal);
        Assert.Equal("b/neighbor", FindRoute(result, "/neighbor"));
    }

    [Theory]
    [InlineData(1_000_000, 2)]
    [InlineData(10_000, 3)]
    [InlineData(23_000, 3)]
    public void Gateway_over_the_limit_gets_no_ports_and_no_certificates(int bytes, int ports)
    {
        cluster.Limits = new NamespaceLimits(bytes, ports);
        cluster.AddGateway("greedy", "443", "444").ModifyListeners(listener => listener with
        {
            Protocol = "HTTPS",
            Tls = new ListenerTls(CertificateRefs: [new SecretObjectReference(listener.Name)]),
        });
        cluster.Certificates[new ObjectKey("a", "l0")] = new("chain", "key");

        var result = cluster.Translate();

        Assert.Equal(Rejected, FormatCondition(result.Gateways[new ObjectKey("a", "greedy")].Conditions![0]));
        Assert.Empty(result.Ports[new ObjectKey("a", "greedy")]);
        Assert.Empty(result.Snapshot.Certificates);
        Assert.Equal("a/front", Assert.Single(result.Snapshot.Ports).Gateway);
    }

    [Fact]
    public void ListenerSet_over_the_limit_adds_no_port_and_blocks_its_protected_hostname()
    {
        cluster.Limits = new NamespaceLimits(8_000);
        var auth = new HttpRouteFilter("ExternalAuth", ExternalAuth: new("HTTP", new BackendReference("login")));
        var listener = new Listener { Name = "admin", Protocol = "HTTP", Port = 80, Hostname = "admin.example" };
        cluster.ModifyGateway(spec => spec with { AllowedListeners = new(new RouteNamespaces("All")) })
            .AddRoute("open", "front", [], CreateBackendRule("web"))
            .ListenerSets.Add(new ListenerSet
            {
                Metadata = new ObjectMeta { Namespace = "b", Name = "set" },
                Spec = new ListenerSetSpec
                {
                    ParentRef = new ParentReference("front", Namespace: "a"),
                    Listeners = [listener with { Filters = new([auth]) }, listener with { Name = "x", Port = 81 }],
                },
            });

        var result = cluster.Translate();

        Assert.Equal(Rejected, FormatCondition(result.ListenerSets[new ObjectKey("b", "set")].Conditions![0]));
        Assert.Equal(80, Assert.Single(result.Ports[new ObjectKey("a", "front")]).Number);
        Assert.Null(FindRoute(result, "/", "admin.example"));
        Assert.Equal("a/open", FindRoute(result, "/"));
    }

    [Fact]
    public void ListenerSet_over_the_limit_adds_no_copy_of_the_CA_bundle()
    {
        cluster.Limits = new NamespaceLimits(8_000);
        cluster.CaCertificates[new ObjectKey("a", "ca")] = "-----BEGIN one";
        var validation = new FrontendTlsValidation([new CaCertificateReference("ca")]);
        var auth = new HttpRouteFilter("ExternalAuth", ExternalAuth: new("HTTP", new BackendReference("login")));
        var guarded = new Listener { Name = "admin", Protocol = "HTTPS", Port = 80, Hostname = "admin.example" };
        cluster.ModifyListeners(listener => listener with { Protocol = "HTTPS" })
            .ModifyGateway(spec => spec with
            {
                AllowedListeners = new(new RouteNamespaces("All")),
                Tls = new GatewayTls(new FrontendTls(new FrontendTlsConfig(validation))),
            })
            .ListenerSets.Add(new ListenerSet
            {
                Metadata = new ObjectMeta { Namespace = "b", Name = "set" },
                Spec = new ListenerSetSpec
                {
                    ParentRef = new ParentReference("front", Namespace: "a"),
                    Listeners = [guarded with { Filters = new([auth]) }, guarded with { Name = "x", Port = 81 }],
                },
            });

        var listeners = cluster.Translate().Snapshot.Ports[0].Listeners;

        Assert.Equal([true, false], listeners.Select(listener => listener.ClientValidation is not null));
        Assert.Null(listeners[1].Certificates);
    }

    [Theory]
    [InlineData(9, Accepted)]
    [InlineData(10, Rejected)]
    public void Limit_covers_the_copy_of_the_client_CA_bundle_in_each_listener(int listenerCount, string expected)
    {
        const int Limit = 1_000_000;
        cluster.Limits = new NamespaceLimits(Limit);
        // By default, JSON needs six bytes for this Base64 character.
        cluster.CaCertificates[new ObjectKey("a", "ca")] = new string('+', Limit / 10);
        var tls = new FrontendTlsConfig(new FrontendTlsValidation([new CaCertificateReference("ca")]));
        cluster.AddGateway("mutual", [.. Enumerable.Range(0, listenerCount).Select(i => $"443 {i}.example")])
            .ModifyListeners(listener => listener with { Protocol = "HTTPS" })
            .ModifyGateway(spec => spec with { Tls = new GatewayTls(new FrontendTls(tls)) });

        var result = cluster.Translate();

        var json = JsonSerializer.SerializeToUtf8Bytes(result.Parts.FullUpdate, SnapshotJson.Default.SnapshotChange);
        var accepted = result.Gateways[new ObjectKey("a", "mutual")].Conditions![0];
        Assert.Equal(expected, FormatCondition(accepted));
        Assert.InRange(json.Length, 0, Limit);
    }

    [Fact]
    public void Backend_of_a_BackendTLSPolicy_over_the_limit_is_not_used_without_TLS()
    {
        cluster.Limits = new NamespaceLimits(8_000);
        cluster.CaCertificates[new ObjectKey("a", "ca")] = new string('a', 8_000);
        cluster.AddRoute("www", "front", [], CreateBackendRule("web")).Policies.Add(new BackendTlsPolicy
        {
            Metadata = new ObjectMeta { Namespace = "a", Name = "tls" },
            Spec = new BackendTlsPolicySpec
            {
                TargetRefs = [new PolicyTargetReference("", "Service", "web")],
                Validation = new BackendTlsValidation("web.example", [new CaCertificateReference("ca")]),
            },
        });

        var result = cluster.Translate();

        Assert.Equal(Rejected, FormatCondition(result.Policies[new ObjectKey("a", "tls")].Ancestors![0].Conditions[0]));
        Assert.Null(result.Snapshot.Ports[0].Listeners[0].Rules[0].Backends[0].Name);
    }

    [Fact]
    public void Default_limit_allows_3000_routes_with_an_expression_in_one_namespace()
    {
        cluster.Limits = NamespaceLimits.FromMebibytes();
        cluster.AddGateway("wide", "80", "8080");
        for (var i = 0; i < 3_000; i++)
        {
            var rule = CreateBackendRule("web", $"/api/v[0-9]+/orders-{i}/.*", Regex);
            cluster.AddRoute($"route-{i}", "wide", [$"app-{i}.example.com", $"www.app-{i}.example.com"], rule);
        }

        var listeners = cluster.Translate().Gateways[new ObjectKey("a", "wide")].Listeners!;

        Assert.Equal([3_000, 3_000], listeners.Select(listener => listener.AttachedRoutes));
    }

    private ObjectMeta CreateMetadata(string name, int ageDays, bool isRestricted)
    {
        if (isRestricted)
            Restrict($"GRPCRoute/{name}", $"TLSRoute/{name}");
        return new() { Namespace = "a", Name = name, CreationTimestamp = DateTimeOffset.UnixEpoch.AddDays(-ageDays) };
    }

    private void Restrict(params string[] targets) =>
        cluster.AddTrafficPolicy("restricted", "'sourceRanges': {'allow': ['10.0.0.0/8']}", targets);

    private static IReadOnlyList<Condition> GetConditions(TranslationResult result, string name, string ns = "a") =>
        result.Routes[new ResourceId("HTTPRoute", new ObjectKey(ns, name))][0].Conditions;

    private static string? FindRoute(TranslationResult result, string path, string host = "x") =>
        new RouteTable(result.Snapshot.Ports[0]).Find(new FakeRequest(host, path))?.Route.Text;
}
