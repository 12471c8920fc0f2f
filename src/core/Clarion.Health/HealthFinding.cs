using Clarion.Health.Facts;
using Clarion.Model.Services;

namespace Clarion.Health;

/// <summary>A problem, a notice or a missing fact that a health rule has found.</summary>
/// <param name="Reason">The catalog entry with the reason code and the default fix.</param>
/// <param name="Message">One sentence that names the object and the offending value.</param>
public sealed record HealthFinding(Impact Impact, CauseRank Rank, ReasonText Reason, string Message)
{
    /// <summary>The action that fixes the problem. It is empty if <see cref="Message"/> contains the fix.</summary>
    public string Fix { get; init; } = Reason.Remedy;

    /// <summary>The message, followed by the fix.</summary>
    public string Text => Fix.Length == 0 ? Message : $"{Message} {Fix}";

    /// <summary>The node on which the problem occurs, or null if it does not concern a single node.</summary>
    public NodeName? Node { get; init; }

    /// <summary>The Service that the finding is limited to, or null if it concerns every Service of an IP.</summary>
    public ServiceName? Service { get; init; }

    /// <summary>The IP that the finding is limited to. The evaluator sets it for the findings of IP rules.</summary>
    public IpAddress? Address { get; init; }

    /// <summary>
    /// The object to look at, as KIND/NAME. If a rule does not set it, the evaluator uses the Service or the node.
    /// </summary>
    public string Subject { get; init; } = "";

    /// <summary>
    /// Whether Kubernetes normally resolves the problem within a minute. Conditions and Events wait for that time.
    /// </summary>
    public bool IsTransient { get; init; }

    /// <summary>
    /// For a finding of a cluster rule, selects the IPs whose verdicts include it. Null selects no IP.
    /// </summary>
    public Func<AddressFacts, bool>? Affects { get; init; }

    /// <param name="detail">A self-contained sentence, or null to use the generic sentence of the catalog.</param>
    public static HealthFinding Create(Impact impact, CauseRank rank, ReasonText reason, string? detail) =>
        new(impact, rank, reason, reason.FormatMessage(detail));
}

/// <summary>The effect of a finding on the state of an IP, from the weakest to the strongest.</summary>
public enum Impact
{
    /// <summary>The finding is listed among the checks that could not be made, and does not change the state.</summary>
    NotChecked,

    /// <summary>The finding deserves attention, but does not change the state.</summary>
    Notice,

    /// <summary>A fact is missing that is needed to decide whether the IP works.</summary>
    Unknown,

    /// <summary>Some traffic may fail, or a configured protection is not in effect.</summary>
    Degraded,

    /// <summary>No traffic can reach an endpoint.</summary>
    Down,
}

/// <summary>
/// The layer in which a finding occurs. Among findings with the same impact, the earlier layer is listed first, because
/// its problems cause those of the later layers.
/// </summary>
public enum CauseRank
{
    Allocation,
    Configuration,
    Endpoints,
    Node,
    Membership,
    Session,
    Announcement,
    Forwarding,
}
