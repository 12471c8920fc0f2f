using Clarion.Lab.Clients;
using Clarion.Lab.Nodes;
using Clarion.Lab.Pages;

namespace Clarion.Lab.Tour;

/// <summary>One thing that the tour does and measures.</summary>
/// <param name="Name">What happens, in a few words.</param>
/// <param name="RunAsync">
/// Does it, and leaves the lab as it was; a <see cref="LabException"/> where it could not be done at all.
/// </param>
internal sealed record TourStep(string Name, Func<RunningLab, CancellationToken, Task<StepResult>> RunAsync)
{
    /// <summary>
    /// Whether a rootless lab skips the step. Stable flows rewrite the TTL of packets, which recent kernels do not
    /// allow in a user namespace.
    /// </summary>
    public bool NeedsRoot { get; init; }
}

/// <param name="Bar">The target, in words.</param>
/// <param name="IsMet">Whether the load balancer behaved correctly, however long that took.</param>
/// <param name="Details">More of what was seen, a line each.</param>
internal sealed record StepResult(string Measured, string Bar, bool IsMet, params IReadOnlyList<string> Details)
{
    /// <summary>Whether the step missed its time target. That is no failure, because the machine may be busy.</summary>
    public bool IsSlow { get; init; }

    public string Verdict => (IsMet, IsSlow) switch
    {
        (false, _) => "FAIL",
        (true, true) => "slow",
        (true, false) => "ok",
    };

    public override string ToString() => $"{Measured} ({(IsMet && !IsSlow ? "" : "MISSED ")}target: {Bar})";
}

internal static class TourSteps
{
    /// <summary>How many connections are busy while something is done to the lab.</summary>
    private const int Connections = 100;

    /// <summary>Two idle cores take 5 s (docs/numbers.md); this leaves room for machines that are busy.</summary>
    private static readonly TimeSpan FirstAnswerBar = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan FarClientBar = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan FarClientTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan MoveBar = TimeSpan.FromSeconds(1);

    /// <summary>Longer than the speakers take to notice (5 s).</summary>
    private static readonly TimeSpan ApiAbsence = TimeSpan.FromSeconds(8);

    /// <summary>Nothing is to happen; a machine under load takes that long for a page now and then.</summary>
    private static readonly TimeSpan ApiAbsenceBar = TimeSpan.FromMilliseconds(500);

    /// <summary>After an answer of the new owner: what else is lost shows.</summary>
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(1);

    /// <summary>A node that has just become ready may take the address over.</summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(1);

    /// <summary>They break nothing.</summary>
    public static readonly TourStep[] Beginning =
    [
        new("first answer", FirstAnswerAsync),
        new("client behind the router", FarClientAsync),
    ];

    public static readonly TourStep[] Breaking =
    [
        new("two sites behind a Gateway", GatewayStep.RunAsync),
        new("node unplugged, with BGP", BgpStep.RunAsync),
        new("router rehashes, with stable flows", FlowSteps.RehashAsync) { NeedsRoot = true },
        new("one address on all nodes", FlowSteps.SpreadAsync) { NeedsRoot = true },
        new("owner powered off", (lab, token) => MoveAsync(lab, node => node.CrashAsync(), token)),
        new("owner's cable unplugged", (lab, token) => MoveAsync(lab, node => node.CutAsync(), token)),
        new("owner drained", (lab, token) => MoveAsync(lab, node => node.DrainAsync(), token)),
        new("every speaker killed and restarted", RestartAsync),
        new($"API server down for {Seconds(ApiAbsence)}", ApiGoneAsync),
        new("scale to 500 Services", ScaleStep.RunAsync),
    ];

    public static string Millis(TimeSpan span) => $"{span.TotalMilliseconds:0} ms";

    public static string Seconds(TimeSpan span) => $"{span.TotalSeconds:0.0} s";

