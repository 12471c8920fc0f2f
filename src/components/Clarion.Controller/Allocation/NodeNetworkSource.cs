using Clarion.Api.Reports;
using Clarion.Inputs;
using Clarion.Ipam;
using Clarion.Ipam.Network;
using Clarion.Kubernetes.Informers;

namespace Clarion.Controller.Allocation;

/// <summary>Converts changes of the speakers' reports into allocator events. One loop owns it.</summary>
/// <param name="notify">Called when an event may be available. It must not block.</param>
internal sealed class NodeNetworkSource(Informer<SpeakerReport> informer, Action notify) : IDisposable
{
    /// <summary>
    /// How long a node's addresses stay excluded after its report is deleted. The report is deleted with the speaker
    /// pod, and a pending Service must not get the gateway's address while that pod is being replaced.
    /// </summary>
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(2);

    private readonly Subscription<SpeakerReport> reports = informer.Subscribe(notify);

    /// <summary>The expiry times in the order of insertion, which is also their chronological order.</summary>
    private readonly OrderedDictionary<NodeName, Instant> expiries = [];

    /// <summary>Gets the time at which the facts of a deleted report expire next, or null if there are none.</summary>
    public Instant? NextDeadline => expiries.Count > 0 ? expiries.GetAt(0).Value : null;

    /// <summary>Returns the next event, or null if there is none.</summary>
    public NodeNetworkChanged? Take(Instant now)
    {
        while (reports.TryTake(out var change))
        {
            var node = new NodeName(change.Key.Name);
            if (change.After is { } report)
            {
                expiries.Remove(node);
                return NodeNetworkReader.Read(report);
            }

            if (change.Before is { } deleted)
            {
                expiries[node] = now + Retention;
                return NodeNetworkReader.Read(new SpeakerReport { Metadata = deleted.Metadata, Host = deleted.Host });
            }
        }

        if (!(NextDeadline <= now))
            return null;
        var expired = expiries.GetAt(0).Key;
        expiries.Remove(expired);
        return new NodeNetworkChanged(expired, NodeNetwork.Unknown);
    }

    public void Dispose() => reports.Dispose();
}
