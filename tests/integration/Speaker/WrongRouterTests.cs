using Clarion.Bgp.Session;
using Clarion.Model.Communities;
using Clarion.Placement.Bgp;
using Clarion.Primitives;
using Clarion.Testing.Logging;

namespace Clarion.Tests.Integration.Speaker;

/// <summary>Routers whose connections are in no order.</summary>
public sealed class WrongRouterTests
{
    private const int Routes = 4_000;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_router_that_hangs_up_at_once_is_asked_less_and_less_often_and_one_line_says_so()
    {
        var log = new LogRecord();
        var begin = TimeProvider.System.GetTimestamp();
        await using var session = new LoopbackSession(log);
        for (var count = 0; count < 4; count++)
        {
            using var socket = await session.AcceptAsync(Cancellation);
            // Half of them by RST.
            socket.LingerState = new(count % 2 == 0, 0);
        }

        // The three retries wait 1, 2 and 4 s, which jitter shortens by up to a half.
        Assert.InRange(TimeProvider.System.GetElapsedTime(begin), TimeSpan.FromSeconds(3.4), TimeSpan.MaxValue);
        Assert.Equal(
            "No BGP session with tor (" + session.Loop.Status.Address + "): the peer closed the connection",
            Assert.Single(log.Lines).Text);
    }

    [Fact]
    public async Task A_router_that_sends_byte_by_byte_is_given_up_after_the_hold_time()
    {
        var log = new LogRecord();
        await using var session = new LoopbackSession(log, holdTime: TimeSpan.FromSeconds(3));
        using var socket = await session.AcceptAsync(Cancellation);
        LoopbackSession.Meet(socket);
        await log.UntilAsync(1370, "established", Cancellation);
        // The beginning of an UPDATE of 4,096 bytes.
        byte[] message = [.. Enumerable.Repeat((byte)0xff, 16), 0x10, 0, 2, .. new byte[100]];
        for (var next = 0; session.Loop.Status.State == PeerState.Established; next++)
        {
            await socket.SendAsync(message.AsMemory(next, 1), Cancellation);
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, Cancellation);
        }

        // The session publishes its status before it logs the reason.
        await log.UntilAsync(1371, "nothing came from the peer for the hold time", Cancellation);
        Assert.Single(log.Texts(1371));
    }

    [Fact]
    public async Task A_router_that_stops_reading_gets_only_the_latest_when_it_goes_on()
    {
        var log = new LogRecord();
        await using var session = new LoopbackSession(log);
        using var socket = await session.AcceptAsync(Cancellation);
        var router = LoopbackSession.Meet(socket);
        for (var version = 1; version <= 20; version++)
        {
            session.Announce(Version(version));
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, Cancellation);
        }

        var (outbox, latest) = (new Outbox<PeerOutput>(), Version(20));
        while (!(router.Received!.Routes.Count == Routes && router.Received.Routes.Keys.All(latest.ContainsKey)))
            LoopbackSession.Receive(router, socket, outbox);

        // What was under way, and the latest.
        Assert.InRange(router.ReceivedCount, Routes, 3 * Routes);
        Assert.Equal(PeerState.Established, session.Loop.Status.State);
        Assert.Single(log.Lines);
    }

    [Fact]
    public async Task A_router_that_does_not_read_keeps_no_speaker_from_ending()
    {
        var log = new LogRecord();
        var session = new LoopbackSession(log);
        using var socket = await session.AcceptAsync(Cancellation);
        LoopbackSession.Meet(socket);
        session.Announce(Version(1));
        await log.UntilAsync(1370, "established", Cancellation);
        await session.DisposeAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(10), Cancellation);
    }

    /// <summary>4 MB as messages, more than the kernel keeps for a connection.</summary>
    private static Dictionary<Prefix, RoutePolicy> Version(int version) => Enumerable.Range(0, Routes).ToDictionary(
        number => Prefix.Of(new(IpFamily.IPv4, (UInt128)(0x0b00_0000 + (version * Routes) + number)), 32),
        number => new RoutePolicy
        {
            AsPathPrepend = 250,
            Communities = CommunitySet.TryParse($"{version}:{number}", out var community)
                ? community : throw new InvalidOperationException(),
        });
}
