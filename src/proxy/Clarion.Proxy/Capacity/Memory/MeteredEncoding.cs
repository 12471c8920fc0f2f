using System.Text;
using Clarion.Proxy.Protocols.Http;

namespace Clarion.Proxy.Capacity.Memory;

/// <summary>
/// Decodes headers as Latin-1 and reports their lengths. The encoding is the only place where Kestrel and the .NET
/// HTTP client show a header before the whole header block has been decompressed and accepted.
/// </summary>
/// <remarks>
/// Kestrel decodes with the pointer overloads, whose base implementations would copy each value three times. It does
/// not decode a well-known header whose value repeats from the previous request.
/// In <c>:path</c>, the pointer overloads percent-encode the bytes above 127, which Kestrel would reject in a path.
/// </remarks>
internal sealed class MeteredEncoding(Action<int> onDecoded) : Encoding
{
    private int nameLength;
    private bool isTarget;

    /// <summary>Announces the name of the header whose value Kestrel decodes next.</summary>
    public Encoding Select(string name)
    {
        nameLength = name.Length;
        isTarget = name == ":path";
        return this;
    }

    public override unsafe int GetCharCount(byte* bytes, int count) =>
        Meter(EscapeTarget(new ReadOnlySpan<byte>(bytes, count))?.Length ?? count);

    public override int GetCharCount(byte[] bytes, int index, int count) => Meter(count);

    public override unsafe int GetChars(byte* bytes, int byteCount, char* chars, int charCount)
    {
        if (EscapeTarget(new ReadOnlySpan<byte>(bytes, byteCount)) is not { } escaped)
            return Latin1.GetChars(bytes, byteCount, chars, charCount);
        escaped.CopyTo(new Span<char>(chars, charCount));
        return escaped.Length;
    }

    public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex) =>
        Latin1.GetChars(bytes, byteIndex, byteCount, chars, charIndex);

    public override int GetMaxCharCount(int byteCount) => byteCount;

    public override int GetByteCount(char[] chars, int index, int count) => count;

    public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
        Latin1.GetBytes(chars, charIndex, charCount, bytes, byteIndex);

    public override int GetMaxByteCount(int charCount) => charCount;

    /// <returns>The escaped target, or null if the value is not a target or needs no escaping.</returns>
    private string? EscapeTarget(ReadOnlySpan<byte> value) =>
        isTarget && !Ascii.IsValid(value) ? RequestTarget.EscapeNonAscii(Latin1.GetString(value)) : null;

    /// <summary>Reports a value to the meter, and returns its length in characters.</summary>
    private int Meter(int byteCount)
    {
        onDecoded(nameLength + byteCount);
        return byteCount;
    }
}
