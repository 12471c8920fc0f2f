namespace Clarion.Translation.Reasons;

/// <summary>The desired status of an object, and the same problems as data.</summary>
internal sealed record StatusReport<TStatus>(TStatus Status, IReadOnlyList<Diagnostic> Diagnostics);
