using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Bgp.Session;
using Clarion.Kubernetes.Events;
using Clarion.Kubernetes.Informers;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Records Events on a BGPPeer: one for each distinct reason why this node's session is down, one when the session
/// recovers, and one for each new problem of an established session. The BGP loop owns the reporter.
/// </summary>
internal sealed class SessionEventReporter(Informer<BgpPeer> peers, EventRecorder events, SpeakerOptions options)
{
    private readonly HashSet<(string Peer, string Error)> reportedErrors = [];
    private HashSet<(string Peer, SessionProblem Problem)> reportedProblems = [];

    public void Report(IReadOnlyList<PeerStatus> sessions)
    {
        ReportImpairments(sessions);
        reportedErrors.RemoveWhere(entry => sessions.All(session => session.Peer != entry.Peer));
        foreach (var session in sessions)
        {
            if (session.State == PeerState.Established)
            {
                if (reportedErrors.RemoveWhere(entry => entry.Peer == session.Peer) > 0)
                    events.Record(GetInvolvedObject(session), EventSeverity.Normal, SpeakerEventReasons.SessionUp,
                        $"BGP session between node \"{options.Node}\" and {session.Address} is established");
            }
            else if (session.LastError is { } error && reportedErrors.Add((session.Peer, error)))
            {
                events.Record(GetInvolvedObject(session), EventSeverity.Warning, SpeakerEventReasons.SessionDown,
                    $"BGP session between node \"{options.Node}\" and {session.Address} is down: {error}");
            }
        }
    }

    private void ReportImpairments(IReadOnlyList<PeerStatus> sessions)
    {
        var current = new HashSet<(string Peer, SessionProblem Problem)>();
        foreach (var session in sessions)
        {
            foreach (var problem in session.Impairments)
            {
                current.Add((session.Peer, problem));
                if (reportedProblems.Contains((session.Peer, problem)))
                    continue;
                events.Record(GetInvolvedObject(session), EventSeverity.Warning, SpeakerEventReasons.SessionImpaired,
                    $"BGP session between node \"{options.Node}\" and {session.Address} is established, but {problem}");
            }
        }

        reportedProblems = current;
    }

    /// <summary>
    /// Returns the object to record Events on. A peer from the legacy ConfigMap has no BGPPeer, so the speaker's pod is
    /// used.
    /// </summary>
    private ObjectReference GetInvolvedObject(PeerStatus session) =>
        peers.Store.TryGet(new Api.Meta.ObjectKey(options.Namespace, session.Peer), out var peer)
            ? ObjectReference.Create(Kinds.BgpPeer, peer)
            : new ObjectReference("v1", "Pod", options.Namespace, options.Pod);
}
