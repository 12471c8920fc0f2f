using System.Text.RegularExpressions;

namespace Clarion.Neighbors.Interfaces;

/// <summary>
/// A regular expression for interface names. Nearly all patterns are a literal name or prefix, and those are matched by
/// string comparison. This saves memory: a dozen compiled expressions take 6 MB, more than all other data of a small
/// cluster.
/// </summary>
internal sealed class NamePattern
{
    private readonly string literal;
    private readonly bool isExactMatch;
    private readonly Regex? expression;

    private NamePattern(string text, string literal, bool isExactMatch, Regex? expression)
    {
        Text = text;
        this.literal = literal;
        this.isExactMatch = isExactMatch;
        this.expression = expression;
    }

    public string Text { get; }

    /// <summary>Parses a pattern. Throws the same exceptions as <see cref="Re2.Compile"/>.</summary>
    public static NamePattern Parse(string text)
    {
        var isExactMatch = text.EndsWith('$');
        var suffixLength = 0;
        if (text.EndsWith(".*", StringComparison.Ordinal))
            suffixLength = 2;
        else if (isExactMatch)
            suffixLength = 1;

        if (text.StartsWith('^'))
        {
            var body = text[1..^suffixLength];
            if (body.All(IsLiteralCharacter))
                return new NamePattern(text, body, isExactMatch, null);
        }

        return new NamePattern(text, "", false, Re2.Compile(text));
    }

    /// <summary>Returns whether the pattern matches any part of the name.</summary>
    public bool Matches(string name)
    {
        if (expression is not null)
            return expression.IsMatch(name);
        return isExactMatch ? name == literal : name.StartsWith(literal, StringComparison.Ordinal);
    }

    private static bool IsLiteralCharacter(char character) =>
        char.IsAsciiLetterOrDigit(character) || character is '-' or '_';
}
