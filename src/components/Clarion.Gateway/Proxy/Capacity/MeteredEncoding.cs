using System.Text;

namespace Clarion.Gateway.Proxy.Capacity;

/// <summary>
/// Decodes request headers as Latin-1 and reports their sizes to a <see cref="HeaderMeter"/>. The encoding is the only
/// place where Kestrel shows a header before the whole header block has been decompressed and accepted.
/// </summary>
/// <remarks>
/// The base class copies each value to call the array overloads. Overriding the pointer overloads would avoid that, but
/// needs unsafe code. Kestrel does not decode a well-known header whose value repeats from the previous request.
/// </remarks>
internal sealed class MeteredEncoding(HeaderMeter meter) : Encoding
{
    private int nameLength;

    /// <summary>Announces the name of the header whose value Kestrel decodes next.</summary>
    public Encoding Select(string name)
    {
        nameLength = name.Length;
        return this;
    }

    public override int GetCharCount(byte[] bytes, int index, int count)
    {
        meter.OnHeaderDecoded(nameLength + count);
        return count;
    }

    public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex) =>
        Latin1.GetChars(bytes, byteIndex, byteCount, chars, charIndex);

    public override int GetMaxCharCount(int byteCount) => byteCount;

    public override int GetByteCount(char[] chars, int index, int count) => count;

    public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
        Latin1.GetBytes(chars, charIndex, charCount, bytes, byteIndex);

    public override int GetMaxByteCount(int charCount) => charCount;
}
