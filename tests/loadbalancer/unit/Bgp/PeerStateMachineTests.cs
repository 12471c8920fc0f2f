using Clarion.Bgp.Messages;
using Clarion.Bgp.Routes;
using Clarion.Bgp.Session;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Bgp;

/// <summary>
/// Tests sessions between two state machines, one acting as the node and the other as a passive router.
/// </summary>
public sealed class PeerStateMachineTests
{
    private static readonly PeerSettings NodeSettings = new(new Asn(65_001), 0x0a000002)
    {
        PeerAs = PeerAs.FromAsn(new Asn(65_000)),
        HoldTime = TimeSpan.FromSeconds(9),
        Families = [IpFamily.IPv4, IpFamily.IPv6],
    };

    private static readonly PeerSettings RouterSettings = new(new Asn(65_000), 0x0a000001)
    {
        PeerAs = new(null, null),
        HoldTime = TimeSpan.FromSeconds(180),
        Families = [IpFamily.IPv6, IpFamily.IPv4],
        KeepsReceivedRoutes = true,
    };

    private static readonly Dictionary<Prefix, RouteAttributes> Routes = new()
    {
        [Prefix.Create(IpAddress.ParseOrThrow("192.0.2.1"), 32)] =
            new RouteAttributes(IpAddress.ParseOrThrow("10.0.0.2")),
    };

    [Fact]
    public void Resumed_session_keeps_its_uptime_and_withdraws_only_the_obsolete_routes()
    {
        var (kept, attributes) = Routes.Single();
        var obsolete = Prefix.Create(IpAddress.ParseOrThrow("192.0.2.2"), 32);
        var link = new SimulatedBgpLink(NodeSettings, RouterSettings);
        link.Run(100);
        var both = new Dictionary<Prefix, RouteAttributes>(Routes) { [obsolete] = attributes };
        link.SendInput(link.Left, new PeerInput.SetRoutes(both));
        var before = (link.Left.Parameters!.HoldTime, link.Left.EstablishedAt, link.Right.EstablishedAt);

        // The second speaker is replaced before it has sent any route.
        link.HandOverLeft();
        link.HandOverLeft();
        Assert.Equal(2, link.Right.ReceivedRoutes!.Routes.Count);
        link.SendInput(link.Left, new PeerInput.SetRoutes(Routes));
        link.Run(1_000);

        Assert.Equal([kept], link.Right.ReceivedRoutes.Routes.Keys);
        Assert.Equal(before, (link.Left.Parameters!.HoldTime, link.Left.EstablishedAt, link.Right.EstablishedAt));
        Assert.Equal(1, link.AttemptCount);
    }

    [Fact]
    public void Detached_session_matches_only_the_settings_that_it_was_opened_with()
    {
        var link = new SimulatedBgpLink(NodeSettings, RouterSettings);
        link.Run(1);

        var snapshot = link.Left.Detach(link.Now);

        Assert.True(snapshot.Matches(NodeSettings with { KeepaliveTime = TimeSpan.FromSeconds(1) }));
        PeerSettings[] changed =
        [
            NodeSettings with { LocalAsn = new Asn(65_002) },
            NodeSettings with { PeerAs = PeerAs.FromAsn(new Asn(65_002)) },
            NodeSettings with { RouterId = 7 },
            NodeSettings with { HoldTime = TimeSpan.FromSeconds(12) },
            NodeSettings with { Families = [IpFamily.IPv4] },
            NodeSettings with { GracefulRestartTime = TimeSpan.FromSeconds(120) },
        ];
        Assert.DoesNotContain(changed, snapshot.Matches);
    }

    [Fact]
    public void Session_is_established_and_stays_up()
    {
        var link = new SimulatedBgpLink(NodeSettings, RouterSettings);
        link.Run(1_000);

        Assert.Equal((PeerState.Established, PeerState.Established), (link.Left.State, link.Right.State));
        Assert.Equal(2, link.NegotiatedSessions.Count);
        Assert.All(link.NegotiatedSessions, negotiated => Assert.Equal(
            (TimeSpan.FromSeconds(9), TimeSpan.FromSeconds(3), false),
            (negotiated.HoldTime, negotiated.KeepaliveTime, negotiated.IsInternal)));
        Assert.Null(link.Left.LastCloseReason);
    }

