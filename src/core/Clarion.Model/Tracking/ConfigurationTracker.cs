using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Model.Advertisements;
using Clarion.Model.Legacy;
using Clarion.Model.Pools;
using Clarion.Model.Refusals;

namespace Clarion.Model.Tracking;

/// <summary>
/// Turns the objects of the namespace into what is in force. Controller and speakers each own one, so that both come
/// to the same. A wrong object is refused alone and its last good version stays in force; without one it is frozen.
/// </summary>
public sealed class ConfigurationTracker
{
    private readonly ObjectTracker<IPAddressPool, AddressPool> pools = new(
        PoolParser.Parse,
        pool => JsonSerializer.SerializeToUtf8Bytes(pool.Spec, ApiJson.Default.IPAddressPoolSpec));

    private readonly ObjectTracker<L2Advertisement, L2Rule> rules = new(
        L2RuleParser.Parse,
        rule => JsonSerializer.SerializeToUtf8Bytes(rule.Spec, ApiJson.Default.L2AdvertisementSpec));

    private readonly BgpTracker bgp = new();
    private readonly LegacyTracker legacy = new();
    private Configuration read = Configuration.Empty;
    private Configuration current = Configuration.Empty;
    private string? legacyLoses;
    private bool isStale = true;

    /// <summary>Takes over the present objects. Returns the same instance when nothing changed.</summary>
    public Configuration Update(ConfigurationInput input)
    {
        var isChanged = pools.Update(input.Pools)
            | rules.Update(input.L2Advertisements)
            | bgp.Update(new(input.BgpPeers, input.BgpAdvertisements, input.Communities, input.BfdProfiles))
            | legacy.Update(input.Legacy);
        var newWinner = NameWinner(input);
        isStale |= isChanged || newWinner != legacyLoses;
        legacyLoses = newWinner;
        var legacyInForce = newWinner is null ? legacy.Name : null;
        if (isStale)
            read = legacyInForce is not null ? legacy.Read() : ReadObjects();

        var hosts = HostsInPools.Of(read, input.HostAddresses);
        if (isStale || !hosts.AsSpan().SequenceEqual(current.HostAddresses.AsSpan()))
            current = HostsInPools.Withhold(read, hosts, legacyInForce);
        // Only now: after a failure, what was there before must not pass for the present.
        isStale = false;
        return current;
    }

    private Configuration ReadObjects()
    {
        legacy.Forget();
        var selection = new PoolSelection();
        foreach (var pool in pools.ByAge)
        {
            var source = new ConfigurationSource("IPAddressPool", pool.Current.Metadata.Name);
            pool.LastGood =
                selection.Admit(pool.Parsed, pool.LastGood, source, "spec.addresses") ?? pool.LastGood;
        }

        var refusals = selection.Refusals;
        var inForce = ImmutableArray.CreateBuilder<L2Rule>();
        foreach (var rule in rules.ByAge)
            inForce.Add(rule.Apply(refusals) ?? rule.Parsed.Value with { IsFrozen = true });

        inForce.Sort((left, right) => string.CompareOrdinal(left.Name, right.Name));
        return bgp.ReadInto(new()
        {
            Pools = [.. selection.Admitted.OrderBy(pool => pool.Name)],
            FrozenPools = [.. selection.Frozen.OrderBy(pool => pool.Name)],
            L2Rules = inForce.ToImmutable(),
            Refusals = [.. refusals],
            Warnings =
            [
                .. pools.ByAge.SelectMany(pool => pool.Parsed.Warnings),
                .. IgnoredLegacy(),
            ],
        });
    }

    private ImmutableArray<Refusal> IgnoredLegacy() => legacy.Name is not { } name || legacyLoses is not { } winner
        ? []
        :
        [
            new(new("ConfigMap", name), $"data.{LegacyDocument.DataKey}", RefusalReason.LegacyIgnored,
                $"ConfigMap '{name}' is ignored because {winner} exists; delete one or the other"),
        ];

    /// <summary>
    /// The object that turns the legacy ConfigMap off; null when there is none. It stays the same one while it is
    /// there, so that the warning does.
    /// </summary>
    private string? NameWinner(ConfigurationInput input)
    {
        var winners = Sources("IPAddressPool", input.Pools)
            .Concat(Sources("L2Advertisement", input.L2Advertisements))
            .Concat(Sources("BGPAdvertisement", input.BgpAdvertisements))
            .Concat(Sources("BGPPeer", input.BgpPeers))
            .Select(source => $"{source.Kind} '{source.Name}'")
            .ToList();
        return winners.Find(winner => winner == legacyLoses) ?? winners.FirstOrDefault();
    }

    private static IEnumerable<ConfigurationSource> Sources<T>(string kind, ImmutableArray<T> objects)
        where T : IObject =>
        objects.Select(item => new ConfigurationSource(kind, item.Metadata.Name))
            .OrderBy(source => source.Name, StringComparer.Ordinal);
}
