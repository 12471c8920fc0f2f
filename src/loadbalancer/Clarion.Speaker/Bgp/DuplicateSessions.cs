using Clarion.Api.Reports;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Detects BGPPeers that differ in their settings but connect between the same addresses on this node, for example
/// because one of them names the source address that the other gets by default.
/// </summary>
internal static class DuplicateSessions
{
    /// <summary>Adds the problem to the affected sessions, which would otherwise blame another daemon.</summary>
    public static IEnumerable<PeerStatus> Mark(ImmutableArray<PeerStatus> sessions) => sessions.Select(session =>
    {
        var otherName = sessions.Where(other => other.Peer != session.Peer && HaveSameEndpoints(session, other))
            .Select(other => other.Peer).Min(StringComparer.Ordinal);
        if (otherName is null)
            return session;
        var problem = new SessionProblem(BgpProblemKind.DuplicateSession,
            $"BGPPeer \"{otherName}\" also connects from {session.Endpoints?.Local} to {session.Endpoints?.Peer}, "
                + "and a router accepts only one such session",
            "Remove one of the two BGPPeers.");
        return session with
        {
            Problems = [problem, .. session.Problems.Where(other => other.Kind != BgpProblemKind.CompetingDaemon)],
        };
    });

    private static bool HaveSameEndpoints(PeerStatus left, PeerStatus right) => left.Endpoints is not null
        && left.Endpoints == right.Endpoints && left.Vrf == right.Vrf && left.Port == right.Port
        && (!left.Endpoints.Value.Peer.IsLinkLocal || left.Address == right.Address);
}
