using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Matching;
using Clarion.Translation.Inputs;
using static Clarion.Tests.Unit.Routing.Matching.RouteTableTests;

namespace Clarion.Tests.Unit.Translation.Gateways;

/// <summary>
/// Tests that the clients of a rejected listener with an access control do not reach a less specific listener.
/// </summary>
public sealed class ListenerGuardTests
{
    private const string Host = "admin.example";

    private static readonly Listener Admin = new() { Name = "admin", Protocol = "HTTP", Port = 80, Hostname = Host };

    private static readonly HttpRouteFilter Auth =
        new("ExternalAuth", ExternalAuth: new("HTTP", new BackendReference("login")));

    private readonly RoutingTestCluster cluster = new RoutingTestCluster()
        .AddService("web", "10.0.0.1")
        .AddGateway("front", "80")
        .ModifyGateway(spec => spec with { AllowedListeners = new(new RouteNamespaces("All")) })
        .AddRoute("open", "front", [], RoutingTestCluster.CreateBackendRule("web"));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Rejected_listener_of_a_ListenerSet_blocks_its_hostname(bool isOversized)
    {
        var passthrough = Admin with { Protocol = "TLS", Tls = new ListenerTls("Passthrough") };
        cluster.ModifyGateway(spec => spec with { Listeners = [passthrough with { Name = "any", Hostname = null }] });
        AddListenerSet("b", passthrough with { Filters = new([Auth]) }, isOversized);

        var table = new RouteTable(Assert.Single(cluster.Translate().Snapshot.Ports));

        Assert.True(table.FindListener(Host)!.IsGuard);
        Assert.Equal("any", table.FindListener("www.example")!.Name);
    }

    [Theory]
    [InlineData("ListenerSet/set")]
    [InlineData("ListenerSet/set/renamed")]
    public void ListenerSet_over_the_limit_blocks_its_hostname_if_a_policy_protects_it(string target)
    {
        AddListenerSet("a", Admin, isOversized: true);
        cluster.AddTrafficPolicy("p", "'sourceRanges': {'allow': ['10.0.0.0/8']}", target);

        Assert.True(new RouteTable(Assert.Single(cluster.Translate().Snapshot.Ports)).FindListener(Host)!.IsGuard);
    }

    [Fact]
    public void ListenerSet_over_the_limit_blocks_its_hostname_on_the_port_of_another_ListenerSet()
    {
        AddListenerSet("a", Admin with { Port = 81, Hostname = null });
        AddListenerSetRoute("a");
        AddListenerSet("b", Admin with { Port = 81, Filters = new([Auth]) }, isOversized: true);

        var table = new RouteTable(cluster.Translate().Snapshot.Ports.Single(port => port.Port == 81));

        Assert.Null(table.Find(new FakeRequest(Host, "/")));
        Assert.True(table.FindListener(Host)!.IsGuard);
        Assert.False(table.FindListener("www.example")!.IsGuard);
        Assert.Equal("a/inner", table.Find(new FakeRequest("www.example", "/"))?.Route);
    }

    [Theory]
    [InlineData("filters")]
    [InlineData("missing CA")]
    [InlineData("conflict")]
    public void Rejected_listener_of_a_Gateway_blocks_its_server_name(string cause)
    {
        var passthrough = Admin with { Protocol = "TLS", Tls = new ListenerTls("Passthrough") };
        var https = Admin with { Name = "https", Protocol = "HTTPS" };
        Listener[] rejected = cause switch
        {
            "filters" => [passthrough with { Filters = new([Auth]) }],
            "missing CA" => [https],
            _ => [passthrough, https with { Filters = new([Auth]) }],
        };
        var validation = new FrontendTlsValidation([new CaCertificateReference("missing")]);
        cluster.ModifyGateway(spec => spec with
        {
            Listeners = [passthrough with { Name = "any", Hostname = null }, .. rejected],
            Tls = cause == "missing CA" ? new GatewayTls(new FrontendTls(new FrontendTlsConfig(validation))) : null,
        });

        var table = new RouteTable(Assert.Single(cluster.Translate().Snapshot.Ports));

        Assert.Equal("any", table.FindListener("www.example")!.Name);
        Assert.True(table.FindListener(Host) is { Hostname: Host, Certificates: null, Streams: null, Rules: [] });
        Assert.True(table.FindListener(Host)!.IsGuard);
    }

    [Theory]
    [InlineData("HTTP", null)]
    [InlineData("HTTPS", Host)]
    public void Guard_does_not_replace_a_served_listener_or_block_another_protocol(string protocol, string? hostname)
    {
        AddListenerSet("b", Admin with { Protocol = protocol, Hostname = hostname, Filters = new([Auth]) });

        var port = Assert.Single(cluster.Translate().Snapshot.Ports);

        Assert.Equal("l0", Assert.Single(port.Listeners).Name);
    }

    private void AddListenerSet(string ns, Listener listener, bool isOversized = false)
    {
        cluster.Limits = new NamespaceLimits(50_000);
        var padding = Enumerable.Range(1, isOversized ? 20 : 0).Select(port => Admin with { Name = "x", Port = port });
        cluster.ListenerSets.Add(new ListenerSet
        {
            Metadata = new ObjectMeta { Namespace = ns, Name = "set" },
            Spec = new ListenerSetSpec
            {
                ParentRef = new ParentReference("front", Namespace: "a"),
                Listeners = [listener, .. padding],
            },
        });
    }

    private void AddListenerSetRoute(string ns)
    {
        var route = cluster.AddRoute("inner", "front", [], RoutingTestCluster.CreateBackendRule("web"), ns).Routes[^1];
        cluster.Routes[^1] = route with
        {
            Spec = route.Spec with { ParentRefs = [new ParentReference("set", Kind: "ListenerSet")] },
        };
    }
}
