using System.Text;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Transport.Kestrel;

namespace Clarion.Proxy.Listeners;

/// <summary>Explains the mistake to a client that sends cleartext HTTP to a TLS port, as nginx does.</summary>
internal static class CleartextOnTlsPort
{
    private const string Body = "400 Bad Request: This port requires TLS. Use https:// instead of http://.\n";

    private static readonly byte[] Response = Encoding.ASCII.GetBytes(
        "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain; charset=utf-8\r\nConnection: close\r\n"
        + $"Content-Length: {Body.Length}\r\n\r\n{Body}");

    /// <summary>Responds if the unread input starts like a method. The request is neither parsed nor routed.</summary>
    public static async Task RespondIfHttpAsync(ClientConnection client, TimeProvider time, CancellationToken timeout)
    {
        if (!await FirstBytes.PeekAsync<bool>(client.Socket, TryDetectMethod, timeout))
            return;
        await using var connection = new SocketConnection(client.Socket, new MeteredMemoryPool(client), isHttp2: false);
        await connection.Output.WriteAsync(Response, timeout);
        await LingeringClose.RunAsync(connection, client.Socket, time);
    }

    private static bool TryDetectMethod(ReadOnlySpan<byte> received, out bool isMethod)
    {
        isMethod = char.IsAsciiLetterUpper((char)received[0]);
        return true;
    }
}
