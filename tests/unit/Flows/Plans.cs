using Clarion.Flows.Planning;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Flows;

/// <summary>Nodes are numbered from 0, and have their number as their address.</summary>
internal static class Plans
{
    public static readonly IpAddress Address = IpAddress.ParseOrThrow("192.0.2.1");

    public static FlowNode Node(int number) =>
        new(new($"n{number}"), [new(IpFamily.IPv4, (uint)number)], new(FlowReason.Stable));

    /// <param name="pods">For each node how many are ready; 0: one that is not; a dash: none.</param>
    public static FlowService Service(string pods)
    {
        var endpoints = pods.SelectMany((count, node) => Enumerable.Repeat(
            new FlowEndpoint(Node(node).Name, Address, 8080, count != '0'),
            count == '-' ? 0 : Math.Max(1, count - '0'))).ToList();
        return new("a", "b", [new(Address, IpProtocol.Tcp, 1, endpoints), new(Address, IpProtocol.Udp, 1, endpoints)]);
    }

    public static FlowPlan Plan(string pods) => FlowPlan.Of(Service(pods), [.. pods.Select((_, node) => Node(node))]);

    /// <summary>Every word of three of these letters.</summary>
    public static IEnumerable<string> All(string letters) =>
        from first in letters from second in letters from third in letters select $"{first}{second}{third}";

    public static List<int> Owners(this FlowPlan plan) =>
        [.. plan.Ports[0].Slots.Owners().Select(owner => (int)owner.Address.Value)];
}
