namespace Clarion.Migration.Verification;

/// <summary>A part of the configuration that the requests did not compare.</summary>
/// <param name="Subject">The affected object, host or request, or null if the gap applies to the whole run.</param>
/// <param name="Detail">The cause and the fix. The report groups gaps by this text.</param>
/// <param name="IsInconclusive">
/// Whether the gap prevents a successful result. The inherent limits of anonymous requests do not.
/// </param>
public sealed record UncoveredPart(string? Subject, string Detail, bool IsInconclusive);
