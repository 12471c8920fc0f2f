using Clarion.Api.Gateways;
using Clarion.Routing.Distribution;
using Clarion.Routing.Paths;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses;

/// <summary>Creates the rules for the paths of one host.</summary>
internal sealed class HostRules
{
    private readonly SharedHost shared;
    private readonly PathSelection selection;
    private readonly RegexPrecedences precedences;
    private readonly Dictionary<PathSpec, SharedLocation> locations;

    /// <summary>The further policy that an Ingress needs on this host.</summary>
    private readonly Dictionary<IngressState, string> hostPolicies = [];

    /// <param name="findHost">Returns a host of the class with all its Ingresses.</param>
    public HostRules(SharedHost shared, Func<string, SharedHost> findHost, bool redirectsToHttps)
    {
        this.shared = shared;
        Canaries = new CanaryRouting(shared);
        RedirectsToHttps = redirectsToHttps;
        selection = new PathSelection(shared, findHost);
        var paths = selection.SelectPaths();
        var defaultBackend = selection.SelectDefaultBackend(paths);
        var root = defaultBackend.Count > 0 ? defaultBackend : selection.SelectEmptyRoot(paths);
        var canaryGuards = CanaryGuards.Create(shared, paths, selection.ClosedNamespaces);
        precedences = new RegexPrecedences(shared, paths.Concat(defaultBackend));
        locations = NginxLocations.CreateShared(shared, [.. paths, .. root]);
        foreach (var ingress in paths.Concat(root).Select(entry => entry.Ingress).Distinct())
            CheckAccessControls(ingress);

        var exactRivals = paths.Where(entry => !entry.Path.Identity.IsExact)
            .ToLookup(entry => entry.Path.Pattern, entry => entry.Ingress.Key.Namespace, StringComparer.Ordinal);

        Rules =
        [
            .. CreateAppRootRule(paths),
            .. precedences.Sort(paths).SelectMany(entry => CreatePathRules(entry.Ingress, entry.Path, exactRivals)),
            .. CreateSlashRedirects(paths.FindAll(entry => selection.IsServed(entry.Path))),
            .. canaryGuards,
            .. root.SelectMany(entry => CreateDefaultRules(entry.Ingress, entry.Path)),
        ];
        Canaries.ReportUnused();
    }

    public List<HttpRule> Rules { get; }

    /// <inheritdoc cref="HostCertificates.RequiresTls"/>
    public bool RedirectsToHttps { get; }

    public CanaryRouting Canaries { get; }

    /// <summary>The policies that only this host and its aliases use.</summary>
    public List<SnapshotPart> Parts { get; } = [];

    /// <summary>Resolves the access controls of an Ingress that depend on other Ingresses.</summary>
    private void CheckAccessControls(IngressState ingress)
    {
        if (!ingress.IsUsable)
            return;
        var isSolver = shared.IsSolver(ingress);
        if (!isSolver && selection.ClosedNamespaces.TryGetValue(ingress.Key.Namespace, out var conflict))
        {
            Deny(ingress, conflict);
        }
        else if ((ingress.ValidatesClients || !isSolver) && LacksClientValidation(ingress))
        {
            var rival = shared.ClientValidator ?? shared.Owner!;
            Deny(ingress, RoutingReason.IngressConflict.ToDiagnostic(
                $"The auth-tls annotations cannot apply to {shared.Description}, because Ingress {rival.Key} "
                    + "has other settings for client certificates.",
                "Use the same auth-tls annotations on all Ingresses of the host, or use another host."));
        }
        else if (ingress.AuthUrl is { NamesService: false })
        {
            // An alias uses the server of its source, even if it does not copy that server's path.
            var (server, error) = ingress.Links!.GetAuthServer(shared.Host);
            if (error is not null)
            {
                Deny(ingress, error.AtAnnotation(IngressAuthUrl.Annotation));
                return;
            }

            var key = new PartKey(PartKind.Policy, $"{ingress.Name}/auth-url {ingress.Class.Name} {shared.Host}");
            Parts.Add(new SnapshotPart(key, Policy: new ProxyPolicy { ExternalAuth = server }));
            hostPolicies.Add(ingress, key.Name);
        }
    }

