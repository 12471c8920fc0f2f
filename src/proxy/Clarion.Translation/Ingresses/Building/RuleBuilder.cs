using Clarion.Api.Gateways;
using Clarion.Routing.Paths;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Linking;
using Clarion.Translation.Ingresses.Ordering;

namespace Clarion.Translation.Ingresses.Building;

/// <summary>Converts the locations of a host into rules, and keeps their order.</summary>
/// <param name="hostPolicies">The name of the further policy that an Ingress needs on this host.</param>
/// <param name="requiresTls">The value of <see cref="HostCertificates.RequiresTls"/>.</param>
internal sealed class RuleBuilder(MergedHost host, Dictionary<IngressState, string> hostPolicies, bool requiresTls)
{
    private readonly bool hasSnippetExpressions =
        host.Locations.Exists(location => location is { Snippet.IsScoped: false, IsExpression: true });

    private readonly bool hasProtection = host.WithRules.Exists(ingress => ingress.IsProtected || ingress.DeniesPaths);

    private HashSet<string?> ExactPaths =>
        field ??= [.. host.Locations.Where(location => location.IsExact).Select(location => location.Match.Value)];

    /// <param name="canaries">The canaries of the host, or null if there are none.</param>
    public List<HttpRule> Build(CanaryLinks? canaries) =>
    [
        .. from location in host.Locations
           where !location.IsUnreachable
           let main = Build(location)
           let served = (canaries?.Split(main, location) ?? [main]).Select(rule => AddServices(rule, location))
           from rule in served.Concat(BuildDuplicates(location, main))
           select rule,
    ];

    /// <summary>Returns the value of <see cref="GatewayListener.Rewrites"/>.</summary>
    public List<RewriteBlock>? BuildRewrites()
    {
        List<RewriteBlock> blocks =
        [
            .. from entry in host.Snippets.Rules
               where entry.Rule.Step is not null
               let response = entry.Rule.Policy == new ProxyPolicy() ? null : Build(entry)
               group entry.Rule.Step! with { Response = response }
                   by (entry.Snippet, Route: entry.IsScoped ? entry.Ingress.Name : null) into steps
               select new RewriteBlock([.. steps], steps.Key.Route),
        ];
        return blocks.Count > 0 ? blocks : null;
    }

    /// <summary>Returns the rules that follow an identical rule, and only add their access controls to it.</summary>
    private IEnumerable<HttpRule> BuildDuplicates(Location winner, HttpRule served) =>
        from duplicate in host.Conflicts.Count > 0 && winner.Forwards ? host.Services.Duplicates[winner.Path] : []
        let rule = Build(duplicate) with { Matches = served.Matches, PrefixPrecedence = served.PrefixPrecedence }
        select AddServices(rule, duplicate);

    /// <summary>Sets <see cref="HttpRule.DeclaredServices"/> where it matters and the backends differ.</summary>
    private HttpRule AddServices(HttpRule rule, Location location)
    {
        if (!hasProtection || host.Locations.Count + host.Conflicts.Count == 1)
            return rule;
        var declared = Array.ConvertAll(
            host.Services.Get(location), service => BackendId.ForService(service.Namespace, service.Name, null));
        var actual = rule.Backends.Select(backend => backend.Name?.Service ?? default);
        var isImplied = actual.SequenceEqual(declared.Select(backend => backend.Service));
        return isImplied || location.Path.LeadsToSolver ? rule : rule with { DeclaredServices = declared };
    }

    private HttpRule CreateAction(Location location)
    {
        var (kind, ingress, path, _) = location;
        if (kind == LocationKind.Backend && (ingress.IsUsable || ingress.ServesChallenges(path)))
        {
            var inherits =
                host.Snippets.FindInherited(ingress) is not null && ingress.Settings.Inherits("proxy_hide_header");
            var hiddenHeaders = inherits ? host.Snippets.Server!.Shared.HiddenHeaders : null;
            return PathRules.Create(ingress, path, location.IsExpression, hiddenHeaders);
        }

        var rule = PathRules.CreateWithoutBackend(ingress, path);
        if (kind != LocationKind.SlashRedirect)
            return rule;
        var target = new HttpPathModifier("ReplaceFullPath", PathEncoding.Encode(path.Path));
        var redirect = new HttpRequestRedirect(Path: target, StatusCode: 301);
        return rule with { Filters = [new HttpRouteFilter("RequestRedirect", RequestRedirect: redirect)] };
    }