    [Fact]
    public void Changed_keepalive_time_applies_to_the_established_session()
    {
        var settings = NodeSettings with { HoldTime = TimeSpan.FromSeconds(180) };
        var link = new SimulatedBgpLink(settings, RouterSettings);
        link.Run(1);
        var countBefore = link.Right.Counts.GetReceived(MessageType.Keepalive);

        link.Left.Reconfigure(settings with { KeepaliveTime = TimeSpan.FromSeconds(2) }, link.Now);
        link.Run(30);

        Assert.InRange(link.Right.Counts.GetReceived(MessageType.Keepalive) - countBefore, 15, 20);
        Assert.Equal(2, link.NegotiatedSessions.Count);
    }

    [Fact]
    public void Retry_delay_stays_within_its_limit_from_the_moment_that_the_limit_is_set()
    {
        var link = new SimulatedBgpLink(NodeSettings, RouterSettings) { IsLinkDown = true };
        link.Run(600);
        var countBefore = link.AttemptCount;

        link.Left.Reconfigure(NodeSettings with { MaxRetryDelay = TimeSpan.FromSeconds(5) }, link.Now);
        link.Run(99);

        // Each attempt times out after 5 s. The router makes at most four attempts too.
        Assert.InRange(link.AttemptCount - countBefore, 10, 14);
    }

    [Fact]
    public void Retry_request_ends_the_backoff()
    {
        var machine = new PeerStateMachine(NodeSettings, isRestarting: false, 1, Instant.Zero);
        var outbox = new Outbox<PeerOutput>();
        machine.OnDeadline(Instant.Zero, outbox);
        outbox.Clear();

        machine.Handle(new PeerInput.ConnectFailed("refused"), Instant.Zero, outbox);
        Assert.True(machine.NextDeadline > Instant.Zero);

        machine.Handle(new PeerInput.RetryNow(), Instant.Zero, outbox);
        machine.OnDeadline(Instant.Zero, outbox);
        Assert.IsType<PeerOutput.Connect>(Assert.Single(outbox.Items.ToArray()));
    }

    [Fact]
    public void Router_keeps_routes_until_they_are_withdrawn()
    {
        var link = new SimulatedBgpLink(NodeSettings, RouterSettings);
        link.Run(1);
        Assert.Empty(link.Right.ReceivedRoutes!.CompletedFamilies);
        link.SendInput(link.Left, new PeerInput.SetRoutes(Routes));
        Assert.Equal(
            Routes.ToDictionary(route => route.Key, route => route.Value.NextHop), link.Right.ReceivedRoutes.Routes);
        Assert.Equal((1, 1L), (link.Left.AdvertisedRouteCount, link.Right.ReceivedRouteCount));
        Assert.Equal(2, link.Right.ReceivedRoutes.CompletedFamilies.Count);

        link.SendInput(link.Left, new PeerInput.SetRoutes(new Dictionary<Prefix, RouteAttributes>()));
        Assert.Empty(link.Right.ReceivedRoutes.Routes);
    }

    [Fact]
    public void Routes_are_resent_on_route_refresh()
    {
        var link = new SimulatedBgpLink(NodeSettings, RouterSettings);
        link.Run(1);
        link.SendInput(link.Left, new PeerInput.SetRoutes(Routes));
        link.Inject(link.Left, Messages.Create(MessageType.RouteRefresh, 0, 1, 0, 1));
        link.Inject(link.Left, Messages.Create(MessageType.RouteRefresh, 0, 2, 0, 1));
        link.Inject(link.Left, Messages.Create(MessageType.RouteRefresh, 0, 25, 0, 70));

        Assert.Equal((2L, PeerState.Established), (link.Right.ReceivedRouteCount, link.Left.State));
    }

