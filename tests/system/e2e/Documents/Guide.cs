using System.Text.RegularExpressions;
using Clarion.Testing.Sources;

namespace Clarion.Tests.E2E.Documents;

/// <summary>Reads the fenced code blocks of a page in docs/.</summary>
internal static partial class Guide
{
    public static IEnumerable<(string Language, string Text)> ReadBlocks(string document) =>
        FencedBlock().Matches(File.ReadAllText(Path.Combine(SourceTree.Root, "docs", document)))
            .Select(match => (match.Groups[1].Value, match.Groups[2].Value));

    /// <summary>
    /// Returns the only code block that contains a fragment. Throws unless exactly one block matches.
    /// </summary>
    public static string FindBlock(string fragment, string document) =>
        ReadBlocks(document).Single(block => block.Text.Contains(fragment, StringComparison.Ordinal)).Text;

    /// <summary>
    /// Returns a shell script that adds the values that contain a fragment to <c>values.yaml</c> in a folder, and runs
    /// the Helm command that follows them on the page. Values that another command follows are skipped.
    /// </summary>
    public static string CreateUpgradeScript(string fragment, string document, string folder)
    {
        var blocks = ReadBlocks(document).ToList();
        var (values, command) = blocks.Zip(blocks.Skip(1))
            .Where(pair => pair.Second.Text.StartsWith("helm ", StringComparison.Ordinal))
            .First(pair => pair.First.Text.Contains(fragment, StringComparison.Ordinal));
        var path = Path.Combine(folder, "values.yaml");
        return $"cat >>{path} <<'VALUES'\n{values.Text}VALUES\n"
            + command.Text.Replace("values.yaml", path, StringComparison.Ordinal);
    }

    /// <summary>
    /// Returns a shell script that runs a code block. <c>clarion</c> exits with 1 both on errors and when it finds a
    /// problem in the cluster. Exit code 1 therefore counts as a failure only if the command wrote to standard error.
    /// The same applies to exit code 4, which <c>clarion check</c> returns if the machine that runs the tests has no
    /// route to the IP.
    /// </summary>
    /// <param name="block">The commands.</param>
    /// <param name="folder">An existing folder for temporary files.</param>
    public static string CreateScript(string block, string folder) => $$"""
        set -e
        clarion() {
            command clarion "$@" 2>{{folder}}/error || { [ $? = 1 -o $? = 4 ] && ! grep . {{folder}}/error; }
        }
        {{block}}
        """;

    [GeneratedRegex("^```([a-z]*)\n(.+?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex FencedBlock();
}
