using System.Collections.Concurrent;
using System.Collections.Frozen;
using Clarion.Api.Views;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Telemetry;

/// <summary>
/// Keeps the recent traffic of each site for the CLI. A request only adds to counters, and <see cref="Sample"/>
/// turns them into a history. The sites come from the snapshot, so a client cannot add one. One loop calls
/// <see cref="Sample"/>, and the other members are thread-safe.
/// </summary>
internal sealed class SiteTraffic(TimeProvider time)
{
    /// <summary>The limit on sites, and on stream routes. A site takes up to 8 KB, and each backend 0.5 KB.</summary>
    public const int MaxSites = 4_000;

    private readonly Lock gate = new();
    private readonly ConcurrentDictionary<string, SiteFigures> sites = new(StringComparer.Ordinal);
    private volatile FrozenDictionary<string, LastSuccess> streamRoutes = FrozenDictionary<string, LastSuccess>.Empty;
    private IReadOnlyList<GatewayPort>? sampledPorts;
    private volatile int siteCount;

    /// <param name="site">The result of <see cref="SiteNames.Find"/>.</param>
    /// <returns>The measurements of the site, or null if it is not tracked.</returns>
    public SiteFigures? Find(string site) => sites.GetValueOrDefault(site);

    /// <summary>Also tracks a site that is newer than the last <see cref="Sample"/>, if there is room.</summary>
    /// <param name="site">The result of <see cref="SiteNames.Find"/> for a rule.</param>
    public SiteFigures? FindOrAdd(string site)
    {
        if (sites.TryGetValue(site, out var figures) || siteCount == MaxSites)
            return figures;
        lock (gate)
        {
            if (siteCount < MaxSites && sites.TryAdd(site, new SiteFigures(time)))
                siteCount++;
            return Find(site);
        }
    }

    /// <summary>Returns the last connection of a stream route to an endpoint, or null if it is not tracked.</summary>
    public LastSuccess? FindStreamRoute(RouteId route) => streamRoutes.GetValueOrDefault(route.Text);

    /// <summary>Ends the current interval, and starts one for the sites of the given ports.</summary>
    public void Sample(IReadOnlyList<GatewayPort> ports)
    {
        foreach (var (_, site) in sites)
            site.Sample();
        if (ReferenceEquals(ports, sampledPorts))
            return;
        sampledPorts = ports;
        var names = (
            from port in ports
            from listener in port.AllListeners
            from rule in listener.Rules
            from name in SiteNames.FindAll(listener, rule.Hostnames)
            select name).ToHashSet();

        lock (gate)
            siteCount -= sites.Keys.Except(names).Count(name => sites.TryRemove(name, out _));
        foreach (var name in names)
            FindOrAdd(name);
        streamRoutes = ports.SelectMany(port => port.AllListeners).SelectMany(listener => listener.Streams ?? [])
            .Select(rule => rule.Route.Text).Distinct().OrderByDescending(streamRoutes.ContainsKey).Take(MaxSites)
            .ToFrozenDictionary(name => name, name => streamRoutes.GetValueOrDefault(name) ?? new LastSuccess());
    }

    /// <summary>Returns the value of <see cref="ProxyFailuresView.SuccessAges"/>.</summary>
    public Dictionary<string, long> GetSuccessAges() => (
        from entry in sites.Select(site => KeyValuePair.Create(site.Key, site.Value.LastSuccess)).Concat(streamRoutes)
        let age = entry.Value.GetAge(time)
        where age is not null
        select KeyValuePair.Create(entry.Key, (long)age.Value.TotalMilliseconds)).ToDictionary();

    /// <summary>Returns the history of one site or, for an empty name, of every tracked site.</summary>
    public List<SiteTrafficView> GetHistories(string name = "") =>
        [.. sites.Where(site => name.Length == 0 || site.Key == name).Select(site => site.Value.Describe(site.Key))];

    public List<SiteTrafficView> GetHistoriesWithFailingBackends() =>
        [.. sites.Where(site => site.Value.HasFailingBackend).Select(site => site.Value.Describe(site.Key))];

    /// <summary>Returns the value of <see cref="ProxyFailuresView.ConsecutiveFailures"/>.</summary>
    public Dictionary<string, int> GetConsecutiveFailures() => sites.Where(site => site.Value.HasRecentResult)
        .ToDictionary(site => site.Key, site => site.Value.ConsecutiveFailures);
}
