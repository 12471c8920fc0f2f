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

    /// <summary>How long the first allocation waits for a slow list of the reports.</summary>
    private static readonly TimeSpan SyncTimeout = TimeSpan.FromSeconds(5);

    private readonly Subscription<SpeakerReport> reports = informer.Subscribe(notify);

    /// <summary>The expiry times in the order of insertion, which is also their chronological order.</summary>
    private readonly OrderedDictionary<NodeName, Instant> expiries = [];

    private Instant? syncDeadline;

    /// <summary>Gets the time at which the initial wait or the facts of a deleted report expire, or null.</summary>
    public Instant? NextDeadline => Instant.Earliest(syncDeadline, NextExpiry);

    private Instant? NextExpiry => expiries.Count > 0 ? expiries.GetAt(0).Value : null;

    /// <summary>
    /// Returns whether allocation may start: the existing reports have been taken, or they are unavailable. Without
    /// them, a restart would assign a gateway's address to a Service that requests it. The first call starts the
    /// timeout.
    /// </summary>
    public bool TryCompleteSync(Instant now)
    {
        syncDeadline ??= now + SyncTimeout;
        if (!reports.IsSynced && !informer.IsCrdMissing && informer.Error is null && now < syncDeadline)
            return false;
        syncDeadline = null;
        return true;
    }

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

        if (!(NextExpiry <= now))
            return null;
        var expired = expiries.GetAt(0).Key;
        expiries.Remove(expired);
        return new NodeNetworkChanged(expired, NodeNetwork.Unknown);
    }

    public void Dispose() => reports.Dispose();
}
