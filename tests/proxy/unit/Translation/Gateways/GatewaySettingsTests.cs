using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Exposure;

namespace Clarion.Tests.Unit.Translation.Gateways;

/// <summary>Tests Gateway-wide settings: external authentication and address routability.</summary>
public sealed class GatewaySettingsTests
{
    private readonly RoutingTestCluster cluster = new RoutingTestCluster()
        .AddService("web", "10.0.0.1")
        .AddService("auth", "10.0.0.2")
        .AddGateway("front", "80")
        .AddRoute("www", "front", [], RoutingTestCluster.CreateBackendRule("web"));

    private GatewayPort Port => Assert.Single(cluster.Translate().Snapshot.Ports);

    private GatewayStatus Status => cluster.Translate().Gateways[new ObjectKey("a", "front")];

    private IReadOnlyList<Condition> RouteConditions => cluster.Translate().Routes.Values.Single()[0].Conditions;

    [Theory]
    [InlineData("ExternalAuth", "a", "auth", "a/auth:80", "ResolvedRefs")]
    [InlineData("ExternalAuth", "a", "missing", null, "BackendNotFound")]
    [InlineData("ExternalAuth", "b", "auth", null, "RefNotPermitted")]
    [InlineData("ExtensionRef", "a", "auth", null, "UnsupportedValue")]
    public void Listener_filters_fail_closed_when_they_are_invalid(
        string type, string ns, string name, string? server, string reason)
    {
        var filter = new HttpRouteFilter(
            type, ExternalAuth: new HttpExternalAuth("HTTP", new BackendReference(name, Namespace: ns, Port: 80)));
        cluster.ModifyListeners(listener => listener with { Filters = new ListenerFilters([filter]) });
        Assert.Equal([server], Port.Listeners[0].AuthServers!.Select(item => item.Name?.Text));
        Assert.Equal([false], Port.Listeners[0].AuthServers!.Select(item => item.HasFixedPath));
        Assert.Equal(server is not null, cluster.Translate().Snapshot.Endpoints.ContainsKey("a/auth:80"));
        Assert.Equal(reason, Status.Listeners![0].Conditions[1].Reason);
    }

    [Theory]
    [InlineData("Cluster", null, "ClusterIP", "10.96.0.7 Cluster", "Programmed")]
    [InlineData("Cluster", "10.96.0.8", "ClusterIP", "10.96.0.7 Cluster", "AddressNotUsable")]
    [InlineData("Cluster,", null, "LoadBalancer", "192.0.2.1 ,10.96.0.7 Cluster", "Programmed")]
    [InlineData("example.com/wan", null, "ClusterIP", "", "UnsupportedAddress")]
    public void Gateway_addresses_are_limited_to_the_requested_routability(
        string scopes, string? value, string type, string addresses, string reason)
    {
        cluster.ModifyGateway(spec => spec with
        {
            Addresses = [.. scopes.Split(',').Select(scope => new GatewayAddress(null, value, scope))],
        });
        cluster.ModifyService(
            GatewayService.GetKey(cluster.Gateways[0]).Name, spec => spec with { ClusterIPs = ["10.96.0.7"] });
        var service = GatewayService.Build(cluster.Gateways[0], []).Spec;
        Assert.Equal((type, value), (service.Type, service.ClusterIP));
        Assert.Equal(addresses, string.Join(',', Status.Addresses!.Select(item => $"{item.Value} {item.Routability}")));
        Assert.Equal(reason, Status.Conditions![1].Reason);
    }

    [Fact]
    public void ExternalName_backend_is_rejected_and_the_message_suggests_an_alternative()
    {
        cluster.ModifyService("web", spec => spec with { Type = "ExternalName" });
        Assert.Equal("ResolvedRefs False InvalidKind", RoutingTestCluster.FormatCondition(RouteConditions[1]));
        Assert.Contains("a Service without a selector", RouteConditions[1].Message, StringComparison.Ordinal);
    }
}
