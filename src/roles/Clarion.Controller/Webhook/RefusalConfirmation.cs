using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Kubernetes.Client;
using Clarion.Model.Admission;
using Clarion.Model.Refusals;
using Clarion.Model.Tracking;

namespace Clarion.Controller.Webhook;

/// <summary>
/// Asks the API server before a write is refused: what is in the way may have been deleted a moment ago. One call at a
/// time.
/// </summary>
internal sealed class RefusalConfirmation(KubernetesClient client, string ownNamespace, TimeProvider time)
{
    /// <summary>Any pod can ask, and must not keep the API server busy. Beyond it the caches decide.</summary>
    private const int ConfirmationsPerSecond = 20;

    private Instant secondEnds;
    private int confirmations;

    /// <returns>What to decide by instead of the caches; null: their verdict stands.</returns>
    public async Task<ConfigurationInput?> ReadAgainAsync(
        ConfigurationInput cached,
        ProposedWrite write,
        ImmutableArray<Refusal> refusals,
        CancellationToken cancellationToken)
    {
        if (refusals.IsEmpty || !MayConfirm(Instant.Now(time)))
            return null;
        // The usual refusal takes one object, however many pools there are.
        if (refusals is [{ OverlappedPool: { } name } overlap] && overlap.Source == write.Source
            && cached.Pools.FirstOrDefault(pool => pool.Metadata.Name == name) is { } older
            && await IsCurrentAsync(older, cancellationToken))
            return null;
        return await RefreshAsync(cached, write, cancellationToken);
    }

    private bool MayConfirm(Instant now)
    {
        if (now >= secondEnds)
            (secondEnds, confirmations) = (now + TimeSpan.FromSeconds(1), 0);
        return ++confirmations <= ConfirmationsPerSecond;
    }

    private async Task<bool> IsCurrentAsync(IPAddressPool pool, CancellationToken cancellationToken) =>
        (await client.GetAsync(Kinds.IPAddressPool, pool.Metadata.Key, cancellationToken)).TryGet(out var stored, out _)
        && stored.Metadata.ResourceVersion == pool.Metadata.ResourceVersion;

    /// <summary>Reads again the kinds that can stand in the way of this one.</summary>
    private async Task<ConfigurationInput> RefreshAsync(
        ConfigurationInput cached, ProposedWrite write, CancellationToken cancellationToken) => write.Subject switch
        {
            IPAddressPool or BgpAdvertisement => cached with
            {
                Pools = await ListAsync(Kinds.IPAddressPool, cancellationToken),
                BgpAdvertisements = cached.BgpAdvertisements.IsEmpty
                    ? [] : await ListAsync(Kinds.BgpAdvertisement, cancellationToken),
            },
            BgpPeer or BfdProfile => cached with { BgpPeers = await ListAsync(Kinds.BgpPeer, cancellationToken) },
            Community => cached with { Communities = await ListAsync(Kinds.Community, cancellationToken) },
            _ => cached,
        };

    /// <summary>None when they cannot be read: what is not confirmed stands in nobody's way.</summary>
    private async Task<ImmutableArray<T>> ListAsync<T>(ObjectKind<T> kind, CancellationToken cancellationToken)
        where T : class, IObject =>
        (await client.ListAsync(kind, new(ownNamespace), cancellationToken)).TryGet(out var list, out _)
            ? [.. list.Items] : [];
}
