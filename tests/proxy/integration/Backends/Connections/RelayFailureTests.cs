using System.Net;
using System.Net.Sockets;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Streams;
using Clarion.Proxy.Telemetry;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Proxy.Backends.Connections;

/// <summary>Tests which socket errors of UDP sessions and WebSockets count as failures of the endpoint.</summary>
public sealed class RelayFailureTests
{
    [Fact]
    public void UDP_session_reports_an_error_that_is_not_from_ICMP()
    {
        using var peer = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var address = peer.Client.LocalEndPoint!;
        var failures = new List<Failure>();
        using var session = new DatagramSession(
            peer.Client, address.Serialize(), "pod",
            new BackendEndpoint($"{address}", EndpointPool.Empty, TimeProvider.System),
            flow: 0, NullLogger.Instance, failures.Add)
        {
            Gateway = "a/front",
            Route = "a/www",
            Source = IPAddress.Loopback,
            OnClosed = () => { },
        };

        session.Send(new byte[DatagramSession.MaxDatagramLength]);

        var expected = new SocketException((int)SocketError.MessageSize).Message;
        Assert.Contains(expected, Assert.Single(failures).Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(SocketError.Shutdown, null)]
    [InlineData(SocketError.TimedOut, FailureCause.EndpointSilent)]
    public async Task Failed_WebSocket_write_is_reported_only_for_a_silent_endpoint(SocketError error, string? cause)
    {
        var context = new DefaultHttpContext();
        context.Request.Protocol = "HTTP/1.1";
        context.Request.Headers.Upgrade = ProtocolUpgrade.WebSocket;
        context.Features.Set<IHttpUpgradeFeature>(new SendingClient());
        var upgrade = ProtocolUpgrade.Read(new Exchange(new RequestChannel(context.Features), TimeProvider.System))!;
        await using var endpoint = new UnwritableStream(error);

        await upgrade.RelayHttp2Async(endpoint, TestContext.Current.CancellationToken);

        Assert.Equal(cause, upgrade.Failure?.Cause);
    }

    private sealed class SendingClient : IHttpUpgradeFeature
    {
        public bool IsUpgradableRequest => true;

        public Task<Stream> UpgradeAsync() => Task.FromResult<Stream>(new MemoryStream(new byte[1]));
    }

    private sealed class UnwritableStream(SocketError error) : MemoryStream
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            new(new TaskCompletionSource<int>().Task.WaitAsync(cancellationToken));

        public override ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            ValueTask.FromException(new IOException("", new SocketException((int)error)));
    }
}
