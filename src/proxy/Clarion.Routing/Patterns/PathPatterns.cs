using System.Text;
using Clarion.Routing.Paths;

namespace Clarion.Routing.Patterns;

/// <summary>Adapts regular expressions to the canonical form of paths (<see cref="PathEncoding"/>).</summary>
internal static class PathPatterns
{
    private const string SyntaxCharacters = @"\^$*+?()[]{}|.,";

    /// <summary>
    /// Replaces each percent-encoding outside a character class with its canonical form. The result for a valid
    /// expression is valid, and has no more characters or syntax nodes.
    /// </summary>
    public static string Canonicalize(string pattern)
    {
        if (!pattern.Contains('%', StringComparison.Ordinal) || pattern.Length > PatternParser.MaxLength)
            return pattern;
        var scanner = new PatternScanner(pattern);
        var result = new StringBuilder(pattern.Length);
        while (!scanner.IsAtEnd)
        {
            var start = scanner.Position;
            if (scanner.Rest is ['%', ..] or ['\\', '%', ..])
                result.Append(ReadEncoding(scanner));
            else if (scanner.Rest is ['\\', 'Q', ..])
                result.Append(ReadQuoted(scanner));
            else if (scanner.Rest is ['[', ..] && scanner.ReadClass(ignoresCase: false) is not null)
                result.Append(pattern, start, scanner.Position - start);
            else if (scanner.TryRead(@"\"))
                result.Append('\\').Append(scanner.ReadCharacter());
            else
                result.Append(scanner.ReadCharacter());
        }

        // A decoded colon can complete the syntax of a POSIX class, and callers have only validated the original.
        var canonical = result.ToString();
        return scanner.Error is null && (IsValid(canonical) || !IsValid(pattern)) ? canonical : pattern;
    }

    private static bool IsValid(string pattern) => StringMatcher.ValidatePattern(pattern) is null;

    private static string ReadEncoding(PatternScanner scanner)
    {
        scanner.TryRead(@"\");
        var text = scanner.Rest;
        var isDecoded = PathEncoding.TryDecode(text, out var rune, out var length);
        scanner.Position += length;
        if (!isDecoded)
            return PathEncoding.Decode(text[..length]);

        // A bare digit could extend the preceding text to a repetition count or to another encoding.
        var literal = rune.ToString();
        if (char.IsAsciiHexDigit(literal[0]))
            return $"[{literal}]";
        return SyntaxCharacters.Contains(literal, StringComparison.Ordinal) ? $@"\{literal}" : literal;
    }

    /// <summary>Reads <c>\Q</c> and the literal text that follows it.</summary>
    private static string ReadQuoted(PatternScanner scanner)
    {
        var text = scanner.Rest.IndexOf(@"\E") is >= 0 and var end ? scanner.Rest[..end] : scanner.Rest;
        scanner.Position += text.Length;
        var decoded = PathEncoding.Decode(text);
        return decoded.Contains(@"\E", StringComparison.Ordinal) ? text.ToString() : decoded;
    }
}
