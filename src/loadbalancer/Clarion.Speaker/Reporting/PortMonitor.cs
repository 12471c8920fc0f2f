using System.Collections.Concurrent;
using Clarion.Api.Reports;

namespace Clarion.Speaker.Reporting;

/// <summary>Collects the ports that the speaker cannot open, for its report. It is thread-safe.</summary>
public sealed class PortMonitor(TimeProvider time)
{
    /// <summary>How long a failure must last. It covers the exit of the previous speaker and the next retry.</summary>
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, PortFailure> failuresByPurpose = new(StringComparer.Ordinal);

    /// <summary>Records why the metrics port cannot be opened, or null if it is open.</summary>
    public void SetMetricsError(int port, string? error) => SetError("metrics", "TCP", port, "--port", error);

    /// <summary>Records why the port of the status API cannot be opened, or null if it is open.</summary>
    public void SetStatusApiError(int port, string? error) =>
        SetError("status queries", "TCP", port, "--health-probe-port", error);

    internal void SetGossipError(int port, string? error) =>
        SetError(UnavailablePort.Gossip, "UDP", port, "--ml-bindport", error);

    internal void SetBgpError(int port, string? error) => SetError("BGP", "TCP", port, "--bgp-listen", error);

    /// <summary>Returns the failures that have outlasted the grace period, sorted by port.</summary>
    internal IReadOnlyList<UnavailablePort> GetUnavailablePorts() =>
    [
        .. failuresByPurpose.Values.Where(failure => Instant.Now(time) - failure.Since >= GracePeriod)
            .Select(failure => failure.Report).OrderBy(report => report.Port),
    ];

    private void SetError(string purpose, string protocol, int port, string option, string? error)
    {
        if (error is null)
        {
            failuresByPurpose.TryRemove(purpose, out _);
            return;
        }

        var report = new UnavailablePort
        {
            Purpose = purpose,
            Protocol = protocol,
            Port = port,
            Option = option,
            Error = error,
        };
        var since = failuresByPurpose.GetValueOrDefault(purpose)?.Since ?? Instant.Now(time);
        failuresByPurpose[purpose] = new PortFailure(report, since);
    }

    private sealed record PortFailure(UnavailablePort Report, Instant Since);
}
