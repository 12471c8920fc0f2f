using System.Net;
using System.Net.Sockets;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>Connects from a chosen address in 127.0.0.0/8, so that the proxy sees distinct clients.</summary>
internal static class LoopbackClient
{
    public static async Task<Socket> ConnectAsync(string sourceAddress, int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Parse(sourceAddress), 0));
        await socket.ConnectAsync(IPAddress.Loopback, port, TestContext.Current.CancellationToken);
        return socket;
    }

    /// <summary>Creates a client that sends every request to the port, regardless of the URL's host.</summary>
    public static HttpClient CreateHttpClient(string sourceAddress, int port) => new(new SocketsHttpHandler
    {
        UseProxy = false,
        AllowAutoRedirect = false,
        ConnectCallback = async (_, _) => new NetworkStream(await ConnectAsync(sourceAddress, port), ownsSocket: true),
    });
}
