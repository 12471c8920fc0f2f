using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Exposure;
using Clarion.Translation.Results;
using static Clarion.Tests.Unit.Support.RoutingTestCluster;

namespace Clarion.Tests.Unit.Translation.Exposure;

/// <summary>Tests the settings of a Gateway's Service and the warnings that they cause.</summary>
public sealed class GatewayServicePolicyTests
{
    private const string Front = "Gateway/front";
    private const string Settings = "'service': {'externalTrafficPolicy': 'Cluster', 'loadBalancerClass': 'a/own'}";

    private static readonly ObjectKey FrontKey = new("a", "front");

    private readonly RoutingTestCluster cluster = new RoutingTestCluster()
        .AddService("web", "10.0.0.1").AddGateway("front", "80").AddRoute("www", "front", [], CreateBackendRule("web"));

    [Fact]
    public void Policy_overrides_the_default_class()
    {
        cluster.DefaultLoadBalancerClass = "a/default";
        Assert.Equal("a/default", cluster.Translate().ServiceSettings[FrontKey].LoadBalancerClass);

        cluster.AddTrafficPolicy("p", Settings, Front);
        Assert.Equal("a/own", cluster.Translate().ServiceSettings[FrontKey].LoadBalancerClass);
    }

    [Theory]
    [InlineData("a/default", true)]
    [InlineData(null, false)]
    public void Service_without_the_default_class_is_reported(string? defaultClass, bool isReported)
    {
        cluster.DefaultLoadBalancerClass = defaultClass;
        var conditions = cluster.Translate().Gateways[FrontKey].Conditions!;
        Assert.Equal(isReported, Mentions(conditions, "default loadBalancerClass"));
    }

    [Theory]
    [InlineData("'basicAuth': {'secretRef': {'name': 'missing'}}")]
    [InlineData("'regexRewrite': {'pattern': '(', 'replacement': '/'}")]
    public void Invalid_policy_keeps_its_Service_settings(string invalid)
    {
        cluster.DefaultLoadBalancerClass = "a/default";
        cluster.AddTrafficPolicy("older", invalid, Front).AddTrafficPolicy("p", $"{invalid}, {Settings}", Front)
            .AddTrafficPolicy("newer", "'service': {'loadBalancerClass': 'a/newer'}", Front);

        var result = cluster.Translate();

        Assert.Equal(new GatewayServiceSettings(null, "Cluster", "a/own"), result.ServiceSettings[FrontKey]);
        Assert.Equal("False", GetConditions(result, "p")[0].Status);
        Assert.True(Mentions(GetConditions(result, "p"), "spec.service still applies"));
        Assert.Contains(GetConditions(result, "newer"), condition => condition.Reason == "Overridden");
    }

    [Theory]
    [InlineData("'service': {'externalTrafficPolicy': 'Typo'}", Front)]
    [InlineData(Settings, Front + "/typo")]
    public void Invalid_or_misplaced_Service_settings_do_not_apply(string spec, string target)
    {
        cluster.AddTrafficPolicy("p", spec, target);
        Assert.Equal(new GatewayServiceSettings(), cluster.Translate().ServiceSettings[FrontKey]);
    }

    [Theory]
    [InlineData("Cluster", true)]
    [InlineData("Local", false)]
    public void Source_ranges_get_a_warning_if_the_proxies_see_node_IPs(string trafficPolicy, bool isReported)
    {
        const string Allow = "'sourceRanges': {'allow': ['10.0.0.0/8']}";
        cluster.AddGateway("back", "80")
            .AddTrafficPolicy("service", $"'service': {{'externalTrafficPolicy': '{trafficPolicy}'}}", Front)
            .AddTrafficPolicy("class", Allow).AddTrafficPolicy("gateway", Allow, Front)
            .AddTrafficPolicy("listener", Allow, $"{Front}/l0").AddTrafficPolicy("route", Allow, "HTTPRoute/www")
            .AddTrafficPolicy("unrelated", Allow, "Gateway/back");
        var reference = new ParametersReference("clarion-lb.dev", "TrafficPolicy", "class", "a");
        cluster.Classes[0] = cluster.Classes[0] with { Spec = new(ControllerNames.Gateway, reference) };

        var result = cluster.Translate();

        var warned = result.TrafficPolicies.Keys.Select(key => key.Name).Order(StringComparer.Ordinal)
            .Where(name => Mentions(GetConditions(result, name), "Gateway a/front has externalTrafficPolicy Cluster"));
        Assert.Equal(isReported ? "class gateway listener route" : "", string.Join(' ', warned));
    }

    private static bool Mentions(IEnumerable<Condition> conditions, string text) =>
        conditions.Any(condition => condition.Message?.Contains(text, StringComparison.Ordinal) == true);

    private static IReadOnlyList<Condition> GetConditions(TranslationResult result, string name) =>
        result.TrafficPolicies[new ObjectKey("a", name)].Status.Ancestors![0].Conditions;
}
