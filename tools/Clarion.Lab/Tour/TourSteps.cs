using Clarion.Lab.Clients;
using Clarion.Lab.Nodes;
using Clarion.Lab.Pages;

namespace Clarion.Lab.Tour;

/// <summary>One step of the guided tour.</summary>
/// <param name="Name">A short description, which is printed with the result.</param>
/// <param name="RunAsync">
/// Runs the step and undoes the failures that it injected. It throws a <see cref="LabException"/> if the step cannot be
/// completed.
/// </param>
internal sealed record TourStep(string Name, Func<RunningLab, CancellationToken, Task<TourStepResult>> RunAsync)
{
    /// <summary>
    /// Whether the step requires root. A rootless lab skips such a step. For example, stable flows rewrite the packet
    /// TTL, which recent kernels do not allow in a user namespace.
    /// </summary>
    public bool NeedsRoot { get; init; }
}

/// <summary>The result of a tour step.</summary>
/// <param name="Measured">The main measurement, as text.</param>
/// <param name="Target">The target, as text.</param>
/// <param name="HasPassed">Whether the load balancer behaved correctly, regardless of timing.</param>
/// <param name="Details">Additional lines of output.</param>
internal sealed record TourStepResult(
    string Measured, string Target, bool HasPassed, params IReadOnlyList<string> Details)
{
    /// <summary>
    /// Whether the step missed its time target. This is not a failure, because the machine may be busy.
    /// </summary>
    public bool IsSlow { get; init; }

    public string Verdict => (HasPassed, IsSlow) switch
    {
        (false, _) => "FAIL",
        (true, true) => "slow",
        (true, false) => "ok",
    };

    public override string ToString() => $"{Measured} ({(HasPassed && !IsSlow ? "" : "MISSED ")}target: {Target})";
}

/// <summary>Lists the steps of the tour and implements those that use the first Service.</summary>
internal static class TourSteps
{
    /// <summary>The number of long-lived connections that send requests during a disruption.</summary>
    private const int ConnectionCount = 100;

    /// <summary>The target for the first response, which allows for a busy machine.</summary>
    private static readonly TimeSpan FirstResponseTarget = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan RemoteClientTarget = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan RemoteClientTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Peers wait about 6 s after a speaker's last heartbeat, which can be a second old.</summary>
    private static readonly TimeSpan SpeakerRestartLimit = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan FailoverTarget = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The duration of the API server outage, which is longer than the 5 s that the speakers need to detect it.
    /// </summary>
    private static readonly TimeSpan ApiOutageDuration = TimeSpan.FromSeconds(8);

    /// <summary>
    /// The longest acceptable gap during the outage. No gap is expected, but a request on a busy machine occasionally
    /// takes this long.
    /// </summary>
    private static readonly TimeSpan ApiOutageGapTarget = TimeSpan.FromMilliseconds(500);

    /// <summary>How long to keep measuring after recovery, to catch further lost requests.</summary>
    private static readonly TimeSpan ObservationTime = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long the owner must stay the same before the lab counts as healthy. A node that has just become ready may
    /// still take over the IP.
    /// </summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(1);

    /// <summary>The steps that inject no failures and also run with <c>--stay</c>.</summary>
    public static readonly TourStep[] InitialSteps =
    [
        new TourStep("first response", MeasureFirstResponseAsync),
        new TourStep("client behind the router", MeasureRemoteClientAsync),
    ];

    public static readonly TourStep[] RemainingSteps =
    [
        new TourStep("two sites behind a Gateway", GatewayStep.RunAsync),
        new TourStep("node unplugged, with BGP", BgpStep.RunAsync),
        new TourStep("router rehashes, with stable flows", FlowSteps.RehashAsync) { NeedsRoot = true },
        new TourStep("one IP on all nodes", FlowSteps.SpreadAsync) { NeedsRoot = true },
        new TourStep(
            "announcing node powered off", (lab, token) => MeasureFailoverAsync(lab, node => node.CrashAsync(), token)),
        new TourStep(
            "announcing node unplugged", (lab, token) => MeasureFailoverAsync(lab, node => node.UnplugAsync(), token)),
        new TourStep(
            "announcing node drained", (lab, token) => MeasureFailoverAsync(lab, node => node.DrainAsync(), token)),
        new TourStep("every speaker killed and restarted", MeasureSpeakerRestartsAsync),
        new TourStep($"API server down for {FormatSeconds(ApiOutageDuration)}", MeasureApiOutageAsync),
        new TourStep("scale to 500 Services", ScaleStep.RunAsync),
    ];

    public static string FormatMilliseconds(TimeSpan span) => $"{span.TotalMilliseconds:0} ms";

    public static string FormatSeconds(TimeSpan span) => $"{span.TotalSeconds:0.0} s";

