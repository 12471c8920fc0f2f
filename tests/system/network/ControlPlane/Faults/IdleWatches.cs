using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.ControlPlane.Faults;

/// <summary>
/// Watches that receive no events. Unlike client-go, they send no pings or keepalives, so only an agent can end them.
/// </summary>
internal sealed class IdleWatches : IDisposable
{
    private static readonly byte[] Request = Encoding.ASCII.GetBytes(
        "GET /api/v1/pods?watch=true&resourceVersion=0 HTTP/1.1\r\nHost: api\r\nAuthorization: Bearer admin\r\n\r\n");

    private readonly List<(string Name, Socket Socket)> watches = [];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>Opens the given number of watches for each IP family.</summary>
    public async Task OpenAsync(LabNode client, int count = 1)
    {
        var sockets = new List<(Socket Socket, IPAddress Address)>();
        foreach (var address in new[] { ControlPlaneLan.Vip, ControlPlaneLan.Vip6 }.Select(IPAddress.Parse))
        {
            for (var index = 0; index < count; index++)
            {
                var socket = await client.OpenSocketAsync(address);
                watches.Add(($"{client.Name} to {address}", socket));
                sockets.Add((socket, address));
            }
        }

        foreach (var batch in sockets.Chunk(10))
            await Task.WhenAll(batch.Select(item => WatchAsync(item.Socket, item.Address)));
    }

    public void AssertOpen() => Assert.Equal(watches.Select(watch => watch.Name), GetOpenWatches());

    public Task WaitForResetAsync() => Wait.UntilAsync(
        () => Task.FromResult(GetOpenWatches().Count == 0),
        () => Task.FromResult($"Watches that hang: {string.Join(", ", GetOpenWatches().CountBy(name => name))}"));

    public void Dispose() => watches.ForEach(watch => watch.Socket.Dispose());

    private List<string> GetOpenWatches() =>
        [.. watches.Where(watch => !watch.Socket.Poll(0, SelectMode.SelectRead)).Select(watch => watch.Name)];

    private static async Task WatchAsync(Socket socket, IPAddress address)
    {
        socket.NoDelay = true;
        await socket.ConnectAsync(address, 6443, Cancellation);
        await using var connection = new NetworkStream(socket, ownsSocket: false);
        await using var stream = new SslStream(connection);
        var options = new SslClientAuthenticationOptions
        {
            // Searching the system's trust store would take longer than the handshake.
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
            },
            RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
        };
        await stream.AuthenticateAsClientAsync(options, Cancellation);
        await stream.WriteAsync(Request, Cancellation);
        using var reader = new StreamReader(stream);
        Assert.Equal("HTTP/1.1 200 OK", await reader.ReadLineAsync(Cancellation));
    }
}
