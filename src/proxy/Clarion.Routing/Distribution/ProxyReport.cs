using Clarion.Routing.Collections;

namespace Clarion.Routing.Distribution;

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
/// <param name="UnlistedNamespaces">
/// The namespaces that have a Gateway none of whose errors fit into <paramref name="Errors"/>, or null if there are
/// none. The entry <see cref="AllNamespaces"/> replaces a list that is too long.
/// </param>
public sealed record ProxyReport(
    string Pod,
    string Version,
    IReadOnlyList<ProxyError> Errors,
    string? Rejection = null,
    IReadOnlyList<string>? UnlistedNamespaces = null)
{
    /// <summary>The maximum number of errors in a report. The proxy's own log has the others.</summary>
    public const int MaxErrors = 100;

    /// <summary>The entry of <see cref="UnlistedNamespaces"/> that stands for every namespace.</summary>
    public const string AllNamespaces = "*";

    /// <summary>The maximum length of <see cref="UnlistedNamespaces"/>. The list then takes up to 66 KB.</summary>
    private const int MaxUnlistedNamespaces = 1_000;

    /// <summary>The maximum length of an error in characters, so that several errors fit into one condition.</summary>
    public const int MaxErrorLength = 500;

    /// <summary>The newest snapshot format that the proxy reads. A proxy with the first format omits it.</summary>
    public int Format { get; init; }

    /// <summary>
    /// Returns the report with its errors cut to the limits. The namespaces take turns, and so do the Gateways of each
    /// namespace, so that one tenant's errors cannot displace those of another.
    /// </summary>
    public ProxyReport Truncate()
    {
        var listed = Errors.Interleave(error => error.Subject).Interleave(GetNamespace).Take(MaxErrors).ToList();
        var unlisted = Errors.ExceptBy(listed.Select(error => error.Subject), error => error.Subject)
            .Select(GetNamespace).Union(UnlistedNamespaces ?? []).ToList();
        if (unlisted.Count > MaxUnlistedNamespaces)
            unlisted = [AllNamespaces];
        return this with
        {
            Errors = [.. listed.Select(error => error with { Message = Truncate(error.Message) })],
            Rejection = Rejection is null ? null : Truncate(Rejection),
            UnlistedNamespaces = unlisted.Count > 0 ? unlisted : null,
        };
    }

    /// <summary>A subject without a namespace, such as a server that a URL names, forms a separate group.</summary>
    private static string GetNamespace(ProxyError error) =>
        new QualifiedName(error.Subject).Namespace is { IsEmpty: false } ns ? ns.ToString() : error.Subject;

    private static string Truncate(string text) =>
        text.Length > MaxErrorLength ? $"{text[..(MaxErrorLength - 3)]}..." : text;
}

/// <summary>A part of a snapshot that a proxy cannot apply. The proxy applies all other parts.</summary>
/// <param name="Subject">The NAMESPACE/NAME of an affected Gateway, or NAMESPACE/NAME (KIND) of another object.</param>
/// <param name="Message">A complete sentence that names the part and the cause.</param>
public sealed record ProxyError(string Subject, string Message)
{
    /// <summary>Returns the subject for an error in a part that other parts refer to, such as a policy.</summary>
    public static string GetSubject(PartKey key) => QualifiedName.AddKind(key.Name, key.Kind.ToString());
}

/// <summary>The latest report of a proxy.</summary>
/// <param name="IsConnected">Whether the connection that delivered the report is still open.</param>
public sealed record ReceivedReport(ProxyReport Report, bool IsConnected);
