using System.Diagnostics.CodeAnalysis;

namespace Clarion.Primitives;

/// <summary>
/// A problem that Clarion reports to the user. Keep diagnostics in a list until <see cref="DiagnosticText"/> formats
/// them for a terminal, a log, a condition or an Event.
/// </summary>
/// <remarks>
/// Decisions use <see cref="Reason"/>, <see cref="Severity"/>, <see cref="Subject"/>, <see cref="Field"/> and
/// <see cref="Effect"/>. The detail and the fix are prose, which no code inspects.
/// </remarks>
/// <param name="Reason">The catalog entry with the reason code, the generic sentence and the default fix.</param>
/// <param name="Detail">
/// What is wrong, with the offending value and without the fix. Capitalization and the final period are optional. Null
/// or empty selects the generic sentence of the catalog.
/// </param>
public sealed record Diagnostic(ReasonText Reason, string? Detail = null)
{
    /// <summary>The detail without the credentials of its URLs, so that no output can contain them.</summary>
    public string? Detail { get; init => field = Redact(value); } = Redact(Detail);

    /// <summary>The reason code, such as <c>InvalidAddresses</c>.</summary>
    public string Code => Reason.Code;

    /// <summary>The severity. The default is <see cref="DiagnosticSeverity.Error"/>.</summary>
    public DiagnosticSeverity Severity { get; init; }

    /// <summary>The object that has the problem. It is empty until code that knows the object sets it.</summary>
    public ObjectId Subject { get; init; }

    /// <summary>
    /// Another object that causes the problem or would resolve it, such as a missing Service. Only the known parts of
    /// its identifier are set.
    /// </summary>
    public ObjectId Related { get; init; }

    /// <summary>The path of the field, such as <c>spec.addresses[1]</c>, or empty for the whole object.</summary>
    public string Field { get; init; } = "";

    /// <summary>
    /// The action that fixes the problem, as a complete sentence. The default, which null restores, is the remedy of
    /// the catalog. A specific fix replaces that remedy.
    /// </summary>
    [AllowNull]
    public string Fix { get => field ?? Reason.Remedy; init; }

    /// <summary>The consequence for the configuration or the traffic.</summary>
    public DiagnosticEffect Effect { get; init; }

    /// <summary>
    /// The problem without the names and addresses of the affected object, if one cause can affect many objects. It
    /// keeps every value that is needed for the fix. If <see cref="Related"/> is also set, the cause must be fixed on
    /// that object.
    /// </summary>
    public string? Cause { get; init; }

    /// <summary>The objects that the problem affects. The CLI sets them when it reports each cause once.</summary>
    public IReadOnlyList<ObjectId> Affected { get; init; } = [];

    public bool IsError => Severity == DiagnosticSeverity.Error;

    /// <summary>The detail as a complete sentence, without the fix.</summary>
    public string Message => Reason.FormatMessage(Detail);

    /// <summary>
    /// Creates a diagnostic from the message of a condition or an Event. That message was formatted with its fix and
    /// is not taken apart again, so <see cref="Fix"/> is empty.
    /// </summary>
    public static Diagnostic FromReportedText(ReasonText reason, string? message) =>
        new(reason, message) { Fix = string.IsNullOrEmpty(message) ? null : "" };

    /// <summary>Returns the object, the field, the detail and the fix in one line.</summary>
    public override string ToString() => DiagnosticText.Format(this, DiagnosticPrefix.SubjectAndField);

    private static string? Redact(string? detail) => detail is null ? null : UrlCredentials.RemoveAll(detail);
}

/// <summary>The severity of a <see cref="Diagnostic"/>, most severe first.</summary>
public enum DiagnosticSeverity
{
    /// <summary>Something does not work as configured. A command that reports an error exits with a failure.</summary>
    Error,

    /// <summary>Nothing is broken, but the condition needs attention.</summary>
    Warning,
}

/// <summary>The consequence of a <see cref="Diagnostic"/>.</summary>
public enum DiagnosticEffect
{
    /// <summary>The configuration applies, and no effect on traffic is known.</summary>
    None,

    /// <summary>One setting is skipped, and the rest of the object applies.</summary>
    Ignored,

    /// <summary>The object, the change or the request does not take effect.</summary>
    Rejected,

    /// <summary>Requests are refused, because serving them could bypass an access restriction.</summary>
    FailsClosed,

    /// <summary>A check could not be made, so its result is missing.</summary>
    NotChecked,

    /// <summary>Traffic flows only in a network layout that Clarion cannot observe.</summary>
    Unverified,

    /// <summary>A fact is missing that is needed to decide whether traffic flows.</summary>
    Unknown,

    /// <summary>Some traffic may fail, or a configured protection is not in effect.</summary>
    Degraded,

    /// <summary>No traffic can reach an endpoint.</summary>
    Down,
}
