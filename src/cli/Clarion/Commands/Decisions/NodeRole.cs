using Clarion.Api.Reports;
using Clarion.Health;
using Clarion.Health.Facts;
using Clarion.Health.General;
using Clarion.Placement.Reasons;

namespace Clarion.Commands.Decisions;

/// <summary>
/// The reason in a node table of <c>clarion explain</c>. The reports decide whether a node announces a Service. The
/// objects only explain why a node is not eligible.
/// </summary>
/// <param name="Detail">A sentence that replaces the generic one of the catalog, or null.</param>
internal sealed record NodeRole(ReasonText Reason, string? Detail, Tone Tone)
{
    public static NodeRole ForLayer2(ServiceView service, ObservedNode node, NodeReason eligibility)
    {
        // While no node replies, each eligible node could be the one that fails to.
        var hasNoOwner = service is { Layer2Owners.Count: 0, Health.State: not HealthState.Unknown };
        if (hasNoOwner && eligibility == NodeReason.Successor)
            eligibility = NodeReason.Owner;
        return FindRole(service.Layer2Owners.Contains(node.Name.Value), node, eligibility) ?? CreateProblem(
            HealthReason.AnnouncementMissing, "The node is eligible, but no node replies for the IP");
    }

    /// <param name="peers">The BGPPeers that the Service's advertisements select.</param>
    public static NodeRole ForBgp(
        ServiceView service, ObservedNode node, NodeReason eligibility, IReadOnlyCollection<string> peers)
    {
        var isAnnouncer = service.Health.Addresses.Any(address => address.BgpNodes.BinarySearch(node.Name) >= 0);
        if (FindRole(isAnnouncer, node, eligibility) is { } role)
            return role;
        var sessions = node.Report!.Bgp.Sessions.Where(session => peers.Contains(session.Peer)).ToList();
        return sessions.Count > 0 && sessions.TrueForAll(session => session.State == BgpSessionReport.Down)
            ? CreateProblem(
                HealthReason.SessionDown, $"The session with BGPPeer {sessions[0].Peer} is down: {sessions[0].Error}")
            : CreateProblem(HealthReason.RouteNotSent, "The node is eligible, but has not sent a route for the IP");
    }

    public Cell CreateCodeCell() => ((Cell)Reason.Code).WithTone(Tone);

    public Cell CreateExplanationCell(ClusterSnapshot snapshot) => DecisionSections.CreateExplanationCell(
        snapshot.WithNamespace(Reason), Detail,
        isSuccess: Reason.Code is nameof(NodeReason.Owner) or nameof(NodeReason.Successor));

    /// <summary>Returns null if the node is eligible, but its report shows no announcement.</summary>
    private static NodeRole? FindRole(bool isAnnouncer, ObservedNode node, NodeReason eligibility)
    {
        if (isAnnouncer)
            return new NodeRole(NodeReasons.Catalog[NodeReason.Owner], null, Tone.Good);
        if (node.State == ReportState.NodeDead)
            return CreateProblem(HealthReason.NodeDead, "The other speakers report that the node is dead");
        if (eligibility != NodeReason.Owner)
            return new NodeRole(NodeReasons.Catalog[eligibility], null, Tone.Plain);
        if (node.Report is not null)
            return null;
        return new NodeRole(
            HealthReasons.Catalog[HealthReason.HealthDataMissing],
            "The node is eligible, but has no current SpeakerReport", Tone.Warning);
    }

    private static NodeRole CreateProblem(HealthReason reason, string detail) =>
        new(HealthReasons.Catalog[reason], detail, Tone.Bad);
}
