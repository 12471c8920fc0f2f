namespace Clarion.Testing.Sources;

/// <summary>
/// Skips the current test. xUnit recognizes the prefix of the message (<c>Xunit.v3.DynamicSkipToken</c>), so code that
/// is shared with the benchmarks can throw this exception without a reference to xUnit.
/// </summary>
public sealed class MissingPrerequisiteException(string reason) : Exception($"$XunitDynamicSkip${reason}");
