using Clarion.Announcing.Layer2;
using Clarion.Api.Reports;
using Clarion.Hosting.Loops;
using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Layer2.Reporting;

/// <summary>
/// Observes this node's addresses, routes and kernel settings for placement and for the speaker's report. It also logs
/// invalid frames and the settings that affect the whole node.
/// </summary>
/// <param name="linkMonitor">Provides the interfaces. It is null on a simulated network.</param>
internal sealed class HostMonitor(
    AnnouncerRunner announcer, LinkMonitor? linkMonitor, TimeProvider time, ILogger logger)
{
    /// <summary>
    /// The minimum ratio between the pause after a check and the duration of the check. It limits the CPU time on a
    /// node with a very large routing table or constantly changing addresses.
    /// </summary>
    private const int PauseFactor = 20;

    /// <summary>How often sysctls and routes are polled. Changed addresses are noticed within a second.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);

    /// <summary>The longest pause. One check on a starved CPU must not suspend monitoring for minutes.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(10);

    private readonly FrameReporter frameReporter = new(logger);
    private readonly SubnetHistory subnetHistory = new();
    private ImmutableArray<Diagnostic> findings = [];
    private AnnouncerView checkedView = AnnouncerView.Empty;
    private Errno lastRouteError;
    private Instant nextCheckAt;
    private HostNetwork? network;
    private HostSection section = new();

    /// <summary>The latest snapshot, or <c>null</c> before the first check. It may be read from any thread.</summary>
    public HostNetwork? Network => Volatile.Read(ref network);

    /// <summary>The host section of the speaker's report. It may be read from any thread.</summary>
    public HostSection Section => Volatile.Read(ref section);

    /// <inheritdoc cref="FrameReporter.IsDropping"/>
    public bool IsDroppingRequests => frameReporter.IsDropping;

    /// <summary>Called after each check. It must not block.</summary>
    public Action? OnChecked { get; set; }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var signal = new LoopSignal(time);
        using var addressEvents = new AddressEvents();
        if (linkMonitor is not null)
            await linkMonitor.WaitForChangeAsync(null, cancellationToken);
        var pausedUntil = Instant.Zero;
        while (true)
        {
            var view = announcer.View;
            var now = Instant.Now(time);
            frameReporter.Report(view.Unanswered, now);
            if (linkMonitor?.Current is { } links && now >= pausedUntil
                && (addressEvents.ConsumeChanges() || now >= nextCheckAt || HaveInterfacesChanged(view)))
            {
                Check(links, view, now);
                var pause = (Instant.Now(time) - now) * PauseFactor;
                pausedUntil = now + (pause < MaxPause ? pause : MaxPause);
            }

            await signal.WaitAsync(null, cancellationToken);
        }
    }

    private bool HaveInterfacesChanged(AnnouncerView view) => !view.Interfaces.SequenceEqual(checkedView.Interfaces)
        || !view.UnusableInterfaces.SequenceEqual(checkedView.UnusableInterfaces);

    private void Check(LinkSnapshot links, AnnouncerView view, Instant now)
    {
        var current = HostNetwork.Read(links, out var routeError);
        // An incomplete snapshot could move IPs, so an interrupted read is repeated in the next iteration.
        if (current is null || routeError == Errno.EINTR)
        {
            nextCheckAt = now;
            return;
        }

        if (routeError != Errno.None && routeError != lastRouteError)
            Log.RoutesUnreadable(logger, routeError);
        lastRouteError = routeError;
        checkedView = view;
        nextCheckAt = now + CheckInterval;

        var currentFindings = current.FindProblems(view);
        foreach (var finding in currentFindings.Except(findings).Where(finding => finding.Subject.IsEmpty))
            Log.HostProblem(logger, finding.Message, finding.Fix);

        findings = currentFindings;
        Volatile.Write(ref network, current);
        var observed = HostSectionBuilder.Build(current, view, currentFindings);
        Volatile.Write(ref section, subnetHistory.AddLostSubnets(observed, view.Outcomes.Keys));
        OnChecked?.Invoke();
    }
}
