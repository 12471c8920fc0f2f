using System.Text.Json;
using Clarion.Api.Views;
using Clarion.Bgp.Messages;
using Clarion.Bgp.Session;

namespace Clarion.Speaker.Bgp;

/// <summary>Builds the speaker's response to a BGP status request.</summary>
internal static class BgpViewBuilder
{
    public static BgpView Build(IEnumerable<PeerStatus> peers) => new() { Sessions = [.. peers.Select(ToSessionView)] };

    private static BgpSessionView ToSessionView(PeerStatus peer) => new()
    {
        Peer = peer.Peer,
        Address = peer.Address,
        State = peer.State.ToString(),
        Since = peer.Since,
        Local = ToEndView(peer.Parameters is null ? null : peer.Endpoints?.Local, peer.Local.Asn, peer.Local.RouterId),
        Remote = peer.Parameters is { } remote
            ? ToEndView(peer.Endpoints?.Peer, remote.PeerAsn, remote.PeerRouterId)
            : null,
        HoldTimeSeconds = (int?)peer.Parameters?.HoldTime.TotalSeconds,
        KeepaliveTimeSeconds = (int?)peer.Parameters?.KeepaliveTime.TotalSeconds,
        Families = [.. (peer.Parameters?.Families ?? []).Select(family => family.ToString())],
        Capabilities = peer.Parameters is { } negotiated ? [.. GetCapabilityNames(negotiated)] : [],
        MessagesSent = peer.Messages is { } sent ? GetCountsByType(sent.GetSent) : null,
        MessagesReceived = peer.Messages is { } received ? GetCountsByType(received.GetReceived) : null,
        RoutesSent = peer.AdvertisedRouteCount,
        RoutesReceived = peer.ReceivedRouteCount,
        RestartTimeSeconds = (int?)peer.Parameters?.GracefulRestartTime?.TotalSeconds,
        Bfd = peer.Bfd?.ToString(),
        BfdIntervalMillis = peer.Bfd is null ? null : (int)peer.BfdStatistics!.SendInterval.TotalMilliseconds,
        BfdDetectionMillis = peer.Bfd is null ? null : (int)peer.BfdStatistics!.DetectionTime.TotalMilliseconds,
        HasPassword = peer.HasPassword,
        LastError = peer.LastError,
        NextHops = peer.NextHops.OrderBy(nextHop => nextHop.Key)
            .ToDictionary(nextHop => nextHop.Key.ToString(), nextHop => nextHop.Value.ToString()),
        Warning = peer.Impairments.FirstOrDefault()?.ToString(),
    };

    private static BgpEndView ToEndView(IpAddress? address, Asn asn, uint routerId) => new()
    {
        Address = address?.ToString(),
        Asn = asn.Value,
        RouterId = routerId == 0 ? null : new IpAddress(IpFamily.IPv4, routerId).ToString(),
    };

    private static IEnumerable<string> GetCapabilityNames(SessionParameters session)
    {
        if (session.HasFourOctetAsn)
            yield return "4-octet AS numbers";
        if (session.HasExtendedMessages)
            yield return "extended messages";
        if (session.HasExtendedNextHop)
            yield return "IPv4 over IPv6";
    }

    private static Dictionary<string, long> GetCountsByType(Func<MessageType, long> getCount) =>
        Enum.GetValues<MessageType>().ToDictionary(
            type => JsonNamingPolicy.CamelCase.ConvertName(type.ToString()), getCount);
}
