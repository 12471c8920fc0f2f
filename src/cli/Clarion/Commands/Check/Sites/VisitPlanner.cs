using Clarion.Inspection.Sites;
using Clarion.Translation.Views;

namespace Clarion.Commands.Check.Sites;

/// <summary>The first request of a visit.</summary>
/// <param name="Rule">The rule that is expected to match the request.</param>
internal sealed record VisitStart(ServedRule Rule, IpAddress Address, Uri Url);

/// <summary>Chooses the URLs and the IPs at which a site is visited.</summary>
/// <param name="argument">The hostname or URL on the command line, or null for an Ingress or a route.</param>
internal sealed class VisitPlanner(ClusterSnapshot snapshot, GatewayView view, SiteArgument? argument)
{
    /// <summary>The limit for the rules of one site that are visited in addition, because they have a login.</summary>
    private const int MaxLoginRules = 8;

    /// <summary>Returns a name that matches the site, or null if any name does.</summary>
    public string? GetHostname(Site site) => (argument?.Host ?? site.Host) switch
    {
        ServedRule.AnyHost => null,
        var host => host.Replace("*", "clarion-check", StringComparison.Ordinal),
    };

    /// <summary>Returns the shortest path on each port, and one path of each route that has a login.</summary>
    public IEnumerable<VisitStart> Plan(Site site, TrafficPath path)
    {
        var rules = site.Rules.Where(rule => argument?.Scheme != "http" || rule.Protocol == ServedProtocol.Http)
            .OrderBy(rule => (rule.IsConditional, rule.Path?.Length)).ToList();
        var logins = rules.Where(rule => !rule.IsConditional
            && (rule.AuthBackends is not null || view.Served.HasSignIn(rule)
                || VisitEvaluator.FindProtectedTwin(site, rule) is not null));
        var starts = rules.DistinctBy(rule => (rule.Owner, rule.Port))
            .Union(logins.DistinctBy(rule => (rule.Owner, rule.Port, rule.Route)).Take(MaxLoginRules));
        var otherAddresses = path.ResolvedAddresses.Except(site.GetAddresses(view))
            .Where(address => address.IsPrivate || !snapshot.FindOwner(address).IsEmpty).Take(1).ToList();
        return from rule in starts
               from address in IpAddress.ParseDistinct(view.GetAddresses(rule.Owner)).Concat(otherAddresses)
               let url = CreateUrl(site, rule, address)
               where url is not null
               select new VisitStart(rule, address, url);
    }

    private Uri? CreateUrl(Site site, ServedRule rule, IpAddress address)
    {
        var scheme = rule.Protocol == ServedProtocol.Http ? "http" : "https";
        var host = GetHostname(site) ?? (address.Family == IpFamily.IPv4 ? $"{address}" : $"[{address}]");
        // The owner of a route chooses its path and its DNS record, so a node or a LAN host gets only a request for /.
        // A Service's IP is trusted, because the owner of a route cannot write the status that names it.
        var isService = site.GetAddresses(view).Contains(address)
            || snapshot.FindOwner(address).Kind == "Service";
        var text = $"{scheme}://{host}:{rule.Port}{argument?.Path ?? (isService ? rule.Path : "/")}";
        return Uri.TryCreate(text, UriKind.Absolute, out var url) ? url : null;
    }
}
