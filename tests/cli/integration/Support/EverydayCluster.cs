using Clarion.Commands.Planning;
using Clarion.Inspection;
using Clarion.Tests.Integration.Commands.Dashboard;

namespace Clarion.Tests.Integration.Support;

/// <summary>
/// Starts a recorded cluster after a change. The IPs come from the controller's allocator, and the announcements from
/// the speakers' planner, so they follow the change as they would in a real cluster.
/// </summary>
internal static class EverydayCluster
{
    public static async Task<RecordedApiServer> StartAsync(Action<RecordedApiServer> change)
    {
        var api = await RecordedApiServer.StartAsync("everyday");
        change(api);
        Allocate(api, await ReadAsync(api));
        Announce(api, await ReadAsync(api));
        return api;
    }

    private static void Allocate(RecordedApiServer api, ClusterView cluster)
    {
        if (!cluster.Pods.Any(pod => pod is { IsSpeaker: false, IsReady: true }))
            return;
        foreach (var (name, outcome) in new DryRun(cluster).Allocate().Where(entry => entry.Value.Addresses.Count > 0))
            api.Set($"Service/{name.Name}/status/loadBalancer/ingress", $"[{{ip: {outcome.Addresses.First}}}]");
    }

    private static void Announce(RecordedApiServer api, ClusterView cluster)
    {
        var owners = new DryRun(cluster).Planner.Placements.Values.Where(placement => placement.Owner is not null)
            .GroupBy(placement => placement.Owner!.Value.Value);
        foreach (var placements in owners)
        {
            var entries =
                from placement in placements
                from address in placement.Addresses
                let missing = placement.Interfaces.Where(name => name != "eth0")
                    .Select(name => $"{{name: {name}, reason: Missing}}")
                let unusable = string.Join(", ", missing)
                select $"{{address: {address}, interfaces: [eth0], unusableInterfaces: [{unusable}]}}";
            api.Set($"SpeakerReport/{placements.Key}/layer2/addresses", $"[{string.Join(", ", entries.Distinct())}]");
        }
    }

    private static async Task<ClusterView> ReadAsync(RecordedApiServer api)
    {
        await using var session = OverviewTests.CreateSession(api);
        var snapshot = await new ClusterSnapshotReader(session).ReadAsync(TestContext.Current.CancellationToken);
        return new ClusterView(snapshot.ValueOrThrow);
    }
}