    [Fact]
    public void Session_closes_when_the_hold_timer_expires()
    {
        var link = new SimulatedBgpLink(NodeSettings, RouterSettings);
        link.Run(20);
        link.IsLinkDown = true;
        link.Run(9);

        Assert.Equal("hold timer expired: no messages received from the peer", link.Left.LastCloseReason?.Detail);
        Assert.NotEqual(PeerState.Established, link.Left.State);
        link.IsLinkDown = false;
        link.Run(90);
        Assert.Equal(PeerState.Established, link.Left.State);
    }

    [Fact]
    public void ConnectRetry_backs_off_when_the_router_rejects_the_node()
    {
        var link = new SimulatedBgpLink(
            NodeSettings with { LocalAsn = new Asn(65_099) },
            RouterSettings with { PeerAs = PeerAs.FromAsn(new Asn(65_001)) });
        link.Run(600);

        Assert.Equal("the peer closed the session: wrong AS number", link.Left.LastCloseReason?.Detail);
        // The backoff is 1, 2, 4, ... 60 s, and jitter shortens each delay by up to half.
        Assert.InRange(link.AttemptCount, 14, 30);
    }

    [Fact]
    public void Router_is_rejected_when_its_AS_does_not_match()
    {
        var link = new SimulatedBgpLink(NodeSettings with { PeerAs = PeerAs.FromAsn(new Asn(64_999)) }, RouterSettings);
        link.Run(0.5);
        Assert.Equal("the peer is in unexpected AS 65000", link.Left.LastCloseReason?.Detail);
        Assert.Equal("the peer closed the session: wrong AS number", link.Right.LastCloseReason?.Detail);
    }

    [Theory]
    [InlineData(65_001u, true)]
    [InlineData(65_000u, false)]
    public void Any_AS_is_accepted_when_it_matches_the_internal_or_external_constraint(uint routerAsn, bool isInternal)
    {
        var link = new SimulatedBgpLink(
            NodeSettings with { PeerAs = new(null, isInternal) },
            RouterSettings with { LocalAsn = new Asn(routerAsn) });
        link.Run(1);
        Assert.Equal(isInternal, link.Left.Parameters?.IsInternal);
    }

    [Theory]
    [InlineData(0x0a000001u)]
    [InlineData(0x0a000003u)]
    public void Connection_collision_leaves_one_session(uint routerId)
    {
        var link = new SimulatedBgpLink(
            NodeSettings, RouterSettings with { RouterId = routerId }) { IsRightPassive = false };
        link.Run(60);
        Assert.Equal((PeerState.Established, PeerState.Established), (link.Left.State, link.Right.State));
        Assert.Equal(2, link.NegotiatedSessions.Count);
    }

    [Fact]
    public void Node_keeps_connecting_while_an_incoming_connection_is_silent()
    {
        var machine = new PeerStateMachine(NodeSettings, false, 1, Instant.Zero);
        var outbox = new Outbox<PeerOutput>();
        machine.Handle(new PeerInput.Connected(1, IsIncoming: true), Instant.Zero, outbox);
        outbox.Clear();
        machine.OnDeadline(machine.NextDeadline!.Value, outbox);
        Assert.IsType<PeerOutput.Connect>(Assert.Single(outbox.Items.ToArray()));
    }

    [Fact]
    public void Notification_is_sent_on_shutdown_but_not_on_graceful_restart()
    {
        var link = new SimulatedBgpLink(
            WithGracefulRestart(NodeSettings), WithGracefulRestart(RouterSettings));
        link.Run(1);
        Assert.Equal(TimeSpan.FromSeconds(120), link.Left.Parameters?.GracefulRestartTime);
        link.SendInput(link.Left, new PeerInput.Stop(null));
        Assert.Equal("the peer closed the connection", link.Right.LastCloseReason?.Detail);

        link.Left = new PeerStateMachine(WithGracefulRestart(NodeSettings), true, 3, link.Now);
        link.Run(1);
        Assert.Equal(PeerState.Established, link.Right.State);
        link.SendInput(link.Left, new PeerInput.Stop(
            Notification.CreateWithMessage(NotificationCode.AdministrativeShutdown, "drained")));
        Assert.Equal(
            "the peer closed the session: administrative shutdown: \"drained\"", link.Right.LastCloseReason?.Detail);
        link.Run(300);
        Assert.Equal(PeerState.Idle, link.Left.State);
    }

