using System.Net;
using Clarion.Api.Reports;
using Clarion.Hosting.Loops;
using Clarion.Membership;
using Clarion.Membership.Interfaces;
using Clarion.Placement.Readiness;
using Clarion.Speaker.Gossip;
using Clarion.Speaker.Layer2;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Observers;

/// <summary>Monitors this node's local health: its usable interfaces and the health of its kube-proxy.</summary>
/// <param name="gossip">Publishes both to the other speakers.</param>
internal sealed class NodeHealthMonitor(
    Layer2Protocol layer2, IGossip gossip, MembershipTiming timing, TimeProvider time, ILogger logger)
{
    private static readonly Uri KubeProxyHealthUrl = new("http://127.0.0.1:10256/healthz");

    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(2);

    /// <summary>The debounce time for all changes except the loss of an interface.</summary>
    private static readonly TimeSpan DebounceInterval = TimeSpan.FromMilliseconds(200);

    private volatile KubeProxyStatus kubeProxy;

    /// <summary>The value for <see cref="SpeakerSection.KubeProxy"/>. Any thread may read it.</summary>
    public string? KubeProxyState => kubeProxy == KubeProxyStatus.Unknown ? null : kubeProxy.ToString();

    public Task RunAsync(CancellationToken cancellationToken) =>
        Supervisor.RunTogetherAsync(cancellationToken, ReportChangesAsync, ProbeKubeProxyAsync);

    private async Task ReportChangesAsync(CancellationToken cancellationToken)
    {
        using var signal = new LoopSignal(time);
        layer2.OnChange = signal.Set;
        layer2.Host.OnChecked = signal.Set;
        NodeInterfaces? published = null;
        Instant? changedAt = null;
        while (true)
        {
            var now = Instant.Now(time);
            var names = layer2.AnnouncerView.Interfaces;
            var current = FindInterfaces(names) ?? published;
            changedAt = Equals(current, published) ? null : changedAt ?? now;
            var hasLostInterface = published?.Items.Any(item => !names.Contains(item.Name)) == true;
            var dueAt = changedAt + (hasLostInterface ? timing.LinkLossDelay : DebounceInterval);
            if (dueAt <= now)
            {
                published = current!;
                changedAt = null;
                gossip.Post(new MembershipInput.InterfacesChanged(published));
            }
            else
            {
                await signal.WaitAsync(dueAt, cancellationToken);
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
        return new NodeInterfaces(
            names.Select(name => new UsableInterface(name, [.. network.GetSubnets(name)])), kubeProxy);
    }

    private async Task ProbeKubeProxyAsync(CancellationToken cancellationToken)
    {
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = ProbeInterval };
        var tracker = new KubeProxyTracker();
        while (true)
        {
            var status = tracker.Update(await CheckKubeProxyAsync(client, cancellationToken), Instant.Now(time));
            if (status is KubeProxyStatus.Unhealthy or KubeProxyStatus.Stopped && status != kubeProxy)
                Log.KubeProxyUnhealthy(logger, status);
            kubeProxy = status;
            await Task.Delay(ProbeInterval, time, cancellationToken);
        }
    }

    private static async Task<KubeProxyStatus> CheckKubeProxyAsync(
        HttpClient client, CancellationToken cancellationToken)
    {
        try
        {
            using var response = await client.GetAsync(KubeProxyHealthUrl, cancellationToken);
            return response.StatusCode == HttpStatusCode.ServiceUnavailable
                ? KubeProxyStatus.Unhealthy
                : KubeProxyStatus.Running;
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return KubeProxyStatus.Stopped;
        }
    }
}
