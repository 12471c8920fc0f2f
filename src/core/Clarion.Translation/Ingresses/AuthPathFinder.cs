using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Routing.Matching;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses;

/// <summary>
/// Finds the Ingress path that serves an <c>auth-url</c>, so that the proxy can query its backend directly. Only a path
/// in the same namespace or with a Service that the class lists is used. Any other namespace could otherwise allow
/// every request by serving the URL. For the same reason, DNS is not used for a host that another namespace serves,
/// because the name can resolve to the IP of the class.
/// </summary>
/// <param name="host">The protected host.</param>
/// <param name="findHost">Returns another host of the class.</param>
internal sealed class AuthPathFinder(SharedHost host, Func<string, SharedHost> findHost)
{
    /// <summary>The limit for matching and rewriting the URL with one path.</summary>
    private const int MaxSteps = 10_000;

    /// <summary>The number of paths of a host that are searched, starting with those of the oldest Ingress.</summary>
    private const int MaxPaths = 512;

    private const string ServiceUrl = "http://SERVICE.NAMESPACE.svc:PORT/PATH";

    /// <summary>Returns the other hosts on which the result for an Ingress depends.</summary>
    public static IEnumerable<string> GetHosts(IngressState ingress) =>
        ingress.AuthUrl is { NamesService: false, Url.Host: { } name }
            ? [name, IngressTlsReader.GetWildcard(name)]
            : [];

    /// <returns>Either the server, or the reason why there is none.</returns>
    public (AuthServer? Server, Diagnostic? Error) Find(IngressState ingress)
    {
        var auth = ingress.AuthUrl!;
        var target = auth.Url.PathAndQuery;
        List<SharedHost> hosts = auth.Url.Host is null ? [host] : [.. GetHosts(ingress).Distinct().Select(findHost)];
        var isServedPort = auth.Url.Port is 80 or 443;
        var matches = isServedPort
            ? hosts.SelectMany(shared => FindMatches(shared, target.Split('?')[0])).ToList()
            : [];
        var index = matches.FindIndex(match => IsTrusted(ingress, match));
        if (index >= 0 && IsIntended(ingress, matches[index], isBest: index == 0))
            return CreateServer(auth, matches[index]);
        if (matches is [{ Path.Service: { } service } best, ..] && !IsTrusted(ingress, best))
            return (null, CreateTrustError(best, service, hosts.First(shared => shared.Host == best.Host)));
        if (isServedPort && auth.Url.Host is not null && FindOtherReceiver(ingress, hosts) is { } receiver)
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
    private static IngressState? FindOtherReceiver(IngressState ingress, List<SharedHost> hosts) => hosts
        .SelectMany(shared => shared.WithRules.Where(other => other.Key.Namespace != ingress.Key.Namespace)
            .Concat(shared.WithAliases))
        .MinBy(other => other.Key);

    private static Diagnostic CreateTrustError(Match match, ObjectKey service, SharedHost shared)
    {
        // Manifests have no creation time, so only the names would determine their owner.
        var ownerCreated = shared.Owner?.Ingress.Metadata.CreationTimestamp;
        var isClearOwner = shared.IsOfOwner(match.Ingress) && !shared.WithRules.Exists(
            other => !shared.IsOfOwner(other) && other.Ingress.Metadata.CreationTimestamp == ownerCreated);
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

    /// <summary>Returns the paths that match, from the highest precedence to the lowest.</summary>
    private static IEnumerable<Match> FindMatches(SharedHost shared, string requestPath) =>
        from entry in shared.All.SelectMany(entry => entry.Spec.Paths, (entry, path) => (entry.Ingress, Path: path))
            .Take(MaxPaths)
        let path = entry.Path
        let match = shared.GetMatch(entry.Ingress, path)
        where match.Type == "PathPrefix"
            ? $"{requestPath}/".StartsWith($"{path.Stem}/", StringComparison.Ordinal)
            : new StringMatcher(match.Type, match.Value!).Matches(requestPath, new MatchMeter(MaxSteps))
        orderby match.Type == "Exact" descending, path.Path.Length descending
        select new Match(shared.Host, entry.Ingress, path);

    private static bool IsListed(IngressState ingress, Match match) =>
        match.Path.Service is { } service && ingress.Class.AuthServices.Contains(service);

    private static bool IsTrusted(IngressState ingress, Match match) =>
        match.Ingress.Key.Namespace == ingress.Key.Namespace || IsListed(ingress, match);

    /// <summary>
    /// Rejects an application that receives the URL only because the path of the authorization server is missing, not
    /// trusted or outside the class. Many applications respond with 200 to every path, which would allow every request.
    /// </summary>
    private static bool IsIntended(IngressState ingress, Match match, bool isBest)
    {
        if (IsListed(ingress, match))
            return true;
        if (RegexPrefixes.GetLiteralPrefix(match.Path.Pattern).TrimEnd('/').Length > 0)
        {
            var protectedPaths = ingress.Hosts.SelectMany(spec => spec.Paths);
            return isBest || !protectedPaths.Any(path => path.Backend?.Name == match.Path.Backend?.Name);
        }

        return isBest && !match.Host.StartsWith('*')
            && !ingress.Hosts.Any(spec => spec.HasRule && spec.Host == match.Host);
    }

    private static (AuthServer? Server, Diagnostic? Error) CreateServer(IngressAuthUrl auth, Match match)
    {
        // The authorization request bypasses the filters of the path, so none of them may decide the result.
        var (_, owner, path) = match;
        var rewrite = owner.Policies!.FindRewrite(path);
        var decidesItself = owner.Settings is { BasicAuth: not null } or { ExternalAuth: not null }
            or { ClientValidation: not null } or { Policy.RegexRedirect: not null }
            || rewrite is { RegexRewrite: null }
            || owner.PolicyParts.Any(part => part.Policy is { DeniesAll: true } or { BasicAuth: not null }
                or { Jwt: not null } or { ExternalAuth: not null } or { DirectResponse: not null }
                or { RegexRedirect: not null } or { RegexRewrite: not null });
        if (!owner.IsUsable || decidesItself || path.Backend?.Name is null)
        {
            return (null, RoutingReason.BackendNotFound.ToDiagnostic(
                $"The URL in {IngressAuthUrl.Field} is served by Ingress {owner.Key}, which has an error, a redirect "
                    + "or its own authentication.",
                "Serve the URL with an Ingress that only forwards requests."));
        }

        var target = auth.Url.PathAndQuery;
        if (rewrite?.RegexRewrite is { } rule
            && RegexSubstitution.Create(rule).Substitution!.Apply(target, "", "", new MatchMeter(MaxSteps))
                is { Status: SubstitutionStatus.Replaced } result)
            target = result.Text;
        return (auth.CreateServer(owner.CreateBackend(path), target, owner.Settings.Backend.Host), null);
    }

    private sealed record Match(string Host, IngressState Ingress, PathSpec Path);
}
