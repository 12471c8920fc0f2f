namespace Clarion.Translation.Policies.Foreign;

/// <summary>The effects of other products' policies on one object, with the UID that its Events need.</summary>
/// <param name="Uid">The UID of the Gateway, ListenerSet or route, or null if it is unknown.</param>
/// <param name="Diagnostics">At least one diagnostic. Acknowledged policies appear only if there are no others.</param>
public sealed record ForeignPolicyReport(string? Uid, IReadOnlyList<Diagnostic> Diagnostics);
