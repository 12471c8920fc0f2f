using Clarion.Bfd;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Bfd;

/// <summary>Tests two BFD sessions that exchange packets in virtual time, with a one-way delay of 1 ms.</summary>
public sealed class BfdSessionTests
{
    private static readonly BfdSettings FastSettings = new()
    {
        TransmitInterval = TimeSpan.FromMilliseconds(50),
        ReceiveInterval = TimeSpan.FromMilliseconds(50),
    };

    private readonly PriorityQueue<Action, Instant> events = new();
    private readonly Outbox<BfdPacket> outbox = new();
    private readonly Random random = new(1);
    private readonly List<(Instant SentAt, bool IsLeft, BfdPacket Packet)> sentPackets = [];
    private BfdSession left = new(new BfdSettings(), 1, 1, Instant.Zero);
    private BfdSession right = new(new BfdSettings(), 2, 2, Instant.Zero);
    private Instant now = Instant.Zero;
    private double lossRate;

    [Fact]
    public void Sessions_come_up_within_a_second_and_negotiate_intervals()
    {
        left = new BfdSession(FastSettings, 1, 1, now);
        right = new BfdSession(FastSettings, 2, 2, now);
        Run(1);
        Assert.Equal((BfdState.Up, BfdState.Up), (left.State, right.State));
        Assert.Equal((150, 150), (left.DetectionTime.TotalMilliseconds, right.DetectionTime.TotalMilliseconds));

        sentPackets.Clear();
        Run(60);
        // Packets are sent every 37.5 to 50 ms, and no poll sequence remains in progress.
        var times = sentPackets.Where(entry => entry.IsLeft).Select(entry => entry.SentAt).ToList();
        var gaps = times.Zip(times.Skip(1), (first, second) => (second - first).TotalMilliseconds).ToList();
        Assert.InRange(gaps.Min(), 37.4, 40);
        Assert.InRange(gaps.Max(), 47, 50.1);
        Assert.DoesNotContain(sentPackets, entry => entry.Packet.IsPoll);
    }

    [Fact]
    public void Session_goes_down_when_the_detection_time_expires()
    {
        Run(5);
        var lossStartedAt = now;
        lossRate = 1;
        Run(0.6);
        Assert.Equal(BfdState.Up, left.State);
        Run(0.4);
        Assert.Equal((BfdState.Down, BfdDiagnostic.DetectionTimeExpired), (left.State, left.Diagnostic));
        Assert.Null(left.PeerState);
        Assert.InRange((now - lossStartedAt).TotalMilliseconds, 900, 1_001);
        // A session that is down transmits at the slow rate (RFC 5880, section 6.8.3).
        sentPackets.Clear();
        Run(10);
        Assert.InRange(sentPackets.Count, 20, 28);
        lossRate = 0;
        Run(2);
        Assert.Equal((BfdState.Up, BfdState.Up), (left.State, right.State));
    }

    [Theory]
    [InlineData(50, 2_000)]
    [InlineData(2_000, 50)]
    public void Changed_intervals_apply_without_taking_the_session_down(int millisecondsBefore, int millisecondsAfter)
    {
        static BfdSettings CreateSettings(int milliseconds) => new()
        {
            TransmitInterval = TimeSpan.FromMilliseconds(milliseconds),
            ReceiveInterval = TimeSpan.FromMilliseconds(milliseconds),
        };

        left = new BfdSession(CreateSettings(millisecondsBefore), 1, 1, now);
        right = new BfdSession(FastSettings, 2, 2, now);
        Run(10);
        sentPackets.Clear();

        left.Reconfigure(CreateSettings(millisecondsAfter) with { DetectMultiplier = 5 }, now);
        Run(30);

        Assert.All(sentPackets, entry => Assert.Equal(BfdState.Up, entry.Packet.State));
        Assert.Equal(
            (3 * millisecondsAfter, 5 * millisecondsAfter),
            ((int)left.DetectionTime.TotalMilliseconds, (int)right.DetectionTime.TotalMilliseconds));
        Assert.False(sentPackets.Last(entry => entry.IsLeft).Packet.IsPoll);
    }

    [Fact]
    public void Previous_intervals_stay_in_effect_until_the_peer_confirms_the_change()
    {
        right = new BfdSession(FastSettings, 2, 2, now);
        Run(10);
        lossRate = 1;

        left.Reconfigure(FastSettings with { TransmitInterval = TimeSpan.FromSeconds(2) }, now);
        Run(0.3);

        Assert.Equal((300, 900), (left.SendInterval.TotalMilliseconds, left.DetectionTime.TotalMilliseconds));
        lossRate = 0;
        Run(10);
        Assert.Equal((2_000, 150), (left.SendInterval.TotalMilliseconds, left.DetectionTime.TotalMilliseconds));
        Assert.Equal(BfdDiagnostic.None, left.Diagnostic);
    }

    [Fact]
    public void Session_comes_up_when_one_of_two_passive_sides_becomes_active()
    {
        left = new BfdSession(FastSettings with { IsPassive = true }, 1, 1, now);
        right = new BfdSession(FastSettings with { IsPassive = true }, 2, 2, now);
        Run(10);

        left.Reconfigure(FastSettings, now);
        Run(3);

        Assert.Equal((BfdState.Up, BfdState.Up), (left.State, right.State));
    }

