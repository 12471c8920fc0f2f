using Clarion.Api.Vocabulary;
using Clarion.Inspection.Sites;
using Clarion.Routing.Patterns;
using Clarion.Translation.Views;

namespace Clarion.Inspection.Logs;

/// <summary>
/// Selects the requests for a host. A line in ingress-nginx's format has no host, so it is selected by its upstream.
/// </summary>
/// <param name="Host">A hostname, a wildcard or <see cref="ServedRule.AnyHost"/>.</param>
internal sealed record SiteFilter(string Host)
{
    /// <summary>The names of the site's upstreams in ingress-nginx's format.</summary>
    public IReadOnlyList<string> Upstreams { get; private init; } = [];

    /// <summary>The other sites that have one of the <see cref="Upstreams"/>.</summary>
    public IReadOnlyList<string> SharingSites { get; private init; } = [];

    /// <summary>The sites that take precedence over a wildcard, and whose requests are not selected.</summary>
    public IReadOnlyList<string> ExcludedHosts { get; init; } = [];

    /// <summary>The routes and Ingresses of the site that have turned the log off for some of their rules.</summary>
    public IReadOnlyList<ObjectId> UnloggedRoutes { get; private init; } = [];

    /// <summary>A sentence that explains why the site's configuration is unknown, or null.</summary>
    public string? LookupError { get; private init; }

    /// <summary>Returns a copy with the site's configuration, which the gateway controller provides.</summary>
    public async Task<SiteFilter> LookUpAsync(ClusterSession session, CancellationToken cancellationToken)
    {
        var reader = new GatewayReader(session, cancellationToken);
        var view = await reader.AddServedAsync(await reader.ReadObjectsAsync(), ServedQuery.None);
        if (view.Served is { View: null, Error: { } error })
            return this with { LookupError = error };
        var allSites = Site.FindServed(view);
        var sites = allSites.Where(site => Covers(Host, site.Host)).ToList();
        if (sites.Count == 0 && Site.Find(view, Host) is { } wildcard)
            sites.Add(wildcard);
        return sites.Count == 0 && view.ReadErrors.Count == 0
            ? this with { LookupError = $"No Ingress or route has the host {Host}." }
            : AddSites(sites, allSites);
    }

    /// <summary>Returns a copy with the configuration of the sites that serve the host.</summary>
    public SiteFilter AddSites(IReadOnlyList<Site> sites, IReadOnlyList<Site> allSites)
    {
        var upstreams = sites.SelectMany(GetUpstreams).Distinct().Order(StringComparer.Ordinal).ToList();
        var sharing = allSites.Where(other => GetUpstreams(other).Any(upstreams.Contains)).Select(other => other.Host);
        var unlogged = sites.SelectMany(site => site.Rules).Where(rule => rule.IsUnlogged).Select(rule => rule.Route);
        return this with
        {
            Upstreams = upstreams,
            SharingSites = [.. sharing.Except(sites.Select(site => site.Host))],
            UnloggedRoutes = [.. unlogged.Distinct()],
        };
    }

    public bool Matches(LoggedRequest request)
    {
        if (request.HasNginxFormat)
            return request.Backend is { } upstream && Upstreams.Contains(upstream);
        var hostname = request.Hostname ?? "";
        return Covers(Host, hostname) && !ExcludedHosts.Any(excluded => Covers(excluded, hostname));
    }

    public static bool Covers(string pattern, string host) =>
        pattern == ServedRule.AnyHost || HostnameMatcher.Covers(pattern, host);

    private static IEnumerable<string> GetUpstreams(Site site) =>
        from rule in site.Rules
        from share in rule.Backends
        where share.Name?.ServicePort is not null
        select AccessLogNames.FormatUpstream(share.Name!, new char[share.Name!.Text.Length]).ToString();
}
