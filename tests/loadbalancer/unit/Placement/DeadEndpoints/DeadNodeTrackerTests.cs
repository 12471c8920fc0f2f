using Clarion.Placement.DeadEndpoints;
using Clarion.Placement.Reasons;

namespace Clarion.Tests.Unit.Placement.DeadEndpoints;

public sealed class DeadNodeTrackerTests
{
    [Theory]
    [InlineData(2, 1, DeadEndpointReason.NodeReportedDead)]
    [InlineData(3, 1, DeadEndpointReason.TooFewReporters)]
    [InlineData(3, 2, DeadEndpointReason.NodeReportedDead)]
    [InlineData(50, 1, DeadEndpointReason.TooFewReporters)]
    [InlineData(50, 2, DeadEndpointReason.NodeReportedDead)]
    public void Two_reporters_are_required_where_the_cluster_has_them(
        int nodeCount, int reporterCount, DeadEndpointReason expected)
    {
        var incident = new Incident(nodeCount);
        incident.ReportDead(1, [.. Enumerable.Range(2, reporterCount)]);
        Assert.Equal(expected, incident.GetReason(1));
    }

    [Theory]
    [InlineData(3, 1, DeadEndpointReason.NodeReportedDead)]
    [InlineData(4, 2, DeadEndpointReason.TooManyDeadNodes)]
    [InlineData(5, 2, DeadEndpointReason.TooManyDeadNodes)]
    [InlineData(6, 2, DeadEndpointReason.NodeReportedDead)]
    [InlineData(9, 3, DeadEndpointReason.NodeReportedDead)]
    [InlineData(9, 4, DeadEndpointReason.TooManyDeadNodes)]
    public void More_than_one_node_and_more_than_a_third_of_the_nodes_is_too_many(
        int nodeCount, int deadCount, DeadEndpointReason expected)
    {
        var incident = new Incident(nodeCount);
        for (var node = 1; node <= deadCount; node++)
            incident.ReportDead(node, nodeCount - 1, nodeCount);
        Assert.Equal(Enumerable.Repeat(expected, deadCount), incident.Plan().Nodes.Select(node => node.Reason));
    }

    [Fact]
    public void Node_that_has_been_dead_for_a_long_time_counts_toward_the_limit()
    {
        var incident = new Incident(4);
        incident.ReportDead(1, 3, 4);
        incident.Wait(3600);
        incident.SetNotReady(1);
        incident.ReportDead(2, 3, 4);
        Assert.Equal(DeadEndpointReason.HandledByKubernetes, incident.GetReason(1));
        Assert.Equal(DeadEndpointReason.TooManyDeadNodes, incident.GetReason(2));
    }

    [Fact]
    public void Peer_without_evidence_is_not_dead()
    {
        var incident = new Incident(3);
        incident.Report(1, KernelLiveness.Unknown, 2, 3);
        incident.Wait(60);
        Assert.Empty(incident.Plan().Nodes);
    }

    [Fact]
    public void Death_counts_immediately_after_a_report_with_missed_probes()
    {
        var incident = new Incident(3);
        incident.Report(1, KernelLiveness.Unknown, 2, 3);
        incident.ReportDead(1, 2, 3);
        Assert.Equal(DeadEndpointReason.NodeReportedDead, incident.GetReason(1));
    }

    [Fact]
    public void Lease_renewal_ends_the_incident_until_the_node_was_reachable_again()
    {
        var incident = new Incident(3);
        incident.ReportDead(1, 2, 3);
        incident.Wait(5);
        incident.RenewLease(1);
        incident.Wait(60);
        Assert.Equal(DeadEndpointReason.NodeLeaseRenewed, incident.GetReason(1));

        incident.Report(1, KernelLiveness.Alive, 2, 3);
        Assert.Null(incident.GetReason(1));
        incident.ReportDead(1, 2, 3);
        Assert.Equal(DeadEndpointReason.NodeReportedDead, incident.GetReason(1));
    }

    [Fact]
    public void Renewal_that_was_in_flight_during_the_failure_only_delays_the_removal()
    {
        var incident = new Incident(3);
        incident.ReportDead(1, 2, 3);
        incident.Wait(0.1);
        incident.RenewLease(1);
        Assert.Equal(DeadEndpointReason.AwaitingNodeLease, incident.GetReason(1));
        incident.Wait(15);
        Assert.Equal(DeadEndpointReason.NodeReportedDead, incident.GetReason(1));
    }

