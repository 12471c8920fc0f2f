using System.Net.Sockets;
using System.Text;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>The endpoint's side of a connection. It handles one request at a time and validates nothing.</summary>
internal abstract class ScriptedConnection(Socket socket, Stream stream)
{
    /// <summary>The proxy's address and port, which identify the connection.</summary>
    public string Id { get; } = $"{socket.RemoteEndPoint}";

    protected Stream Stream => stream;

    public abstract Task ReadHeadersAsync();

    /// <returns>The length of the request body.</returns>
    public abstract Task<int> ReadBodyAsync();

    /// <summary>Sends a response without a body, or an informational response.</summary>
    /// <param name="header">A header as <c>name: value</c>.</param>
    public abstract Task SendHeadersAsync(int status, string header = "content-length: 0");

    /// <summary>Starts a response with a body of unknown length.</summary>
    public abstract Task StartBodyAsync();

    public abstract Task SendDataAsync(string text);

    /// <param name="trailer">A trailer as <c>name: value</c>.</param>
    public abstract Task EndBodyAsync(string trailer = "x-end: yes");

    /// <summary>Accepts a WebSocket handshake.</summary>
    public abstract Task AcceptWebSocketAsync();

    /// <summary>Waits for one byte from the client of a WebSocket or a relayed connection.</summary>
    public abstract Task ReadStreamByteAsync();

    /// <summary>Sends a text to the client of a WebSocket or a relayed connection.</summary>
    public abstract Task SendStreamDataAsync(string text);

    public async Task RespondAsync(string body)
    {
        await StartBodyAsync();
        await SendDataAsync(body);
        await EndBodyAsync();
    }

    public Task SendRawAsync(string text) => stream.WriteAsync(Encoding.Latin1.GetBytes(text)).AsTask();

    /// <summary>Closes the connection with a TCP RST.</summary>
    public virtual Task ResetAsync()
    {
        socket.Close(timeout: 0);
        return Task.CompletedTask;
    }

    /// <summary>Sends a TCP FIN, and discards data until the proxy closes the connection.</summary>
    public Task CloseAsync()
    {
        socket.Shutdown(SocketShutdown.Send);
        return DiscardAsync();
    }

    /// <summary>Discards data until the proxy closes the connection.</summary>
    public Task DiscardAsync() => stream.CopyToAsync(Stream.Null);
}
