using Clarion.Flows.Planning;
using Clarion.Flows.Probing;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Flows;

public sealed class ProbedPathTests
{
    private static readonly IpAddress Local = IpAddress.ParseOrThrow("192.0.2.1");
    private static readonly IpAddress Carrier = IpAddress.ParseOrThrow("198.51.100.1");
    private static readonly ProbeKeys Keys = new([[1]]);

    private ProbePlan plan = new(Local, Local, new HashSet<IpAddress> { Local, Carrier }, [], []);
    private ProbedPath path = CreatePath(PathState.Pending);
    private ushort podMtu = 1500;
    private bool isControlProbeFastest;
    private bool isFragmentableProbeSlowest;
    private long nonce;
    private Instant now = Instant.Zero;

    [Fact]
    public void New_path_is_verified_by_one_complete_round()
    {
        RunRounds(1);

        Assert.Equal(PathState.Verified, path.Status.State);
    }

    [Theory]
    [InlineData(0, PathState.Blocked, 0)]
    [InlineData(1400, PathState.LargePacketsBlocked, 1410)]
    [InlineData(1450, PathState.FragmentsBlocked, 1500)]
    public void Path_fails_and_recovers_only_after_consecutive_rounds(int maxBytes, PathState state, int lostBytes)
    {
        bool IsLost(OutgoingProbe probe) => probe.Message.Kind != ProbeKind.Control && probe.Bytes >= maxBytes;
        for (var burst = 0; burst < 3; burst++)
        {
            RunRounds(1);
            RunRounds(ProbedPath.ConfirmationRounds - 1, IsLost);
            Assert.Equal(PathState.Verified, path.Status.State);
        }

        RunRounds(2, IsLost);
        Assert.Equal(new PathStatus(state, lostBytes), path.Status);
        RunRounds(ProbedPath.ConfirmationRounds - 1);
        Assert.Equal(state, path.Status.State);
        RunRounds(1);
        Assert.Equal(PathState.Verified, path.Status.State);
    }

    [Theory]
    [InlineData(true, 20, PathState.Verified)]
    [InlineData(true, 40, PathState.NoResponse)]
    [InlineData(false, 1000, PathState.Verified)]
    public void Silence_fails_a_path_only_if_it_lasts_and_the_speaker_is_ready(
        bool isReady, int seconds, PathState expected)
    {
        path = CreatePath(PathState.Verified);
        path.Target = path.Target with { HasReadySpeaker = isReady };

        RunRounds(seconds, _ => true);

        Assert.Equal(expected, path.Status.State);
    }

    [Theory]
    [InlineData(true, 1450, PathState.Verified)]
    [InlineData(false, 1500, PathState.Verified)]
    [InlineData(false, 1450, PathState.DontFragmentSet)]
    public void Low_pod_MTU_matters_only_if_the_kernel_cannot_clear_the_DF_flag(
        bool canClear, ushort mtu, PathState expected)
    {
        bool IsLost(OutgoingProbe probe) => !canClear && probe.Message.Kind == ProbeKind.Fragmentable;
        RunRounds(1, IsLost);
        podMtu = mtu;

        RunRounds(1, IsLost);

        Assert.Equal(expected, path.Status.State);
    }

    [Fact]
    public void Control_probe_that_overtakes_the_others_changes_neither_the_status_nor_the_interval()
    {
        isControlProbeFastest = true;
        podMtu = 1450;

        RunRounds(2 * ProbedPath.ConfirmationRounds);

        Assert.Equal(PathState.Verified, path.Status.State);
        Assert.Equal(ProbedPath.GetInterval(plan.Peers.Count), path.NextRound - now);
    }

    [Fact]
    public void Fragmentable_probe_that_arrives_after_the_others_does_not_count_as_lost()
    {
        path = CreatePath(PathState.Verified);
        isFragmentableProbeSlowest = true;
        podMtu = 1450;

        RunRounds(2 * ProbedPath.ConfirmationRounds);

        Assert.Equal(PathState.Verified, path.Status.State);
    }

    [Fact]
    public void Loss_of_different_probes_in_consecutive_rounds_does_not_fail_a_path()
    {
        path = CreatePath(PathState.Verified);

        for (var i = 0; i < ProbedPath.ConfirmationRounds; i++)
        {
            RunRounds(1, probe => probe.Message.Kind == ProbeKind.Datagram);
            RunRounds(1, probe => probe.Message.Kind is ProbeKind.Small or ProbeKind.Segment);
        }

        Assert.Equal(PathState.Verified, path.Status.State);
    }

