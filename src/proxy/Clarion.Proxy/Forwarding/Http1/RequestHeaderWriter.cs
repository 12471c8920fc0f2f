using System.Buffers.Text;
using System.Runtime.CompilerServices;
using System.Text;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Protocols.Http;

namespace Clarion.Proxy.Forwarding.Http1;

/// <summary>Serializes the request line and headers of an HTTP/1.1 request (RFC 9112, section 3).</summary>
internal static class RequestHeaderWriter
{
    /// <summary>The number of digits in <see cref="long.MaxValue"/>.</summary>
    private const int MaxNumberLength = 19;

    /// <summary>Writes the request. <see cref="Attempt.Framing"/> is the only source of the framing headers.</summary>
    /// <returns>The number of bytes written to the connection's buffer.</returns>
    /// <exception cref="IOException">A value contains CR, LF or NUL.</exception>
    public static int Write(Http1Connection connection, Attempt attempt)
    {
        var headers = attempt.Exchange.Headers;
        var framing = attempt.Framing;
        var writer = new Writer(connection);
        writer.Add(attempt.Context.Request.Method);
        writer.Add(" "u8);
        writer.Add(attempt.Target);
        writer.Add(" HTTP/1.1\r\nHost: "u8);
        // An HTTP/1.0 request may have no Host header.
        writer.Add(headers.Host.ToString() is { Length: > 0 } host ? host : attempt.Endpoint.Address);
        writer.Add("\r\n"u8);
        foreach (var header in headers.Entries)
        {
            if (header.Line is { } line)
                writer.Add(line);
            else if (!header.Name.IsHandledByProxy && !header.Name.IsSameHeader(HeaderName.Host))
                writer.Add(header);
        }

        if (framing.IsChunked)
        {
            writer.Add("Transfer-Encoding: chunked\r\n"u8);
        }
        else if (framing.Length is { } length)
        {
            writer.Add("Content-Length: "u8);
            writer.Add(length);
            writer.Add("\r\n"u8);
        }

        writer.Add("\r\n"u8);
        return writer.Length;
    }

    /// <summary>Writes the size line of a chunk (RFC 9112, section 7.1), and returns its length in bytes.</summary>
    public static int WriteChunkLength(Span<byte> buffer, int length)
    {
        Utf8Formatter.TryFormat(length, buffer, out var bytesWritten, 'x');
        "\r\n"u8.CopyTo(buffer[bytesWritten..]);
        return bytesWritten + 2;
    }

    private ref struct Writer(Http1Connection connection)
    {
        public int Length { get; private set; }

        public void Add(ReadOnlySpan<byte> bytes)
        {
            bytes.CopyTo(GetSpan(bytes.Length));
            Length += bytes.Length;
        }

        public void Add(RequestHeader header)
        {
            if (!header.Name.IsValid)
                throw new IOException("A header name is invalid.");
            foreach (var value in header.Values)
            {
                Add(header.Name.LineStart);
                Add(value ?? "");
                Add("\r\n"u8);
            }
        }

        public void Add(long number)
        {
            Utf8Formatter.TryFormat(number, GetSpan(MaxNumberLength), out var bytesWritten);
            Length += bytesWritten;
        }

        /// <summary>Appends text as Latin-1, so that bytes above 127 pass through unchanged.</summary>
        /// <exception cref="IOException">
        /// The text contains CR, LF or NUL, which would allow header injection or request smuggling.
        /// </exception>
        public void Add(string text)
        {
            if (text.AsSpan().ContainsAny('\r', '\n', '\0'))
                throw new IOException("The request line or a header contains CR, LF or NUL.");
            Length += Encoding.Latin1.GetBytes(text, GetSpan(text.Length));
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        private readonly Span<byte> GetSpan(int length)
        {
            while (connection.Buffer.Length - Length < length)
                connection.Grow();
            return connection.Buffer.AsSpan(Length);
        }
    }
}
