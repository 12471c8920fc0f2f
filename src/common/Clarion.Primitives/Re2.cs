using System.Text.RegularExpressions;

namespace Clarion.Primitives;

/// <summary>
/// Compiles regular expressions with Go (RE2) semantics by translating the constructs that .NET interprets differently.
/// </summary>
public static class Re2
{
    /// <summary>
    /// Matches the tokens that may need translation: escapes, bracketed character classes (where a leading ] is a
    /// literal) and the $ anchor.
    /// </summary>
    private static readonly Regex TokenPattern = new(
        @"\\.|\[\^?\]?(?>\[:.*?:\]|\\.|[^\]\\])*\]?|\$", RegexOptions.Singleline);

    /// <summary>Matches the escapes and POSIX class names inside a bracketed character class.</summary>
    private static readonly Regex ClassMemberPattern = new(@"\\.|\[:(?<name>.*?):\]", RegexOptions.Singleline);

    /// <summary>The characters of each Perl and POSIX character class. As in Go, the classes are ASCII-only.</summary>
    private static readonly Dictionary<string, string> CharacterClasses = new(StringComparer.Ordinal)
    {
        [@"\d"] = "0-9",
        [@"\w"] = "0-9A-Za-z_",
        [@"\s"] = @"\t\n\f\r ",
        ["[:alnum:]"] = "0-9A-Za-z",
        ["[:alpha:]"] = "A-Za-z",
        ["[:digit:]"] = "0-9",
        ["[:lower:]"] = "a-z",
        ["[:punct:]"] = @"!-/:-@\[-`{-~",
        ["[:space:]"] = @"\t\n\v\f\r ",
        ["[:upper:]"] = "A-Z",
        ["[:word:]"] = "0-9A-Za-z_",
        ["[:xdigit:]"] = "0-9A-Fa-f",
    };

    /// <summary>Compiles a pattern. As in Go, matching takes linear time.</summary>
    /// <exception cref="ArgumentException">The pattern is not a valid regular expression.</exception>
    /// <exception cref="NotSupportedException">The pattern requires backtracking or is too large.</exception>
    public static Regex Compile(string pattern) =>
        new Regex(Translate(pattern), RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);

    private static string Translate(string pattern) => TokenPattern.Replace(pattern, token => token.Value switch
    {
        ['[', .. var members] => $"[{ClassMemberPattern.Replace(members, ExpandClassMember)}",
        "$" => @"\z", // In .NET, $ also matches before a trailing newline.
        _ => CharacterClasses.TryGetValue(token.Value, out var characters) ? $"[{characters}]" : token.Value,
    });

    private static string ExpandClassMember(Match member)
    {
        if (CharacterClasses.TryGetValue(member.Value, out var members) || !member.Groups["name"].Success)
            return members ?? member.Value;
        var supportedClasses = string.Join(", ", CharacterClasses.Keys.Where(name => name[0] == '['));
        throw new ArgumentException(
            $"unknown character class {member}; list its characters, or use one of {supportedClasses}");
    }
}
