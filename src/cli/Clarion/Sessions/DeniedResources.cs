using System.Collections.Concurrent;
using Clarion.Kubernetes.Client;

namespace Clarion.Sessions;

/// <summary>
/// Collects the resources that a command was not allowed to list. In a pod, the CLI has the permissions of that pod
/// instead of the user's, which is easy to overlook. This class is thread-safe.
/// </summary>
internal sealed class DeniedResources
{
    private readonly ConcurrentDictionary<string, string> groupsByDeniedKind = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, string> groupsByListedKind = new(StringComparer.Ordinal);

    /// <param name="error">The error of the list request, or null if it succeeded.</param>
    public void Record(string kind, string group, ApiError? error)
    {
        if (error is null)
            groupsByListedKind[kind] = group;
        else if (error.Reason == ApiErrorReason.Forbidden)
            groupsByDeniedKind[kind] = group;
    }

    /// <summary>Returns a note about the installed resources that were denied, or null if there are none.</summary>
    public async Task<string?> DescribeForPodAsync(KubernetesClient client, CancellationToken cancellationToken)
    {
        var kinds = new List<string>();
        foreach (var group in groupsByDeniedKind.GroupBy(entry => entry.Value, entry => entry.Key))
        {
            if (group.Key.Length == 0 || await client.Raw.IsGroupServedAsync(group.Key, cancellationToken))
                kinds.AddRange(group);
        }

        if (kinds.Count == 0)
            return null;
        var byIsPartial = kinds.Order(StringComparer.Ordinal).ToLookup(groupsByListedKind.ContainsKey);
        var note = "This result is incomplete, because the CLI has only the permissions of this pod.";
        if (byIsPartial.Contains(false))
            note += $" It cannot see these resources or their problems: {string.Join(", ", byIsPartial[false])}.";
        if (byIsPartial.Contains(true))
            note += $" It sees these only in some namespaces: {string.Join(", ", byIsPartial[true])}.";
        return $"{note} Run the CLI with your own kubeconfig: https://clarion-lb.dev/operations/cli/";
    }
}
