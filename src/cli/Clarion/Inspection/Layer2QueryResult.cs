using Clarion.Api.Views;
using Clarion.Health;
using Clarion.Placement.Reasons;

namespace Clarion.Inspection;

/// <summary>The layer 2 status that the reachable speakers returned.</summary>
/// <param name="Responses">The responses, sorted by node.</param>
/// <param name="Errors">A message for each failed or truncated query.</param>
internal sealed record Layer2QueryResult(IReadOnlyList<Layer2View> Responses, params IReadOnlyList<string> Errors)
{
    private static readonly SpeakerQuery<Layer2View> Query = new(Layer2View.Path, ViewJson.Default.Layer2View);

    /// <summary>The latest reason for which each node has chosen itself as the owner of a Service.</summary>
    private Dictionary<(string Service, string Node), string> Reasons => field ??= (
        from view in Responses
        from decision in view.Decisions
        where decision.Owner == view.Node && decision.Reason != nameof(PlacementReason.Claimed)
        group decision by (decision.Service, view.Node))
        .ToDictionary(group => group.Key, group => group.MaxBy(decision => decision.Time)!.Reason);

    /// <summary>Returns why a Service with an IP has its owner, or the problem that leaves it without one.</summary>
    public (ReasonText Reason, bool IsProblem) GetReason(ServiceView service)
    {
        // The owner of a shared IP does not serve a Service that is down.
        var lacksOwner = service.Layer2Owners.Count == 0 || service.Health.State == HealthState.Down;
        if (lacksOwner && service.Health is { State: not HealthState.Announced, Findings: [var cause, ..] })
            return (cause.Diagnostic.Reason, true);

        var catalog = PlacementReasons.Catalog;
        if (service.Layer2Owners is not [var owner, ..])
            return (catalog[PlacementReason.AnnouncedByBgp], false);
        var code = Reasons.GetValueOrDefault((service.Name.ToString(), owner));
        return (catalog.All.FirstOrDefault(reason => reason.Code == code) ?? catalog[PlacementReason.Claimed], false);
    }

    /// <summary>Queries the speakers on all nodes.</summary>
    public static Task<Layer2QueryResult> QueryAllAsync(
        ClusterSession session, ClusterView cluster, CancellationToken cancellationToken) =>
        QueryAsync(session, cluster.Speakers, cancellationToken);

    public static async Task<Layer2QueryResult> QueryAsync(
        ClusterSession session, IReadOnlyList<ComponentPod> pods, CancellationToken cancellationToken)
    {
        var (responses, errors) = await Query.QueryAsync(session, pods, cancellationToken);
        return new Layer2QueryResult(responses, errors);
    }
}
