using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Protocols.Http;

namespace Clarion.Proxy.Forwarding.Http1;

/// <summary>
/// The status line of an HTTP/1.x response (RFC 9112, section 4). The headers are stored in the connection.
/// </summary>
/// <param name="IsHttp10">Whether the response uses HTTP/1.0, which closes the connection after each response.</param>
internal readonly record struct ResponseStatusLine(int Status, bool IsHttp10)
{
    /// <summary>
    /// The limit on the number of headers, and separately of trailers. Copying the values of a repeated name takes
    /// quadratic time, and runs on the loop.
    /// </summary>
    public const int MaxHeaderCount = 1_000;

    private const int MinLength = 12;

    /// <summary>Parses and consumes the status line and headers if they have been received completely.</summary>
    /// <param name="connection">
    /// The connection to read from. The parsed headers are stored in its <see cref="Http1Connection.ResponseHeaders"/>,
    /// in order.
    /// </param>
    /// <returns>True if they were parsed, or false if more data is needed.</returns>
    /// <exception cref="IOException">The status line or a header is malformed, or there are too many.</exception>
    public static bool TryRead(Http1Connection connection, out ResponseStatusLine statusLine)
    {
        var unread = connection.Unread;
        statusLine = default;
        var length = GetHeaderBlockLength(unread);
        if (length < 0)
            return false;
        var remaining = unread[..length];
        var line = ReadLine(ref remaining);
        if (line.Length < MinLength || !line.StartsWith("HTTP/1."u8) || line[8] != ' '
            || !int.TryParse(line[9..12], out var status) || status is < 100 or > 999)
            throw new IOException("The endpoint sent an invalid HTTP/1.x status line.");
        statusLine = new ResponseStatusLine(status, line[7] == '0');
        connection.ResponseHeaders.Clear();
        while (ReadLine(ref remaining) is { Length: > 0 } headerLine)
            connection.ResponseHeaders.Add(ResponseHeader.Parse(headerLine));
        connection.Advance(length);
        return true;
    }

    /// <summary>
    /// Returns the length up to and including the empty line, or -1 if that line has not arrived yet.
    /// </summary>
    private static int GetHeaderBlockLength(ReadOnlySpan<byte> unread)
    {
        var lineCount = 0;
        for (var position = 0; unread[position..].IndexOf((byte)'\n') is >= 0 and var end; position += end + 1)
        {
            if (end == 0 || (end == 1 && unread[position] == '\r'))
                return position + end + 1;
            // The first line is the status line.
            if (++lineCount > 1 + MaxHeaderCount)
                throw new IOException($"The endpoint sent more than {MaxHeaderCount} headers.");
        }

        return -1;
    }

    private static ReadOnlySpan<byte> ReadLine(ref ReadOnlySpan<byte> remaining)
    {
        var end = remaining.IndexOf((byte)'\n');
        if (end < 0)
            return [];
        var line = remaining[..end];
        remaining = remaining[(end + 1)..];
        return line.EndsWith("\r"u8) ? line[..^1] : line;
    }
}
