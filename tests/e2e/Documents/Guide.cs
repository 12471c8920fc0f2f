using System.Text.RegularExpressions;
using Clarion.Testing.Sources;

namespace Clarion.Tests.E2E.Documents;

/// <summary>The fenced blocks of a page in docs/.</summary>
internal static partial class Guide
{
    public static IEnumerable<(string Language, string Text)> BlocksOf(string document) =>
        Block().Matches(File.ReadAllText(Path.Combine(SourceTree.Root, "docs", document)))
            .Select(match => (match.Groups[1].Value, match.Groups[2].Value));

    /// <summary>The one block that has these words.</summary>
    public static string BlockWith(string words, string document) =>
        BlocksOf(document).Single(block => block.Text.Contains(words, StringComparison.Ordinal)).Text;

    [GeneratedRegex("^```([a-z]*)\n(.+?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();
}
