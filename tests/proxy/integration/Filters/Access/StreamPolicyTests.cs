using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

/// <summary>Tests policies on TLS, TCP and UDP listeners.</summary>
public sealed class StreamPolicyTests : AccessFilterTest
{
    private static readonly ProxyPolicy DenySecond =
        new() { SourceRanges = new SourceRangeRule(Deny: ParseRanges($"{Second}/32")) };

    private readonly TestCertificateAuthority authority = new();
    private readonly TcpBackend tcpBackend = new("!");

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        authority.Dispose();
        tcpBackend.Dispose();
    }

    [Theory]
    [InlineData(PortProtocol.Tcp, "port")]
    [InlineData(PortProtocol.Tcp, "listener")]
    [InlineData(PortProtocol.Tcp, "rule")]
    [InlineData(PortProtocol.Tls, "listener")]
    [InlineData(PortProtocol.Tls, "rule")]
    public async Task Policy_rejects_new_connections_and_closes_open_ones(PortProtocol protocol, string level)
    {
        await ServeAsync(protocol, level, new ProxyPolicy());
        await using var kept = await TryOpenAsync(protocol, First);
        await using var revoked = await TryOpenAsync(protocol, Second);
        await ServeAsync(protocol, level, DenySecond);
        Assert.Equal(1, Statistics.Errors["access_revoked"]);
        Assert.False(await ReceivesAsync(revoked!));
        Assert.Null(await TryOpenAsync(protocol, Second));

        await ServeAsync(protocol, level, ProxyPolicy.DenyAll);
        Assert.False(await ReceivesAsync(kept!));
        Assert.Null(await TryOpenAsync(protocol, First));
    }

    [Theory]
    [InlineData(PortProtocol.Tcp, "port")]
    [InlineData(PortProtocol.Tls, "rule")]
    public async Task Connection_limit_applies_to_each_client(PortProtocol protocol, string level)
    {
        var limit = new ConnectionLimitRule(1, new LimitKey("X-Key"));
        await ServeAsync(protocol, level, new ProxyPolicy { ConnectionLimit = limit });
        var first = await TryOpenAsync(protocol, First);
        Assert.Null(await TryOpenAsync(protocol, First));
        Assert.Equal(1, Statistics.Errors["connection_limit"]);
        await using var second = await TryOpenAsync(protocol, Second);
        Assert.NotNull(second);
        await first!.DisposeAsync();
        await using var again = await WaitUntilAsync(
            () => TryOpenAsync(protocol, First), stream => stream is not null, "a free slot");
    }

    [Theory]
    [InlineData("port")]
    [InlineData("listener")]
    [InlineData("rule")]
    public async Task Policy_drops_datagrams_and_ends_sessions(string level)
    {
        using var backend = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        using var allowed = new UdpClient(new IPEndPoint(IPAddress.Parse(First), 0));
        using var denied = new UdpClient(new IPEndPoint(IPAddress.Parse(Second), 0));
        var proxy = new IPEndPoint(IPAddress.Loopback, Port);
        await ServeAsync(PortProtocol.Udp, level, DenySecond, $"{backend.Client.LocalEndPoint}");
        await denied.SendAsync("d"u8.ToArray(), proxy, Cancellation);
        await allowed.SendAsync("a"u8.ToArray(), proxy, Cancellation);
        Assert.Equal("a"u8.ToArray(), (await backend.ReceiveAsync(Cancellation)).Buffer);
        Assert.DoesNotContain("access_revoked", Statistics.Errors.Keys);
        await ServeAsync(PortProtocol.Udp, level, ProxyPolicy.DenyAll, $"{backend.Client.LocalEndPoint}");
        Assert.Equal(1, Statistics.Errors["access_revoked"]);
    }

    [Fact]
    public async Task Failed_handshake_on_a_TLS_route_is_logged()
    {
        await ServeAsync(PortProtocol.Tls, "rule", new ProxyPolicy());
        var socket = await LoopbackClient.ConnectAsync(First, Port);
        await using var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
        // The client offers only an RSA cipher suite, and the certificate has an ECDSA key.
#pragma warning disable CA1416 // The tests run only on Linux.
        var suites = new CipherSuitesPolicy([TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256]);
#pragma warning restore CA1416
        var options = new SslClientAuthenticationOptions { TargetHost = "a.example", CipherSuitesPolicy = suites };
        Assert.NotNull(await Record.ExceptionAsync(() => stream.AuthenticateAsClientAsync(options, Cancellation)));
        await WaitUntilAsync(
            () => Logs.Lines.Any(line => line.Contains($"handshake of client {First}", StringComparison.Ordinal)),
            "the log line");
    }

    private static async Task<bool> ReceivesAsync(Stream stream)
    {
        try
        {
            return await stream.ReadAsync(new byte[1], Cancellation) == 1;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <returns>A connection that has reached the backend, or null if the proxy closed it.</returns>
    private async Task<Stream?> TryOpenAsync(PortProtocol protocol, string source)
    {
        Stream stream = new NetworkStream(await LoopbackClient.ConnectAsync(source, Port), ownsSocket: true);
        Exception? handshakeError = null;
        if (protocol == PortProtocol.Tls)
        {
            var encrypted = new SslStream(stream, false, (_, certificate, _, _) => certificate is not null);
            handshakeError = await Record.ExceptionAsync(() => encrypted.AuthenticateAsClientAsync("a.example"));
            stream = encrypted;
        }

        if (handshakeError is null && await ReceivesAsync(stream))
            return stream;
        await stream.DisposeAsync();
        return null;
    }

    private Task ServeAsync(PortProtocol protocol, string level, ProxyPolicy policy, string? endpoint = null)
    {
        var names = AddPolicy(policy);
        var rule = new StreamRule("a/stream", [""], [new WeightedBackend("pod", 1, [])])
        {
            Policies = level == "rule" ? names : null,
        };
        var listener = new GatewayListener("stream", "", [], protocol == PortProtocol.Tls ? ["site"] : null)
        {
            Streams = [rule],
            Policies = level == "listener" ? names : null,
        };
        var port = new GatewayPort("a/front", Port, Port, [listener], protocol)
        {
            Policies = level == "port" ? names : null,
        };
        return Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [port], new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [endpoint ?? tcpBackend.Endpoint] })
        {
            Certificates = new Dictionary<string, TlsCertificate> { ["site"] = authority.Issue("a.example") },
            Policies = Policies.ToDictionary(),
        });
    }
}
