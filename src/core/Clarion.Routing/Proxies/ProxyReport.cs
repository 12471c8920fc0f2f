namespace Clarion.Routing.Proxies;

/// <summary>The first message on a connection between a gateway controller and a proxy.</summary>
/// <param name="IsLeader">Whether the controller is the leader, which evaluates the proxies' reports.</param>
public sealed record ControllerGreeting(bool IsLeader);

/// <summary>
/// A proxy's acknowledgment. The proxy sends one when it connects, after each change, and as a heartbeat.
/// </summary>
/// <param name="Pod">The name of the proxy's pod.</param>
/// <param name="Version">The version that the proxy has applied, or empty if it needs a complete snapshot.</param>
/// <param name="Errors">The parts of that version that are not in effect, at most <see cref="MaxErrors"/>.</param>
/// <param name="Rejection">The reason why the proxy rejected the last change as a whole, or null.</param>
public sealed record ProxyReport(string Pod, string Version, IReadOnlyList<ProxyError> Errors, string? Rejection = null)
{
    /// <summary>The maximum number of errors in a report. The proxy's own log has the others.</summary>
    public const int MaxErrors = 100;

    /// <summary>The maximum length of an error in characters, so that several errors fit into one condition.</summary>
    public const int MaxErrorLength = 500;

    /// <summary>Returns the report with its errors cut to the limits.</summary>
    public ProxyReport Truncate() => this with
    {
        Errors = [.. Errors.Take(MaxErrors).Select(error => error with { Message = Truncate(error.Message) })],
        Rejection = Rejection is null ? null : Truncate(Rejection),
    };

    private static string Truncate(string text) =>
        text.Length > MaxErrorLength ? $"{text[..(MaxErrorLength - 3)]}..." : text;
}

/// <summary>A part of a snapshot that a proxy cannot apply. The proxy applies all other parts.</summary>
/// <param name="Gateway">The NAMESPACE/NAME of the affected Gateway.</param>
/// <param name="Message">A complete sentence that names the part and the cause.</param>
public sealed record ProxyError(string Gateway, string Message);

/// <summary>The latest report of a proxy.</summary>
/// <param name="IsConnected">Whether the connection that delivered the report is still open.</param>
public sealed record ReceivedReport(ProxyReport Report, bool IsConnected);
