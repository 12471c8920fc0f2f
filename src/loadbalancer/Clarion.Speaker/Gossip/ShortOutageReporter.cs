using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Vocabulary;
using Clarion.Kubernetes.Events;
using Clarion.Membership;
using Clarion.Speaker.Observers;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Gossip;

/// <summary>Reports each failover to this node that a longer failover time could have avoided.</summary>
internal sealed class ShortOutageReporter(
    IGossip gossip, ClusterInformers informers, EventRecorder events, SpeakerOptions options, ILogger logger)
{
    /// <summary>Reports the previous owners that have returned. Only the speaker loop may call it.</summary>
    public void Report()
    {
        var members = gossip.State.Members;
        var deadOwners = gossip.Statistics.Takeovers.DeadOwners;
        foreach (var node in deadOwners.Where(node => members.GetValueOrDefault(node) != MemberStatus.Gone).ToList())
        {
            deadOwners.Remove(node);
            var outage = gossip.Statistics.Pings.GetValueOrDefault(node)?.LastOutageDuration ?? TimeSpan.Zero;
            if (outage > TimeSpan.Zero && outage < MembershipTiming.MaxFailoverTime)
                Warn(node, outage);
        }
    }

    private void Warn(NodeName name, TimeSpan outage)
    {
        var message = $"Node {name} was unreachable for only {outage.TotalSeconds:0.0}s, and IPs moved from it to node "
            + $"{options.Node}. To keep IPs in place during such pauses, increase speaker.failoverTime "
            + $"(--failover-time), which is {options.Timing.FailoverTime.TotalSeconds}s";
        Log.ShortOutage(logger, message);
        if (!informers.Nodes.Store.TryGet(new Api.Meta.ObjectKey("", name.Value), out var node))
            return;

        events.Record(
            ObjectReference.Create(Kinds.Node, node), EventSeverity.Warning, SpeakerEventReasons.ShortOutage, message);
    }
}
