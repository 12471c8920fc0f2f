using Clarion.Api.Reports;
using Clarion.Health.Facts;
using Clarion.Health.General;
using Clarion.Placement.Reasons;

namespace Clarion.Commands.Decisions;

/// <summary>
/// The reason in a node table of <c>clarion explain</c>. The reports decide whether a node announces a Service. The
/// predicted placement only explains why a node is not expected to.
/// </summary>
/// <param name="Detail">A sentence that replaces the generic one of the catalog, or null.</param>
internal sealed record NodeRole(ReasonText Reason, string? Detail, Tone Tone)
{
    public static NodeRole ForLayer2(ServiceView service, ObservedNode node, NodeReason predicted) =>
        FindRole(service.Layer2Owners.Contains(node.Name.Value), node, predicted) ?? CreateProblem(
            HealthReason.AnnouncementMissing, "The node is the expected owner, but does not reply for the IP");

    /// <param name="peers">The BGPPeers that the Service's advertisements select.</param>
    public static NodeRole ForBgp(
        ServiceView service, ObservedNode node, NodeReason predicted, IReadOnlyCollection<string> peers)
    {
        var isAnnouncer = service.Health.Addresses.Any(address => address.BgpNodes.BinarySearch(node.Name) >= 0);
        if (FindRole(isAnnouncer, node, predicted) is { } role)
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

    /// <summary>Returns null if the node should announce the Service but its report shows that it does not.</summary>
    private static NodeRole? FindRole(bool isAnnouncer, ObservedNode node, NodeReason predicted)
    {
        if (isAnnouncer)
            return new NodeRole(NodeReasons.Catalog[NodeReason.Owner], null, Tone.Good);
        if (predicted != NodeReason.Owner)
            return new NodeRole(NodeReasons.Catalog[predicted], null, Tone.Plain);
        if (node.State == ReportState.NodeDead)
            return CreateProblem(HealthReason.NodeDead, "The other speakers report that the node is dead");
        if (node.Report is not null)
            return null;
        return new NodeRole(
            HealthReasons.Catalog[HealthReason.HealthDataMissing],
            "The node is expected to announce the Service, but has no current SpeakerReport", Tone.Warning);
    }

    private static NodeRole CreateProblem(HealthReason reason, string detail) =>
        new(HealthReasons.Catalog[reason], detail, Tone.Bad);
}
