using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Routing.Matching;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Budgets;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses;

/// <summary>
/// Finds the Ingress path that serves an <c>auth-url</c>, so that the proxy can query its backend directly. Only a path
/// in the same namespace or with a Service that the class lists is used. Any other namespace could otherwise allow
/// every request by serving the URL. For the same reason, DNS is not used for a host that another namespace serves,
/// because the name can resolve to the IP of the class.
/// </summary>
/// <param name="ingress">The protected Ingress.</param>
/// <param name="findHost">Returns a host of the class.</param>
/// <param name="meter">Counts the work on trusted paths. If it is exhausted, the results must not be used.</param>
internal sealed class AuthPathFinder(IngressState ingress, Func<string, SharedHost> findHost, WorkMeter meter)
{
    /// <summary>
    /// The limit for comparing the URL with untrusted paths. That work is not charged, because other namespaces control
    /// it. Beyond the limit, one of those paths is assumed to match.
    /// </summary>
    private const int MaxUntrustedSteps = 2_000;

    private const string ServiceUrl = "http://SERVICE.NAMESPACE.svc:PORT/PATH";

    private readonly IngressAuthUrl auth = ingress.AuthUrl!;
    private readonly string requestPath =
        new CanonicalRequest("GET", "", ingress.AuthUrl!.Url.PathAndQuery).Path.ToString();

    private HashSet<string?> ProtectedBackends =>
        field ??= [.. ingress.Hosts.SelectMany(spec => spec.Paths).Select(path => ingress.FindBackend(path)?.Name)];

    private HashSet<string> ProtectedHosts =>
        field ??= [.. ingress.Hosts.Where(spec => spec.HasRule).Select(spec => spec.Host)];

    /// <summary>Returns the other hosts on which the result for an Ingress depends.</summary>
    public static IEnumerable<string> GetHosts(IngressState ingress) =>
        ingress is { IsUsable: true, AuthUrl: { NamesService: false, Url.Host: { } name } }
            ? [name, HostKey.GetWildcard(name)]
            : [];

    /// <param name="host">The protected host.</param>
    /// <returns>Either the server, or the reason why there is none.</returns>
    public (AuthServer? Server, Diagnostic? Error) Find(SharedHost host)
    {
        var target = auth.Url.PathAndQuery;
        List<SharedHost> hosts = auth.Url.Host is null ? [host] : [.. GetHosts(ingress).Distinct().Select(findHost)];
        var isServedPort = auth.Url.Port is 80 or 443;
        if (isServedPort)
        {
            var trusted = hosts.Select(FindTrusted).FirstOrDefault(path => path is not null);
            if (trusted is { IsListed: false } && FindRejectedServer(hosts, trusted) is { } rejected)
            {
                return (null, RoutingReason.BackendNotFound.ToDiagnostic(
                    $"The URL in {IngressAuthUrl.Field} could be meant for Ingress {rejected.Ingress.Key}, which is "
                        + $"not served for {rejected.Host.Description}.",
                    $"Use a URL such as {ServiceUrl}, or share the host if you trust that namespace."));
            }

            var untrustedMeter = new MatchMeter(MaxUntrustedSteps);
            var untrusted = FindFirst(GetUntrustedPaths(hosts, before: trusted), untrustedMeter);
            if (trusted is not null && IsIntended(trusted, isBest: untrusted is null && !untrustedMeter.IsExhausted))
                return CreateServer(trusted);
            if (untrusted is { Path.Service: { } service })
                return (null, CreateTrustError(untrusted, service));
        }

        if (isServedPort && auth.Url.Host is not null && FindOtherReceiver(hosts) is { } receiver)
        {
            return (null, RoutingReason.RefNotPermitted.ToDiagnostic(
                $"Host {auth.Url.Host} in {IngressAuthUrl.Field} is not resolved with DNS, because Ingress "
                    + $"{receiver.Key} has a rule or an alias for it and could receive the authorization requests.",
                $"Remove the host from that Ingress, or use a URL such as {ServiceUrl}."));
        }

        if (auth.CreateDirectServer() is { } server)
            return (server, null);
        return (null, auth.Error ?? RoutingReason.BackendNotFound.ToDiagnostic(
            $"No Ingress has a separate path for {UserText.Quote(target)} of {IngressAuthUrl.Field} on "
                + $"{host.Description}.",
            $"Create an Ingress for that path, or use a URL such as {ServiceUrl}.").NeedsOtherIngress());
    }

    /// <summary>
    /// Returns an Ingress through which another namespace could receive requests for the hosts, or null. The paths are
    /// not compared, because the search for a path is limited. An alias serves the paths of every namespace.
    /// </summary>
    private IngressState? FindOtherReceiver(List<SharedHost> hosts) =>
        hosts.SelectMany(shared => shared.Paths.FindOtherReceivers(ingress.Key.Namespace)).MinBy(other => other.Key);

    private static Diagnostic CreateTrustError(RankedPath match, ObjectKey service)
    {
        var isClearOwner = match.Host.ClearOwner == match.Ingress.Key.Namespace;
        var origin = isClearOwner ? "another namespace" : "another namespace that is not known to own the host";
        // An Ingress of another namespace than the owner may have taken over the path. Otherwise, the class only has to
        // list the Service.
        var related = isClearOwner
            ? new ObjectId(Kinds.IngressClass.Kind, match.Ingress.Class.Name)
            : match.Ingress.Key.ToObjectId(IngressNames.Kind);
        return RoutingReason.RefNotPermitted.ToDiagnostic(
            $"The URL in {IngressAuthUrl.Field} is served by Ingress {match.Ingress.Key} in {origin}.",
            $"{IngressAuthUrl.GetTrustRemedy(service)} Otherwise, name your authorization server in a URL such as "
                + $"{ServiceUrl}.") with { Related = related };
    }

