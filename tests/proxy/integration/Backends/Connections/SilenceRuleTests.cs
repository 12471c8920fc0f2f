using Clarion.Proxy.Backends.Connections;

namespace Clarion.Tests.Integration.Proxy.Backends.Connections;

/// <summary>Tests the thresholds for silence without waiting for the kernel's timers.</summary>
public sealed class SilenceRuleTests
{
    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void Stall_of_the_proxy_is_not_silence(bool isRemoved, bool isStream)
    {
        // After an hour without any packet, the kernel has only just sent its first probe or retransmission.
        Assert.False(SilenceRule.IsSilent(Probed(3_600_000, 1), isRemoved, isStream));
        Assert.False(SilenceRule.IsSilent(Retransmitted(3_600_000, 1), isRemoved, isStream));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Removed_endpoint_is_silent_after_one_second_but_a_ready_one_is_not(bool isStream)
    {
        UnansweredPackets[] states =
            [Probed(1_000, 3), Retransmitted(1_000, 2), Probed(1_000, 2) with { IsBackingOff = true }];
        Assert.All(states, state => Assert.True(SilenceRule.IsSilent(state, isRemoved: true, isStream)));
        Assert.All(states, state => Assert.False(SilenceRule.IsSilent(state, isRemoved: false, isStream)));
    }

    [Fact]
    public void Idle_stream_tolerates_two_minutes_but_a_request_does_not()
    {
        Assert.True(SilenceRule.IsSilent(Probed(6_000, 4), isRemoved: false, isStream: false));
        Assert.False(SilenceRule.IsSilent(Probed(119_000, 116), isRemoved: false, isStream: true));
        Assert.True(SilenceRule.IsSilent(Probed(120_000, 117), isRemoved: false, isStream: true));
    }

    [Fact]
    public void Data_that_a_stream_sends_during_an_outage_gets_its_own_retransmissions()
    {
        var state = Retransmitted(20_000, 3) with { Probes = 15 };
        Assert.False(SilenceRule.IsSilent(state, isRemoved: false, isStream: true));
        Assert.True(SilenceRule.IsSilent(state with { Retransmissions = 4 }, isRemoved: false, isStream: true));
    }

    private static UnansweredPackets Probed(uint silenceMillis, int probes) =>
        new(silenceMillis, Retransmissions: 0, probes, HasDataInFlight: false, IsBackingOff: false);

    private static UnansweredPackets Retransmitted(uint silenceMillis, int retransmissions) =>
        new(silenceMillis, retransmissions, Probes: 0, HasDataInFlight: true, IsBackingOff: true);
}
