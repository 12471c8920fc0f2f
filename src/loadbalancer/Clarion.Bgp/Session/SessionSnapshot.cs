using Clarion.Bgp.Messages;

namespace Clarion.Bgp.Session;

/// <summary>
/// The state from which another process can continue an established session on the same TCP connection. The session's
/// parameters follow from the two OPEN messages.
/// </summary>
/// <param name="LocalOpen">The body of the OPEN message that this node sent.</param>
/// <param name="PeerOpen">The body of the OPEN message that the peer sent.</param>
/// <param name="Prefixes">The prefixes that the peer has from this node.</param>
/// <param name="Uptime">How long the session has been established.</param>
/// <param name="ReceivedRouteCount">See <see cref="PeerStateMachine.ReceivedRouteCount"/>.</param>
public sealed record SessionSnapshot(
    ValueArray<byte> LocalOpen, ValueArray<byte> PeerOpen, ValueArray<Prefix> Prefixes, TimeSpan Uptime,
    long ReceivedRouteCount)
{
    /// <summary>Returns whether the settings could have produced this session, so that it can continue.</summary>
    public bool Matches(PeerSettings settings) => FindLocalOpen(settings) is { } localOpen
        && SessionParameters.CheckPeerOpen(settings, localOpen, PeerOpen.AsSpan(), out _) is null;

    /// <summary>
    /// Returns the OPEN message for the settings that equals <see cref="LocalOpen"/>, or null. Comparing the bytes also
    /// rejects a session in which another version has offered a capability that this version does not know.
    /// </summary>
    internal OpenMessage? FindLocalOpen(PeerSettings settings)
    {
        OpenMessage[] candidates =
        [
            settings.CreateOpenMessage(isRestarting: false),
            settings.CreateOpenMessage(isRestarting: true),
            settings.CreateOpenMessage(isRestarting: false) with { Capabilities = Capabilities.None },
        ];
        return Array.Find(candidates, candidate => candidate.GetBody() == LocalOpen);
    }
}