    /// <summary>Returns the matching trusted path of a host that has the highest precedence, or null.</summary>
    private RankedPath? FindTrusted(SharedHost shared)
    {
        var matchMeter = new MatchMeter(meter.RemainingSteps);
        var own = FindFirst(shared.Paths.Unlisted[ingress.Key.Namespace], matchMeter);
        var listed = FindFirst(shared.Paths.Listed.TakeWhile(path => own is null || path.Rank < own.Rank), matchMeter);
        meter.Spend(meter.RemainingSteps - matchMeter.RemainingSteps);
        return listed ?? own;
    }

    /// <summary>
    /// Returns a path that would receive the URL if it had consent, or null. An application must not replace it as the
    /// authorization server. Any tenant can create such a path, so an unlisted one counts only if the replacement
    /// would be a root path with a backend of the protected Ingress.
    /// </summary>
    private RankedPath? FindRejectedServer(List<SharedHost> hosts, RankedPath trusted)
    {
        var isApplication = !trusted.HasLiteralPrefix && trusted.Ingress.Mode == IngressMode.Served
            && ProtectedBackends.Contains(trusted.Ingress.FindBackend(trusted.Path)?.Name);
        var steps = new MatchMeter(MaxUntrustedSteps);
        return hosts.Take(hosts.IndexOf(trusted.Host) + 1).Select(shared => shared.Rejected).OfType<SharedHost>()
            .SelectMany(shared => isApplication ? shared.Paths.All : shared.Paths.Listed)
            .FirstOrDefault(path => (path.Matches(requestPath, steps) && Outranks(path)) || steps.IsExhausted);

        bool Outranks(RankedPath path) =>
            path.Host.Host != trusted.Host.Host || path.Path.Stem.Length > trusted.Path.Stem.Length;
    }

    /// <param name="before">The path that the results must outrank, or null.</param>
    private IEnumerable<RankedPath> GetUntrustedPaths(List<SharedHost> hosts, RankedPath? before) => hosts
        .SelectMany(shared => shared.Paths.All).TakeWhile(path => !ReferenceEquals(path, before))
        .Where(path => !path.IsListed && path.Ingress.Key.Namespace != ingress.Key.Namespace);

    private RankedPath? FindFirst(IEnumerable<RankedPath> paths, MatchMeter matchMeter) =>
        paths.TakeWhile(_ => !matchMeter.IsExhausted).FirstOrDefault(path => path.Matches(requestPath, matchMeter));

    /// <summary>
    /// Rejects an application that receives the URL only because the path of the authorization server is missing, not
    /// trusted or outside the class. Many applications respond with 200 to every path, which would allow every request.
    /// </summary>
    private bool IsIntended(RankedPath match, bool isBest)
    {
        if (match.IsListed)
            return true;
        if (match.HasLiteralPrefix)
        {
            return isBest || match.Ingress.Mode != IngressMode.Served
                || !ProtectedBackends.Contains(match.Ingress.FindBackend(match.Path)?.Name);
        }

        return isBest && !match.Host.Host.StartsWith('*') && !ProtectedHosts.Contains(match.Host.Host);
    }

    private (AuthServer? Server, Diagnostic? Error) CreateServer(RankedPath match)
    {
        // The authorization request bypasses the filters of the path, so none of them may decide the result.
        var (_, owner, path, _, _) = match;
        var rewrite = owner.Policies!.FindRewrite(path);
        var decidesItself = owner.Settings is { BasicAuth: not null } or { ExternalAuth: not null }
            or { ClientValidation: not null } or { Policy.RegexRedirect: not null }
            || rewrite is { RegexRewrite: null }
            || owner.PolicyParts.Any(part => part.Policy is { DeniesAll: true } or { BasicAuth: not null }
                or { Jwt: not null } or { ExternalAuth: not null } or { DirectResponse: not null }
                or { RegexRedirect: not null } or { RegexRewrite: not null });
        if (!owner.IsUsable || decidesItself || owner.FindBackend(path)?.Name is null)
        {
            return (null, RoutingReason.BackendNotFound.ToDiagnostic(
                $"The URL in {IngressAuthUrl.Field} is served by Ingress {owner.Key}, which has an error, a redirect "
                    + "or its own authentication.",
                "Serve the URL with an Ingress that only forwards requests."));
        }

        var target = auth.Url.PathAndQuery;
        if (rewrite?.RegexRewrite is { } rule)
        {
            meter.AddExpression(owner.Parsed.FindRewrite(path)!.Expression);
            var matchMeter = new MatchMeter(meter.RemainingSteps);
            var result = RegexSubstitution.Create(rule).Substitution!.Apply(target, "", "", matchMeter);
            meter.Spend(meter.RemainingSteps - matchMeter.RemainingSteps);
            if (result.Status == SubstitutionStatus.Replaced)
                target = result.Text;
        }

        return (auth.CreateServer(owner.CreateBackend(path), target, owner.Settings.Backend.Host), null);
    }
}