    /// <summary>An Ingress without auth-tls annotations relies on those of its namespace on the same host.</summary>
    private bool LacksClientValidation(IngressState ingress)
    {
        var validator = ingress.ValidatesClients ? ingress : shared.FindClientValidator(ingress.Key.Namespace);
        return validator is not null
            && (shared.ClientValidator is not { } active || validator.ClientValidation != active.ClientValidation);
    }

    private void Deny(IngressState ingress, Diagnostic error)
    {
        shared.Report(ingress, IngressErrors.AddDenial(error));
        hostPolicies.Add(ingress, IngressNames.DenyAllPolicy);
    }

    private IEnumerable<HttpRule> CreateDefaultRules(IngressState ingress, PathSpec path)
    {
        var rule = CreateRule(ingress, path);
        if (path == ingress.DefaultBackend && (shared.IsOfOwner(ingress) || !shared.UsesRegex(ingress)))
            return Canaries.Split(rule, ingress, path);

        // A PathPrefix match would outrank the expressions of a guest that have no literal prefix.
        var match = new HttpRouteMatch(new HttpPathMatch(MatchTypes.StringPrefix, "/"));
        rule = rule with { Matches = [match], PrefixPrecedence = 0 };
        return path == ingress.DefaultBackend ? Canaries.Split(rule, ingress, path) : [rule];
    }

    /// <param name="exactRivals">The namespaces of all paths that are not exact, by pattern.</param>
    private IEnumerable<HttpRule> CreatePathRules(
        IngressState ingress, PathSpec path, ILookup<string, string> exactRivals)
    {
        if (ingress.HasForeignAccessControl && FindForeignPattern(ingress, path) is { } pattern)
            return [PathRules.CreateGuard(shared, ingress, path with { Expression = pattern }, isRegex: true)];
        var rule = CreateRule(ingress, path);
        if (!selection.IsServed(path))
            return [rule];
        var rivals = path.Identity.IsExact ? exactRivals[path.Pattern] : [];
        if (!shared.UsesRegex(ingress) || (!ingress.IsNginxClass && rivals.Contains(ingress.Key.Namespace)))
        {
            if (!path.Identity.IsExact && path.Path.AsSpan().ContainsAny("*(|[^"))
            {
                shared.Report(
                    ingress, RoutingReason.SettingIgnored,
                    $"Path {UserText.Quote(path.Path)} looks like a pattern, but is matched literally.",
                    $"Use pathType Prefix without wildcards, or set {NginxAnnotations.Prefix}use-regex.");
            }

            return Canaries.Split(rule, ingress, path);
        }

        // The path of another namespace must neither take the exact path nor remove the expression.
        var exactRules = rivals.Any(ns => ns != ingress.Key.Namespace) ? Canaries.Split(rule, ingress, path) : [];
        return [.. exactRules, .. CreateRegexRules(rule, ingress, path)];
    }

    /// <summary>
    /// Returns the pattern that another proxy could read in a path, or null. As literal text, the path would leave its
    /// requests to an unprotected path. Kong marks its expressions with <c>/~</c>.
    /// </summary>
    private PathExpression? FindForeignPattern(IngressState ingress, PathSpec path)
    {
        if (path.Pattern.StartsWith("/~/", StringComparison.Ordinal))
            return new PathExpression(path.Expression.SimplePrefix is ['/', '~', .. var rest] ? rest : "/");
        return path.Expression.IsSimple || shared.UsesRegex(ingress) ? null : path.Expression;
    }

    private IEnumerable<HttpRule> CreateRegexRules(HttpRule rule, IngressState ingress, PathSpec path)
    {
        rule = rule with
        {
            Matches = [new HttpRouteMatch(selection.GetMatch(ingress, path))],
            PrefixPrecedence = precedences.Assign(ingress, path),
        };
        if (ingress.Mode != IngressMode.Served || path.Expression.Error is not { } cause)
            return Canaries.Split(rule, ingress, path);

        var effect = ingress.ControlsAccess ? "Requests that it could match are rejected" : "It is not served";
        shared.Report(
            ingress, RoutingReason.UnsupportedValue,
            $"Path {UserText.Quote(path.Pattern)} is a regular expression for {shared.Description} and {cause}. "
                + $"{effect}.",
            "Correct or simplify the expression, using RE2 syntax.");
        return ingress.ControlsAccess ? [rule with { Backends = [], Policies = [IngressNames.DenyAllPolicy] }] : [];
    }

