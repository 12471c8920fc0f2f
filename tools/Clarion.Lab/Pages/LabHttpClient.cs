using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Lab.Networks;

namespace Clarion.Lab.Pages;

/// <summary>A minimal HTTP/1.1 client that repeats one GET request over a persistent connection.</summary>
internal sealed class LabHttpClient : IDisposable
{
    private const int MaxResponseBytes = 1024;

    private readonly Socket socket;
    private readonly byte[] request;
    private readonly byte[] buffer = new byte[MaxResponseBytes];

    private LabHttpClient(Socket socket, byte[] request)
    {
        this.socket = socket;
        this.request = request;
    }

    /// <param name="target">The request target in the form <c>[HOST]/PATH</c>. The default host is <c>lab</c>.</param>
    /// <exception cref="SocketException">The connection failed.</exception>
    public static async Task<LabHttpClient> ConnectAsync(
        Machine client, IPEndPoint server, string target, CancellationToken cancellationToken)
    {
        var socket = await client.CreateSocketAsync(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.NoDelay = true;
            // Close with a reset so that thousands of probes leave no ports in TIME_WAIT.
            socket.LingerState = new LingerOption(true, 0);
            await socket.ConnectAsync(server, cancellationToken);
            var host = "lab";
            var path = target;
            if (target.Split('/', 2) is [{ Length: > 0 } name, var relativePath])
            {
                host = name;
                path = $"/{relativePath}";
            }
            return new LabHttpClient(socket, Encoding.ASCII.GetBytes($"GET {path} HTTP/1.1\r\nHost: {host}\r\n\r\n"));
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Sends one request over a new connection.</summary>
    /// <returns>The one-line response body, or <c>null</c> if there was no 200 response within the timeout.</returns>
    public static async Task<string?> TryGetAsync(
        Machine client, IPEndPoint server, string target, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var timeoutSource = new TimeoutSource(timeout, TimeProvider.System, cancellationToken);
        try
        {
            using var connection = await ConnectAsync(client, server, target, timeoutSource.Token);
            return await connection.GetAsync(timeoutSource.Token);
        }
        catch (Exception exception) when (exception is SocketException
            || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return null;
        }
    }

    /// <summary>Sends the request and reads the response.</summary>
    /// <returns>The one-line response body, or <c>null</c> if there was no complete 200 response.</returns>
    /// <exception cref="SocketException">The connection is broken.</exception>
    public async Task<string?> GetAsync(CancellationToken cancellationToken)
    {
        await socket.SendAsync(request, cancellationToken);
        var length = 0;
        while (length < buffer.Length
            && await socket.ReceiveAsync(buffer.AsMemory(length), cancellationToken) is var count and > 0)
        {
            length += count;
            // The body is a single line, so the response is complete at the first newline after the headers.
            var headersLength = buffer.AsSpan(0, length).IndexOf("\r\n\r\n"u8);
            var bodyStart = headersLength + 4;
            var isComplete = headersLength >= 0 && length > bodyStart && buffer[length - 1] == '\n';
            if (!isComplete)
                continue;
            return buffer.AsSpan(0, length).StartsWith("HTTP/1.1 200"u8)
                ? Encoding.ASCII.GetString(buffer, bodyStart, length - bodyStart - 1)
                : null;
        }

        return null;
    }

    public void Dispose() => socket.Dispose();
}
