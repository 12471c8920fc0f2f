using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Routing.Matching;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Ordering;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Linking;

/// <summary>
/// Resolves an <c>auth-url</c> whose host is not the name of a Service. The URL selects a location on <c>$host</c> or
/// on an exact host of the same class, or one whose Service the operator has listed. The proxy queries that backend
/// directly, because a request to its own IP would be a loop. DNS decides about every other name.
/// </summary>
/// <param name="ingress">The protected Ingress.</param>
internal sealed class AuthServerFinder(IngressState ingress)
{
    private readonly MatchMeter steps = new(MatchMeter.MaxRequestSteps);
    private readonly IngressAuthUrl auth = ingress.AuthUrl!;

    /// <param name="host">The protected host.</param>
    /// <param name="findHosts">Returns the host that serves a name in each class, in the order of precedence.</param>
    public AuthResolution Find(MergedHost host, Func<string, IEnumerable<ServingHost>> findHosts)
    {
        var result = Search(host, findHosts);
        return steps.IsExhausted ? CreateMissingServerError("takes too long to match the paths of its host") : result;
    }

    private AuthResolution Search(MergedHost host, Func<string, IEnumerable<ServingHost>> findHosts)
    {
        var usesProxyPort = auth.Url.Port is 80 or 443;
        if (auth.Url.Host is not { } name)
        {
            return usesProxyPort && FindLocation(host) is { } own
                ? CreateServer(own, host)
                : CreateMissingPathError(host);
        }

        var result = new AuthResolution(auth.CreateDirectServer(), auth.Error) { DnsBackend = auth.Backend };
        ObjectKey? unlisted = null;
        foreach (var (candidate, className, isExact) in usesProxyPort ? findHosts(name) : [])
        {
            var isOwn = isExact && className == ingress.Class.Name && !IsClaimable(name);
            var location = FindLocation(candidate);
            if (location is not null && (isOwn || IsListed(location)))
                return CreateServer(location, host);
            if (isOwn)
                result = CreateMissingPathError(candidate);
            else if (location is not null && IsWorthSuggesting(location, isExact))
                unlisted ??= location.Path.Service;
        }

        if (unlisted is { } service && result.Error is { } error)
            result = result with { Error = error with { Fix = $"{error.Fix} {IngressAuthUrl.Suggest(service)}" } };
        return result with { UnlistedService = unlisted };
    }

    /// <summary>Returns whether a location has no literal start, like <c>/</c> and <c>/(.*)</c>.</summary>
    private static bool IsRoot(Location location) => !location.Path.Expression.LiteralPrefix.ContainsAnyExcept('/');

    /// <summary>A separate Ingress for the URL resolves every such error.</summary>
    private static AuthResolution CreateMissingServerError(string cause)
    {
        var error = RoutingReason.BackendNotFound.ToDiagnostic(
            $"The URL in {IngressAuthUrl.Field} {cause}.",
            "Serve the URL with an Ingress that only forwards requests to the authorization server, or use a URL such "
                + "as http://SERVICE.NAMESPACE.svc:PORT/PATH.");
        return new AuthResolution(null, error.NeedsOtherIngress());
    }

    /// <summary>Some applications check the logins for others on their host, so this is no error.</summary>
    private static Diagnostic CreateRootWarning(Location location) => RoutingReason.ProtectionNotChecked.ToDiagnostic(
        $"The URL in {IngressAuthUrl.Field} selects the {location.Description} of Ingress {location.Ingress.Key}, so "
            + $"every client is admitted if Service {location.Path.Service} responds to it with 200.",
        "Add a separate path for the URL, or name the Service of the authorization server in the URL.")
        .NeedsOtherIngress().AtAnnotation(IngressAuthUrl.Annotation);

    /// <summary>
    /// Returns a predicate with the reason why a location cannot be the server, or null if it only forwards requests.
    /// The authorization request bypasses the location's filters, so none may decide the result.
    /// </summary>
    private static string? FindObstacle(Location location)
    {
        const string Rejects = "rejects all requests";
        var (kind, server, path, _) = location;
        if (!server.IsUsable || server.OwnProtection.IsClosed)
            return Rejects;
        if (server.OwnProtection.RequiresIdentity)
            return "has its own authentication";
        if (kind == LocationKind.Snippet)
            return "a snippet rewrites or responds to";
        if (kind != LocationKind.Backend || server.Settings.RedirectsAll)
            return "redirects";
        if (server.FindBackend(path)?.Name is null)
            return $"has no usable Service {path.Service}".TrimEnd();
        if (server.Policies!.FindRewrite(path) is { DeniesAll: true })
            return Rejects;
        return server.PolicyParts.All(part => part.Policy is { RegexRedirect: null, RegexRewrite: null })
            ? null
            : "has a TrafficPolicy that redirects or rewrites";
    }

