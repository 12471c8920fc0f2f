using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Routing.Patterns;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;
using Clarion.Translation.Views;

namespace Clarion.Inspection.Sites;

/// <summary>A configured hostname, with the rules that the proxies serve for it.</summary>
/// <param name="Host">The hostname, which is exact, a wildcard or <see cref="ServedRule.AnyHost"/>.</param>
/// <param name="Rules">The rules on all ports. The list is empty if the host is configured but not served.</param>
/// <param name="Routes">The routes and Ingresses that have a rule for the host, or that should have one.</param>
internal sealed record Site(
    string Host,
    IReadOnlyList<ServedRule> Rules,
    IReadOnlyList<(ObjectId Id, IObject Object)> Routes,
    ServedState Served)
{
    /// <summary>The route or Ingress on the command line, or the default if the user has named none.</summary>
    public ObjectId NamedRoute { get; init; }

    /// <summary>The namespaces of the routes and Ingresses, sorted.</summary>
    public IReadOnlyList<string> Namespaces =>
        [.. Routes.Select(route => route.Id.Namespace).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>The rules that do more than redirect or respond, or all if none leads to an application.</summary>
    public IReadOnlyList<ServedRule> MainRules
    {
        get
        {
            var rules = Rules.Where(rule => rule.Action is not (RuleAction.Redirect or RuleAction.Respond)).ToList();
            return rules.TrueForAll(rule => rule.ServesChallenges) ? Rules : rules;
        }
    }

    /// <summary>The certificate that a client gets for the host, or null if the proxies present none.</summary>
    public CertificateSummary? Certificate
    {
        get
        {
            var candidates = Rules.SelectMany(rule => rule.Certificates ?? []).Distinct()
                .Select(name => Served.View!.Certificates.GetValueOrDefault(name))
                .OfType<CertificateSummary>().ToList();
            return candidates.Find(certificate => certificate.Covers(Host)) ?? candidates.FirstOrDefault();
        }
    }

    /// <summary>The distinct protections of the rules, such as <c>open; Basic authentication</c>.</summary>
    /// <remarks>The public paths of a login do not count, because they do not lead to the application.</remarks>
    public string Protection =>
        string.Join("; ", MainRules.Where(rule => !ServesLogin(rule)).Select(rule => rule.Protection).Distinct());

    /// <summary>The sum of the backends' ready endpoints, or null if no backend has endpoints.</summary>
    public int? ReadyEndpoints
    {
        get
        {
            var backends = Served.GetBackends(MainRules).Where(entry => entry.Backend.ExternalHost is null).ToList();
            return backends.Count == 0 ? null : backends.Sum(entry => entry.Backend.ReadyEndpoints);
        }
    }

    /// <summary>Returns whether a rule without a login has only the pages of the site's authorization server.</summary>
    public bool ServesLogin(ServedRule rule)
    {
        if (rule is not { RequiresIdentity: false, Action: RuleAction.Forward, Path: { Length: > 1 } path })
            return false;
        var guarded = Rules.Where(other => other.AuthBackends is not null).ToList();
        var services = GetServices([rule]).ToList();
        if (services.Count == 0 || services.Intersect(GetServices(guarded)).Any())
            return false;
        var servers = guarded.SelectMany(other => other.AuthBackends!).Select(server => server.Service);
        return !services.Except(servers).Any() || guarded.Exists(
            other => $"{other.SignInPath}/".StartsWith($"{path.TrimEnd('/')}/", StringComparison.Ordinal));

        static IEnumerable<ObjectId> GetServices(IEnumerable<ServedRule> rules) =>
            rules.SelectMany(entry => entry.Backends).Select(share => share.Name?.Service ?? default);
    }

    /// <summary>Returns the IPs at which clients reach the site.</summary>
    public ImmutableArray<IpAddress> GetAddresses(GatewayView view) =>
        IpAddress.ParseDistinct(Rules.Select(rule => rule.Owner).Distinct().SelectMany(view.GetAddresses));

    /// <summary>Returns the sites that Clarion serves, and those that no controller serves, sorted by host.</summary>
    public static IReadOnlyList<Site> FindAll(ClusterView cluster, GatewayView view)
    {
        var sites = Create(view).ToList();
        var controllers = new ServingControllers(cluster, view, sites.SelectMany(site => site.Routes));
        return sites.FindAll(site => site.FindController(controllers) != ServedBy.Other);
    }

    /// <summary>Returns the sites for which the proxies have rules.</summary>
    public static IReadOnlyList<Site> FindServed(GatewayView view) =>
        [.. Create(view).Where(site => site.Rules.Count > 0)];

    /// <summary>Returns who serves the site. One working object is enough, and Clarion takes precedence.</summary>
    public ServedBy FindController(ServingControllers controllers) => Routes.Min(controllers.Find);

    /// <summary>Returns the sites of one route or Ingress. They have no rules without the controller's view.</summary>
    public static IReadOnlyList<Site> FindAll(GatewayView view, ObjectId route) =>
        [.. Create(view).Where(site => site.Routes.Any(entry => entry.Id == route))];

    /// <summary>
    /// Returns the most specific site for a hostname, or null if there is none. The site can be one that only objects
    /// of another controller or of a missing class name.
    /// </summary>
    public static Site? Find(GatewayView view, string host) =>
        Create(view).Where(site => site.Matches(host)).MaxBy(site => (site.Host == host, site.Host.Length));

    /// <summary>Returns a copy with only the rules that an argument's scheme, port and path select.</summary>
    /// <remarks>The view must have been read with <see cref="SiteArgument.Query"/>.</remarks>
    public Site Narrow(GatewayView view, SiteArgument argument)
    {
        var selected = argument.Path is null || !Rules.Any(rule => rule.Path is not null)
            ? Rules
            : (Served.View?.Matches ?? []).Where(match => match.Result == MatchResult.Selected)
                .Select(match => match.Rule);
        var rules = selected.Where(rule => (argument.Port ?? rule.Port) == rule.Port).ToList();

        // A client follows a redirect from HTTP to HTTPS, so the scheme http keeps the rules of both.
        if (argument.Scheme == "https")
            rules.RemoveAll(IsCleartext);
        if (rules.Count == 0 || (argument.Scheme == "http" && !rules.Exists(IsCleartext)))
            return this with { Rules = [] };

        // The winner can be the rule of a wider host, whose route is not one of the site's.
        var objects = IndexRoutes(view);
        var losers = Routes.Select(route => route.Id).Where(id => argument.Path is null || id.Kind == "Ingress")
            .Where(id => !view.Served.RulesByRoute.Contains(id) || IsBypassed(view, id));
        var routes = rules.Select(rule => rule.Route).Union(losers).Where(objects.ContainsKey);
        return this with { Rules = rules, Routes = [.. routes.Select(id => (id, objects[id]))] };
    }

    /// <summary>Returns whether another Ingress or route gets the requests for a protected path of one.</summary>
    private static bool IsBypassed(GatewayView view, ObjectId id) =>
        view.Served.Find(id)?.Problems.Any(item => item.Code == nameof(RoutingReason.ProtectedPathHidden)) == true;

    private static bool IsCleartext(ServedRule rule) => rule.Protocol == ServedProtocol.Http;

    private static Dictionary<ObjectId, IObject> IndexRoutes(GatewayView view) =>
        view.AllIngresses.Select(ingress => (Kind: "Ingress", Object: (IObject)ingress))
            .Concat(view.Routes.Select(entry => (entry.Kind, Object: (IObject)entry.Route)))
            .ToDictionary(entry => entry.Object.Metadata.Key.ToObjectId(entry.Kind), entry => entry.Object);

    private static IEnumerable<Site> Create(GatewayView view)
    {
        var objects = IndexRoutes(view);
        var rulesByHost = view.Served.Rules
            .Where(rule => rule.Protocol is not (ServedProtocol.Tcp or ServedProtocol.Udp))
            .SelectMany(rule => rule.Hosts, (rule, host) => (Host: host, Rule: rule))
            .ToLookup(entry => entry.Host, entry => entry.Rule);
        var idleByHost = IndexHosts(id => !view.Served.RulesByRoute.Contains(id));
        var bypassedByHost = IndexHosts(id => IsBypassed(view, id));
        foreach (var host in rulesByHost.Select(group => group.Key).Union(idleByHost.Select(group => group.Key))
            .Order(StringComparer.Ordinal))
        {
            // An object without rules can be a canary or a mistake. It counts unless other namespaces serve its host.
            var serving = rulesByHost[host].Select(rule => rule.Route).Distinct().ToList();
            var namespaces = (serving.Count > 0 ? serving : FindWildcardRoutes(host)).Select(id => id.Namespace)
                .ToHashSet();
            var idle = idleByHost[host].Where(id => namespaces.Count == 0 || namespaces.Contains(id.Namespace))
                .Where(id => serving.Count == 0 || view.Served.Find(id) is not null);

            // With multi-tenancy, an object in another namespace must not change the state of a tenant's site.
            var bypassed = bypassedByHost[host].Where(_ => serving.Exists(id => id.Kind == "Ingress"))
                .Where(id => view.Served.View?.DomainCount is null || namespaces.Contains(id.Namespace));
            var routes = serving.Union(idle).Union(bypassed).Where(objects.ContainsKey)
                .Select(id => (id, objects[id])).ToList();
            if (routes.Count > 0)
                yield return new Site(host, [.. RemoveShadowed(rulesByHost[host])], routes, view.Served);
        }

        ILookup<string, ObjectId> IndexHosts(Func<ObjectId, bool> isIncluded) =>
            objects.Where(entry => isIncluded(entry.Key))
                .SelectMany(entry => GetHosts(view, entry.Key, entry.Value), (entry, host) => (host, entry.Key))
                .ToLookup(entry => entry.host, entry => entry.Key);

        IEnumerable<ObjectId> FindWildcardRoutes(string host) =>
            rulesByHost[HostKey.GetWildcard(host)].Select(rule => rule.Route);
    }

    /// <summary>Keeps only the first of a listener's rules that match the same requests.</summary>
    private static IEnumerable<ServedRule> RemoveShadowed(IEnumerable<ServedRule> rules)
    {
        var seen = new HashSet<(ObjectId, string, string?)>();
        return rules.Where(rule => rule.Route.Kind != "HTTPRoute" || rule.IsConditional
            || seen.Add((rule.Owner, rule.Listener, rule.Match)));
    }

    /// <summary>Returns the hosts in a spec. Without any, only the gateway controller's rules are exact.</summary>
    private static IEnumerable<string> GetHosts(GatewayView view, ObjectId id, IObject item)
    {
        IEnumerable<string> hosts = item is Ingress ingress
            ? ingress.Spec.Rules.Select(rule => rule.Host).OfType<string>().Where(host => host.Length > 0)
            : ((IRoute)item).Hostnames;
        if (hosts.Any() || view.Served.View is not null || id.Kind is "TCPRoute" or "UDPRoute"
            || !view.IsClarions(id, item))
            return hosts.Distinct();
        return item is IRoute route
            ? route.ParentRefs.SelectMany(parent => GetListenerHosts(view.FindParent(route, parent), parent)).Distinct()
            : [ServedRule.AnyHost];
    }

    private static IEnumerable<string> GetListenerHosts(Gateway? gateway, ParentReference parent) =>
        from listener in gateway?.Spec.Listeners ?? []
        where (parent.SectionName ?? listener.Name) == listener.Name
        select listener.Hostname ?? ServedRule.AnyHost;

    /// <summary>The wildcard of an Ingress matches exactly one label, and that of a route matches several.</summary>
    private bool Matches(string host) => Host == host || Host == ServedRule.AnyHost || Host == HostKey.GetWildcard(host)
        || (Routes.Any(route => route.Object is IRoute) && HostnameMatcher.Covers(Host, host));
}
