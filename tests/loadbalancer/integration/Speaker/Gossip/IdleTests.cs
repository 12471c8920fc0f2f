namespace Clarion.Tests.Integration.Speaker.Gossip;

/// <summary>Tests the gossip loop in the steady state.</summary>
[NeedsTools]
public sealed class IdleTests
{
    [Fact]
    public void Pings_and_gossip_do_not_allocate_while_nothing_changes()
    {
        using var speakers = new LoopbackSpeakers(3);
        speakers.Start();
        speakers.Run(seconds: 5);
        var initialPingCount = speakers.Statistics[0].Pings.Values.Sum(pings => pings.SentCount);
        Assert.Equal(0, speakers.Run(seconds: 30));
        Assert.Equal(2 * 30 * 20, speakers.Statistics[0].Pings.Values.Sum(pings => pings.SentCount) - initialPingCount);
        Assert.Equal(0, speakers.Statistics[0].Pings.Values.Sum(pings => pings.TimeoutCount));
    }
}
