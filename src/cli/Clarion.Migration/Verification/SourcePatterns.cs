using System.Text.RegularExpressions;
using Clarion.Routing.Patterns;

namespace Clarion.Migration.Verification;

/// <summary>
/// Finds paths for a regular expression of the old proxy. The expression can use features of PCRE that Clarion's
/// engine lacks, such as lookaround, so the engine of .NET confirms the samples.
/// </summary>
internal static partial class SourcePatterns
{
    /// <summary>The maximum length of a pattern and of a path.</summary>
    private const int MaxLength = 1024;

    /// <summary>The characters that can represent a character class, in order of preference.</summary>
    private const string Alphabet = "a1bcdefghijklmnopqrstuvwxyz023456789ABCDEFGHIJKLMNOPQRSTUVWXYZ/-_.~!$&'()*+,;=:@ ";

    private static readonly TimeSpan MatchTimeout = TimeSpan.FromSeconds(1);

    [GeneratedRegex(@"\[:\^?[a-z]+:\]", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex PosixClass { get; }

    /// <summary>Returns matching paths, or an empty list if the pattern is invalid or too complex.</summary>
    public static List<string> FindPaths(string pattern)
    {
        // .NET would misread a POSIX class such as [[:alpha:]], and confirm a wrong sample.
        if (pattern.Length > MaxLength || PosixClass.IsMatch(pattern))
            return [];

        // RE2 has neither atomic groups nor \Z, and their nearest equivalents have the same samples.
        var re2 = pattern.Replace("(?>", "(?:", StringComparison.Ordinal)
            .Replace(@"\Z", @"\z", StringComparison.Ordinal);
        try
        {
            var regex = new Regex(
                pattern.Replace("(?P<", "(?<", StringComparison.Ordinal), RegexOptions.None, MatchTimeout);

            // A class such as [äö] has no member in the alphabet, but the pattern names one.
            return PatternSamples.CreateCoveringPaths(re2, Alphabet + pattern)
                .Distinct()
                .Where(path => path.Length <= MaxLength && regex.IsMatch(path))
                .ToList();
        }
        catch (Exception exception) when (exception is ArgumentException or RegexMatchTimeoutException)
        {
            return [];
        }
    }
}
