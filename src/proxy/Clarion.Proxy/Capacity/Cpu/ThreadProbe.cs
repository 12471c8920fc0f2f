using System.Net.Sockets;
using System.Security.Cryptography;

namespace Clarion.Proxy.Capacity.Cpu;

/// <summary>
/// Sends a byte through each socket thread and then through the thread pool, where it waits as long as a client's input
/// would.
/// </summary>
internal sealed class ThreadProbe : IDisposable
{
    [ThreadStatic]
    private static bool hasReceivedProbe;

    /// <summary>The runtime has one socket thread per core, and assigns new sockets to them in rotation.</summary>
    private readonly Socket[] sockets = [.. Enumerable.Range(0, Environment.ProcessorCount).Select(_ => Connect())];

    /// <summary>Whether work that occupies the current thread can delay the probe.</summary>
    public static bool CoversCurrentThread => hasReceivedProbe || Thread.CurrentThread.IsThreadPoolThread;

    /// <summary>Returns a task that completes when all bytes have arrived.</summary>
    public Task RunAsync() => Task.WhenAll(sockets.Select(async socket =>
    {
        // A byte that is sent first would be received on this thread.
        var receiving = ReceiveAsync(socket);
        await socket.SendAsync(new byte[1].AsMemory());
        await receiving;
    }));

    public void Dispose() => Array.ForEach(sockets, socket => socket.Dispose());

    /// <summary>Creates a socket that is connected to itself, so that no other socket can send to it.</summary>
    private static Socket Connect()
    {
        var address = new UnixDomainSocketEndPoint($"\0clarion-probe-{RandomNumberGenerator.GetHexString(32)}");
        var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        socket.Bind(address);
        socket.Connect(address);
        return socket;
    }

    private static async Task ReceiveAsync(Socket socket)
    {
        await socket.ReceiveAsync(new byte[1].AsMemory());
        hasReceivedProbe = true;
        await Task.Yield();
    }
}
