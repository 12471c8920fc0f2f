using Clarion.Membership;

namespace Clarion.Tests.Simulation;

/// <summary>Verifies that gossip shows when a speaker cannot write its SpeakerReport.</summary>
public sealed class StaleReportTests
{
    [Fact]
    public void Peers_report_a_stale_report_until_the_speaker_writes_it_or_stops()
    {
        var cluster = new VirtualCluster(seed: 1, nodeCount: 3, addressCount: 6);
        cluster.Start();
        var node = cluster.Nodes[0];
        var observer = cluster.Nodes[1];
        foreach (var isStale in new[] { true, false, true })
        {
            node.Handle(new MembershipInput.ReportStalenessChanged(isStale));
            cluster.Run(2);
            Assert.Equal(isStale, observer.GetReachability(node).IsReportStale);
            Assert.False(node.GetReachability(observer).IsReportStale);
        }

        node.Kill();
        cluster.Run(5);
        Assert.False(observer.GetReachability(node).IsReportStale);
    }
}
