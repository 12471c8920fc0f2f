using System.Net;
using Clarion.Api.Reports;
using Clarion.Hosting.Loops;
using Clarion.Membership;
using Clarion.Membership.Interfaces;
using Clarion.Placement.Cluster;
using Clarion.Speaker.Gossip;
using Clarion.Speaker.Layer2;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Observers;

/// <summary>Monitors this node's local health: its usable interfaces and the health of its kube-proxy.</summary>
/// <param name="gossip">Publishes the usable interfaces and their subnets to the other speakers.</param>
/// <param name="onChange">Called with each change.</param>
internal sealed class NodeHealthMonitor(
    Layer2Protocol layer2,
    IGossip gossip,
    MembershipTiming timing,
    Action<PlacementInput.HealthUpdated> onChange,
    TimeProvider time,
    ILogger logger)
{
    /// <summary>
    /// The number of consecutive 503 responses that mark kube-proxy as unhealthy. A single 503 is not enough, because
    /// kube-proxy may return it briefly during startup.
    /// </summary>
    private const int UnhealthyThreshold = 3;

    private static readonly Uri KubeProxyHealthUrl = new("http://127.0.0.1:10256/healthz");

    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(2);

    /// <summary>The debounce time for all changes except the loss of an interface.</summary>
    private static readonly TimeSpan DebounceInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>How long kube-proxy may be unreachable before it counts as stopped. A restart is faster.</summary>
    private static readonly TimeSpan KubeProxyStoppedAfter = TimeSpan.FromSeconds(30);

    private volatile bool isKubeProxyUnhealthy;
    private Instant? lastKubeProxyResponseAt;

    /// <summary>The value for <see cref="SpeakerSection.KubeProxy"/>. It moves no IP. Any thread may read it.</summary>
    public string? KubeProxyState
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    public Task RunAsync(CancellationToken cancellationToken) =>
        Supervisor.RunTogetherAsync(cancellationToken, ReportChangesAsync, ProbeKubeProxyAsync);

    private async Task ReportChangesAsync(CancellationToken cancellationToken)
    {
        using var signal = new LoopSignal(time);
        layer2.OnChange = signal.Set;
        layer2.Host.OnChecked = signal.Set;
        PlacementInput.HealthUpdated? reportedHealth = null;
        NodeInterfaces? published = null;
        while (true)
        {
            var names = layer2.AnnouncerView.Interfaces;
            var interfaces = FindInterfaces(names) ?? published;
            var hasHealthChanged = reportedHealth?.IsKubeProxyUnhealthy != isKubeProxyUnhealthy
                || !reportedHealth.Interfaces.SequenceEqual(names);
            if (!hasHealthChanged && Equals(interfaces, published))
            {
                await signal.WaitAsync(null, cancellationToken);
                continue;
            }

            var hasLostInterface = reportedHealth?.Interfaces.Except(names).Any() == true;
            await Task.Delay(hasLostInterface ? timing.LinkLossDelay : DebounceInterval, time, cancellationToken);
            if (!names.SequenceEqual(layer2.AnnouncerView.Interfaces))
                continue;
            if (FindInterfaces(names) is { } current)
            {
                published = current;
                gossip.Post(new MembershipInput.InterfacesChanged(current));
            }

            if (hasHealthChanged)
            {
                reportedHealth = new PlacementInput.HealthUpdated(names, isKubeProxyUnhealthy);
                onChange(reportedHealth);
            }
        }
    }

    /// <summary>
    /// Adds the subnets to the usable interfaces. Returns null while the speaker starts, because an incomplete list
    /// would move IPs, and if no interface is usable, because the speaker then sends leave messages.
    /// </summary>
    private NodeInterfaces? FindInterfaces(ImmutableArray<string> names)
    {
        if (names.IsEmpty || layer2.Host.Network is not { } network)
            return null;
        return new NodeInterfaces(names.Select(name => new UsableInterface(name, [.. network.GetSubnets(name)])));
    }

    private async Task ProbeKubeProxyAsync(CancellationToken cancellationToken)
    {
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = ProbeInterval };
        var consecutiveFailures = 0;
        while (true)
        {
            await Task.Delay(ProbeInterval, time, cancellationToken);
            try
            {
                using var response = await client.GetAsync(KubeProxyHealthUrl, cancellationToken);
                lastKubeProxyResponseAt = Instant.Now(time);
                KubeProxyState = SpeakerSection.KubeProxyRunning;
                consecutiveFailures = response.StatusCode == HttpStatusCode.ServiceUnavailable
                    ? consecutiveFailures + 1
                    : 0;
            }
            catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
            {
                // An unreachable kube-proxy does not count as unhealthy. Many clusters run without kube-proxy, and its
                // rules stay in effect while it restarts.
                consecutiveFailures = 0;
                if (Instant.Now(time) - lastKubeProxyResponseAt >= KubeProxyStoppedAfter)
                    KubeProxyState = SpeakerSection.KubeProxyStopped;
            }

            if (consecutiveFailures == UnhealthyThreshold)
                Log.KubeProxyUnhealthy(logger);
            isKubeProxyUnhealthy = consecutiveFailures >= UnhealthyThreshold;
        }
    }
}
