using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Kubernetes.Client;
using Clarion.Model.Admission;
using Clarion.Model.Tracking;

namespace Clarion.Controller.Webhook;

/// <summary>
/// Checks with the API server before the webhook rejects a write, because the conflicting object may have been deleted
/// since it was cached. Calls must not overlap.
/// </summary>
internal sealed class RejectionVerifier(KubernetesClient client, string ownNamespace, TimeProvider time)
{
    /// <summary>
    /// The rate limit for checks. Any pod can call the webhook, so the limit protects the API server from overload.
    /// Above the limit, the cached verdict applies.
    /// </summary>
    private const int MaxChecksPerSecond = 20;

    private Instant windowEnd;
    private int checksInWindow;

    /// <summary>Reloads the objects that may have caused the validation errors.</summary>
    /// <returns>The input to validate again, or null if the cached verdict applies.</returns>
    public async Task<ConfigurationInput?> ReloadAsync(
        ConfigurationInput cached,
        ProposedWrite write,
        ImmutableArray<Diagnostic> errors,
        CancellationToken cancellationToken)
    {
        if (errors.IsEmpty || !TryAcquirePermit(Instant.Now(time)))
            return null;
        // The most common error is an overlap with one pool, which a single GET confirms regardless of the number of
        // pools.
        if (errors is [{ Related: { Kind: "IPAddressPool", Name: var name } } overlap]
            && overlap.Subject == write.Source
            && cached.Pools.FirstOrDefault(pool => pool.Metadata.Name == name) is { } overlappedPool
            && await IsCurrentAsync(overlappedPool, cancellationToken))
            return null;
        return await RefreshAsync(cached, write, cancellationToken);
    }

    private bool TryAcquirePermit(Instant now)
    {
        if (now >= windowEnd)
        {
            windowEnd = now + TimeSpan.FromSeconds(1);
            checksInWindow = 0;
        }

        checksInWindow++;
        return checksInWindow <= MaxChecksPerSecond;
    }

    private async Task<bool> IsCurrentAsync(IPAddressPool pool, CancellationToken cancellationToken) =>
        (await client.GetAsync(Kinds.IPAddressPool, pool.Metadata.Key, cancellationToken)).TryGet(out var stored, out _)
        && stored.Metadata.ResourceVersion == pool.Metadata.ResourceVersion;

    /// <summary>Relists the resources that can conflict with the written object.</summary>
    private async Task<ConfigurationInput> RefreshAsync(
        ConfigurationInput cached, ProposedWrite write, CancellationToken cancellationToken) => write.Subject switch
        {
            IPAddressPool or BgpAdvertisement =>
                cached with { Pools = await ListAsync(Kinds.IPAddressPool, cancellationToken) },
            BfdProfile => cached with { BgpPeers = await ListAsync(Kinds.BgpPeer, cancellationToken) },
            Community => cached with { Communities = await ListAsync(Kinds.Community, cancellationToken) },
            _ => cached,
        };

    /// <summary>
    /// Lists a resource. Returns an empty array on failure, so that an unconfirmed conflict does not block the write.
    /// </summary>
    private async Task<ImmutableArray<T>> ListAsync<T>(ObjectKind<T> kind, CancellationToken cancellationToken)
        where T : class, IObject =>
        (await client.ListAsync(kind, new ListQuery(ownNamespace), cancellationToken)).TryGet(out var list, out _)
            ? [.. list.Items] : [];
}