    [Fact]
    public void Session_closes_when_the_send_hold_timer_expires()
    {
        var link = new SimulatedBgpLink(NodeSettings, RouterSettings);
        link.Run(1);
        link.SendInput(link.Left, new PeerInput.Blocked(1, true));
        link.Run(479);
        Assert.Equal(PeerState.Established, link.Left.State);
        link.Run(1);
        Assert.Equal(
            "send hold timer expired: the peer stopped reading from the connection", link.Left.LastCloseReason?.Detail);
    }

    [Fact]
    public void Restarted_router_can_reconnect_before_the_hold_timer_expires()
    {
        var link = new SimulatedBgpLink(
            WithGracefulRestart(NodeSettings), WithGracefulRestart(RouterSettings));
        link.Run(15);
        link.Right = new PeerStateMachine(WithGracefulRestart(RouterSettings), true, 3, link.Now);
        link.IsRightPassive = false;
        link.Run(1);
        Assert.Equal((PeerState.Established, PeerState.Established), (link.Left.State, link.Right.State));
        Assert.Equal(4, link.NegotiatedSessions.Count);
    }

    [Fact]
    public void Capabilities_are_omitted_once_when_the_router_rejects_them()
    {
        var machine = new PeerStateMachine(NodeSettings, false, 1, Instant.Zero);
        var outbox = new Outbox<PeerOutput>();
        var notification = Messages.Create(MessageType.Notification, 2, 4);
        var openLengths = new List<int>();
        for (var i = 1; i <= 3; i++)
        {
            outbox.Clear();
            machine.Handle(new PeerInput.Connected(i), Instant.Zero, outbox);
            openLengths.Add(outbox.Items[0] is PeerOutput.Send { Message.Length: var length } ? length : 0);
            machine.Receive(i, notification, Instant.Zero, outbox);
        }

        Assert.Equal([true, false, true], openLengths.Select(length => length > 29));
    }

    [Fact]
    public void Session_is_reestablished_after_a_reset()
    {
        var link = new SimulatedBgpLink(NodeSettings, RouterSettings);
        link.Run(1);
        link.SendInput(link.Left, new PeerInput.Reset(new Notification(NotificationCode.BfdDown)));
        Assert.Equal("the peer closed the session: BFD session down", link.Right.LastCloseReason?.Detail);
        link.Run(2);
        Assert.Equal(PeerState.Established, link.Left.State);
    }

    [Fact]
    public void Oversized_malformed_route_refresh_closes_the_session()
    {
        var link = new SimulatedBgpLink(NodeSettings, RouterSettings);
        link.Run(1);
        link.Inject(link.Left, Messages.Create(MessageType.RouteRefresh, [0, 1, 1, 1, .. new byte[60_000]]));
        Assert.Equal("the peer closed the session: malformed ROUTE-REFRESH", link.Right.LastCloseReason?.Detail);
    }

    [Theory]
    [InlineData(1, NotificationCode.UnexpectedInEstablished)]
    [InlineData(7, NotificationCode.BadMessageType)]
    public void Unexpected_message_type_closes_the_session(byte type, NotificationCode expected)
    {
        var link = new SimulatedBgpLink(NodeSettings, RouterSettings);
        link.Run(1);
        link.Inject(link.Left, Messages.Create((MessageType)type, new byte[10]));
        Assert.Equal(expected, link.Left.LastCloseReason?.Notification?.Code);
    }

    private static PeerSettings WithGracefulRestart(PeerSettings settings) =>
        settings with { GracefulRestartTime = TimeSpan.FromSeconds(120) };
}
