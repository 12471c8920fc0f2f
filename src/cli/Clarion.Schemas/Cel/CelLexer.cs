using System.Globalization;
using System.Text;

namespace Clarion.Schemas.Cel;

/// <summary>Splits a CEL expression into operators, identifiers and literals on demand.</summary>
internal sealed class CelLexer(string text)
{
    /// <summary>
    /// The operators and punctuation. Two-character symbols come first so that the longest match wins.
    /// </summary>
    private static readonly string[] Symbols =
    [
        "||", "&&", "==", "!=", "<=", ">=", "<", ">", "+", "-", "*", "/", "%", "!", "?", ":", "(", ")", "[", "]", ".",
        ",",
    ];

    private int position;

    /// <summary>
    /// The next operator or punctuation symbol, including the keyword <c>in</c>, or null if the next token is not a
    /// symbol. Skips leading whitespace.
    /// </summary>
    public string? NextSymbol
    {
        get
        {
            while (position < text.Length && char.IsWhiteSpace(text[position]))
                position++;
            return IsNext("in") && !IsIdentifierCharacter(position + 2) ? "in" : Symbols.FirstOrDefault(IsNext);
        }
    }

    public bool IsAtEnd => NextSymbol is null && position == text.Length;

    public bool TryConsume(string symbol)
    {
        if (NextSymbol != symbol)
            return false;
        position += symbol.Length;
        return true;
    }

    public void Expect(string symbol)
    {
        if (!TryConsume(symbol))
            throw CreateSyntaxError();
    }

    public string ReadIdentifier()
    {
        if (NextSymbol is not null)
            throw CreateSyntaxError();
        var start = position;
        while (IsIdentifierCharacter(position))
            position++;
        return position > start ? text[start..position] : throw CreateSyntaxError();
    }

    /// <summary>Reads a string or number literal. Returns null if the next token is neither.</summary>
    public CelLiteral? ReadLiteral()
    {
        if (NextSymbol is not null || position == text.Length)
            return null;
        if (char.IsAsciiDigit(text[position]))
            return new CelLiteral(ReadNumber());
        var isRaw = text[position] is 'r' or 'R' && position + 1 < text.Length && text[position + 1] is '"' or '\'';
        if (isRaw)
            position++;
        return text[position] is '"' or '\'' ? new CelLiteral(ReadString(isRaw)) : null;
    }

    /// <summary>Creates the exception for invalid or unsupported syntax at the current position.</summary>
    public InvalidOperationException CreateSyntaxError() =>
        new InvalidOperationException(string.Create(
            CultureInfo.InvariantCulture, $"Invalid or unsupported CEL syntax at position {position} of rule: {text}"));

    private object ReadNumber()
    {
        var start = position;
        while (position < text.Length && (char.IsAsciiDigit(text[position]) || text[position] == '.'))
            position++;
        var number = text.AsSpan(start, position - start);
        if (long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var integer))
            return integer;
        return double.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var real)
            ? real
            : throw CreateSyntaxError();
    }

    private string ReadString(bool isRaw)
    {
        var delimiter = text[position].ToString();
        if (IsNext(new string(text[position], 3)))
            delimiter = new string(text[position], 3);
        position += delimiter.Length;
        var value = new StringBuilder();
        while (!IsNext(delimiter))
        {
            if (position >= text.Length)
                throw CreateSyntaxError();
            if (isRaw || text[position] != '\\')
            {
                value.Append(text[position]);
                position++;
            }
            else
            {
                value.Append(ReadEscapeSequence());
            }
        }

        position += delimiter.Length;
        return value.ToString();
    }

    private char ReadEscapeSequence()
    {
        var escaped = position + 1 < text.Length ? text[position + 1] : throw CreateSyntaxError();
        position += 2;
        return escaped switch
        {
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            '\\' or '\'' or '"' or '`' or '?' => escaped,
            _ => throw CreateSyntaxError(),
        };
    }

    private bool IsNext(string token) => string.CompareOrdinal(text, position, token, 0, token.Length) == 0;

    private bool IsIdentifierCharacter(int index) =>
        index < text.Length && (char.IsAsciiLetterOrDigit(text[index]) || text[index] == '_');
}
