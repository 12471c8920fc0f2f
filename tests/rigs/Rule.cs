namespace Clarion.Tests;

/// <summary>Provides the assertion that the architecture and tooling tests share.</summary>
internal static class Rule
{
    /// <summary>Fails the test if there are violations, and prints each violation on a separate line.</summary>
    public static void AssertNoViolations(IEnumerable<string> violations)
    {
        var lines = violations.ToList();
        if (lines.Count > 0)
            Assert.Fail(string.Join('\n', lines));
    }
}