    /// <summary>An unusable location on an exact host is probably a broken login server, so it is named too.</summary>
    private bool IsWorthSuggesting(Location location, bool isExact) =>
        !IsProtectedApplication(location) && (isExact || FindObstacle(location) is null);

    private bool IsListed(Location location) =>
        location.Path.Service is { } service && ingress.Class.AuthServices.Contains(service);

    private bool IsClaimable(string name) => ingress.Class.Tenancy.IsClaimableByOthers(ingress.Key.Namespace, name);

    private Location? FindLocation(MergedHost host)
    {
        var request = new CanonicalRequest(auth.Method, auth.Url.Host ?? host.Name, auth.Url.PathAndQuery);
        var path = request.Path.ToString();
        var location = host.FindLocation(path, steps);
        if (location is null or { Kind: LocationKind.NotFound })
            return null;

        // The backend could respond with 200 to a path that a snippet replaces.
        var rewrite = host.Snippets.Rules.Find(entry => (!entry.IsScoped || entry.Ingress == location.Ingress)
            && entry.Rule.Step is { } step && CanBeMet(step.Condition)
            && RegexSubstitution.Get(step.Rewrite)!.Apply(path, "", "", steps).Status != SubstitutionStatus.NoMatch);
        return rewrite is null ? location : location with { Kind = LocationKind.Snippet };

        // The client chooses the headers of the authorization request, and the values of the URL's variables.
        bool CanBeMet(RequestCondition? condition) => condition is null or { Source: ConditionSource.Header }
            || (condition.Source == ConditionSource.RequestUri && AnnotationSyntax.HasVariable(auth.Url.PathAndQuery))
            || condition.IsMet(request, request, steps) || steps.IsExhausted;
    }

    private AuthResolution CreateMissingPathError(MergedHost host) => CreateMissingServerError(
        $"has the path {UserText.QuoteUrl(auth.Url.PathAndQuery)}, which no Ingress serves for {host.Description}");

    private AuthResolution CreateServer(Location location, MergedHost protectedHost)
    {
        var (_, server, path, _) = location;
        var selection = $"selects the {location.Description} of Ingress {server.Key}";
        if (IsProtectedApplication(location))
            return CreateMissingServerError($"{selection}, which leads to the protected application");
        if (FindObstacle(location) is { } obstacle)
        {
            var cause = CreateMissingServerError($"{selection}, which {obstacle}").Error!;
            return new AuthResolution(null, cause.WithRelated(IngressNames.Kind, server.Key));
        }

        var name = auth.Url.Host ?? protectedHost.Name;
        var isTrusted = ingress.Class.Tenancy.Allows(ingress.Key.Namespace, name) && !IsClaimable(name);
        if (!isTrusted && auth.ValidateConsent(path.Service!.Value) is { } error)
            return new AuthResolution(null, error);
        var isOwnRoot = name == protectedHost.Name && IsRoot(location) && !IsListed(location);
        var backend = server.CreateBackend(path);
        return new AuthResolution(
            auth.CreateServer(backend, GetTarget(location), server.Settings.Backend.GetHost(backend.Name)),
            Warning: isOwnRoot ? CreateRootWarning(location) : null);
    }

    /// <summary>Many applications respond with 200 to every path, which would allow every request.</summary>
    private bool IsProtectedApplication(Location location) =>
        location.Ingress == ingress || (IsRoot(location) && HasProtectedBackend(location));

    private bool HasProtectedBackend(Location location) => location.Ingress.IsUsable
        && location.Ingress.FindBackend(location.Path) is { } backend && ingress.UsesBackend(backend);

    /// <summary>Returns the path and query that the backend of a location receives.</summary>
    private string GetTarget(Location location)
    {
        var target = auth.Url.PathAndQuery;
        if (location.Ingress.Policies!.FindRewrite(location.Path)?.RegexRewrite is not { } rule)
            return target;
        var result = RegexSubstitution.Create(rule).Substitution!.Apply(target, "", "", steps);
        return result.Status == SubstitutionStatus.Replaced ? result.Text : target;
    }
}

/// <summary>Either an authorization server, or the reason why there is none.</summary>
/// <param name="UnlistedService">A Service that the URL would select if the operator listed it.</param>
internal sealed record AuthResolution(
    AuthServer? Server, Diagnostic? Error = null, Diagnostic? Warning = null, ObjectKey? UnlistedService = null)
{
    /// <summary>The backend of the server if the proxies must resolve its name, or null.</summary>
    public Backend? DnsBackend { get; init; }
}

/// <summary>The host that serves a name in one class. It is a wildcard unless it is exact.</summary>
internal sealed record ServingHost(MergedHost Host, string ClassName, bool IsExact);
