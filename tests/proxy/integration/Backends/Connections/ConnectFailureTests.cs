using System.Net;
using System.Net.Sockets;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Proxy.Backends.Connections;

/// <summary>Tests the connect failures that a running proxy cannot produce quickly or in isolation.</summary>
public sealed class ConnectFailureTests : IDisposable
{
    /// <summary>A listener that never accepts. Its kernel still completes the TCP handshake.</summary>
    private readonly Socket listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly ManualTime time = new();
    private readonly BackendEndpoint endpoint;

    public ConnectFailureTests()
    {
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        endpoint = new BackendEndpoint($"{listener.LocalEndPoint}", EndpointPool.Empty, time);
    }

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => listener.Dispose();

    [Theory]
    [InlineData(SocketError.TooManyOpenSockets)]
    [InlineData(SocketError.AddressNotAvailable)]
    [InlineData(SocketError.NoBufferSpaceAvailable)]
    public void Lack_of_local_resources_is_not_attributed_to_the_endpoint(SocketError error) =>
        Assert.Equal("OutOfSockets", Failure.FromConnectError(new SocketException((int)error)).Cause);

    [Fact]
    public async Task Unanswered_TLS_handshake_times_out()
    {
        using var authority = new TestCertificateAuthority();
        var tls = new BackendTlsSettings(UpstreamRig.Hostname, authority.CertificatePem, "");
        var connecting = new Upstream(tls, null).ConnectAsync(endpoint, null, true, Cancellation);
        var timeout = TimeSpan.FromSeconds(30);
        await time.WaitForTimerAsync(due => due == timeout, Cancellation);
        time.Advance(timeout);
        var error = await Assert.ThrowsAsync<UpstreamException>(() => connecting);
        Assert.Equal("TlsHandshakeTimeout", error.Failure.Cause);
    }

    /// <summary>The connector relies on this difference if its timeout expires while the proxy is stalled.</summary>
    [Fact]
    [NeedsTools]
    public async Task Completed_TCP_handshake_is_distinguished_from_a_dropped_SYN()
    {
        using var connected = UpstreamSocket.BeginConnect(endpoint);
        await connected.WaitForConnectAsync(Cancellation);
        Assert.False(connected.IsWaitingForSynAck);

        PacketFilter.DropAll(listener);
        using var waiting = UpstreamSocket.BeginConnect(endpoint);
        Assert.True(waiting.IsWaitingForSynAck);
    }
}