    [Fact]
    public void Stale_report_from_an_earlier_incident_does_not_complete_the_quorum()
    {
        var incident = new Incident(3);
        incident.ReportDead(1, 2, 3);
        incident.Wait(30);
        // The speaker on n3 has stopped, so only n2 reports the recovery.
        incident.Report(1, KernelLiveness.Alive, 2);
        incident.RenewLease(1);
        Assert.Null(incident.GetReason(1));

        incident.ReportDead(1, 2);
        incident.Wait(60);
        Assert.NotEqual(DeadEndpointReason.NodeReportedDead, incident.GetReason(1));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Report_from_a_dead_node_does_not_complete_the_quorum(bool isNoticedByKubernetes)
    {
        var incident = new Incident(9);
        incident.ReportDead(1, 2, 3);
        if (isNoticedByKubernetes)
            incident.SetNotReady(2);
        else
            incident.ReportDead(2, 4, 5);
        Assert.Equal(DeadEndpointReason.TooFewReporters, incident.GetReason(1));
    }

    [Fact]
    public void Report_from_a_deleted_node_is_ignored()
    {
        var incident = new Incident(4);
        incident.ReportDead(1, 2, 3);
        incident.Nodes.Remove(Incident.GetNode(2));
        Assert.Equal(DeadEndpointReason.TooFewReporters, incident.GetReason(1));
    }

    [Theory]
    [InlineData(false, DeadEndpointReason.NodeReportedDead)]
    [InlineData(true, DeadEndpointReason.NodeLeaseRenewed)]
    public void Restarted_controller_waits_for_a_missed_renewal(bool isAlive, DeadEndpointReason expected)
    {
        var incident = new Incident(3);
        incident.ReportDead(1, 2, 3);
        incident.RestartController();
        incident.Wait(10.4);
        Assert.Equal(DeadEndpointReason.AwaitingNodeLease, incident.GetReason(1));
        if (isAlive)
            incident.RenewLease(1);
        incident.Wait(5);
        Assert.Equal(expected, incident.GetReason(1));
    }

    [Fact]
    public void Restarted_speakers_do_not_start_a_new_incident_for_a_node_behind_a_firewall()
    {
        var incident = new Incident(3);
        incident.ReportDead(1, 2, 3);
        incident.Wait(5);
        incident.RenewLease(1);
        incident.Report(1, KernelLiveness.Unknown, 2, 3);
        incident.ReportDead(1, 2, 3);
        Assert.Equal(DeadEndpointReason.AwaitingNodeLease, incident.GetReason(1));
    }

    [Fact]
    public void Outage_of_the_Lease_watch_is_not_a_missed_renewal()
    {
        var incident = new Incident(3);
        incident.ReportDead(1, 2, 3);
        incident.RestartController();
        incident.Wait(60);
        incident.Planner.Tracker.OnLeaseWatchFailed(incident.Now);
        Assert.Equal(DeadEndpointReason.AwaitingNodeLease, incident.GetReason(1));
    }

    [Theory]
    [InlineData(2, 1)]
    [InlineData(3, 1)]
    [InlineData(10, 2)]
    [InlineData(10, 5)]
    public void No_node_is_dead_while_both_sides_of_a_partition_renew_their_Leases_one_by_one(
        int nodeCount, int minorityCount)
    {
        var incident = new Incident(nodeCount);
        int[] minority = [.. Enumerable.Range(1, minorityCount)];
        int[] majority = [.. Enumerable.Range(1, nodeCount).Except(minority)];
        Array.ForEach(minority, node => incident.ReportDead(node, majority));
        Array.ForEach(majority, node => incident.ReportDead(node, minority));
        foreach (var node in majority.Concat(minority).Concat(majority))
        {
            Assert.DoesNotContain(
                incident.Plan().Nodes, decision => decision.Reason == DeadEndpointReason.NodeReportedDead);
            incident.Wait(10.0 / nodeCount);
            incident.RenewLease(node);
        }
    }

    [Fact]
    public void Node_that_stays_dead_after_a_mass_failure_is_removed()
    {
        var incident = new Incident(4);
        incident.ReportDead(1, 3, 4);
        incident.ReportDead(2, 3, 4);
        Assert.Equal(DeadEndpointReason.TooManyDeadNodes, incident.GetReason(1));
        incident.Wait(20);
        incident.Report(2, KernelLiveness.Alive, 3, 4);
        Assert.Equal(DeadEndpointReason.NodeReportedDead, incident.GetReason(1));
    }

    [Fact]
    public void Message_names_the_node_and_at_most_five_reporters()
    {
        var incident = new Incident(9);
        incident.ReportDead(1, 2, 3, 4, 5, 6, 7, 8);
        Assert.Equal(
            "Node n1 is reported dead by n2, n3, n4, n5, n6 and 2 more.", Assert.Single(incident.Plan().Nodes).Detail);
    }
}
