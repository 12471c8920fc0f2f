using Clarion.Api.Views;

namespace Clarion.Speaker.Gossip;

/// <summary>Builds the diagnostic view of the peers that this speaker has probed.</summary>
internal static class PeerViewBuilder
{
    public static IReadOnlyList<PeerView> Build(IGossip gossip)
    {
        var members = gossip.State.Members;
        var views = new List<PeerView>();
        foreach (var (node, pings) in gossip.Statistics.Pings)
        {
            if (pings.SentCount == 0)
                continue;
            views.Add(new PeerView
            {
                Node = node.Value,
                Status = members.GetValueOrDefault(node).ToString(),
                PingsSent = pings.SentCount,
                PingTimeouts = pings.TimeoutCount,
                LatencyMillis = Math.Round(pings.Latency.Value.TotalMilliseconds, 1),
            });
        }

        return views;
    }
}
