using Clarion.Flows.Planning;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Flows;

/// <summary>Builds flow plans for tests. Nodes are numbered from 0, and each node's address is its number.</summary>
internal static class Plans
{
    public static readonly IpAddress Address = IpAddress.ParseOrThrow("192.0.2.1");

    public static FlowNode CreateNode(int number) =>
        new FlowNode(new NodeName($"n{number}"), [new IpAddress(IpFamily.IPv4, (uint)number)],
            new NodeFlowReport(FlowReason.Stable));

    /// <summary>Creates a Service with one TCP and one UDP port.</summary>
    /// <param name="pods">
    /// One character per node: the number of ready pods, <c>0</c> for one pod that is not ready, or <c>-</c> for no
    /// pod.
    /// </param>
    public static FlowService CreateService(string pods)
    {
        var endpoints = pods.SelectMany((count, node) => Enumerable.Repeat(
            new FlowEndpoint(CreateNode(node).Name, Address, 8080, count != '0'),
            count == '-' ? 0 : Math.Max(1, count - '0'))).ToList();
        return new FlowService("a", "b",
            [new FlowPort(Address, IpProtocol.Tcp, 1, endpoints), new FlowPort(Address, IpProtocol.Udp, 1, endpoints)]);
    }

    public static FlowPlan CreatePlan(string pods) =>
        FlowPlan.Create(CreateService(pods), [.. pods.Select((_, node) => CreateNode(node))]);

    /// <summary>Returns all three-character strings over the given characters.</summary>
    public static IEnumerable<string> GetAllCombinations(string characters) =>
        from first in characters from second in characters from third in characters select $"{first}{second}{third}";

    public static List<int> GetSlotOwners(this FlowPlan plan) =>
        [.. plan.Ports[0].Slots.GetOwners().Select(owner => (int)owner.Address.Value)];
}
