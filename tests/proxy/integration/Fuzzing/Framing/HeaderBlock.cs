namespace Clarion.Tests.Integration.Proxy.Fuzzing.Framing;

/// <summary>
/// The part of HPACK (RFC 7541) that the fuzzer needs: no dynamic table, no Huffman coding, and only strings that are
/// shorter than 127 bytes.
/// </summary>
internal static class HeaderBlock
{
    private const int FirstStatusIndex = 8;
    private const int IndexedField = 0x80;
    private const int EmptyTableUpdate = 0x20;
    private const int NameIndexMask = 0x0f;
    private const int MaxStringLength = 126;

    private static readonly string[] StaticStatuses = ["200", "204", "206", "304", "400", "404", "500"];

    public static string Encode(IEnumerable<(string Name, string Value)> headers) => string.Concat(headers.Select(
        header => $"\0{(char)header.Name.Length}{header.Name}{(char)header.Value.Length}{header.Value}"));

    /// <summary>Returns the status, and the headers whose names are not in the static table.</summary>
    public static IEnumerable<(string Name, string Value)> Decode(string block)
    {
        var position = 0;
        while (position < block.Length)
        {
            int first = block[position++];
            if (first == EmptyTableUpdate)
                continue;
            if (first >= IndexedField)
            {
                yield return (":status", StaticStatuses[first - IndexedField - FirstStatusIndex]);
                continue;
            }

            var nameIndex = first & NameIndexMask;
            if (nameIndex == NameIndexMask)
                nameIndex += block[position++];
            var name = nameIndex == 0 ? ReadString() : ":status";
            var value = ReadString();
            if (nameIndex < FirstStatusIndex + StaticStatuses.Length)
                yield return (name, value);
        }

        string ReadString()
        {
            int length = block[position++];
            if (length > MaxStringLength)
                throw new InvalidDataException("The proxy sent a header that is long or uses Huffman coding.");
            position += length;
            return block.Substring(position - length, length);
        }
    }
}
