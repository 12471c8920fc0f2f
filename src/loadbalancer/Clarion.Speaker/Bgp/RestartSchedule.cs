using Clarion.Bgp.Session;
using Clarion.Model.Peers;
using Clarion.Placement.Bgp;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Keeps an established session on its old settings after an edit, until this node's <see cref="RestartTurn"/>. A
/// session that is down has no routes to lose, so it gets the new settings at once.
/// </summary>
internal sealed class RestartSchedule(ILogger logger)
{
    private Dictionary<PeerConnectionKey, (DesiredSession Replacement, Instant Turn)> postponed = [];

    /// <summary>Whether a restart is waiting, so that <see cref="Postpone"/> must be called regularly.</summary>
    public bool HasPostponedRestarts => postponed.Count > 0;

    /// <summary>Puts the running sessions whose turn has not come in place of their replacements.</summary>
    /// <param name="desired">The configured sessions. The method changes this dictionary.</param>
    /// <param name="getDelay">Returns the time from an edit of a peer until this node's turn.</param>
    public void Postpone(
        Dictionary<PeerConnectionKey, DesiredSession> desired,
        IReadOnlyDictionary<PeerConnectionKey, PeerSession> running,
        Func<PeerDefinition, TimeSpan> getDelay,
        Instant now)
    {
        var previous = postponed;
        postponed = [];
        foreach (var (key, session) in running.Where(entry => entry.Value.Loop.Status.State == PeerState.Established))
        {
            var current = session.Loop.Desired;
            // An edit of the address or the port changes the key.
            var replacement = desired.GetValueOrDefault(key) ?? desired.Values.FirstOrDefault(
                other => other.Peer.Name == current.Peer.Name && !running.ContainsKey(other.Peer.ConnectionKey));
            if (replacement is null || replacement.CanReuseSession(current))
                continue;

            var isSameEdit = previous.TryGetValue(key, out var known) && replacement.CanReuseSession(known.Replacement);
            var turn = isSameEdit ? known.Turn : now + getDelay(replacement.Peer);
            if (turn <= now)
                continue;
            if (!isSameEdit)
                Log.RestartPostponed(logger, current.Peer.Name, (turn - now).TotalSeconds);
            postponed[key] = (replacement, turn);

            var isSameRouter = replacement.Peer.ConnectionKey == key;
            desired.Remove(replacement.Peer.ConnectionKey);
            desired[key] = replacement with
            {
                Peer = isSameRouter ? current.Peer.WithLiveSettings(replacement.Peer) : current.Peer,
                RouterId = current.RouterId,
            };
        }
    }
}
