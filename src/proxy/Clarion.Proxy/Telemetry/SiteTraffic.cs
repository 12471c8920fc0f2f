using System.Collections.Frozen;
using Clarion.Api.Views;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Telemetry;

/// <summary>
/// Keeps the recent traffic of each site for the dashboard. A request only adds to counters, and <see cref="Sample"/>
/// turns them into a history. The sites come from the snapshot, so a client cannot add one. One loop calls
/// <see cref="Sample"/>, and the other members are thread-safe.
/// </summary>
internal sealed class SiteTraffic
{
    /// <summary>The limit on sites, and on stream routes. A site takes up to 8 KB.</summary>
    public const int MaxSites = 4_000;

    private volatile FrozenDictionary<string, SiteFigures> sites = FrozenDictionary<string, SiteFigures>.Empty;
    private volatile FrozenDictionary<string, LastSuccess> streamRoutes = FrozenDictionary<string, LastSuccess>.Empty;
    private IReadOnlyList<GatewayPort>? sampledPorts;

    /// <param name="site">The result of <see cref="SiteNames.Find"/>.</param>
    /// <returns>The measurements of the site, or null if it is not tracked.</returns>
    public SiteFigures? Find(string site) => sites.GetValueOrDefault(site);

    /// <summary>Returns the last connection of a stream route to an endpoint, or null if it is not tracked.</summary>
    public LastSuccess? FindStreamRoute(RouteId route) => streamRoutes.GetValueOrDefault(route.Text);

    /// <summary>Ends the current interval, and starts one for the sites of the given ports.</summary>
    public void Sample(IReadOnlyList<GatewayPort> ports)
    {
        foreach (var site in sites.Values)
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

        // At the limit, existing sites keep their history.
        sites = names.OrderByDescending(sites.ContainsKey).Take(MaxSites)
            .ToFrozenDictionary(name => name, name => sites.GetValueOrDefault(name) ?? new SiteFigures());
        streamRoutes = ports.SelectMany(port => port.AllListeners).SelectMany(listener => listener.Streams ?? [])
            .Select(rule => rule.Route.Text).Distinct().OrderByDescending(streamRoutes.ContainsKey).Take(MaxSites)
            .ToFrozenDictionary(name => name, name => streamRoutes.GetValueOrDefault(name) ?? new LastSuccess());
    }

    /// <summary>Returns the value of <see cref="ProxyFailuresView.SuccessAges"/>.</summary>
    public Dictionary<string, long> GetSuccessAges(TimeProvider time) => (
        from entry in sites.Select(site => KeyValuePair.Create(site.Key, site.Value.LastSuccess)).Concat(streamRoutes)
        let age = entry.Value.GetAge(time)
        where age is not null
        select KeyValuePair.Create(entry.Key, (long)age.Value.TotalMilliseconds)).ToDictionary();

    /// <summary>Returns the history of every tracked site.</summary>
    public List<SiteTrafficView> GetHistories() =>
        [.. sites.Select(site => new SiteTrafficView(site.Key, site.Value.Intervals, site.Value.FailedRequests))];

    /// <summary>Returns the value of <see cref="ProxyFailuresView.ConsecutiveFailures"/>.</summary>
    public Dictionary<string, int> GetConsecutiveFailures() => sites.Where(site => site.Value.HasRecentResult)
        .ToDictionary(site => site.Key, site => site.Value.ConsecutiveFailures);
}
