using Clarion.Kubernetes.Client;

namespace Clarion.Commands.Check;

/// <summary>
/// Stops the requests to speakers that do not respond, so that the time spent on timeouts does not grow with the number
/// of IPs. This class is thread-safe.
/// </summary>
internal sealed class UnreachableSpeakers
{
    /// <summary>The number of consecutive failures after which a speaker gets no further requests.</summary>
    public const int MaxFailuresPerSpeaker = 2;

    /// <summary>The number of failed speakers after which all are skipped, unless any speaker has responded.</summary>
    public const int MaxFailedSpeakers = 12;

    private readonly Lock stateLock = new();
    private readonly Dictionary<string, (int Count, string Message)> failuresByNode = [];
    private bool hasAnyResponded;

    /// <summary>Records the outcome of a request. The error is null if the request succeeded.</summary>
    public void Record(string node, ApiError? error)
    {
        lock (stateLock)
        {
            if (error is null)
            {
                hasAnyResponded = true;
                failuresByNode.Remove(node);
            }
            else if (error.IsTransient && error.Reason != ApiErrorReason.TooManyRequests)
            {
                failuresByNode[node] = (failuresByNode.GetValueOrDefault(node).Count + 1, error.Message);
            }
        }
    }

    /// <summary>Returns why no request should be sent to a node's speaker, or null if it should be sent.</summary>
    public string? FindSkipReason(string node)
    {
        lock (stateLock)
        {
            if (failuresByNode.GetValueOrDefault(node) is { Count: >= MaxFailuresPerSpeaker } failure)
                return failure.Message;
            return hasAnyResponded || failuresByNode.Count < MaxFailedSpeakers
                ? null
                : $"it was skipped, because {failuresByNode.Count} speakers did not respond through the API server";
        }
    }
}
