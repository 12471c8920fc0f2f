using System.Diagnostics.Metrics;
using Clarion.Membership.ControlPlane;

namespace Clarion.Vip;

/// <summary>Defines the metrics of the agent. Each has the first address of the VIP as a label.</summary>
internal static class VipMetrics
{
    public static void AddTo(Meter meter, Func<VipReport> getReport, Func<int> getTakeovers)
    {
        bool IsLocal(VipMember member) => member.Node == getReport().Node;
        Measurement<int> Measure(int value) =>
            new(value, KeyValuePair.Create("address", (object?)getReport().Addresses[0]));
        Measurement<int> Count(Func<VipMember, bool> predicate) => Measure(getReport().Members.Count(predicate));

        meter.CreateObservableGauge(
            "clarion_vip_owner", () => Count(member => member.IsOwner && IsLocal(member)),
            description: "1 if this node has the virtual IP, otherwise 0.");
        meter.CreateObservableGauge(
            "clarion_vip_api_server_level",
            () => Measure((int?)getReport().Members.FirstOrDefault(IsLocal)?.Level ?? 0),
            description: "The health of this node's API server: 0 for Down, 1 for Degraded and 2 for Ready.");
        meter.CreateObservableGauge(
            "clarion_vip_members", () => Count(member => member.Agent != VipAgentState.Stopped),
            description: "The number of agents that were seen within the last hour and have not been stopped.");
        meter.CreateObservableGauge(
            "clarion_vip_ready_members", () => Count(member => member.Level == ApiServerLevel.Ready),
            description: "The number of running agents whose API server is Ready.");
        meter.CreateObservableCounter(
            "clarion_vip_takeovers_total", () => Measure(getTakeovers()),
            description: "The number of times that the virtual IP has moved to this node.");
        meter.CreateObservableGauge(
            "clarion_vip_problems", () => Measure(getReport().Problems.Count),
            description: "The number of problems that clarion vip status reports for this agent.");
    }
}