    [Theory]
    [InlineData(300, 300, false)]
    [InlineData(300, 300, true)]
    [InlineData(50, 1_000, false)]
    [InlineData(1_000, 50, false)]
    public void Peer_notices_no_change_when_another_process_continues_the_session(
        int oldMilliseconds, int newMilliseconds, bool isPassive)
    {
        BfdSettings CreateSettings(int milliseconds) => new()
        {
            TransmitInterval = TimeSpan.FromMilliseconds(milliseconds),
            ReceiveInterval = TimeSpan.FromMilliseconds(milliseconds),
            IsPassive = isPassive,
        };

        left = new BfdSession(CreateSettings(oldMilliseconds), 1, 1, now);
        right = new BfdSession(FastSettings, 2, 2, now);
        Run(5);
        sentPackets.Clear();

        left = new BfdSession(left.Suspend(), CreateSettings(newMilliseconds), 3, now);
        Run(10);

        Assert.All(sentPackets, entry => Assert.Equal(BfdState.Up, entry.Packet.State));
        Assert.Equal(TimeSpan.FromMilliseconds(3 * newMilliseconds), right.DetectionTime);
        Assert.Equal(oldMilliseconds != newMilliseconds, sentPackets.Exists(entry => entry.Packet.IsPoll));
        lossRate = 1;
        Run(5);
        Assert.Equal(BfdDiagnostic.DetectionTimeExpired, left.Diagnostic);
    }

    [Fact]
    public void Suspended_session_keeps_transmitting_without_receiving()
    {
        Run(5);
        left.Suspend();
        sentPackets.Clear();
        lossRate = 1;

        Run(5);

        var packets = sentPackets.Where(entry => entry.IsLeft).ToList();
        Assert.InRange(packets.Count, 16, 23);
        Assert.All(packets, entry => Assert.Equal(BfdState.Up, entry.Packet.State));
    }

    [Fact]
    public void Session_stays_up_with_one_percent_packet_loss()
    {
        left = new BfdSession(FastSettings, 1, 1, now);
        right = new BfdSession(FastSettings, 2, 2, now);
        Run(5);
        lossRate = 0.01;
        Run(600);
        Assert.Equal((BfdState.Up, BfdDiagnostic.None), (left.State, left.Diagnostic));
    }

    [Fact]
    public void Disabled_session_signals_AdminDown_and_recovers_when_enabled()
    {
        Run(5);
        left.SetEnabled(false, now);
        Run(0.1);
        Assert.Equal((BfdState.Down, BfdDiagnostic.NeighborSignaledDown), (right.State, right.Diagnostic));
        Assert.Equal((BfdDiagnostic.AdministrativelyDown, BfdState.AdminDown), (left.Diagnostic, right.PeerState));
        Run(10);
        Assert.Equal(BfdState.AdminDown, left.State);
        left.SetEnabled(true, now);
        Run(3);
        Assert.Equal((BfdState.Up, BfdState.Up), (left.State, right.State));
    }

    [Fact]
    public void Passive_session_sends_nothing_until_it_receives_a_packet()
    {
        left = new BfdSession(new BfdSettings() { IsPassive = true }, 1, 1, now);
        lossRate = 1;
        Run(10);
        Assert.DoesNotContain(sentPackets, entry => entry.IsLeft);
        lossRate = 0;
        Run(3);
        Assert.Equal((BfdState.Up, BfdState.Up), (left.State, right.State));
    }

    [Fact]
    public void Poll_gets_an_immediate_Final_without_allocating()
    {
        Run(5);
        sentPackets.Clear();
        var poll = new BfdPacket
        {
            State = BfdState.Up,
            IsPoll = true,
            DetectMultiplier = 3,
            MyDiscriminator = 2,
            YourDiscriminator = 1,
            DesiredMinTx = TimeSpan.FromMilliseconds(10),
            RequiredMinRx = TimeSpan.FromMilliseconds(10),
        };
        left.OnPacket(poll, now);
        outbox.Clear();
        left.OnDeadline(now, outbox);
        Assert.True(outbox.Items[0].IsFinal);

        Allocations.AssertNone(() =>
        {
            outbox.Clear();
            left.OnPacket(poll, now);
            left.OnDeadline(now, outbox);
        });
    }

    private void Run(double seconds)
    {
        var end = now + TimeSpan.FromSeconds(seconds);
        while (true)
        {
            var nextDeadline = Instant.Earliest(left.NextDeadline, right.NextDeadline) ?? end + TimeSpan.FromSeconds(1);
            if (events.TryPeek(out var action, out var eventTime) && eventTime <= nextDeadline && eventTime <= end)
            {
                events.Dequeue();
                now = eventTime;
                action();
                continue;
            }

            if (nextDeadline > end)
                break;
            now = nextDeadline > now ? nextDeadline : now;
            TransmitIfDue(left, right);
            TransmitIfDue(right, left);
        }

        now = end;
    }

    private void TransmitIfDue(BfdSession sender, BfdSession receiver)
    {
        if (!(sender.NextDeadline <= now))
            return;
        outbox.Clear();
        sender.OnDeadline(now, outbox);
        foreach (var packet in outbox.Items.ToArray())
        {
            sentPackets.Add((now, sender == left, packet));
            if (random.NextDouble() >= lossRate)
                events.Enqueue(() => receiver.OnPacket(packet, now), now + TimeSpan.FromMilliseconds(1));
        }
    }
}
