using Clarion.Bgp.Messages;
using Clarion.Bgp.Routes;
using Clarion.Bgp.Session;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Bgp;

/// <summary>Tests sessions with routers that are misconfigured, outdated or misbehaving.</summary>
public sealed class MisbehavingPeerTests
{
    private static readonly PeerSettings NodeSettings = new(new Asn(65_001), 0x0a000002)
    {
        PeerAs = PeerAs.FromAsn(new Asn(65_000)),
        HoldTime = TimeSpan.FromSeconds(9),
        Families = [IpFamily.IPv4, IpFamily.IPv6],
    };

    private readonly Outbox<PeerOutput> outbox = new();
    private readonly byte[] buffer = new byte[MessageHeader.MaxExtendedLength];
    private PeerStateMachine machine = new(NodeSettings, false, 1, Instant.Zero);

    [Theory]
    [InlineData("04 fde7 005a 0a000001 00", NotificationCode.BadPeerAs)]
    [InlineData("04 fde8 005a 00000000 00", NotificationCode.BadBgpIdentifier)]
    [InlineData("04 fde8 0001 0a000001 00", NotificationCode.UnacceptableHoldTime)]
    [InlineData("04 fde8 0002 0a000001 00", NotificationCode.UnacceptableHoldTime)]
    [InlineData("04 fde8 0000 0a000001 00", NotificationCode.UnacceptableHoldTime)]
    [InlineData("03 fde8 005a 0a000001 00", NotificationCode.UnsupportedVersion)]
    [InlineData("04 fde8 005a 0a000001 02 0100", NotificationCode.UnsupportedOptionalParameter)]
    public void Invalid_Open_message_closes_the_connection_with_a_notification(string open, NotificationCode expected)
    {
        Connect(1);
        Receive(1, MessageType.Open, open);

        var sentMessage = Assert.Single(outbox.Items.ToArray().OfType<PeerOutput.Send>()).Message;
        Assert.Equal(expected, Notification.Read(Messages.GetBody(sentMessage.AsSpan())).Code);
        Assert.Single(outbox.Items.ToArray().OfType<PeerOutput.Close>());
        Assert.Equal(expected, machine.LastCloseReason?.Notification?.Code);
        Assert.InRange(machine.NextDeadline!.Value - Instant.Zero, TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void Internal_peer_is_rejected_when_it_has_the_local_router_ID()
    {
        machine = new PeerStateMachine(
            NodeSettings with { PeerAs = PeerAs.FromAsn(NodeSettings.LocalAsn) }, false, 1, Instant.Zero);
        Connect(1);
        Receive(1, MessageType.Open, "04 fde9 005a 0a000002 00");
        Assert.Equal(NotificationCode.BadBgpIdentifier, machine.LastCloseReason?.Notification?.Code);
    }

    [Fact]
    public void Repeated_incoming_connections_leave_one_session()
    {
        for (var id = 1; id <= 100; id++)
            Connect(id, isIncoming: true);
        Assert.Equal(98, outbox.Items.ToArray().OfType<PeerOutput.Close>().Count());
        Establish(1);
        outbox.Clear();
        for (var id = 101; id <= 200; id++)
            Connect(id, isIncoming: true);

        Assert.Equal(100, outbox.Items.ToArray().OfType<PeerOutput.Close>().Count());
        Assert.Equal((PeerState.Established, 1), (machine.State, machine.ConnectionId));
    }

    [Fact]
    public void Router_without_capabilities_receives_IPv4_routes_with_two_octet_AS_numbers()
    {
        machine = new PeerStateMachine(NodeSettings with { LocalAsn = new Asn(4_200_000_001) }, false, 1, Instant.Zero);
        Connect(1);
        Establish(1);
        var nextHop = IpAddress.ParseOrThrow("10.0.0.2");
        machine.Handle(
            new PeerInput.SetRoutes(new Dictionary<Prefix, RouteAttributes>
            {
                [Prefix.Create(IpAddress.ParseOrThrow("192.0.2.1"), 32)] =
                    new RouteAttributes(nextHop) { AsPath = [new Asn(4_200_000_001)] },
                [Prefix.Create(IpAddress.ParseOrThrow("2001:db8::1"), 128)] = new RouteAttributes(nextHop),
            }),
            Instant.Zero, outbox);

        // AS_PATH contains AS_TRANS (23456), AS4_PATH contains the four-octet AS number, and the prefix is in the NLRI
        // field.
        Assert.Equal(
            Messages.CreateUpdateBody(
                "", "400101 00 50020004 0201 5ba0 400304 0a000002 d0110006 0201 fa56ea01", "20 c0000201"),
            Messages.GetBody(buffer.AsSpan(0, machine.WriteRoutes(buffer))));
        Assert.Equal(
            Messages.CreateUpdateBody("", "", ""), Messages.GetBody(buffer.AsSpan(0, machine.WriteRoutes(buffer))));
        Assert.Equal(0, machine.WriteRoutes(buffer));
    }

    [Fact]
    public void ConnectRetry_uses_the_longest_delay_after_a_prefix_limit_notification()
    {
        Connect(1);
        Establish(1);
        Receive(1, MessageType.Notification, "0601");
        Assert.Equal(
            "the peer closed the session: maximum number of prefixes reached", machine.LastCloseReason?.Detail);
        Assert.Equal(TimeSpan.FromSeconds(60), machine.NextDeadline - Instant.Zero);
    }

    [Fact]
    public void Partial_message_does_not_restart_the_hold_timer()
    {
        Connect(1);
        Establish(1);
        var update = Messages.Create(MessageType.Update, new byte[4_000]);
        var now = Instant.Zero;
        for (var count = 1; machine.State == PeerState.Established; count++)
        {
            now += TimeSpan.FromSeconds(1);
            Assert.Equal(0, machine.Receive(1, update.AsSpan(0, count), now, outbox));
            machine.OnDeadline(now, outbox);
        }

        Assert.Equal(TimeSpan.FromSeconds(9), now - Instant.Zero);
        Assert.Equal(NotificationCode.HoldTimerExpired, machine.LastCloseReason?.Notification?.Code);
    }

    private void Connect(int id, bool isIncoming = false)
    {
        machine.Handle(new PeerInput.Connected(id, isIncoming), Instant.Zero, outbox);
        if (!isIncoming)
            outbox.Clear();
    }

    private void Establish(int id)
    {
        Receive(id, MessageType.Open, "04 fde8 005a 0a000001 00");
        Receive(id, MessageType.Keepalive, "");
        Assert.Equal(PeerState.Established, machine.State);
    }

    private void Receive(int id, MessageType type, string body)
    {
        var message = Messages.Create(type, Messages.FromHex(body));
        Assert.Equal(message.Length, machine.Receive(id, message, Instant.Zero, outbox));
    }
}
