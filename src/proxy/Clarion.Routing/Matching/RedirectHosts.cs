using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>
/// Checks the host of a provider's <c>redirectURL</c>. It receives the authorization codes of all sites, which an
/// application on the same host could read with a service worker.
/// </summary>
public static class RedirectHosts
{
    /// <summary>Returns why the proxies cannot serve the URL, followed by the fix, or null.</summary>
    /// <param name="policy">The NAMESPACE/NAME of the provider's TrafficPolicy.</param>
    /// <param name="tables">The tables of all ports.</param>
    public static string? FindProblem(IdentityProviderRule provider, string policy, IEnumerable<RouteTable> tables)
    {
        ArgumentNullException.ThrowIfNull(provider);
        if (provider.RedirectUrl is null)
            return null;
        var host = new Uri(provider.RedirectUrl).Host;
        var subject = $"The redirectURL of TrafficPolicy {policy} has the host {host}";
        var serving = tables.Where(table => table.FindListener(host) is { Streams: null }).ToList();
        if (!serving.Exists(table => table.CanReceiveHttps))
            return $"{subject}, which no HTTPS listener serves. Add one for it.";
        return serving.Select(table => table.FindApplication(host)).OfType<RouteId>().FirstOrDefault() is { } route
            ? $"{subject}, which also has the application of {route}. Use a host without a backend."
            : null;
    }
}
