using System.Text;

namespace Clarion.Proxy.Protocols.Http;

/// <summary>A parsed header line of an HTTP/1.x response (RFC 9112, section 5). It is immutable.</summary>
internal sealed class ResponseHeader
{
    /// <summary>The number of lines that each thread caches.</summary>
    private const int CacheLength = 256;

    /// <summary>The length of the longest line that is cached, in bytes.</summary>
    private const int MaxCachedLineLength = 128;

    /// <summary>
    /// Recently parsed lines, indexed by their hash. Most lines, such as <c>Content-Type: text/html</c>, recur in many
    /// responses, so they are decoded and classified only once. A line replaces any other line with the same index.
    /// </summary>
    [ThreadStatic]
    private static (byte[] Line, ResponseHeader Header)[]? cache;

    private ResponseHeader(ReadOnlySpan<byte> line)
    {
        var colon = line.IndexOf((byte)':');
        // Reject folded lines and whitespace before the colon, because parsers interpret them differently.
        if (colon <= 0 || line[..colon].ContainsAny((byte)' ', (byte)'\t'))
            throw new IOException("The endpoint sent a malformed header.");
        Name = Encoding.Latin1.GetString(line[..colon]);
        Value = Encoding.Latin1.GetString(line[(colon + 1)..].Trim(" \t"u8));
        Kind = Classify(Name);
    }

    public string Name { get; }

    /// <summary>The value without surrounding whitespace, with one character per byte (Latin-1).</summary>
    public string Value { get; }

    public ResponseHeaderKind Kind { get; }

    /// <param name="line">A header line without its line terminator.</param>
    /// <exception cref="IOException">The line is malformed.</exception>
    public static ResponseHeader Parse(ReadOnlySpan<byte> line)
    {
        if (line.Length > MaxCachedLineLength)
            return new ResponseHeader(line);
        cache ??= new (byte[], ResponseHeader)[CacheLength];
        var hash = default(HashCode);
        hash.AddBytes(line);
        ref var entry = ref cache[(uint)hash.ToHashCode() % CacheLength];
        if (entry.Line is null || !line.SequenceEqual(entry.Line))
            entry = (line.ToArray(), new ResponseHeader(line));
        return entry.Header;
    }

    private static ResponseHeaderKind Classify(string name)
    {
        if (name.Equals("Content-Length", StringComparison.OrdinalIgnoreCase))
            return ResponseHeaderKind.ContentLength;
        if (name.Equals("Transfer-Encoding", StringComparison.OrdinalIgnoreCase))
            return ResponseHeaderKind.TransferEncoding;
        if (name.Equals("Connection", StringComparison.OrdinalIgnoreCase))
            return ResponseHeaderKind.Connection;
        if (name.Equals("Keep-Alive", StringComparison.OrdinalIgnoreCase))
            return ResponseHeaderKind.KeepAlive;
        return HeaderRules.IsEndToEnd(name, HeaderRules.NoConnectionOptions)
            ? ResponseHeaderKind.EndToEnd
            : ResponseHeaderKind.OtherHopByHop;
    }
}

/// <summary>The meaning of a response header for the proxy.</summary>
internal enum ResponseHeaderKind
{
    /// <summary>The proxy forwards the header unless a <c>Connection</c> header lists it.</summary>
    EndToEnd,

    ContentLength,
    TransferEncoding,
    Connection,
    KeepAlive,

    /// <summary>The header applies to a single connection, and the proxy does not interpret it.</summary>
    OtherHopByHop,
}