    /// <summary>Measures the time from the start of the process to the client's first response.</summary>
    private static async Task<TourStepResult> MeasureFirstResponseAsync(
        RunningLab lab, CancellationToken cancellationToken)
    {
        await lab.WaitUntilAsync("the first response", () => lab.Probe.FirstResponse.IsCompleted, cancellationToken);
        var elapsed = await lab.Probe.FirstResponse - lab.StartedAt;
        await WaitUntilHealthyAsync(lab, cancellationToken);
        return new TourStepResult(
            $"after {FormatMilliseconds(elapsed)}, from {lab.Probe.View.Backend}",
            FormatMilliseconds(FirstResponseTarget), HasPassed: true,
            $"load balancer IPs {string.Join(" and ", lab.Services.GetAddresses(RunningLab.FirstService))}, "
                + $"announced by {lab.OwnerMonitor.View.ByArp}")
        {
            IsSlow = elapsed > FirstResponseTarget,
        };
    }

    /// <summary>Sends one IPv4 and one IPv6 request from the client behind the router.</summary>
    private static async Task<TourStepResult> MeasureRemoteClientAsync(
        RunningLab lab, CancellationToken cancellationToken)
    {
        var results = new List<string>();
        var longest = TimeSpan.Zero;
        foreach (var address in lab.Services.GetAddresses(RunningLab.FirstService))
        {
            var startedAt = Instant.Now(lab.Time);
            var backend = await LabHttpClient.TryGetAsync(
                lab.Network.RemoteClient, new(address.ToIPAddress(), 80), "/", RemoteClientTimeout, cancellationToken);
            var elapsed = Instant.Now(lab.Time) - startedAt;
            longest = elapsed > longest ? elapsed : longest;
            if (backend is not null)
                results.Add($"{address.Family} from {backend} after {FormatMilliseconds(elapsed)}");
        }

        return new TourStepResult(
            results.Count == 0 ? "no response" : string.Join(", ", results),
            $"{FormatMilliseconds(RemoteClientTarget)} each",
            results.Count == 2)
        {
            IsSlow = longest > RemoteClientTarget,
        };
    }

    /// <summary>Injects a failure into the announcing node, measures the failover, and restores the node.</summary>
    private static async Task<TourStepResult> MeasureFailoverAsync(
        RunningLab lab, Func<LabNode, Task> injectFailure, CancellationToken cancellationToken)
    {
        var owner = lab.Cluster.Nodes.FirstOrDefault(node => node.Name == lab.OwnerMonitor.View.ByArp)
            ?? throw new LabException("no node replies to ARP requests for the Service's IP");
        lab.Probe.ResetLongestGap();
        await injectFailure(owner);
        await lab.WaitUntilAsync(
            "another node to take over the IP",
            () => lab.OwnerMonitor.View is { ByArp.Length: > 0 } view && view.ByArp != owner.Name
                && view.ByStatus == view.ByArp,
            cancellationToken);
        await WaitForResponseAsync(lab, "the client to get a response after the failover", cancellationToken);
        await Task.Delay(ObservationTime, lab.Time, cancellationToken);
        var gap = lab.Probe.View.LongestGap;
        var successor = lab.OwnerMonitor.View.ByArp;
        lab.Probe.ResetLongestGap();
        await owner.RestoreAsync();
        await WaitUntilHealthyAsync(lab, cancellationToken);
        await Task.Delay(ObservationTime, lab.Time, cancellationToken);
        return new TourStepResult(
            $"gap {FormatMilliseconds(gap)}, IP moved from {owner.Name} to {successor}",
            FormatMilliseconds(FailoverTarget), HasPassed: true,
            $"{owner.Name} restored: gap {FormatMilliseconds(lab.Probe.View.LongestGap)}, announced by "
                + $"{lab.OwnerMonitor.View.ByArp}")
        {
            IsSlow = gap > FailoverTarget,
        };
    }

    /// <summary>Waits for the client's next response from the first Service.</summary>
    private static Task WaitForResponseAsync(RunningLab lab, string description, CancellationToken cancellationToken)
    {
        var initialResponseCount = lab.Probe.View.ResponseCount;
        return lab.WaitUntilAsync(
            description, () => lab.Probe.View.ResponseCount > initialResponseCount, cancellationToken);
    }

