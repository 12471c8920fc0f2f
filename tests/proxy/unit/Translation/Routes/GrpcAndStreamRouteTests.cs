using Clarion.Api.Gateways;
using Clarion.Routing.Matching;

namespace Clarion.Tests.Unit.Translation.Routes;

/// <summary>Tests GRPCRoutes, TLSRoutes, TCPRoutes and UDPRoutes.</summary>
public sealed class GrpcAndStreamRouteTests
{
    private readonly RoutingTestCluster cluster = new RoutingTestCluster().AddService("web", "10.0.0.1");

    [Theory]
    [InlineData("/shop.Cart/Add", true, "exact")]
    [InlineData("/shop.Cart/Remove", true, "service")]
    [InlineData("/shop.Other/List", true, "method")]
    [InlineData("/shop.Other/Else", true, "any")]
    [InlineData("/bank.v2.Account/Else", true, "expression")]
    [InlineData("/bank.v2.Account/x/Else", true, "any")]
    [InlineData("/shop.Cart/Add", false, null)]
    public void GRPCRoute_matches_by_service_then_method_and_never_matches_plain_HTTP(
        string path, bool isGrpc, string? expectedRoute)
    {
        cluster.AddGateway("front", "80");
        AddGrpcRoute("any");
        AddGrpcRoute("method", new GrpcMethodMatch(Method: "List"));
        AddGrpcRoute("service", new GrpcMethodMatch(Service: "shop.Cart"));
        AddGrpcRoute("exact", new GrpcMethodMatch("Exact", "shop.Cart", "Add"));
        AddGrpcRoute("expression", new GrpcMethodMatch("RegularExpression", @"bank\.v[0-9]+\.\w+"));
        var table = new RouteTable(cluster.Translate().Snapshot.Ports[0]);
        Assert.Equal(
            expectedRoute is null ? null : $"a/{expectedRoute}", table.Find(CreateRequest(path, isGrpc))?.Route);
    }

    [Fact]
    public void HTTPRoute_and_GRPCRoute_can_share_a_hostname()
    {
        cluster.AddGateway("front", "80").AddRoute(
            "www", "front", [], RoutingTestCluster.CreateBackendRule("web"), ageDays: 9);
        AddGrpcRoute("grpc");
        var table = new RouteTable(cluster.Translate().Snapshot.Ports[0]);
        Assert.Equal("a/www", table.Find(CreateRequest("/x", false))!.Route);
        Assert.Equal("a/grpc", table.Find(CreateRequest("/x", true))!.Route);
        // gRPC backends always use HTTP/2, regardless of the appProtocol of their Service.
        Assert.True(table.Find(CreateRequest("/x", true))!.Backends[0].UsesHttp2);
    }

    [Theory]
    [InlineData("TLS", "TLSRoute")]
    [InlineData("TCP", "TCPRoute")]
    [InlineData("UDP", "UDPRoute")]
    public void Stream_listener_accepts_its_route_kind_and_uses_the_oldest_route(string protocol, string kind)
    {
        cluster.Certificates[new("a", "site")] = new("chain", "key");
        cluster.AddGateway("front", "53").AddGateway("web", "80").ModifyListeners(item => item);
        cluster.Gateways[0] = cluster.Gateways[0] with
        {
            Spec = cluster.Gateways[0].Spec with
            {
                Listeners =
                [
                    cluster.Gateways[0].Spec.Listeners[0] with
                    {
                        Protocol = protocol, Tls = protocol == "TLS" ? new ListenerTls("Passthrough") : null,
                    },
                ],
            },
        };
        var routes = kind switch
        {
            "TLSRoute" => cluster.TlsRoutes,
            "TCPRoute" => cluster.TcpRoutes,
            _ => cluster.UdpRoutes,
        };
        routes.Add(CreateStreamRoute("newer", "front", 0));
        routes.Add(CreateStreamRoute("older", "front", 1));
        routes.Add(CreateStreamRoute("not-allowed", "web", 2));

        var translation = cluster.Translate();
        Assert.Equal(2, translation.Gateways[new("a", "front")].Listeners![0].AttachedRoutes);
        Assert.Equal(kind, translation.Gateways[new("a", "front")].Listeners![0].SupportedKinds.Single().Kind);
        Assert.Equal(
            "NotAllowedByListeners", translation.Routes[new(kind, new("a", "not-allowed"))][0].Conditions[0].Reason);
        var port = translation.Snapshot.Ports.Single(item => item.Port == 53);
        Assert.Equal("a/older", new RouteTable(port).FindStream("x.example")!.Route);
    }

    [Fact]
    public void TCP_can_share_a_port_with_UDP_but_not_with_HTTP()
    {
        cluster.AddGateway("front", "53", "53", "80", "80 a.example").ModifyListeners(listener => listener.Name switch
        {
            "l0" => listener with { Protocol = "TCP" },
            "l1" => listener with { Protocol = "UDP" },
            "l2" => listener with { Protocol = "TCP" },
            _ => listener,
        });
        var translation = cluster.Translate();
        Assert.Equal(
            ["Accepted", "Accepted", "ProtocolConflict", "ProtocolConflict"],
            translation.Gateways[new("a", "front")].Listeners!.Select(listener => listener.Conditions[0].Reason));
        Assert.Equal([("TCP", 53), ("UDP", 53), ("TCP", 80)], translation.Ports[new("a", "front")]
            .Select(port => (port.Protocol, port.Number)));
    }

    private void AddGrpcRoute(string name, GrpcMethodMatch? method = null) => cluster.GrpcRoutes.Add(new GrpcRoute()
    {
        Metadata = new() { Namespace = "a", Name = name },
        Spec = new GrpcRouteSpec()
        {
            ParentRefs = [new ParentReference("front")],
            Rules =
            [
                new GrpcRouteRule()
                {
                    Matches = method is null ? [] : [new GrpcRouteMatch(method)],
                    BackendRefs = [new BackendReference("web", Port: 80)],
                },
            ],
        },
    });

    private static StreamRoute CreateStreamRoute(string name, string gateway, int ageDays) => new()
    {
        Metadata = new()
        {
            Namespace = "a", Name = name, CreationTimestamp = DateTimeOffset.UnixEpoch.AddDays(-ageDays),
        },
        Spec = new StreamRouteSpec
        {
            ParentRefs = [new ParentReference(gateway)],
            Rules = [new StreamRouteRule([new BackendReference("web", Port: 80)])],
        },
    };

    /// <summary>Creates a POST request that is either a gRPC call or a plain HTTP request.</summary>
    private static CanonicalRequest CreateRequest(string path, bool isGrpc) =>
        new("POST", "x.example", path) { IsGrpc = isGrpc };
}
