using System.Globalization;
using System.IO.Pipelines;
using System.Text;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;

namespace Clarion.Proxy.Forwarding.Http1;

/// <summary>Streams an HTTP/1.1 response body to the client.</summary>
internal static class ResponseBody
{
    /// <summary>This length leaves room in a buffer of 64 KiB for the framing of chunks, HTTP/2 and TLS.</summary>
    private const int MaxReceiveLength = 63 * 1024;

    private const int MaxSizeHint = 4 * 1024;

    /// <summary>The total size limit for trailers, which are buffered until the response ends.</summary>
    private const int MaxTrailerBytes = 64 * 1024;

    /// <exception cref="IOException">The endpoint closed the connection, or sent an invalid chunk.</exception>
    /// <exception cref="OperationCanceledException">The client disconnected.</exception>
    public static ValueTask CopyAsync(Exchange exchange, Http1Connection connection, ResponseFraming framing)
    {
        if (framing.Length == 0)
            return ValueTask.CompletedTask;
        return framing.IsChunked
            ? CopyChunksAsync(exchange, connection)
            : CopyAsync(exchange, connection, framing.Length);
    }

    /// <summary>Skips a body that has arrived in full. Otherwise the connection cannot be reused.</summary>
    public static bool TrySkip(Http1Connection connection, ResponseFraming framing)
    {
        if (framing.Length != connection.Unread.Length)
            return false;
        connection.Advance(connection.Unread.Length);
        return true;
    }

    /// <param name="length">
    /// The number of bytes to copy, or null to copy until the endpoint closes the connection.
    /// </param>
    private static async ValueTask CopyAsync(Exchange exchange, Http1Connection connection, long? length)
    {
        var output = exchange.Context.Response.BodyWriter;
        var remaining = length ?? long.MaxValue;
        var buffered = (int)Math.Min(connection.Unread.Length, remaining);
        Write(output, connection.Unread[..buffered]);
        connection.Advance(buffered);
        exchange.Transfer.ResponseBytes += buffered;
        var received = buffered;
        for (remaining -= buffered; remaining > 0;)
        {
            // Send the received data to the client before waiting for more.
            await exchange.Transfer.FlushAsync(output);
            // A stream of small events must not hold a large buffer while it waits.
            var size = length is null && received < MaxSizeHint ? MaxSizeHint : MaxReceiveLength;
            var memory = output.GetMemory((int)Math.Min(size, remaining));
            received = await connection.ReceiveAsync(memory[..(int)Math.Min(memory.Length, remaining)]);
            if (received == 0 && length is null)
                return;
            if (received == 0)
                throw UpstreamException.CreateClosed();
            output.Advance(received);
            exchange.Transfer.ResponseBytes += received;
            remaining -= received;
            // After a response has started, Kestrel does not flush its last part automatically.
            if (remaining == 0)
                await exchange.Transfer.FlushAsync(output);
        }
    }

    /// <summary>
    /// Copies bytes with an explicit size hint, because Kestrel's writer can return an empty span without one.
    /// </summary>
    public static void Write(PipeWriter output, ReadOnlySpan<byte> bytes)
    {
        while (bytes.Length > 0)
        {
            var destination = output.GetSpan(Math.Min(bytes.Length, MaxSizeHint));
            var length = Math.Min(destination.Length, bytes.Length);
            bytes[..length].CopyTo(destination);
            output.Advance(length);
            bytes = bytes[length..];
        }
    }

    /// <summary>Decodes a chunked body and its trailers (RFC 9112, section 7.1).</summary>
    private static async ValueTask CopyChunksAsync(Exchange exchange, Http1Connection connection)
    {
        while (true)
        {
            var line = await ReadLineAsync(exchange, connection);
            var end = line.IndexOf(';', StringComparison.Ordinal);
            if (!long.TryParse(
                (end < 0 ? line : line[..end]).TrimEnd(), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture,
                out var length) || length < 0)
                throw new IOException("The endpoint sent an invalid chunk size.");
            if (length == 0)
                break;
            await CopyAsync(exchange, connection, length);
            if ((await ReadLineAsync(exchange, connection)).Length > 0)
                throw new IOException("The endpoint sent a chunk that is longer than its declared size.");
        }

        var count = 0;
        for (var remaining = MaxTrailerBytes; await ReadLineAsync(exchange, connection) is { Length: > 0 } trailer;)
        {
            remaining -= trailer.Length;
            if (remaining < 0)
                throw new IOException($"The endpoint's trailers exceed {MaxTrailerBytes} bytes.");
            if (++count > ResponseStatusLine.MaxHeaderCount)
                throw new IOException($"The endpoint sent more than {ResponseStatusLine.MaxHeaderCount} trailers.");
            var colon = trailer.IndexOf(':', StringComparison.Ordinal);
            if (colon > 0 && HeaderRules.IsEndToEnd(trailer[..colon], HeaderRules.NoConnectionOptions))
                exchange.AddTrailer(trailer[..colon], trailer[(colon + 1)..].Trim());
        }
    }

    private static async ValueTask<string> ReadLineAsync(Exchange exchange, Http1Connection connection)
    {
        while (connection.Unread.IndexOf((byte)'\n') < 0)
        {
            await exchange.Transfer.FlushAsync(exchange.Context.Response.BodyWriter);
            connection.CommitReceived(await connection.ReceiveAsync());
        }

        return ConsumeLine(connection);
    }

    private static string ConsumeLine(Http1Connection connection)
    {
        var end = connection.Unread.IndexOf((byte)'\n');
        var line = Encoding.Latin1.GetString(connection.Unread[..end]).TrimEnd('\r');
        connection.Advance(end + 1);
        return line;
    }
}
