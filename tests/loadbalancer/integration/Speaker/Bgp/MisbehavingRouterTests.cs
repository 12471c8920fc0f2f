using System.Net.Sockets;
using Clarion.Bgp.Session;
using Clarion.Model.Communities;
using Clarion.Placement.Bgp;
using Clarion.Primitives;
using Clarion.Testing.Clocks;
using Clarion.Testing.Logging;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Speaker.Bgp;

/// <summary>Tests BGP sessions with routers that drop the connection, send too slowly or stop reading.</summary>
public sealed class MisbehavingRouterTests
{
    private const int RouteCount = 4_000;

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Session_backs_off_and_logs_once_when_the_router_closes_every_connection()
    {
        var log = new CapturingLogger();
        var time = new ManualTime();
        await using var session = new LoopbackSession(log, time: time);
        for (var count = 0; count < 4; count++)
        {
            var accepting = session.AcceptAsync(Cancellation);
            await time.AdvanceInStepsAsync(accepting, Step, Cancellation);
            using var socket = await accepting;
            // Close every second connection with a TCP RST.
            socket.LingerState = new(count % 2 == 0, 0);
        }

        // The three retries wait 1, 2 and 4 s, and jitter shortens each wait by up to half.
        Assert.InRange(time.GetElapsedTime(0), TimeSpan.FromSeconds(3.4), TimeSpan.MaxValue);
        Assert.Equal(
            "No BGP session with tor (" + session.Loop.Status.Address + "): the peer closed the connection",
            Assert.Single(log.Lines).Text);
    }

    [Fact]
    public async Task Hold_timer_expires_when_the_router_sends_a_message_byte_by_byte()
    {
        var log = new CapturingLogger();
        var time = new ManualTime();
        await using var session = new LoopbackSession(log, holdTime: TimeSpan.FromSeconds(3), time);
        using var socket = await session.AcceptAsync(Cancellation);
        LoopbackSession.Establish(socket);
        await log.WaitForMessageAsync(1370, "established", Cancellation);
        // This is the start of an UPDATE message whose header declares 4,096 bytes.
        byte[] message = [.. Enumerable.Repeat((byte)0xff, 16), 0x10, 0, 2, .. new byte[4_000]];
        for (var byteIndex = 0; session.Loop.Status.State == PeerState.Established; byteIndex++)
        {
            // The node can close the connection at any time, so a failed send is no error.
            socket.Send(message.AsSpan(byteIndex, 1), SocketFlags.None, out _);
            time.Advance(Step);
            await time.WaitForTimerAsync(_ => true, Cancellation);
        }

        // The session publishes its status before it logs the reason.
        await log.WaitForMessageAsync(1371, "hold timer expired: no messages received from the peer", Cancellation);
        Assert.Single(log.GetMessages(1371));
    }

    [Fact]
    [NeedsTools]
    public async Task Router_that_pauses_reading_receives_only_the_latest_routes_when_it_resumes()
    {
        TestTools.RequireRoot("a raw socket, without which the session reports a problem");
        var log = new CapturingLogger();
        await using var session = new LoopbackSession(log);
        using var socket = await session.AcceptAsync(Cancellation);
        var router = LoopbackSession.Establish(socket);
        for (var version = 1; version <= 20; version++)
        {
            session.Advertise(CreateRoutes(version));
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, Cancellation);
        }

        var outbox = new Outbox<PeerOutput>();
        var latestRoutes = CreateRoutes(20);
        while (!(router.ReceivedRoutes!.Routes.Count == RouteCount
            && router.ReceivedRoutes.Routes.Keys.All(latestRoutes.ContainsKey)))
            LoopbackSession.Receive(router, socket, outbox);

        // The router receives only the routes that were already in flight and the latest version.
        Assert.InRange(router.ReceivedRouteCount, RouteCount, 3 * RouteCount);
        Assert.Equal(PeerState.Established, session.Loop.Status.State);
        Assert.Single(log.Lines);
    }

    [Fact]
    public async Task Router_that_does_not_read_does_not_block_shutdown()
    {
        var log = new CapturingLogger();
        var session = new LoopbackSession(log);
        using var socket = await session.AcceptAsync(Cancellation);
        LoopbackSession.Establish(socket);
        session.Advertise(CreateRoutes(1));
        await log.WaitForMessageAsync(1370, "established", Cancellation);
        await session.DisposeAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(10), Cancellation);
    }

    /// <summary>Creates routes whose UPDATE messages total 4 MB. That exceeds the kernel's socket buffers.</summary>
    private static Dictionary<Prefix, RoutePolicy> CreateRoutes(int version) =>
        Enumerable.Range(0, RouteCount).ToDictionary(
        number =>
            Prefix.Create(new IpAddress(IpFamily.IPv4, (UInt128)(0x0b00_0000 + (version * RouteCount) + number)), 32),
        number => new RoutePolicy
        {
            AsPathPrepend = 250,
            Communities = CommunitySet.TryParse($"{version}:{number}", out var community)
                ? community : throw new InvalidOperationException(),
        });
}
