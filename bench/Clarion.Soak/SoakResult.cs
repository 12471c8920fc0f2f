namespace Clarion.Soak;

/// <summary>One row of the results table.</summary>
/// <param name="Name">A description of what was measured.</param>
/// <param name="Value">The measured value with its unit.</param>
/// <param name="Target">The target value, if there is one.</param>
internal sealed record SoakResult(string Name, string Value, string Target)
{
    /// <summary>Whether the row reports a violated assertion, which makes the run fail.</summary>
    public bool IsViolation { get; init; }
}