    /// <summary>From the start of the program to the first page that the client gets.</summary>
    private static async Task<StepResult> FirstAnswerAsync(RunningLab lab, CancellationToken cancellationToken)
    {
        await lab.UntilAsync("the first answer", () => lab.Probe.FirstAnswer.IsCompleted, cancellationToken);
        var took = await lab.Probe.FirstAnswer - lab.Begin;
        await UntilWholeAsync(lab, cancellationToken);
        return new(
            $"after {Millis(took)}, from {lab.Probe.View.Backend}", Millis(FirstAnswerBar), IsMet: true,
            $"the address is {string.Join(" and ", lab.Services.Addresses(RunningLab.FirstService))}, "
                + $"announced by {lab.Owner.View.ByArp}")
        {
            IsSlow = took > FirstAnswerBar,
        };
    }

    /// <summary>The client behind the router asks over each family.</summary>
    private static async Task<StepResult> FarClientAsync(RunningLab lab, CancellationToken cancellationToken)
    {
        var answers = new List<string>();
        var longest = TimeSpan.Zero;
        foreach (var address in lab.Services.Addresses(RunningLab.FirstService))
        {
            var begin = Instant.Now(lab.Time);
            var backend = await PageReader.TryReadAsync(
                lab.Network.Far, new(address.ToIPAddress(), 80), "/", FarClientTimeout, cancellationToken);
            var took = Instant.Now(lab.Time) - begin;
            longest = took > longest ? took : longest;
            if (backend is not null)
                answers.Add($"{address.Family} from {backend} after {Millis(took)}");
        }

        return new(
            answers.Count == 0 ? "no answer" : string.Join(", ", answers), $"{Millis(FarClientBar)} each",
            answers.Count == 2)
        {
            IsSlow = longest > FarClientBar,
        };
    }

    /// <summary>Takes the node that owns the address out of use, and brings it back.</summary>
    private static async Task<StepResult> MoveAsync(
        RunningLab lab, Func<LabNode, Task> takeOut, CancellationToken cancellationToken)
    {
        var owner = lab.Cluster.Nodes.FirstOrDefault(node => node.Name == lab.Owner.View.ByArp)
            ?? throw new LabException("no node answers for the Service's address");
        lab.Probe.Restart();
        await takeOut(owner);
        await lab.UntilAsync(
            "another node to take over the address",
            () => lab.Owner.View is { ByArp.Length: > 0 } view && view.ByArp != owner.Name
                && view.ByStatus == view.ByArp,
            cancellationToken);
        await AwaitResponseAsync(lab, "the client to get a response after the takeover", cancellationToken);
        await Task.Delay(Aftermath, lab.Time, cancellationToken);
        var (gap, successor) = (lab.Probe.View.LongestGap, lab.Owner.View.ByArp);
        lab.Probe.Restart();
        await owner.RestoreAsync();
        await UntilWholeAsync(lab, cancellationToken);
        await Task.Delay(Aftermath, lab.Time, cancellationToken);
        return new(
            $"gap {Millis(gap)}, {owner.Name} to {successor}", Millis(MoveBar), IsMet: true,
            $"{owner.Name} back in use: gap {Millis(lab.Probe.View.LongestGap)}, announced by {lab.Owner.View.ByArp}")
        {
            IsSlow = gap > MoveBar,
        };
    }

    /// <summary>Waits for the client's next response from the first Service.</summary>
    private static Task AwaitResponseAsync(RunningLab lab, string what, CancellationToken cancellationToken)
    {
        var responses = lab.Probe.View.Answers;
        return lab.UntilAsync(what, () => lab.Probe.View.Answers > responses, cancellationToken);
    }