    /// <summary>Kills and restarts each speaker in turn while long-lived connections send requests.</summary>
    private static async Task<TourStepResult> MeasureSpeakerRestartsAsync(
        RunningLab lab, CancellationToken cancellationToken)
    {
        await using var connections = await OpenBusyConnectionsAsync(lab, cancellationToken);
        lab.Probe.ResetLongestGap();
        var owner = lab.OwnerMonitor.View.ByArp;
        var ownerRestartTime = TimeSpan.Zero;
        var hasMoved = false;
        foreach (var kubelet in lab.Cluster.Kubelets)
        {
            var startedAt = Instant.Now(lab.Time);
            await kubelet.Node.RestartSpeakerAsync();
            await lab.WaitUntilAsync(
                $"the API server to report that the speaker on {kubelet.Node.Name} stopped",
                () => !kubelet.Health.IsSpeakerReady, cancellationToken);
            await lab.WaitUntilAsync(
                $"the speaker on {kubelet.Node.Name} to be ready", () => kubelet.Health.IsSpeakerReady,
                cancellationToken);
            if (kubelet.Node.Name == owner)
                ownerRestartTime = Instant.Now(lab.Time) - startedAt;
            await WaitUntilHealthyAsync(lab, cancellationToken);
            hasMoved |= lab.OwnerMonitor.View.ByArp != owner;
        }

        await Task.Delay(ObservationTime, lab.Time, cancellationToken);
        var brokenCount = connections.BrokenCount;
        var isSlow = brokenCount > 0 && hasMoved && ownerRestartTime > SpeakerRestartLimit;
        return new TourStepResult(
            $"{brokenCount} of {connections.Count} busy connections broken", "none", brokenCount == 0 || isSlow,
            $"the speaker on {owner} restarted in {FormatSeconds(ownerRestartTime)}, and its IP can move "
                + $"after {FormatSeconds(SpeakerRestartLimit)}",
            $"longest gap for new connections: {FormatMilliseconds(lab.Probe.View.LongestGap)}")
        {
            IsSlow = isSlow,
        };
    }

    /// <summary>Pauses the API server and checks that traffic is not affected.</summary>
    private static async Task<TourStepResult> MeasureApiOutageAsync(RunningLab lab, CancellationToken cancellationToken)
    {
        await using var connections = await OpenBusyConnectionsAsync(lab, cancellationToken);
        var owner = lab.OwnerMonitor.View.ByArp;
        lab.Probe.ResetLongestGap();
        lab.ApiServer.Process.Pause();
        try
        {
            await Task.Delay(ApiOutageDuration, lab.Time, cancellationToken);
            await WaitForResponseAsync(lab, "the client to get a response during the outage", cancellationToken);
        }
        finally
        {
            lab.ApiServer.Process.Resume();
        }

        var gap = lab.Probe.View.LongestGap;
        var brokenCount = connections.BrokenCount;
        var ownerAfter = lab.OwnerMonitor.View.ByArp;
        var hasPassed = brokenCount == 0 && owner == ownerAfter;
        var allocationTime = await MeasureAllocationAsync(lab, cancellationToken);
        return new TourStepResult(
            hasPassed ? "no outage" : "disruption",
            $"no gap over {FormatMilliseconds(ApiOutageGapTarget)}, no broken connections, no failover", hasPassed,
            $"longest gap {FormatMilliseconds(gap)}, {brokenCount} of {connections.Count} busy connections broken, "
                + $"announced by {owner} before and {ownerAfter} after",
            $"API server resumed: a new Service got its IP after {FormatMilliseconds(allocationTime)}")
        {
            IsSlow = gap > ApiOutageGapTarget,
        };
    }

    private static async Task<TimeSpan> MeasureAllocationAsync(RunningLab lab, CancellationToken cancellationToken)
    {
        const string Name = "after-the-outage";
        var startedAt = Instant.Now(lab.Time);
        await lab.Services.CreateAsync(Name, isDualStack: false, cancellationToken);
        await lab.WaitUntilAsync(
            "a new Service to get an IP", () => lab.Services.GetAddresses(Name).Count > 0, cancellationToken);
        var elapsed = Instant.Now(lab.Time) - startedAt;
        await lab.Services.DeleteAsync(Name, cancellationToken);
        await WaitUntilHealthyAsync(lab, cancellationToken);
        return elapsed;
    }

    /// <summary>Waits until all nodes are fully ready and the same node has announced the IP for one second.</summary>
    /// <exception cref="LabException">The wait timed out, or an essential process has failed.</exception>
    public static async Task WaitUntilHealthyAsync(RunningLab lab, CancellationToken cancellationToken)
    {
        var owner = "";
        var stableSince = Instant.Now(lab.Time);
        bool IsSettled()
        {
            var view = lab.OwnerMonitor.View;
            var now = Instant.Now(lab.Time);
            var isHealthy = lab.Cluster.Kubelets.All(kubelet => kubelet.Health.IsFullyReady)
                && view is { ByArp.Length: > 0, OtherResponders.Length: 0 } && view.ByArp == view.ByStatus;
            if (!isHealthy || view.ByArp != owner)
            {
                owner = isHealthy ? view.ByArp : "";
                stableSince = now;
            }

            return isHealthy && now - stableSince >= SettleTime;
        }

        await lab.WaitUntilAsync(
            "all nodes, speakers and web servers to be ready, and one node to announce the IP", IsSettled,
            cancellationToken);
    }

    /// <summary>Opens long-lived IPv4 and IPv6 connections from the LAN client to the first Service.</summary>
    private static Task<BusyConnections> OpenBusyConnectionsAsync(
        RunningLab lab, CancellationToken cancellationToken) =>
        BusyConnections.OpenAsync(
            lab.Network.Client,
            [.. lab.Services.GetAddresses(RunningLab.FirstService).Select(address => address.ToIPAddress())],
            ConnectionCount, lab.Time, cancellationToken);
}
