using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Matching;
using Clarion.Translation;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;
using static Clarion.Tests.Unit.Support.RoutingTestCluster;

namespace Clarion.Tests.Unit.Translation.Routes;

/// <summary>Tests the condition of a TLSRoute, TCPRoute or UDPRoute whose traffic goes to another route.</summary>
public sealed class ShadowedRouteTests
{
    private readonly RoutingTestCluster cluster = new RoutingTestCluster().AddService("web", "10.0.0.1");

    [Theory]
    [InlineData("TCP")]
    [InlineData("UDP")]
    public void Newer_route_stays_accepted_and_names_the_older_route_only_for_the_shared_listener(string protocol)
    {
        AddGateway(protocol, "1", "2");
        var routes = protocol == "TCP" ? cluster.TcpRoutes : cluster.UdpRoutes;
        routes.Add(CreateRoute("newer", 0, ["l0", "l1"]));
        routes.Add(CreateRoute("older", 1, ["l0"]));

        var result = cluster.Translate();

        var parents = result.Routes[new ResourceId($"{protocol}Route", new ObjectKey("a", "newer"))];
        Assert.Equal("Accepted True Accepted", FormatCondition(parents[0].Conditions[0]));
        Assert.Contains($"{protocol}Route a/older", FindWarning(parents[0]), StringComparison.Ordinal);
        Assert.Null(FindWarning(parents[1]));
        Assert.Null(FindWarning(result.Routes[new ResourceId($"{protocol}Route", new ObjectKey("a", "older"))][0]));
    }

    [Theory]
    [InlineData("1", "a.example", "a.example b.example", "newer")]
    [InlineData("1", "*.example", "*.example", "newer")]
    [InlineData("1", "*.example", "a.example", "")]
    [InlineData("1 a.example", "*.example", "a.example", "older")]
    [InlineData("1 a.example", "a.example", "*.example a.example", "newer")]
    public void TLSRoute_is_shadowed_if_another_route_receives_all_traffic_for_one_of_its_hostnames(
        string listener, string olderHostnames, string newerHostnames, string shadowed)
    {
        AddGateway("TLS", listener);
        cluster.TlsRoutes.Add(CreateRoute("older", 1, ["l0"], olderHostnames.Split(' ')));
        cluster.TlsRoutes.Add(CreateRoute("newer", 0, ["l0"], newerHostnames.Split(' ')));

        var result = cluster.Translate();

        var reported = result.Routes.Where(route => FindWarning(route.Value[0]) is not null);
        Assert.Equal(shadowed, string.Join(' ', reported.Select(route => route.Key.Key.Name)));
        Assert.NotEqual($"a/{shadowed}", new RouteTable(result.Snapshot.Ports[0]).FindStream("a.example")!.Route);
    }

    [Fact]
    public void Incremental_translation_updates_and_logs_the_routes_that_another_route_shadows()
    {
        var random = new Random(1);
        string[] hostnames = ["a.example", "b.example", "*.example"];
        AddGateway("TLS", "1", "2 a.example");
        var translator = new Translator();
        cluster.Translate(translator);
        var warningCount = 0;
        for (var step = 0; step < 200; step++)
        {
            var id = new ResourceId("TLSRoute", new ObjectKey("a", $"r{random.Next(5)}"));
            var route = CreateRoute(id.Key.Name, random.Next(3), [$"l{random.Next(2)}"], random.GetItems(hostnames, 2));
            var isDeleted = random.Next(4) == 0;
            cluster.TlsRoutes.RemoveAll(item => item.Metadata.Key == id.Key);
            if (!isDeleted)
                cluster.TlsRoutes.Add(route);
            var changes = new TranslationChanges { Objects = { [id] = isDeleted ? null : route } };

            var result = cluster.Translate(translator, step % 10 == 0 ? null : changes);

            foreach (var (routeId, expected) in cluster.Translate().Routes)
                Assert.Equal(FindWarning(expected[0]), FindWarning(result.Routes[routeId][0]));

            warningCount += result.Routes.Values.Count(parents => FindWarning(parents[0]) is not null);
        }

        Assert.NotEqual(0, warningCount);
    }

    private static string? FindWarning(RouteParentStatus status) =>
        status.Conditions.SingleOrDefault(condition => condition.Type == StatusConditions.SettingsIgnored)?.Message;

    private static StreamRoute CreateRoute(string name, int ageDays, string[] listeners, params string[] hosts) => new()
    {
        Metadata = new ObjectMeta
        {
            Namespace = "a", Name = name, CreationTimestamp = DateTimeOffset.UnixEpoch.AddDays(-ageDays),
        },
        Spec = new StreamRouteSpec
        {
            ParentRefs = [.. listeners.Select(listener => new ParentReference("front", SectionName: listener))],
            Hostnames = hosts,
            Rules = [new StreamRouteRule([new BackendReference("web", Port: 80)])],
        },
    };

    private void AddGateway(string protocol, params string[] listeners) =>
        cluster.AddGateway("front", listeners).ModifyListeners(listener => listener with
        {
            Protocol = protocol, Tls = protocol == "TLS" ? new ListenerTls("Passthrough") : null,
        });
}