    /// <summary>Each speaker is killed and started anew while connections are busy.</summary>
    private static async Task<StepResult> RestartAsync(RunningLab lab, CancellationToken cancellationToken)
    {
        await using var busy = await OpenBusyAsync(lab, cancellationToken);
        lab.Probe.Restart();
        foreach (var kubelet in lab.Cluster.Kubelets)
        {
            await kubelet.Node.RestartSpeakerAsync();
            await lab.UntilAsync(
                $"the API server to report that the speaker on {kubelet.Node.Name} stopped",
                () => !kubelet.Health.IsSpeakerReady, cancellationToken);
            await UntilWholeAsync(lab, cancellationToken);
        }

        await Task.Delay(Aftermath, lab.Time, cancellationToken);
        return new(
            $"{busy.Broken} of {busy.Count} busy connections broken", "none", busy.Broken == 0,
            $"longest gap for new connections: {Millis(lab.Probe.View.LongestGap)}");
    }

    /// <summary>The API server stops answering for a while.</summary>
    private static async Task<StepResult> ApiGoneAsync(RunningLab lab, CancellationToken cancellationToken)
    {
        await using var busy = await OpenBusyAsync(lab, cancellationToken);
        var owner = lab.Owner.View.ByArp;
        lab.Probe.Restart();
        lab.Hub.Process.Pause();
        try
        {
            await Task.Delay(ApiAbsence, lab.Time, cancellationToken);
            await AwaitResponseAsync(lab, "the client to get a response during the outage", cancellationToken);
        }
        finally
        {
            lab.Hub.Process.Resume();
        }

        var (gap, broken, after) = (lab.Probe.View.LongestGap, busy.Broken, lab.Owner.View.ByArp);
        var isMet = broken == 0 && owner == after;
        var back = await ServesAgainAsync(lab, cancellationToken);
        return new(
            isMet ? "no outage" : "disruption",
            $"no gap over {Millis(ApiAbsenceBar)}, no broken connections, same owner", isMet,
            $"longest gap {Millis(gap)}, {broken} of {busy.Count} busy connections broken, "
                + $"announced by {owner} before and {after} after",
            $"API server back: a new Service got its address after {Millis(back)}")
        {
            IsSlow = gap > ApiAbsenceBar,
        };
    }

    private static async Task<TimeSpan> ServesAgainAsync(RunningLab lab, CancellationToken cancellationToken)
    {
        const string Name = "after-the-outage";
        var begin = Instant.Now(lab.Time);
        await lab.Services.CreateAsync(Name, isDualStack: false, cancellationToken);
        await lab.UntilAsync(
            "a new Service to get an address", () => lab.Services.Addresses(Name).Count > 0, cancellationToken);
        var took = Instant.Now(lab.Time) - begin;
        await lab.Services.DeleteAsync(Name, cancellationToken);
        await UntilWholeAsync(lab, cancellationToken);
        return took;
    }

    /// <summary>Waits until all nodes work, and one of them has owned the address for a second.</summary>
    /// <exception cref="LabException">It did not come to that.</exception>
    public static async Task UntilWholeAsync(RunningLab lab, CancellationToken cancellationToken)
    {
        var (owner, since) = ("", Instant.Now(lab.Time));
        await lab.UntilAsync("all nodes, speakers and web servers to be ready, and one node to own the address", () =>
        {
            var (view, now) = (lab.Owner.View, Instant.Now(lab.Time));
            var isWhole = lab.Cluster.Kubelets.All(kubelet => kubelet.Health.IsWhole)
                && view is { ByArp.Length: > 0, Rivals.Length: 0 } && view.ByArp == view.ByStatus;
            if (!isWhole || view.ByArp != owner)
                (owner, since) = (isWhole ? view.ByArp : "", now);
            return isWhole && now - since >= SettleTime;
        }, cancellationToken);
    }

    /// <summary>Keeps the client's connections to the first Service busy, over each family.</summary>
    private static Task<BusyConnections> OpenBusyAsync(RunningLab lab, CancellationToken cancellationToken) =>
        BusyConnections.OpenAsync(
            lab.Network.Client,
            [.. lab.Services.Addresses(RunningLab.FirstService).Select(address => address.ToIPAddress())],
            Connections, lab.Time, cancellationToken);
}
