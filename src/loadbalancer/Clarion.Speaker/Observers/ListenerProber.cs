using System.Net;
using System.Net.Sockets;
using Clarion.Model.Services;
using Clarion.Placement.Bgp;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Observers;

/// <summary>
/// Detects that the terminating pods on this node have closed their listeners, and sets
/// <see cref="EndpointFacts.NodeWithClosedListeners"/>. Most servers do that on SIGTERM, but Kubernetes reports them as
/// serving until they exit. Only the speaker loop may call this type.
/// </summary>
/// <param name="notify">Called when a probe has ended. It must not block.</param>
internal sealed class ListenerProber(NodeName self, TimeProvider time, Action notify, ILogger logger)
{
    /// <summary>The time between two probes of an EndpointSlice, which is also the timeout of a probe.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The slices with a terminating listener on this node. The node's pod limit bounds the table.</summary>
    private readonly Dictionary<(ServiceName Service, string Slice), DrainingSlice> slices = [];

    /// <summary>When to call <see cref="StartProbes"/> again, or null if no probe is scheduled.</summary>
    public Instant? NextDeadline { get; private set; }

    /// <summary>Returns the inputs with the known results, followed by an update for each new result.</summary>
    public List<PlacementInput> AddResults(IEnumerable<PlacementInput> inputs)
    {
        var result = inputs.Select(Track).ToList();
        foreach (var slice in slices.Values)
        {
            if (slice is not { Facts.NodeWithClosedListeners: null, Probe: { IsCompleted: true, Result: true } })
                continue;
            Log.ListenersClosed(logger, slice.Facts.Service);
            slice.Facts = slice.Facts with { NodeWithClosedListeners = self };
            result.Add(new PlacementInput.EndpointsUpdated(slice.Facts));
        }

        return result;
    }

    /// <summary>Starts the probes that are due.</summary>
    public void StartProbes(ClusterState cluster, Instant now)
    {
        NextDeadline = null;
        foreach (var slice in slices.Values)
        {
            var isIdle = slice.Probe is null or { IsCompleted: true, Result: false };
            if (!isIdle || !IsReadyOnlyElsewhere(cluster, slice.Facts.Service))
                continue;
            slice.NextProbeAt ??= now + GetInitialDelay(cluster, slice.Facts.Service);
            if (now < slice.NextProbeAt)
            {
                NextDeadline = Instant.Earliest(NextDeadline, slice.NextProbeAt);
                continue;
            }

            slice.NextProbeAt = now + Interval;
            slice.Probe = AreAllRefusingAsync(slice.Listeners);
            slice.Probe.ConfigureAwait(false).GetAwaiter().OnCompleted(notify);
        }
    }

    /// <summary>A route must stay until the node with the new pod has ended its <see cref="JoinDelay"/>.</summary>
    private static TimeSpan GetInitialDelay(ClusterState cluster, ServiceName name)
    {
        var eligibility = new ServiceEligibility(cluster, name, new Lazy<NodeClasses>(() => new NodeClasses(cluster)));
        return eligibility.BgpRules.IsEmpty ? TimeSpan.Zero : JoinDelay.Delay;
    }

    /// <summary>Returns whether a Service has the policy Local, and ready endpoints only on other nodes.</summary>
    private bool IsReadyOnlyElsewhere(ClusterState cluster, ServiceName name)
    {
        if (cluster.Services.GetValueOrDefault(name)?.TrafficPolicy != ExternalTrafficPolicy.Local)
            return false;
        var readyNodes = cluster.Endpoints[name].Values
            .SelectMany(slice => slice.Nodes.Except(slice.TerminatingNodes)).ToList();
        return readyNodes.Count > 0 && !readyNodes.Contains(self);
    }

    private PlacementInput Track(PlacementInput input)
    {
        if (input is PlacementInput.EndpointsRemoved removed)
            slices.Remove((removed.Service, removed.Slice));
        if (input is not PlacementInput.EndpointsUpdated { Endpoints: var facts })
            return input;

        slices.Remove((facts.Service, facts.Slice), out var previous);
        var listeners = facts.TerminatingListeners.Where(listener => listener.Node == self).ToList();
        if (listeners.Count == 0)
            return input;

        // A result stays valid until another pod terminates, so that an update does not bring a route back.
        var keepsResult = previous is not null && listeners.TrueForAll(previous.Listeners.Contains);
        if (keepsResult)
            facts = facts with { NodeWithClosedListeners = previous!.Facts.NodeWithClosedListeners };
        var slice = new DrainingSlice(listeners)
        {
            Facts = facts,
            Probe = keepsResult ? previous!.Probe : null,
            NextProbeAt = previous?.NextProbeAt,
        };
        slices.Add((facts.Service, facts.Slice), slice);
        return new PlacementInput.EndpointsUpdated(slice.Facts);
    }

    /// <summary>Only a refusal counts. After a timeout or another error, the server may just be busy.</summary>
    private async Task<bool> AreAllRefusingAsync(List<EndpointListener> listeners)
    {
        using var timeout = new CancellationTokenSource(Interval, time);
        foreach (var (_, address, port) in listeners)
        {
            var endpoint = new IPEndPoint(address.ToIPAddress(), port);
            try
            {
                using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(endpoint, timeout.Token);
                return false;
            }
            catch (SocketException exception) when (exception.SocketErrorCode == SocketError.ConnectionRefused)
            {
                // The next listener decides.
            }
            catch (Exception exception) when (exception is SocketException or OperationCanceledException)
            {
                Log.ListenerProbeFailed(logger, endpoint, exception.Message);
                return false;
            }
        }

        return true;
    }

    /// <param name="Listeners">The terminating listeners on this node.</param>
    private sealed record DrainingSlice(List<EndpointListener> Listeners)
    {
        public required EndpointFacts Facts { get; set; }

        /// <summary>The last probe, whose result is true if all listeners refuse connections, or null.</summary>
        public Task<bool>? Probe { get; set; }

        /// <summary>The time of the next probe, or null until another node could take over.</summary>
        public Instant? NextProbeAt { get; set; }
    }
}
