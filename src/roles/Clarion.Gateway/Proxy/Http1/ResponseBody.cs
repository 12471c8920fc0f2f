using System.Globalization;
using System.IO.Pipelines;
using System.Text;
using Clarion.Gateway.Proxy.Http;
using Microsoft.AspNetCore.Http;

namespace Clarion.Gateway.Proxy.Http1;

/// <summary>Passes a response's body on while it comes.</summary>
internal static class ResponseBody
{
    private const int PieceLength = 64 * 1024;

    private const int RoomLength = 4 * 1024;

    /// <summary>Of all trailers: they are kept until the end.</summary>
    private const int TrailersLengthMax = 64 * 1024;

    /// <exception cref="IOException">The pod has broken off, or the client.</exception>
    public static ValueTask CopyAsync(HttpContext context, Http1Connection connection, ResponseFraming framing) =>
        framing.Length == 0 ? ValueTask.CompletedTask
        : framing.IsChunked ? CopyChunksAsync(context, connection, context.Response.BodyWriter)
        : CopyAsync(connection, context.Response.BodyWriter, framing.Length);

    /// <param name="length">Null: until the pod finishes.</param>
    private static async ValueTask CopyAsync(Http1Connection connection, PipeWriter output, long? length)
    {
        var left = length ?? long.MaxValue;
        var ready = (int)Math.Min(connection.Unread.Length, left);
        Write(output, connection.Unread[..ready]);
        connection.Advance(ready);
        for (left -= ready; left > 0;)
        {
            // What has come is the client's before anybody waits for more.
            await FlushAsync(output);
            var memory = output.GetMemory((int)Math.Min(PieceLength, left));
            var received = await connection.ReceiveAsync(memory[..(int)Math.Min(memory.Length, left)]);
            if (received == 0 && length is null)
                return;
            if (received == 0)
                throw new IOException("a pod has broken off its answer");
            output.Advance(received);
            left -= received;
            // Once a response has begun, Kestrel leaves its last part where it is.
            if (left == 0)
                await FlushAsync(output);
        }
    }

    /// <summary>Kestrel's writer gives no room to whoever does not say how much.</summary>
    private static void Write(PipeWriter output, ReadOnlySpan<byte> bytes)
    {
        while (bytes.Length > 0)
        {
            var room = output.GetSpan(Math.Min(bytes.Length, RoomLength));
            var length = Math.Min(room.Length, bytes.Length);
            bytes[..length].CopyTo(room);
            output.Advance(length);
            bytes = bytes[length..];
        }
    }

    /// <summary>RFC 9112 section 7.1.</summary>
    private static async ValueTask CopyChunksAsync(HttpContext context, Http1Connection connection, PipeWriter output)
    {
        while (true)
        {
            var line = await ReadLineAsync(connection, output);
            var end = line.IndexOf(';', StringComparison.Ordinal);
            if (!long.TryParse(
                (end < 0 ? line : line[..end]).TrimEnd(), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture,
                out var length) || length < 0)
                throw new IOException("a pod answered with a chunk without a length");
            if (length == 0)
                break;
            await CopyAsync(connection, output, length);
            if ((await ReadLineAsync(connection, output)).Length > 0)
                throw new IOException("a pod answered with a chunk of another length");
        }

        for (var left = TrailersLengthMax; await ReadLineAsync(connection, output) is { Length: > 0 } trailer;)
        {
            left -= trailer.Length;
            if (left < 0)
                throw new IOException("a pod's answer has no end");
            var colon = trailer.IndexOf(':', StringComparison.Ordinal);
            if (colon > 0 && context.Response.SupportsTrailers()
                && HeaderRules.IsPassedOn(trailer[..colon], HeaderRules.NoneNamed))
                context.Response.AppendTrailer(trailer[..colon], trailer[(colon + 1)..].Trim());
        }
    }

    private static async ValueTask<string> ReadLineAsync(Http1Connection connection, PipeWriter output)
    {
        while (connection.Unread.IndexOf((byte)'\n') < 0)
        {
            await FlushAsync(output);
            connection.Received(await connection.ReceiveAsync());
        }

        return Take(connection);
    }

    private static string Take(Http1Connection connection)
    {
        var end = connection.Unread.IndexOf((byte)'\n');
        var line = Encoding.Latin1.GetString(connection.Unread[..end]).TrimEnd('\r');
        connection.Advance(end + 1);
        return line;
    }

    private static async ValueTask FlushAsync(PipeWriter output)
    {
        if ((await output.FlushAsync()).IsCompleted)
            throw new IOException("the client has gone");
    }
}