    [Fact]
    public void Acks_with_another_nonce_are_ignored()
    {
        var outbox = new Outbox<OutgoingProbe>();
        path.BeginRound(plan, 1, now, outbox);

        foreach (var probe in outbox.Items)
            path.OnAck(probe.Message.CreateAck(podMtu) with { Nonce = 2 }, podMtu, now);

        Assert.Equal(PathState.Pending, path.Status.State);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(100)]
    [InlineData(2000)]
    public void Carrier_receives_at_most_25_rounds_per_second_from_all_nodes(int nodeCount)
    {
        var peers = Enumerable.Range(0, nodeCount).Select(number => new IpAddress(IpFamily.IPv4, (uint)number));
        plan = plan with { Peers = peers.ToHashSet() };
        RunRounds(2);
        var start = now;

        RunRounds(10);

        Assert.InRange(nodeCount * 10 / (now - start).TotalSeconds, 1, 25);
    }

    [Theory]
    [InlineData("192.0.2.9")]
    [InlineData("2001:db8::9")]
    public void Frame_has_the_requested_size_and_is_rejected_when_truncated(string text)
    {
        var address = IpAddress.ParseOrThrow(text);
        var message = new ProbeMessage(ProbeKind.Segment, -5, address, address with { Value = address.Value + 1 });
        var frame = new byte[ProbeFrame.MaxLength];

        Assert.Equal(14 + 1411, ProbeFrame.Write(new OutgoingProbe(message, 1411), address, Keys, frame));

        var minLength = ProbeFrame.GetPayloadOffset(address.Family) + ProbeMessage.Length;
        Assert.True(ProbeFrame.TryRead(frame.AsSpan(0, minLength), address.Family, Keys, out var read));
        Assert.Equal(message, read);
        Assert.DoesNotContain(
            Enumerable.Range(0, minLength),
            length => ProbeFrame.TryRead(frame.AsSpan(0, length), address.Family, Keys, out _));
    }

    [Fact]
    public void Message_is_rejected_if_any_byte_was_changed()
    {
        var payload = new byte[ProbeMessage.Length];
        new ProbeMessage(ProbeKind.Segment, 7, Local, Carrier).CreateAck(podMtu).Write(payload, Keys);

        Assert.All(Enumerable.Range(0, payload.Length), index =>
        {
            byte[] forged = [.. payload];
            forged[index] ^= 1;
            Assert.False(ProbeMessage.TryRead(forged, IpFamily.IPv4, Keys, out _));
        });
    }

    [Fact]
    public void Message_is_accepted_with_any_current_key_and_with_no_other()
    {
        var payload = new byte[ProbeMessage.Length];
        new ProbeMessage(ProbeKind.Segment, 7, Local, Carrier).Write(payload, Keys);

        Assert.True(ProbeMessage.TryRead(payload, IpFamily.IPv4, new ProbeKeys([[2], [1]]), out _));
        Assert.False(ProbeMessage.TryRead(payload, IpFamily.IPv4, new ProbeKeys([[2]]), out _));
        Assert.False(ProbeMessage.TryRead(payload, IpFamily.IPv4, new ProbeKeys([]), out _));
    }

    private static ProbedPath CreatePath(PathState state) =>
        new(new ProbeTarget(Carrier, new PathStatus(state), 1410, 1500, 1500), Instant.Zero);

    private void RunRounds(int count, Func<OutgoingProbe, bool>? isLost = null)
    {
        for (var i = 0; i < count; i++)
        {
            var outbox = new Outbox<OutgoingProbe>();
            now = path.NextRound;
            path.BeginRound(plan, ++nonce, now, outbox);
            var delivered = outbox.Items.ToArray().Where(probe => isLost?.Invoke(probe) != true)
                .OrderByDescending(probe => isControlProbeFastest && probe.Message.Kind == ProbeKind.Control)
                .ThenBy(probe => isFragmentableProbeSlowest && probe.Message.Kind == ProbeKind.Fragmentable);
            foreach (var probe in delivered)
                path.OnAck(probe.Message.CreateAck(podMtu), ushort.MaxValue, now);
        }
    }
}
