using Clarion.Api.Views;

namespace Clarion.Inspection;

/// <summary>The layer 2 status that the reachable speakers returned.</summary>
/// <param name="Responses">The responses, sorted by node.</param>
/// <param name="Errors">A message for each failed or truncated query.</param>
internal sealed record Layer2QueryResult(IReadOnlyList<Layer2View> Responses, params IReadOnlyList<string> Errors)
{
    private static readonly SpeakerQuery<Layer2View> Query = new(Layer2View.Path, ViewJson.Default.Layer2View);

    /// <summary>Queries the speakers on all nodes.</summary>
    public static Task<Layer2QueryResult> QueryAllAsync(
        ClusterSession session, DryRun dryRun, CancellationToken cancellationToken) =>
        QueryAsync(session, dryRun.Speakers, cancellationToken);

    public static async Task<Layer2QueryResult> QueryAsync(
        ClusterSession session, IReadOnlyList<ComponentPod> pods, CancellationToken cancellationToken)
    {
        var (responses, errors) = await Query.QueryAsync(session, pods, cancellationToken);
        return new Layer2QueryResult(responses, errors);
    }
}
