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
    private readonly Func<string, SharedHost> findHost;
    private readonly RegexPrecedences precedences;

    /// <summary>The further policy that an Ingress needs on this host.</summary>
    private readonly Dictionary<IngressState, string> hostPolicies = [];

    /// <summary>
    /// The error of each namespace whose Ingresses fail closed because a protected path is not served.
    /// </summary>
    private readonly Dictionary<string, Diagnostic> closedNamespaces = new(StringComparer.Ordinal);

    /// <param name="findHost">Returns a host of the class with all its Ingresses.</param>
    public HostRules(SharedHost shared, Func<string, SharedHost> findHost)
    {
        this.shared = shared;
        this.findHost = findHost;
        Canaries = new CanaryRouting(shared);
        RedirectsToHttps = shared.All.Exists(entry => entry.Spec.RequiresTls && shared.ControlsTls(entry.Ingress));
        var paths = SelectPaths();
        var defaultBackend = SelectDefaultBackend(paths);
        var canaryGuards = CanaryGuards.Create(shared, paths, closedNamespaces);
        precedences = new RegexPrecedences(shared, paths.Concat(defaultBackend));
        foreach (var ingress in paths.Concat(defaultBackend).Select(entry => entry.Ingress).Distinct())
            CheckAccessControls(ingress);

        var exactRivals = paths.Where(entry => !entry.Path.Identity.IsExact)
            .ToLookup(entry => entry.Path.Pattern, entry => entry.Ingress.Key.Namespace, StringComparer.Ordinal);

        // nginx tries longer expressions first, and those of the same length in descending order.
        var ordered =
            from entry in paths
            let pattern = shared.UsesRegex(entry.Ingress) ? entry.Path.Pattern : ""
            select (entry.Ingress, entry.Path, Pattern: pattern);
        ordered = ordered.OrderByDescending(entry => shared.IsOfOwner(entry.Ingress))
            .ThenByDescending(entry => entry.Pattern.Length)
            .ThenByDescending(entry => entry.Pattern, StringComparer.Ordinal);
        Rules =
        [
            .. CreateAppRootRule(paths),
            .. ordered.SelectMany(entry => CreatePathRules(entry.Ingress, entry.Path, exactRivals)),
            .. CreateSlashRedirects(paths),
            .. canaryGuards,
            .. defaultBackend.SelectMany(entry => CreateDefaultRules(entry.Ingress, entry.Path)),
        ];
        Canaries.ReportUnused();
    }

    public List<HttpRule> Rules { get; }

    /// <summary>Whether the owner of the host has a TLS section for it.</summary>
    public bool RedirectsToHttps { get; }

    public CanaryRouting Canaries { get; }

    /// <summary>The policies that only this host and its aliases use.</summary>
    public List<SnapshotPart> Parts { get; } = [];

    /// <summary>Returns the paths that no preceding path conflicts with.</summary>
    private List<(IngressState Ingress, PathSpec Path)> SelectPaths()
    {
        var selected = new List<(IngressState, PathSpec)>();
        var firstByStem = new Dictionary<string, IngressState>(StringComparer.Ordinal);
        var firstByIdentity = new Dictionary<(bool, string), IngressState>();
        foreach (var (ingress, spec) in shared.All)
        {
            foreach (var path in spec.Paths)
            {
                // Another path type must not let one namespace outrank the same path of another namespace.
                firstByStem.TryAdd(path.Stem, ingress);
                var isStemFree = firstByStem[path.Stem].Key.Namespace == ingress.Key.Namespace;
                if (isStemFree && firstByIdentity.TryAdd(path.Identity, ingress))
                {
                    selected.Add((ingress, path));
                    continue;
                }

                // The remaining requests must not reach a less specific path, which may lack the access controls.
                var receiver = path.CoveringIdentities.Select(firstByIdentity.GetValueOrDefault)
                    .FirstOrDefault(state => state is not null);
                var isTaken = receiver is not null && receiver.Key.Namespace != ingress.Key.Namespace;
                if (!isTaken && firstByIdentity.TryAdd(path.Identity, ingress))
                {
                    selected.Add((ingress, path));
                    shared.Report(
                        ingress, RoutingReason.IngressConflict,
                        $"Path {UserText.Quote(path.Path)} receives only those requests for {shared.Description} "
                        + $"that the same path of Ingress {firstByStem[path.Stem].Key} does not match.",
                        "Use another host or path.");
                    continue;
                }

                if (isTaken)
                    CheckLostPath(ingress, path, receiver!);
                var winner = isStemFree ? firstByIdentity[path.Identity] : firstByStem[path.Stem];
                var rival = winner == ingress ? "an earlier path of this Ingress" : $"Ingress {winner.Key}";
                shared.Report(
                    ingress, RoutingReason.IngressConflict,
                    $"Path {UserText.Quote(path.Path)} is not served for {shared.Description}, because {rival} "
                        + "uses it.",
                    "Use another host or path.");
            }
        }

        return selected;
    }

    /// <summary>
    /// Closes a namespace that loses a protected path. With regular expressions, equal paths can differ in their
    /// requests or precedence, so some requests could reach another path of the namespace without the access controls.
    /// </summary>
    private void CheckLostPath(IngressState ingress, PathSpec path, IngressState winner)
    {
        if (!ingress.ControlsAccess || !(shared.UsesRegex(ingress) || shared.UsesRegex(winner)))
            return;
        closedNamespaces.TryAdd(ingress.Key.Namespace, RoutingReason.IngressConflict.ToDiagnostic(
            $"The Ingress could receive the requests for the protected path {UserText.Quote(path.Path)} of Ingress "
                + $"{ingress.Key}, which conflicts with Ingress {winner.Key} on {shared.Description}.",
            "Remove that path from one of the two Ingresses."));
    }

    /// <returns>At most one default backend.</returns>
    private List<(IngressState Ingress, PathSpec Path)> SelectDefaultBackend(
        List<(IngressState Ingress, PathSpec Path)> paths)
    {
        // For unknown hosts, an Ingress that consists of a default backend precedes those that also have rules.
        var candidates = shared.All
            .Where(entry => entry.Ingress.DefaultBackend is not null)
            .Where(entry => entry.Spec.HasRule || shared.Host.Length == 0)
            .OrderByDescending(entry => entry.Spec.HasRule);
        var winner = paths.Where(entry => entry.Path.Identity == (false, "/"))
            .Select(entry => entry.Ingress).FirstOrDefault();
        var selected = new List<(IngressState, PathSpec)>();
        foreach (var (ingress, spec) in candidates)
        {
            if (shared.Host.Length > 0 && !shared.IsOfOwner(ingress))
            {
                shared.ReportOtherOwner(ingress, "spec.defaultBackend");
            }
            else if (winner is null && (spec.HasRule || !IsBehindHostControls(ingress)))
            {
                winner = ingress;
                selected.Add((ingress, ingress.DefaultBackend!));
            }
            else if (spec.HasRule && winner != ingress)
            {
                shared.Report(
                    ingress, RoutingReason.IngressConflict,
                    $"spec.defaultBackend is not used for {shared.Description}, because Ingress {winner!.Key} receives "
                        + "all requests that match no other path.",
                    "Remove spec.defaultBackend, or use another host.");
            }
        }

        return selected;
    }

    /// <summary>
    /// Returns whether the hosts of an Ingress have access controls that requests for an unknown host would bypass.
    /// That is assumed for a host on which the Ingress is rejected.
    /// </summary>
    private bool IsBehindHostControls(IngressState ingress) => ingress.ValidatesClients
        || ingress.Hosts.Where(spec => spec.HasRule).Select(spec => findHost(spec.Host))
            .Any(host => !host.ServesNamespace(ingress.Key.Namespace) || host.ClientValidator is not null
                || host.FindProtectedSibling(ingress) is not null);

    /// <summary>Resolves the access controls of an Ingress that depend on other Ingresses.</summary>
    private void CheckAccessControls(IngressState ingress)
    {
        if (!ingress.IsUsable)
            return;
        var isSolver = shared.IsSolver(ingress);
        if (!isSolver && closedNamespaces.TryGetValue(ingress.Key.Namespace, out var conflict))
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
        if (shared.IsOfOwner(ingress) || !shared.UsesRegex(ingress))
            return Canaries.Split(rule, ingress, path);

        // A PathPrefix match would outrank the expressions of the same namespace that have no literal prefix.
        var match = new HttpRouteMatch(new HttpPathMatch(MatchTypes.StringPrefix, "/"));
        return Canaries.Split(rule with { Matches = [match], PrefixPrecedence = 0 }, ingress, path);
    }

    /// <param name="exactRivals">The namespaces of all paths that are not exact, by pattern.</param>
    private IEnumerable<HttpRule> CreatePathRules(
        IngressState ingress, PathSpec path, ILookup<string, string> exactRivals)
    {
        var rule = CreateRule(ingress, path);
        var rivals = path.Identity.IsExact ? exactRivals[path.Pattern] : [];
        if (!shared.UsesRegex(ingress) || rivals.Contains(ingress.Key.Namespace))
        {
            if (path.Match.Type == MatchTypes.StringPrefix && path.Path.AsSpan().ContainsAny("*(|[^"))
            {
                shared.Report(
                    ingress, RoutingReason.SettingIgnored,
                    $"Path {UserText.Quote(path.Path)} looks like a pattern, but is matched literally.",
                    $"Use pathType Prefix without wildcards, or set {NginxAnnotations.Prefix}use-regex.");
            }

            return Canaries.Split(rule, ingress, path);
        }

        // The path of another namespace must neither take the exact path nor remove the expression.
        var exactRules = rivals.Any() ? Canaries.Split(rule, ingress, path) : [];
        return [.. exactRules, .. CreateRegexRules(rule, ingress, path)];
    }

    private IEnumerable<HttpRule> CreateRegexRules(HttpRule rule, IngressState ingress, PathSpec path)
    {
        rule = rule with
        {
            Matches = [new HttpRouteMatch(shared.GetMatch(ingress, path))],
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
        var existing = paths.Select(entry => entry.Path.Path).ToHashSet(StringComparer.Ordinal);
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
        var skipsLogin = ingress.Policies.SkipsLogin(path);
        if (hostPolicies.TryGetValue(ingress, out var hostPolicy)
            && (!skipsLogin || hostPolicy == IngressNames.DenyAllPolicy))
            policies.Add(hostPolicy);
        policies.AddRange(ingress.PolicyParts.Select(part => part.Name));

        var rule = ingress.IsUsable
            ? PathRules.Create(ingress, path, shared.UsesRegex(ingress))
            : PathRules.CreateWithoutBackend(ingress, path);
        return rule with
        {
            Policies = policies.Count > 0 ? policies : null,
            FallbackBackend = skipsLogin ? null : rule.FallbackBackend,
        };
    }
}
