using System.Text;

namespace Clarion.Proxy.Capacity.Memory;

/// <summary>
/// Decodes headers as Latin-1 and reports their lengths. The encoding is the only place where Kestrel and the .NET
/// HTTP client show a header before the whole header block has been decompressed and accepted.
/// </summary>
/// <remarks>
/// Kestrel decodes with the pointer overloads, whose base implementations would copy each value three times. It does
/// not decode a well-known header whose value repeats from the previous request.
/// </remarks>
internal sealed class MeteredEncoding(Action<int> onDecoded) : Encoding
{
    private int nameLength;

    /// <summary>Announces the name of the header whose value Kestrel decodes next.</summary>
    public Encoding Select(string name)
    {
        nameLength = name.Length;
        return this;
    }

    public override unsafe int GetCharCount(byte* bytes, int count) => Meter(count);

    public override int GetCharCount(byte[] bytes, int index, int count) => Meter(count);

    public override unsafe int GetChars(byte* bytes, int byteCount, char* chars, int charCount) =>
        Latin1.GetChars(bytes, byteCount, chars, charCount);

    public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex) =>
        Latin1.GetChars(bytes, byteIndex, byteCount, chars, charIndex);

    public override int GetMaxCharCount(int byteCount) => byteCount;

    public override int GetByteCount(char[] chars, int index, int count) => count;

    public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
        Latin1.GetBytes(chars, charIndex, charCount, bytes, byteIndex);

    public override int GetMaxByteCount(int charCount) => charCount;

    /// <summary>Reports a value to the meter, and returns its length in characters.</summary>
    private int Meter(int byteCount)
    {
        onDecoded(nameLength + byteCount);
        return byteCount;
    }
}