    private HttpRule Build(Location location)
    {
        if (location.Snippet is { } snippet)
            return Build(snippet) with { PrefixPrecedence = location.Precedence };
        List<string> policies = [.. GetHttpsPolicy(location.Ingress), .. GetPolicies(location)];
        return CreateAction(location) with
        {
            Matches = [.. GetMatches(location).Select(match => new HttpRouteMatch(match))],
            PrefixPrecedence = location.IsExpression ? location.Length : null,
            Policies = policies.Count > 0 ? policies : null,
            IsUnlogged = IsUnlogged(location.Ingress),
        };
    }

    /// <summary>As in nginx, the response of a snippet precedes the redirect to HTTPS and the annotations.</summary>
    private HttpRule Build(HostSnippetRule entry)
    {
        var (ingress, snippet, rule, isScoped) = entry;
        IEnumerable<string?> names = IsClosed(ingress)
            ? [IngressNames.DenyAllPolicy]
            : [IngressNames.CleartextPolicy, .. ingress.SnippetPolicies[snippet].GetNames(rule)];
        return new HttpRule(ingress.Name, [""], [new HttpRouteMatch(rule.Match)], [], [])
        {
            Index = ingress.Root.Index,
            WinsTies = true,
            IsScoped = isScoped,
            IsUnlogged = rule.IsUnlogged || IsUnlogged(ingress),
            Policies = [.. names.OfType<string>(), .. ingress.PolicyParts.Select(part => part.Name)],
        };
    }

    /// <summary>ingress-nginx adds an exact location to a prefix, which precedes the expressions of snippets.</summary>
    private IEnumerable<HttpPathMatch> GetMatches(Location location)
    {
        var needsExactMatch = hasSnippetExpressions
            && location is { IsExpression: false, Path: { Match.Type: "PathPrefix", IsRoot: false } }
            && location.Ingress.IsNginxClass && !ExactPaths.Contains(location.Match.Value);
        return needsExactMatch ? [location.Match, location.Match with { Type = "Exact" }] : [location.Match];
    }

    private bool IsUnlogged(IngressState ingress) =>
        ingress.Settings.IsUnlogged || host.Snippets.Server is { IsUnlogged: true };

    private bool IsClosed(IngressState ingress) =>
        !ingress.IsUsable || hostPolicies.GetValueOrDefault(ingress) == IngressNames.DenyAllPolicy;

    private IEnumerable<string> GetHttpsPolicy(IngressState ingress)
    {
        if (ingress.Settings.Redirects.RedirectsToHttps(requiresTls))
            return [IngressNames.HttpsRedirectPolicy];
        return requiresTls ? [IngressNames.CleartextPolicy] : [];
    }

    /// <summary>Returns the names of the policies, from the lowest precedence to the highest.</summary>
    private IEnumerable<string> GetPolicies(Location location)
    {
        var (kind, ingress, path, _) = location;
        var isChallenge = kind == LocationKind.Backend && ingress.ServesChallenges(path);
        if (kind == LocationKind.Guard || (IsClosed(ingress) && !isChallenge))
            return [IngressNames.DenyAllPolicy];
        if (ingress.Policies is not { } annotations)
            return [];
        if (kind == LocationKind.AppRoot)
            return [annotations.AppRoot!];

        var hostPolicy = hostPolicies.GetValueOrDefault(ingress);
        var inherited = host.Snippets.FindInherited(ingress)?.GetNames(ingress.Settings) ?? [];
        string?[] names = kind switch
        {
            LocationKind.SlashRedirect => [annotations.SlashRedirect],
            _ when path.LeadsToSolver => [annotations.Challenge, annotations.FindRewriteName(path)],
            _ => [.. inherited, annotations.Main, annotations.FindRewriteName(path), hostPolicy],
        };
        var response = kind == LocationKind.NotFound ? IngressNames.NotFoundPolicy : null;

        // The sign-in is a login of the annotations, from which a solver is exempt.
        var parts = ingress.PolicyParts.Where(part => !path.LeadsToSolver || part != ingress.SignIn);
        return names.Append(response).OfType<string>().Concat(parts.Select(part => part.Name));
    }
}
