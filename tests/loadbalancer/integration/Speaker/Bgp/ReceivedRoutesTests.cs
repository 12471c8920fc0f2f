using System.Net.Sockets;
using Clarion.Bgp.Messages;
using Clarion.Bgp.Routes;
using Clarion.Bgp.Session;
using Clarion.Bgp.Update;
using Clarion.Primitives;
using Clarion.Testing.Logging;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Speaker.Bgp;

/// <summary>Tests a BGP session with a router that advertises a large routing table.</summary>
public sealed class ReceivedRoutesTests
{
    private const int Million = 1_000_000;

    [Fact]
    public async Task Session_stays_established_and_warns_once_when_the_router_advertises_a_million_routes()
    {
        var log = new CapturingLogger();
        await using var session = new LoopbackSession(log);
        using var socket = await session.AcceptAsync(TestContext.Current.CancellationToken);

        AdvertiseFromRouter(socket, Enumerable.Range(0, Million).Select(number =>
            Prefix.Create(new IpAddress(IpFamily.IPv4, (UInt128)(0x0b00_0000 + (number << 4))), 28)));

        await Eventually.WaitUntilAsync(
            "all routes are counted", TimeSpan.FromSeconds(60),
            _ => Task.FromResult(session.Loop.Status.ReceivedRouteCount),
            count => count == Million, TestContext.Current.CancellationToken);
        Assert.Equal(PeerState.Established, session.Loop.Status.State);
        Assert.Single(log.GetMessages(1374));
        var messages = session.Loop.Status.Messages!;
        Assert.Equal((1, 1), (messages.GetSent(MessageType.Open), messages.GetReceived(MessageType.Open)));
        Assert.InRange(
            messages.GetReceived(MessageType.Update), Million * 5 / MessageHeader.MaxExtendedLength, Million);
    }

    private static void AdvertiseFromRouter(Socket socket, IEnumerable<Prefix> routes)
    {
        LoopbackSession.Establish(socket);
        var attributes = new RouteAttributes(IpAddress.ParseOrThrow("127.0.0.1")) { AsPath = [new Asn(64501)] };
        var writer = new UpdateWriter(hasFourOctetAsn: true);
        var buffer = new byte[MessageHeader.MaxExtendedLength];
        ReadOnlySpan<Prefix> remaining = [.. routes];
        while (!remaining.IsEmpty)
        {
            var count = writer.WriteAdvertisement(buffer, attributes, remaining, out var length);
            socket.Send(buffer.AsSpan(0, length));
            remaining = remaining[count..];
        }
    }
}
