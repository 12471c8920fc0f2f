using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Exposure;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Unit.Routing;

/// <summary>
/// Tests Gateway-wide settings: size limits, trusted proxies, external authentication and address routability.
/// </summary>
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
    [InlineData(null, 1_000, "Accepted")]
    [InlineData("10Mi", 10 << 20, "Accepted")]
    [InlineData("0", 0, "Accepted")]
    [InlineData("10m", 1_000, "AnnotationIgnored")]
    [InlineData("-1", 1_000, "AnnotationIgnored")]
    [InlineData("99999999999999G", 1_000, "AnnotationIgnored")]
    [InlineData("", 1_000, "AnnotationIgnored")]
    public void Most_specific_valid_body_size_limit_is_used(string? annotationValue, long expected, string reason)
    {
        Annotate(cluster.Classes, "max-body-size", "1k");
        Annotate(cluster.Gateways, "max-body-size", annotationValue);
        Annotate(cluster.Routes, "max-body-size", annotationValue);
        Assert.Equal(expected, Port.MaxBodyBytes);
        Assert.Equal(expected, Port.Listeners[0].Rules[0].MaxBodyBytes ?? 1_000);
        Assert.Equal($"Accepted True {reason}", RoutingTestCluster.FormatCondition(Status.Conditions![0]));
        Assert.Equal($"Accepted True {reason}", RoutingTestCluster.FormatCondition(RouteConditions[0]));
    }

    [Theory]
    [InlineData("256Ki", 262_144)]
    [InlineData("100Ki", null)]
    [InlineData("1Mi", null)]
    public void Max_header_size_accepts_only_the_supported_values(string text, int? expected)
    {
        Annotate(cluster.Gateways, "max-header-size", text);
        Assert.Equal(expected, Port.MaxHeaderBytes);
    }

    [Fact]
    public void Gateway_inherits_trusted_proxies_from_its_class_unless_it_overrides_them()
    {
        Annotate(cluster.Classes, "trusted-proxies", "10.0.0.0/8, fd00::/8");
        Assert.Equal("10.0.0.0/8 fd00::/8", string.Join(' ', Port.TrustedProxies!));
        Annotate(cluster.Gateways, "trusted-proxies", "");
        Assert.Null(Port.TrustedProxies);
    }

    [Theory]
    [InlineData("trusted-proxies", "all")]
    [InlineData("source-ranges", "10.0.0.0/8")]
    [InlineData("external-auth", "http://auth")]
    public void Gateway_is_rejected_when_its_class_has_an_unusable_security_annotation(string name, string value)
    {
        Annotate(cluster.Classes, name, value);
        Assert.Empty(cluster.Translate().Snapshot.Ports);
        Assert.Equal("Accepted False InvalidParameters", RoutingTestCluster.FormatCondition(Status.Conditions![0]));
        Assert.Contains(name, Status.Conditions[0].Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ExternalAuth", "a", "auth", "a/auth:80", "ResolvedRefs")]
    [InlineData("ExternalAuth", "a", "missing", null, "BackendNotFound")]
    [InlineData("ExternalAuth", "b", "auth", null, "RefNotPermitted")]
    [InlineData("ExtensionRef", "a", "auth", null, "UnsupportedValue")]
    public void Listener_filters_fail_closed_when_they_are_invalid(
        string type, string ns, string name, string? server, string reason)
    {
        Annotate(cluster.Gateways, "external-auth", "http://web");
        var filter = new HttpRouteFilter(
            type, ExternalAuth: new HttpExternalAuth("HTTP", new BackendReference(name, Namespace: ns, Port: 80)));
        cluster.ModifyListeners(listener => listener with { Filters = new ListenerFilters([filter]) });
        Assert.Equal(["a/web:80", server], Port.Listeners[0].AuthServers!.Select(item => item.Name));
        Assert.Equal([true, false], Port.Listeners[0].AuthServers!.Select(item => item.HasFixedPath));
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

    /// <summary>
    /// Replaces the annotations of the first object in the list with one Clarion annotation, or removes them if the
    /// value is null.
    /// </summary>
    private static void Annotate<T>(List<T> items, string name, string? value)
        where T : ApiObject => items[0] = items[0] with
    {
        Metadata = items[0].Metadata with
        {
            Annotations = value is null ? null : new Dictionary<string, string> { [$"clarion-lb.dev/{name}"] = value },
        },
    };
}