    /// <summary>Redirects <c>/</c> before any login, as nginx does, unless another namespace serves it.</summary>
    private List<HttpRule> CreateAppRootRule(List<(IngressState Ingress, PathSpec Path)> paths)
    {
        var rootOwner = paths.Find(entry => entry.Path.Stem.Length == 0).Ingress ?? shared.Owner;
        IngressState? winner = null;
        foreach (var ingress in shared.WithRules.Where(state => state.Policies!.AppRoot is not null))
        {
            if (winner is null && ingress.Key.Namespace == rootOwner!.Key.Namespace)
            {
                winner = ingress;
            }
            else if (ingress.Settings.Redirects.AppRoot != winner?.Settings.Redirects.AppRoot)
            {
                shared.Report(
                    ingress, RoutingReason.IngressConflict,
                    $"Annotation {NginxAnnotations.Prefix}app-root is not used for {shared.Description}, because "
                        + $"Ingress {(winner ?? rootOwner)!.Key} determines the response for \"/\".",
                    "Remove the annotation, or use another host.");
            }
        }

        if (winner is null)
            return [];
        var match = new HttpRouteMatch(new HttpPathMatch("Exact", "/"));
        List<string> policies = [.. GetHttpsPolicy(winner), winner.Policies!.AppRoot!];
        return [new HttpRule(winner.Name, [""], [match], [], []) { Policies = policies }];
    }

    /// <summary>Redirects <c>/path</c> to <c>/path/</c> if only the latter exists, as nginx does.</summary>
    private IEnumerable<HttpRule> CreateSlashRedirects(List<(IngressState Ingress, PathSpec Path)> paths)
    {
        // The string prefix /path loses the tie with the segment prefix /path/, so it cannot replace the redirect.
        var segmentStems = paths.Where(entry => entry.Path.Match.Type == "PathPrefix")
            .Select(entry => entry.Path.Stem).ToHashSet(StringComparer.Ordinal);
        var existing = paths.Select(entry => entry.Path)
            .Where(path => path.Match.Type != MatchTypes.StringPrefix || !segmentStems.Contains(path.Path))
            .Select(path => path.Path).ToHashSet(StringComparer.Ordinal);
        foreach (var (ingress, path) in paths)
        {
            if (!path.RedirectsToSlash || shared.UsesRegex(ingress) || !existing.Add(path.Stem))
                continue;
            var redirect = new HttpRequestRedirect(
                Path: new HttpPathModifier("ReplaceFullPath", PathEncoding.Encode(path.Path)), StatusCode: 301);
            yield return CreateRule(ingress, path) with
            {
                Matches = [new HttpRouteMatch(new HttpPathMatch("Exact", path.Stem))],
                Filters = [new HttpRouteFilter("RequestRedirect", RequestRedirect: redirect)],
                Backends = [],
            };
        }
    }

    /// <summary>An Ingress's own TLS section counts even if the owner of the host has none.</summary>
    private IEnumerable<string> GetHttpsPolicy(IngressState ingress)
    {
        if (ingress.Settings.Redirects.RedirectsToHttps(RedirectsToHttps || ingress.GetSpec(shared.Host).RequiresTls))
            return [IngressNames.HttpsRedirectPolicy];
        return RedirectsToHttps ? [IngressNames.CleartextPolicy] : [];
    }

    private HttpRule CreateRule(IngressState ingress, PathSpec path)
    {
        List<string> policies = [.. GetHttpsPolicy(ingress), .. ingress.Policies!.GetNames(path)];
        if (hostPolicies.TryGetValue(ingress, out var hostPolicy)
            && (!path.LeadsToSolver || hostPolicy == IngressNames.DenyAllPolicy))
            policies.Add(hostPolicy);
        var isEmptyRoot = ingress.DefaultBackend is null && path == ingress.Root;
        if (isEmptyRoot)
            policies.Add(IngressNames.NotFoundPolicy);
        policies.AddRange(ingress.PolicyParts.Select(part => part.Name));

        var rule = ingress.IsUsable && !isEmptyRoot
            ? PathRules.Create(ingress, path, shared.UsesRegex(ingress))
            : PathRules.CreateWithoutBackend(ingress, path);
        return rule with
        {
            Policies = policies.Count > 0 ? policies : null,
            Location = locations.GetValueOrDefault(path),
            FallbackBackend = path.LeadsToSolver ? null : rule.FallbackBackend,
        };
    }
}
