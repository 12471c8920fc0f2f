using Clarion.Api.Core;

namespace Clarion.Inspection.Logs;

/// <summary>Merges the existing requests in the logs of several proxies, and keeps one request per proxy.</summary>
internal static class MergedLog
{
    public const string UnlistedPodsMessage = "Cannot list the proxy pods. Check that the API server responds, "
        + "and the permissions in https://clarion-lb.dev/operations/cli/#proxy-queries.";

    /// <summary>Lists the proxies that have a log.</summary>
    /// <returns>The pods, or null if they cannot be listed.</returns>
    public static async Task<List<ComponentPod>?> ListProxiesAsync(
        ClusterSession session, CancellationToken cancellationToken)
    {
        var pods = await GatewayNamespace.ListPodsAsync(session, cancellationToken);
        return pods?.Where(HasStarted).Select(pod => new ComponentPod(pod))
            .Where(pod => pod.Component == "gateway-proxy").OrderBy(pod => pod.Name, StringComparer.Ordinal).ToList();
    }

    /// <summary>Passes the requests to a callback, the oldest first.</summary>
    public static async Task ReadAsync(
        IEnumerable<ProxyLog> logs, Action<LoggedRequest> onRequest, CancellationToken cancellationToken)
    {
        var readers = logs.Select(log => log.ReadAsync(follows: false, cancellationToken))
            .Select(requests => requests.GetAsyncEnumerator(cancellationToken)).ToList();
        try
        {
            // The logs open concurrently, so that unreachable nodes share one timeout.
            var hasRequests = await Task.WhenAll(readers.Select(reader => reader.MoveNextAsync().AsTask()));
            var queue = new PriorityQueue<int, (DateTimeOffset Time, int Index)>(
                from index in Enumerable.Range(0, readers.Count)
                where hasRequests[index]
                select (index, (readers[index].Current.Time, index)));
            while (queue.TryDequeue(out var index, out _))
            {
                onRequest(readers[index].Current);
                if (await readers[index].MoveNextAsync())
                    queue.Enqueue(index, (readers[index].Current.Time, index));
            }
        }
        finally
        {
            foreach (var reader in readers)
                await reader.DisposeAsync();
        }
    }

    /// <summary>The kubelet has no log for a pod that is still pending or that it has evicted.</summary>
    private static bool HasStarted(Pod pod) => pod.Status.Phase is not ("Pending" or "Failed" or "Succeeded");
}
