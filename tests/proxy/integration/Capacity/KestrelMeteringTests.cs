using System.Net.Security;
using System.Net.Sockets;
using Clarion.Api.Gateways;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Capacity;

/// <summary>
/// Tests the undocumented behavior of Kestrel that the memory budget relies on: every pipe rents from the connection's
/// pool, and every header passes through its encoding. Each case leaves a known amount of data in one place. If a case
/// fails after an update of .NET, clients can fill that place without being charged.
/// </summary>
/// <remarks>The clock is stopped, so that no timeout of the proxy releases the data.</remarks>
public sealed class KestrelMeteringTests() : ProxyTest(new ManualTime())
{
    private const int MaxPayloadBytes = 2 << 20;
    private const int RequestBytes = MemoryCosts.Request;

    [Theory]
    [InlineData(Attack.IncompleteRequestLine, 60_000)]
    [InlineData(Attack.IncompleteHeaders, 900 * 55 * sizeof(char))]
    [InlineData(Attack.IncompleteHeaderBlock, 28 * 4_000 * sizeof(char))]
    [InlineData(Attack.CompressedTrailers, 100 * 15 * 4_000 * sizeof(char))]
    [InlineData(Attack.UnreadBodies, MaxPayloadBytes * 9 / 10)]
    public async Task Input_that_Kestrel_holds_is_charged_with_and_without_TLS(Attack attack, int heldBytes)
    {
        using var stalled = new StalledBackend();
        var payload = HostileTraffic.CreatePayload(attack, "a.example").Take(MaxPayloadBytes).ToArray();
        foreach (var protocol in (PortProtocol[])[PortProtocol.Http, PortProtocol.Tls])
        {
            await ServeAsync(protocol, stalled.Endpoint);
            var isHttp1 = attack is Attack.IncompleteRequestLine or Attack.IncompleteHeaders;
            await using var client = await ConnectAsync(protocol, isHttp1);

            await client.WriteAsync(payload, Cancellation);

            await WaitForChargeAsync(protocol, heldBytes);
        }
    }

    [Fact]
    public async Task Response_that_the_client_does_not_accept_is_charged()
    {
        const int Length = 16 << 20;
        using var backend = new TcpBackend(
            $"HTTP/1.1 200 OK\r\nContent-Length: {Length}\r\n\r\n{new string('a', Length)}");
        await ServeAsync(PortProtocol.Http, CreateRule(), backend.Endpoint);
        await using var client = await ConnectAsync(PortProtocol.Http, isHttp1: true);

        await client.WriteAsync("GET / HTTP/1.1\r\nHost: a.example\r\n\r\n"u8.ToArray(), Cancellation);

        await WaitForChargeAsync(PortProtocol.Http, RequestBytes + (32 * 1024));
    }

    private Task ServeAsync(PortProtocol protocol, string stalledEndpoint)
    {
        // An authorization server that never responds keeps the bodies in the proxy.
        var server = new AuthServer("pod", new HttpExternalAuth("HTTP", new BackendReference("")));
        return ServeAsync(protocol, CreateRule() with { AuthServers = [server] }, stalledEndpoint);
    }

    private Task ServeAsync(PortProtocol protocol, HttpRule rule, string endpoint)
    {
        using var authority = new TestCertificateAuthority();
        var listener = new GatewayListener("web", "", [rule], protocol == PortProtocol.Tls ? ["site"] : null);
        return Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [new GatewayPort("a/front", Port, Port, [listener], protocol)],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [endpoint] })
        {
            Certificates = new Dictionary<string, TlsCertificate> { ["site"] = authority.Issue("a.example") },
        });
    }

    private async Task<Stream> ConnectAsync(PortProtocol protocol, bool isHttp1)
    {
        var stream = new NetworkStream(await LoopbackClient.ConnectAsync("127.0.0.1", Port), ownsSocket: true);
        if (protocol != PortProtocol.Tls)
            return stream;
        var tls = new SslStream(stream);
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = "a.example",
            ApplicationProtocols = [isHttp1 ? SslApplicationProtocol.Http11 : SslApplicationProtocol.Http2],
            RemoteCertificateValidationCallback = (_, presented, _, _) => presented is not null,
        };
        await tls.AuthenticateAsClientAsync(options, Cancellation);
        return tls;
    }

    private async Task WaitForChargeAsync(PortProtocol protocol, int heldBytes)
    {
        var isTls = protocol == PortProtocol.Tls;
        var expected = MemoryCosts.Connection + (isTls ? MemoryCosts.Tls : 0) + heldBytes;
        // The temporary charge for a handshake must not count.
        var connections = Proxy.Capacity.Connections.All
            .Where(connection => (connection.Grant?.Negotiated is not null) == isTls);
        await Eventually.WaitUntilAsync(
            $"the {protocol} connection is charged at least {expected} bytes", TimeSpan.FromMinutes(1),
            _ => Task.FromResult(connections.Sum(connection => connection.ChargedBytes)),
            bytes => bytes >= expected, Cancellation);
    }
}
