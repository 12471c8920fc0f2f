using System.Diagnostics.Metrics;
using System.Net;
using Clarion.Bfd;
using Clarion.Bgp.Messages;
using Clarion.Bgp.Session;
using Clarion.Speaker.Bfd;

namespace Clarion.Speaker.Bgp;

/// <summary>Publishes BGP and BFD metrics under the names that MetalLB uses.</summary>
internal static class BgpMetrics
{
    private static readonly (string Name, string Help, Func<MessageCounts, long> GetValue)[] MessageCounters =
    [
        ("opens_sent", "OPEN messages sent to the peer.", counts => counts.GetSent(MessageType.Open)),
        ("opens_received", "OPEN messages received from the peer.", counts => counts.GetReceived(MessageType.Open)),
        ("notifications_sent", "NOTIFICATION messages sent to the peer. Each one closes a session.",
            counts => counts.GetSent(MessageType.Notification)),
        ("updates_total", "UPDATE messages sent to the peer.", counts => counts.GetSent(MessageType.Update)),
        ("updates_total_received", "UPDATE messages received from the peer. Clarion ignores their routes.",
            counts => counts.GetReceived(MessageType.Update)),
        ("keepalives_sent", "KEEPALIVE messages sent to the peer.", counts => counts.GetSent(MessageType.Keepalive)),
        ("keepalives_received", "KEEPALIVE messages received from the peer.",
            counts => counts.GetReceived(MessageType.Keepalive)),
        ("route_refresh_sent", "ROUTE-REFRESH messages sent to the peer.",
            counts => counts.GetSent(MessageType.RouteRefresh)),
        ("total_sent", "BGP messages of all types sent to the peer.",
            counts => Enum.GetValues<MessageType>().Sum(counts.GetSent)),
        ("total_received", "BGP messages of all types received from the peer.",
            counts => Enum.GetValues<MessageType>().Sum(counts.GetReceived)),
    ];

    private static readonly (string Name, string Help, Func<BfdStatistics, long> GetValue)[] BfdCounters =
    [
        ("control_packet_output", "BFD control packets sent to the peer.", counts => counts.PacketsSent),
        ("control_packet_input", "BFD control packets received from the peer.", counts => counts.PacketsReceived),
        ("session_up_events", "Times that the BFD session came up.", counts => counts.UpEvents),
        ("session_down_events", "Times that the BFD session went down.", counts => counts.DownEvents),
    ];

    /// <summary>Registers the metrics with a meter.</summary>
    /// <param name="includeFrrK8sNames">
    /// Whether to also publish every metric under the name that MetalLB's frr-k8s backend uses.
    /// </param>
    public static void AddTo(Meter meter, BgpProtocol bgp, bool includeFrrK8sNames)
    {
        AddTo(meter, bgp, "metallb", peer => peer.Address);
        if (!includeFrrK8sNames)
            return;
        static string GetHost(PeerStatus peer) =>
            IPEndPoint.TryParse(peer.Address, out var endpoint) ? endpoint.Address.ToString() : peer.Address;
        AddTo(meter, bgp, "frrk8s", GetHost);
        meter.CreateObservableGauge(
            "frrk8s_bgp_received_prefixes_total",
            () => Measure(bgp, GetHost, peer => peer.ReceivedRouteCount, Enumerable.Sum), null,
            "Prefixes received from the peer. Clarion ignores them.");
    }

    private static void AddTo(Meter meter, BgpProtocol bgp, string prefix, Func<PeerStatus, string> getPeerLabel)
    {
        void AddGauge(
            string name, string help, Func<PeerStatus, long?> getValue, Func<IEnumerable<long>, long> merge) =>
            meter.CreateObservableGauge(
                $"{prefix}_{name}", () => Measure(bgp, getPeerLabel, getValue, merge), null, help);
        void AddCounter(string name, string help, Func<PeerStatus, long?> getValue) =>
            meter.CreateObservableCounter(
                $"{prefix}_{name}", () => Measure(bgp, getPeerLabel, getValue, Enumerable.Sum), null, help);

        static long? GetBfdSessionUp(PeerStatus peer) => peer.Bfd switch
        {
            null => null,
            BfdState.Up => 1,
            _ => 0,
        };

        AddGauge("bfd_session_up", "1 while the BFD session is up.", GetBfdSessionUp, Enumerable.Min);
        AddGauge("bgp_session_up", "1 while the BGP session is established.",
            peer => peer.State == PeerState.Established ? 1 : 0, Enumerable.Min);
        AddGauge("bgp_announced_prefixes_total", "Prefixes currently advertised to the peer.",
            peer => peer.AdvertisedRouteCount, Enumerable.Sum);
        foreach (var (name, help, getValue) in MessageCounters)
            AddCounter($"bgp_{name}", help, peer => peer.Messages is { } counts ? getValue(counts) : null);
        foreach (var (name, help, getValue) in BfdCounters)
            AddCounter($"bfd_{name}", help, peer => peer.Bfd is null ? null : getValue(peer.BfdStatistics!));
    }

    /// <param name="merge">
    /// Combines the values of sessions that have the same labels, such as sessions with the same peer from different
    /// local addresses.
    /// </param>
    private static IEnumerable<Measurement<long>> Measure(
        BgpProtocol bgp,
        Func<PeerStatus, string> getPeerLabel,
        Func<PeerStatus, long?> getValue,
        Func<IEnumerable<long>, long> merge) =>
        from peer in bgp.Statuses
        let value = getValue(peer)
        where value is not null
        group value.Value by (Name: getPeerLabel(peer), peer.Vrf) into series
        select new Measurement<long>(merge(series), new KeyValuePair<string, object?>("peer", series.Key.Name),
            new KeyValuePair<string, object?>("vrf", series.Key.Vrf));
}
