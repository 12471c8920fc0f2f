using System.Globalization;
using System.Text.RegularExpressions;

namespace Clarion.Migration.Verification;

/// <summary>
/// Generates paths that match a regular expression. The samples use every alternative, and every optional part is
/// both present and absent. The parser is approximate, so a real regex engine confirms each sample.
/// </summary>
internal sealed partial class RegexSampler
{
    /// <summary>The maximum length of a pattern and of a sample.</summary>
    private const int MaxLength = 1024;

    /// <summary>The characters that can represent a character class, in order of preference.</summary>
    private const string Alphabet = "a1bcdefghijklmnopqrstuvwxyz023456789ABCDEFGHIJKLMNOPQRSTUVWXYZ/-_.~!$&'()*+,;=:@ ";

    private static readonly TimeSpan MatchTimeout = TimeSpan.FromSeconds(1);

    private readonly string pattern;
    private int position;

    private RegexSampler(string pattern) => this.pattern = pattern;

    [GeneratedRegex(@"\G(?:[?*+]|\{(?<min>[0-9]{1,3})(?:,[0-9]*)?\})\??", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Quantifier { get; }

    [GeneratedRegex(@"\G\((?:\?(?:(?<lookaround><?[=!])|<\w+>|>|[a-z-]*:?))?", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex GroupStart { get; }

    [GeneratedRegex(
        @"\G(?:\[\^?\]?(?:\\.|[^\]\\])*\]|\\[pP]\{\w+\}|\\x..|\\.|.)", RegexOptions.Singleline, Timeout.Infinite)]
    private static partial Regex Atom { get; }

    [GeneratedRegex(@"\[:\^?[a-z]+:\]", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex PosixClass { get; }

    /// <summary>Returns matching paths, or an empty list if the pattern is invalid or too complex.</summary>
    public static List<string> CreateSamples(string pattern)
    {
        // .NET would misread a POSIX class such as [[:alpha:]], and confirm a wrong sample.
        if (pattern.Length > MaxLength || PosixClass.IsMatch(pattern))
            return [];
        pattern = pattern.Replace("(?P<", "(?<", StringComparison.Ordinal);
        try
        {
            var regex = new Regex(pattern, RegexOptions.None, MatchTimeout);
            return new RegexSampler(pattern).ReadAlternatives()
                .Select(sample => sample.StartsWith('/') ? sample : $"/{sample}")
                .Distinct()
                .Where(sample => regex.IsMatch(sample))
                .ToList();
        }
        catch (Exception exception) when (exception is ArgumentException or RegexMatchTimeoutException)
        {
            return [];
        }
    }

    /// <summary>Uses every prefix and every suffix once. All combinations would grow exponentially.</summary>
    private static List<string> Concatenate(List<string> prefixes, List<string> suffixes)
    {
        if (prefixes.Count == 0 || suffixes.Count == 0)
            return [];
        return prefixes.Select(prefix => prefix + suffixes[0])
            .Concat(suffixes.Skip(1).Select(suffix => prefixes[0] + suffix))
            .Where(sample => sample.Length <= MaxLength)
            .ToList();
    }

    private List<string> ReadAlternatives()
    {
        List<string> completed = [];
        List<string> current = [""];
        while (position < pattern.Length && pattern[position] != ')')
        {
            if (pattern[position] == '|')
            {
                position++;
                completed.AddRange(current);
                current = [""];
            }
            else
            {
                current = Concatenate(current, ApplyQuantifier(ReadAtom()));
            }
        }

        return [.. completed, .. current];
    }

    private List<string> ReadAtom()
    {
        if (Read(GroupStart) is { Success: true } group)
        {
            var samples = ReadAlternatives();
            position = Math.Min(position + 1, pattern.Length);
            return group.Groups["lookaround"].Success ? [""] : samples;
        }

        var atom = Read(Atom).Value;
        if (atom is "^" or "$" or @"\A" or @"\z" or @"\Z" or @"\b")
            return [""];
        if (atom is [not '.'])
            return [atom];
        var member = Regex.Match(Alphabet + atom, atom, RegexOptions.None, MatchTimeout);
        return member.Success ? [member.Value] : [];
    }

    private List<string> ApplyQuantifier(List<string> samples)
    {
        var quantifier = Read(Quantifier);
        if (!quantifier.Success || quantifier.Value[0] == '+')
            return samples;
        var minimum = quantifier.Groups["min"];
        var count = minimum.Success ? int.Parse(minimum.Value, CultureInfo.InvariantCulture) : 0;
        if (count == 0)
            return [.. samples, ""];
        return samples.Where(sample => sample.Length * count <= MaxLength)
            .Select(sample => string.Concat(Enumerable.Repeat(sample, count)))
            .ToList();
    }

    private Match Read(Regex token)
    {
        var match = token.Match(pattern, position);
        position += match.Length;
        return match;
    }
}
