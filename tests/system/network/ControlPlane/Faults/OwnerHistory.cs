using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.ControlPlane.Faults;

/// <summary>Records which nodes have the IPv4 VIP on any interface while a test runs.</summary>
internal sealed class OwnerHistory
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    /// <summary>The number of times that a node added the address.</summary>
    public int Moves { get; private set; }

    public bool HadTwoOwners { get; private set; }

    public bool HadNoOwner { get; private set; }

    public static async Task<OwnerHistory> RecordAsync(List<LabNode> nodes, Func<Task> action)
    {
        var history = new OwnerHistory();
        var previous = await GetOwnersAsync(nodes);
        var running = action();
        while (!running.IsCompleted)
        {
            await Task.Delay(Interval, TimeProvider.System, TestContext.Current.CancellationToken);
            var current = await GetOwnersAsync(nodes);
            history.Moves += current.Except(previous).Count();
            history.HadNoOwner |= current.Count == 0;

            // A sample is not atomic, so a single one can contain both parties of a handover.
            history.HadTwoOwners |= current.Intersect(previous).Count() > 1;
            previous = current;
        }

        await running;
        return history;
    }

    public static async Task<List<LabNode>> GetOwnersAsync(List<LabNode> nodes)
    {
        var hasVip = await Task.WhenAll(nodes.Select(node => node.HasAddressAsync(ControlPlaneLan.Vip)));
        return [.. nodes.Where((_, index) => hasVip[index])];
    }
}
