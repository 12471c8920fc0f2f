using System.Buffers;
using System.Text;

namespace Clarion.Routing.Paths;

/// <summary>
/// Converts between the spellings of a path and the canonical form in which rules and requests are compared. In the
/// canonical form, every percent-encoded UTF-8 character is decoded, with these exceptions, which use uppercase digits:
/// <list type="bullet">
/// <item><c>%2F</c>, so that decoding does not change the segments.</item>
/// <item><c>%25</c>, so that decoding twice has no further effect.</item>
/// <item>Control characters, so that a line break cannot end the <c>.*</c> of an expression.</item>
/// <item>Bytes that are not UTF-8.</item>
/// </list>
/// </summary>
public static class PathEncoding
{
    /// <summary>The length of one percent-encoded byte.</summary>
    private const int EscapeLength = 3;

    private const int MaxUtf8Length = 4;

    /// <summary>Returns the canonical form of a rule's path, which need not be a valid request target.</summary>
    public static string Canonicalize(string path)
    {
        ArgumentNullException.ThrowIfNull(path);
        if (!path.Contains('%', StringComparison.Ordinal) && !path.Any(IsControl))
            return path;
        var valid = new StringBuilder(path.Length);
        for (var i = 0; i < path.Length; i++)
        {
            if (IsControl(path[i]) || (path[i] == '%' && !TryReadByte(path.AsSpan(i), out _)))
                valid.Append(Uri.HexEscape(path[i]));
            else
                valid.Append(path[i]);
        }

        return Decode(valid.ToString());
    }

    /// <summary>Returns whether two hexadecimal digits follow each percent sign (RFC 3986, section 2.1).</summary>
    public static bool HasValidPercentEncoding(ReadOnlySpan<char> path)
    {
        for (var remaining = path; remaining.IndexOf('%') is >= 0 and var index; remaining = remaining[(index + 1)..])
        {
            if (index + 2 >= remaining.Length || !char.IsAsciiHexDigit(remaining[index + 1])
                || !char.IsAsciiHexDigit(remaining[index + 2]))
                return false;
        }

        return true;
    }

    /// <summary>Percent-encodes the characters of a canonical path that a client cannot send literally.</summary>
    public static string Encode(string path)
    {
        ArgumentNullException.ThrowIfNull(path);
        var encoded = new StringBuilder(path.Length);
        foreach (var rune in path.EnumerateRunes())
        {
            if (rune.Value is <= ' ' or > '~' or '#' or '?' or '\\')
                encoded.Append(Uri.EscapeDataString(rune.ToString()));
            else
                encoded.Append((char)rune.Value);
        }

        return encoded.ToString();
    }

    /// <summary>Returns the canonical form of a path with valid percent-encoding.</summary>
    internal static string Decode(ReadOnlySpan<char> path)
    {
        if (!path.Contains('%'))
            return path.ToString();
        using var buffer = new PathBuffer(path);
        return DecodeInPlace(buffer.Span, DecodedCharacters.All).ToString();
    }

    /// <returns>The part of the memory that holds the result.</returns>
    internal static Span<char> DecodeInPlace(Span<char> path, DecodedCharacters characters)
    {
        var read = 0;
        var written = 0;
        while (read < path.Length)
        {
            int length;
            if (path[read] != '%')
            {
                length = path[read..].IndexOf('%') is >= 0 and var next ? next : path.Length - read;
            }
            else if (TryDecode(path[read..], out var rune, out length) && Includes(characters, rune))
            {
                written += rune.EncodeToUtf16(path[written..]);
                read += length;
                continue;
            }
            else if (characters != DecodedCharacters.Unreserved)
            {
                Ascii.ToUpperInPlace(path.Slice(read, length), out _);
            }

            path.Slice(read, length).CopyTo(path[written..]);
            read += length;
            written += length;
        }

        return path[..written];
    }

    /// <summary>Decodes a canonical path into one character per byte, as the expressions of nginx read it.</summary>
    /// <returns>The bytes, or null if the path has neither a control character nor one outside of ASCII.</returns>
    internal static string? DecodeUnusualBytes(ReadOnlySpan<char> path)
    {
        if (Ascii.IsValid(path) && path.Count('%') == path.Count("%2F") + path.Count("%25"))
            return null;
        var text = Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(path.ToString()));
        var bytes = new StringBuilder(text.Length);
        for (var i = 0; i < text.Length;)
        {
            var isEncoded = TryReadByte(text.AsSpan(i), out var value);
            bytes.Append(isEncoded ? (char)value : text[i]);
            i += isEncoded ? EscapeLength : 1;
        }

        return bytes.ToString();
    }

    /// <summary>Converts a position in the canonical form of a spelling to the position in that spelling.</summary>
    internal static int FindPosition(ReadOnlySpan<char> spelling, int canonicalPosition)
    {
        var position = 0;
        while (canonicalPosition > 0)
        {
            var isDecoded = TryDecode(spelling[position..], out var rune, out var length);
            position += isDecoded ? length : 1;
            canonicalPosition -= isDecoded ? rune.Utf16SequenceLength : 1;
        }

        return position;
    }

    /// <summary>Decodes the percent-encoded character at the start of a text, if the canonical form does.</summary>
    /// <param name="length">The length of the encoding, or 1 if the text does not start with one.</param>
    internal static bool TryDecode(ReadOnlySpan<char> text, out Rune rune, out int length)
    {
        rune = default;
        length = 1;
        if (!TryReadByte(text, out var first))
            return false;
        length = EscapeLength;
        if (Ascii.IsValid(first))
        {
            rune = new Rune((char)first);
            return (char)first is not ('/' or '%') && !IsControl((char)first);
        }

        Span<byte> bytes = stackalloc byte[MaxUtf8Length];
        var count = 0;
        while (count < bytes.Length && TryReadByte(text[(count * EscapeLength)..], out bytes[count]))
            count++;
        if (Rune.DecodeFromUtf8(bytes[..count], out rune, out count) != OperationStatus.Done)
            return false;
        length = count * EscapeLength;
        return true;
    }

    private static bool TryReadByte(ReadOnlySpan<char> text, out byte value)
    {
        var isEncoding = text is ['%', var high, var low, ..] && char.IsAsciiHexDigit(high)
            && char.IsAsciiHexDigit(low);
        value = isEncoding ? (byte)((Uri.FromHex(text[1]) << 4) | Uri.FromHex(text[2])) : default;
        return isEncoding;
    }

    private static bool IsControl(char character) => character is < ' ' or '\u007f';

    private static bool Includes(DecodedCharacters characters, Rune rune) => characters switch
    {
        DecodedCharacters.Unreserved => IsUnreserved(rune),
        DecodedCharacters.AllExceptUnreserved => !IsUnreserved(rune),
        _ => true,
    };

    private static bool IsUnreserved(Rune rune) =>
        rune.IsAscii && (Rune.IsLetterOrDigit(rune) || rune.Value is '-' or '.' or '_' or '~');
}

/// <summary>A selection of the characters that the canonical form decodes.</summary>
internal enum DecodedCharacters
{
    All,

    /// <summary>Letters, digits and <c>-._~</c> (RFC 3986, section 2.3). Other encodings keep their case.</summary>
    Unreserved,
    AllExceptUnreserved,
}
