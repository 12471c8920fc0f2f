using System.Collections.Concurrent;
using System.Net.Sockets;

namespace Clarion.Tests.Integration.Processes.Stalls;

/// <summary>Keeps the sockets of stalling peers open, and resets them when it is disposed.</summary>
internal sealed class StalledSockets : IDisposable
{
    public static readonly TimeSpan TrickleInterval = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentQueue<Socket> sockets = new();

    /// <summary>Repeats some bytes until the connection fails.</summary>
    public static async Task TrickleAsync(Stream stream, byte[] bytes)
    {
        while (bytes.Length > 0)
        {
            await Task.Delay(TrickleInterval, TimeProvider.System);
            await stream.WriteAsync(bytes);
        }
    }

    public NetworkStream Add(Socket socket)
    {
        sockets.Enqueue(socket);
        // Without a limit, the kernel would buffer several megabytes for each connection.
        socket.SendBufferSize = 64 * 1024;
        socket.NoDelay = true;
        return new NetworkStream(socket);
    }

    public void Dispose()
    {
        while (sockets.TryDequeue(out var socket))
            socket.Close(timeout: 0);
    }
}
