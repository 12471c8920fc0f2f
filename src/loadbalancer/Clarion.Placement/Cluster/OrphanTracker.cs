using Clarion.Model.Advertisements;
using Clarion.Model.Services;

namespace Clarion.Placement.Cluster;

/// <summary>Keeps Services announced across configuration changes.</summary>
/// <param name="getRules">Selects the protocol's advertisements from a snapshot.</param>
/// <remarks>
/// An orphan is a Service that no longer has an advertisement for the protocol. It stays announced for the grace
/// period, so recreating a pool or an advertisement moves no addresses. An announced Service also stays announced if
/// its advertisement is frozen, which means that the advertisement is invalid and has no known valid version.
/// </remarks>
internal sealed class OrphanTracker<TRule>(TimeSpan gracePeriod, Func<ClusterState, EffectiveRules<TRule>> getRules)
    where TRule : AdvertisementRule
{
    private readonly Dictionary<ServiceName, Instant> deadlines = [];

    /// <summary>When <see cref="Expire"/> is due, or null if there are no orphans.</summary>
    public Instant? NextDeadline { get; private set; }

    /// <summary>
    /// Handles the first complete snapshot. Every Service that already has an address is assumed to be announced.
    /// </summary>
    public EffectiveRules<TRule> Initialize(ClusterState cluster)
    {
        var rules = getRules(cluster);
        return rules.HasFrozenRules ? rules with { HeldServices = [.. cluster.Services.Keys] } : rules;
    }

    /// <summary>
    /// Handles a configuration change and returns the effective advertisements, including those kept for orphans.
    /// </summary>
    /// <param name="before">The previous snapshot.</param>
    /// <param name="after">The snapshot with the new configuration.</param>
    /// <param name="now">The current time.</param>
    public EffectiveRules<TRule> OnConfigurationChanged(ClusterState before, ClusterState after, Instant now)
    {
        var previous = getRules(before);
        var next = getRules(after);
        var previouslyAnnounced = before.Services.Values
            .Where(service => after.Services.ContainsKey(service.Name))
            .Select(service => (Service: service, Rules: previous.GetRules(service, before.FindPool(service))))
            .Where(entry => !entry.Rules.IsEmpty)
            .ToList();
        next = next with
        {
            HeldServices = next.HasFrozenRules
                ? next.HeldServices.Union(previouslyAnnounced.Select(entry => entry.Service.Name))
                : [],
            Orphans = next.Orphans.Clear(),
        };
        var orphans = previouslyAnnounced
            .Where(entry => after.Services[entry.Service.Name] is var service
                && next.GetRules(service, after.FindPool(service)).IsEmpty)
            .ToImmutableDictionary(entry => entry.Service.Name, entry => entry.Rules);
        foreach (var name in deadlines.Keys.Where(name => !orphans.ContainsKey(name)).ToList())
            deadlines.Remove(name);
        foreach (var name in orphans.Keys)
            deadlines.TryAdd(name, now + gracePeriod);
        UpdateNextDeadline();
        return next with { Orphans = orphans };
    }

    /// <summary>Returns the effective advertisements without the orphans whose grace period has ended.</summary>
    /// <param name="expired">Receives the names of the expired orphans.</param>
    public EffectiveRules<TRule> Expire(ClusterState cluster, Instant now, ISet<ServiceName> expired)
    {
        var rules = getRules(cluster);
        if (!(NextDeadline <= now))
            return rules;
        foreach (var name in deadlines.Where(deadline => deadline.Value <= now).Select(deadline => deadline.Key)
            .ToList())
            deadlines.Remove(name);
        UpdateNextDeadline();
        ServiceName[] expiredOrphans = [.. rules.Orphans.Keys.Where(name => !deadlines.ContainsKey(name))];
        expired.UnionWith(expiredOrphans);
        return rules with { Orphans = rules.Orphans.RemoveRange(expiredOrphans) };
    }

    private void UpdateNextDeadline() => NextDeadline = deadlines.Count == 0 ? null : deadlines.Values.Min();
}
