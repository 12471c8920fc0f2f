using System.Text.Json.Serialization.Metadata;
using Clarion.Api.Views;
using Clarion.Hosting.Http;
using Clarion.Kubernetes.Client;

namespace Clarion.Inspection;

/// <summary>A status request that is sent to speakers through the API server's pod proxy.</summary>
/// <param name="Path">The URL path on the speaker.</param>
/// <param name="Type">The JSON metadata of the response type.</param>
internal sealed record SpeakerQuery<TView>(string Path, JsonTypeInfo<TView> Type)
    where TView : SpeakerView
{
    /// <summary>The limit for concurrent requests. Thousands at once would all exceed their timeout.</summary>
    private const int MaxConcurrency = 200;

    private const int MaxListedFailures = 20;

    /// <summary>The timeout per request, so that an unreachable node does not hold up the command.</summary>
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Requests a token, and then sends one request to each speaker.</summary>
    /// <returns>The responses, sorted by node, and a message for each failed or truncated query.</returns>
    public async Task<(IReadOnlyList<TView> Responses, IReadOnlyList<string> Errors)> QueryAsync(
        ClusterSession session, IReadOnlyList<ComponentPod> pods, CancellationToken cancellationToken)
    {
        if (pods.Count == 0)
            return ([], []);
        session.Progress.Report("querying the speakers");
        var tokenResult = await ViewerToken.GetAsync(session, cancellationToken);
        if (!tokenResult.TryGet(out var token, out var error))
            return ([], [$"The speakers were not queried: {error.Message}"]);
        var results = new (ComponentPod Pod, TView? View, ApiError? Error)[pods.Count];
        await Parallel.ForAsync(
            0, pods.Count,
            new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrency, CancellationToken = cancellationToken },
            async (i, cancellation) => results[i] = await QueryPodAsync(session, pods[i], token, cancellation));
        var views = results.Select(result => result.View).OfType<TView>().ToList();
        var omissions = views.Where(view => view.OmittedCount > 0).Select(view =>
            $"The speaker on {view.Node} omitted {view.OmittedCount} addresses, interfaces or decisions");
        // A node may have two speakers during a rollout.
        var byNode = views.GroupBy(view => view.Node).OrderBy(node => node.Key, StringComparer.Ordinal);
        return ([.. byNode.Select(node => node.Last())], [.. DescribeFailures(results), .. omissions]);
    }

    private async Task<(ComponentPod Pod, TView? View, ApiError? Error)> QueryPodAsync(
        ClusterSession session, ComponentPod pod, string token, CancellationToken cancellationToken)
    {
        var headers = new Dictionary<string, string> { [TokenAuthorizer.ViewerTokenHeader] = token };
        var result = await session.WriteLatency.QuerySpeakerAsync(
            timeout => session.Client.GetFromPodAsync(
                (pod.Object.Metadata.Key, pod.StatusPort), Path, headers, Type, timeout, cancellationToken),
            QueryTimeout, cancellationToken);
        // Trust the API server's record of the pod's node rather than the name in the response.
        return result.TryGet(out var view, out var error)
            ? (pod, view with { Node = pod.Node! }, null) : (pod, null, error);
    }

    /// <summary>
    /// Describes the failed queries. A permission error affects all speakers, so it is reported once.
    /// </summary>
    private static IEnumerable<string> DescribeFailures((ComponentPod Pod, TView? View, ApiError? Error)[] results)
    {
        var failed = results.Where(result => result.Error is not null).ToList();
        if (failed.Find(result => result.Error!.Reason == ApiErrorReason.Forbidden) is { Error: { } forbidden })
        {
            return
            [
                $"The speakers were not queried: {forbidden.Message}. "
                    + "See https://clarion-lb.dev/operations/cli/ for the required Role and its security implications",
            ];
        }

        var listed = failed.Take(MaxListedFailures)
            .Select(result => $"The speaker on {result.Pod.Node} was not queried: {result.Error!.Message}");
        return failed.Count > MaxListedFailures
            ? listed.Append($"In total, {failed.Count} speakers were not queried")
            : listed;
    }
}
