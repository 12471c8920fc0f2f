using System.Globalization;

namespace Clarion.Routing.Patterns;

/// <summary>
/// Reads the characters, escapes and character classes of a regular expression. After the first error, the scanner is
/// at the end of the pattern, so every loop of the parser terminates.
/// </summary>
internal sealed class PatternScanner(string pattern)
{
    public int Position { get; set; }

    /// <summary>The first error, as a clause such as "is invalid: ...", or null.</summary>
    public string? Error { get; private set; }

    public bool IsAtEnd => Error is not null || Position >= pattern.Length;

    /// <summary>The unread text.</summary>
    public ReadOnlySpan<char> Rest => IsAtEnd ? [] : pattern.AsSpan(Position);

    public void Fail(string error) => Error ??= error;

    /// <summary>Reads the text if it comes next.</summary>
    public bool TryRead(string text)
    {
        if (!Rest.StartsWith(text, StringComparison.Ordinal))
            return false;
        Position += text.Length;
        return true;
    }

    public char ReadCharacter()
    {
        if (!IsAtEnd)
            return pattern[Position++];
        Fail("is invalid: it ends unexpectedly");
        return '\0';
    }

    /// <summary>Reads up to and including a terminator, and returns the text before the terminator.</summary>
    public string ReadUntil(string terminator)
    {
        var length = Rest.IndexOf(terminator, StringComparison.Ordinal);
        if (length < 0)
        {
            Fail($"is invalid: missing {terminator}");
            return "";
        }

        var text = Rest[..length].ToString();
        Position += length + terminator.Length;
        return text;
    }

    /// <summary>Reads a character that stands for itself, or an escape that stands for one character.</summary>
    public char ReadLiteral()
    {
        if (!TryRead(@"\"))
            return ReadCharacter();
        var escaped = ReadCharacter();
        if ("afnrtv".IndexOf(escaped, StringComparison.Ordinal) is >= 0 and var index)
            return "\a\f\n\r\t\v"[index];
        if (escaped == 'x')
            return ReadHexadecimal();
        if (escaped == '0' || (escaped is >= '1' and <= '7' && Rest is [>= '0' and <= '7', ..]))
            return ReadOctal(escaped);

        if (char.IsAsciiDigit(escaped))
            Fail("uses a backreference");
        else if (char.IsAsciiLetter(escaped))
            Fail($@"is invalid: unknown escape \{escaped}");
        return escaped;
    }

    /// <summary>Reads a class such as <c>[a-z]</c>, <c>\d</c> or <c>\pL</c>, or returns null if none is next.</summary>
    public CharacterClass? ReadClass(bool ignoresCase)
    {
        var ranges = new List<(char First, char Last)>();
        var categories = 0;
        if (TryReadClassEscape(ranges, ref categories))
            return new CharacterClass(ranges, categories, isNegated: false, ignoresCase);
        if (!TryRead("["))
            return null;

        // A ] at the start of the class is a literal.
        var isNegated = TryRead("^");
        do
        {
            if (IsAtEnd)
                Fail("is invalid: missing ]");
            else if (!TryReadClassEscape(ranges, ref categories) && !TryReadPosixClass(ranges))
                ranges.Add(ReadRange());
        }
        while (Error is null && !TryRead("]"));

        return new CharacterClass(ranges, categories, isNegated, ignoresCase);
    }

    private (char First, char Last) ReadRange()
    {
        var first = ReadLiteral();
        if (Rest is not ['-', not ']', ..])
            return (first, first);
        Position++;
        var last = ReadLiteral();
        if (last < first)
            Fail("is invalid: a character range is in reverse order");
        return (first, last);
    }

    private bool TryReadPosixClass(List<(char First, char Last)> ranges)
    {
        if (Rest is not ['[', ':', .. var tail] || !tail.Contains(":]", StringComparison.Ordinal))
            return false;
        Position += 2;
        var isNegated = TryRead("^");
        var name = ReadUntil(":]");
        if (name.Length > 1 && CharacterClass.FindRanges(name, isNegated) is { } members)
            ranges.AddRange(members);
        else
            Fail($"is invalid: unknown character class {UserText.Quote(name)}");
        return true;
    }

    private bool TryReadClassEscape(List<(char First, char Last)> ranges, ref int categories)
    {
        if (Rest is not ['\\', var letter and ('d' or 'D' or 's' or 'S' or 'w' or 'W' or 'p' or 'P'), ..])
            return false;
        Position += 2;
        var isNegated = char.IsAsciiLetterUpper(letter);
        if (CharacterClass.FindRanges($"{char.ToLowerInvariant(letter)}", isNegated) is { } members)
        {
            ranges.AddRange(members);
            return true;
        }

        var name = TryRead("{") ? ReadUntil("}") : $"{ReadCharacter()}";
        var bits = CharacterClass.FindCategories(name);
        if (bits == 0)
            Fail($"is invalid: unknown Unicode category {UserText.Quote(name)}");
        categories |= isNegated ? ~bits : bits;
        return true;
    }

    private char ReadHexadecimal()
    {
        var digits = TryRead("{") ? ReadUntil("}") : $"{ReadCharacter()}{ReadCharacter()}";
        if (!ushort.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value))
            Fail(@"is invalid: \x requires a hexadecimal number up to FFFF");
        return (char)value;
    }

    private char ReadOctal(char firstDigit)
    {
        var value = firstDigit - '0';
        for (var count = 1; count < 3 && Rest is [>= '0' and <= '7', ..]; count++)
            value = (value * 8) + (ReadCharacter() - '0');
        return (char)value;
    }
}
