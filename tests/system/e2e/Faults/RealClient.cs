using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Testing.Clusters;
using Clarion.Testing.Lan;

namespace Clarion.Tests.E2E.Faults;

/// <summary>The oracle of the fault matrix: a client that sends requests and expects the application's reply.</summary>
internal static class RealClient
{
    /// <summary>The number of requests per IP. All of them miss one broken path of three once in 17,000 runs.</summary>
    private const int RequestCount = 24;

    /// <summary>A datagram of this size fits the MTU of the LAN, but not a pod MTU of 1450.</summary>
    private const int DatagramBytes = 1450;

    /// <summary>The length of a large request's query. The web server repeats the query in its response.</summary>
    private const int LargeQueryBytes = 3000;

    private const int Port = 80;

    /// <summary>Sends concurrent requests to each IP, each from another source port.</summary>
    public static async Task<IReadOnlyList<ClientResult>> RequestAsync(
        ServiceSetup setup, IReadOnlyList<IPAddress> addresses, CancellationToken cancellation) =>
        await Task.WhenAll(addresses.Select(address => RequestAsync(setup, address, cancellation)));

    private static async Task<ClientResult> RequestAsync(
        ServiceSetup setup, IPAddress address, CancellationToken cancellation)
    {
        var sockets = await NamespaceThread.RunAsync(
            new LabHost(setup.Client),
            () => Enumerable.Range(0, RequestCount).Select(_ => CreateSocket(setup, address)).ToList());
        var replies = await Task.WhenAll(
            sockets.Select(socket => TryRequestAsync(socket, address, setup, cancellation)));
        return new ClientResult(address, replies.Count(hasReply => hasReply), RequestCount);
    }

    private static Socket CreateSocket(ServiceSetup setup, IPAddress address)
    {
        if (!setup.IsUdp)
            return new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        if (address.AddressFamily == AddressFamily.InterNetwork)
            socket.DontFragment = false;
        return socket;
    }

    /// <summary>Sends one request and disposes of the socket.</summary>
    private static async Task<bool> TryRequestAsync(
        Socket socket, IPAddress address, ServiceSetup setup, CancellationToken cancellation)
    {
        var query = setup.SendsLargeRequests ? "?" + new string('0', LargeQueryBytes) : "";
        var request = setup.IsUdp ? new byte[DatagramBytes] : Encoding.ASCII.GetBytes($"GET /{query} HTTP/1.0\r\n\r\n");
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(setup.RequestTimeout);
        try
        {
            await socket.ConnectAsync(address, Port, timeout.Token);
            await socket.SendAsync(request, timeout.Token);
            return await socket.ReceiveAsync(new byte[512], timeout.Token) > 0;
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            return false;
        }
        finally
        {
            socket.Dispose();
        }
    }
}

/// <summary>The number of requests to one IP that got a reply.</summary>
internal sealed record ClientResult(IPAddress Address, int Replies, int Requests)
{
    public bool HasFailed => Replies < Requests;

    public override string ToString() => $"{Replies}/{Requests}";
}
