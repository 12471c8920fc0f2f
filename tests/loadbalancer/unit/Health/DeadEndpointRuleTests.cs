using Clarion.Api.Core;
using Clarion.Api.Reports;
using Clarion.Health;
using Clarion.Inputs;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Health;

/// <summary>Tests the findings about dead endpoint removal that is enabled but cannot take effect.</summary>
public sealed class DeadEndpointRuleTests
{
    private const string Ip = "203.0.113.1";
    private const string Enabled = "--remove-dead-endpoints";

    private readonly TestCluster cluster = new TestCluster("a", "b", "c").AddBgpAdvertisement().AddPeer("router")
        .AddService("web", Ip, "a", "b").AddSession("a", TestCluster.Established("router", $"{Ip}/32"));

    [Theory]
    [InlineData(Enabled, "a", HealthState.Degraded)]
    [InlineData(Enabled, "a a", HealthState.Degraded)]
    [InlineData(Enabled, "a b", HealthState.Announced)]
    [InlineData(Enabled, "c", HealthState.Announced)]
    [InlineData($"{Enabled}=false", "a", HealthState.Announced)]
    public void IP_is_degraded_if_the_node_of_an_endpoint_runs_all_controllers(
        string option, string nodes, HealthState expected) => Assert.Equal(expected, Evaluate(option, nodes));

    [Theory]
    [InlineData(Enabled, HealthState.Degraded)]
    [InlineData("--log-level=info", HealthState.Announced)]
    public void Blocked_ICMP_degrades_an_IP_in_BGP_mode_only_with_the_option(string option, HealthState expected)
    {
        cluster.ReportPeer("a", new MembershipPeer { Node = "b", Status = "Present", Icmp = "Blocked" });

        Assert.Equal(expected, Evaluate(option, "a b"));
    }

    private HealthState Evaluate(string option, string controllerNodes)
    {
        var pods = controllerNodes.Split(' ').Select(
            node => new Pod { Spec = new PodSpec(node, [new Container("controller", Args: [option])]) });
        var removers = HealthInputReader.SelectDeadEndpointRemovers(pods);
        var health = HealthEvaluator.Evaluate(cluster.CreateInput() with { DeadEndpointRemovers = removers });
        return health.Addresses[IpAddress.ParseOrThrow(Ip)].State;
    }
}
