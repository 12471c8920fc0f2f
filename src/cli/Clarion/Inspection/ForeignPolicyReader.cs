using Clarion.Api.Policies;
using Clarion.Kubernetes.Client;
using Clarion.Translation.Inputs;

namespace Clarion.Inspection;

/// <summary>Lists the policies of other products that the gateway controller watches.</summary>
internal static class ForeignPolicyReader
{
    /// <param name="reportError">Receives each error, possibly from several threads.</param>
    public static async Task<List<(ForeignPolicyKind Kind, ForeignPolicy Policy)>> ReadAsync(
        ClusterSession session, Action<string> reportError, CancellationToken cancellationToken)
    {
        var lists = await Task.WhenAll(ForeignPolicyKind.All.Select(ListAsync));
        return [.. lists.SelectMany(list => list)];

        async Task<IEnumerable<(ForeignPolicyKind Kind, ForeignPolicy Policy)>> ListAsync(ForeignPolicyKind kind)
        {
            foreach (var version in kind.Resource.Versions)
            {
                var resource = kind.Resource with { Version = version };
                var result = await session.ListAsync(resource, new ListQuery(), cancellationToken);
                if (result.TryGet(out var list, out var error))
                    return list.Items.Select(policy => (kind, policy));
                if (error.Reason == ApiErrorReason.KindNotServed)
                    continue;

                // A user without the permission gets this error even if the CRD does not exist. The conditions that
                // the gateway controller has written report the policies in that case.
                if (error.Reason != ApiErrorReason.Forbidden)
                    reportError(error.Message);
                break;
            }

            return [];
        }
    }
}
