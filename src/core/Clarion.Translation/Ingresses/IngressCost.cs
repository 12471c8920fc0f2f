using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Budgets;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Ingresses;

/// <summary>Estimates what an Ingress costs. No expression is compiled, and no Secret's content is read.</summary>
internal static class IngressCost
{
    /// <summary>The bytes of each host and rule, apart from the text in the spec.</summary>
    private const int ItemBytes = 384;

    /// <summary>The bytes that one unit of compile cost counts as, which is the ratio of the default budgets.</summary>
    private const int BytesPerCompileCost = 16;

    /// <summary>The compile cost of searching the paths of a host for an <c>auth-url</c>.</summary>
    private const int AuthSearchCost = 1_000;

    /// <summary>The maximum number of rules that a canary adds to a path, plus the rule for the weight.</summary>
    private const int CanaryRules = 5;

    /// <summary>The prefixes of the annotations whose values are repeated for each rule or host.</summary>
    private static readonly string[] RepeatedAnnotations =
        ["auth-", "canary-", "cors-", "rewrite-target", "session-cookie-", "upstream-vhost"];

    /// <param name="usedBackends">The backends that the Ingress adds to the snapshot.</param>
    /// <param name="needsGuard">Whether the Ingress may have access controls.</param>
    public static BudgetDemand CreateDemand(
        IngressState state, IEnumerable<Backend> usedBackends, bool needsGuard, GatewayObjects references,
        BackendResolver backends)
    {
        var ingress = state.Ingress;
        var objectBytes = ConfigSize.Measure(ingress.Spec, ApiJson.Default.IngressSpec)
            + (ingress.Metadata.Annotations?.Sum(entry => entry.Key.Length + entry.Value.Length) ?? 0);
        var repeatedBytes = MeasureRepeatedSettings(state);
        var hostBytes = state.Hosts.Sum(spec => MeasureHost(state, spec, repeatedBytes));
        var secretCopies = AnnotationSecrets.Count(state.Settings) + CountExtraBackendCas(state)
            + (state.Settings.ClientValidation is null ? 0 : Math.Max(state.Hosts.Count() - 1, 0));
        var owner = (IngressNames.Kind, state.Key.Namespace);
        List<Charge> charges =
        [
            new Charge(Budget.RouteBytes, objectBytes, Scope: $"Ingress {state.Key.Name}"),
            new Charge(Budget.ConfigBytes, objectBytes + hostBytes + ((long)secretCopies * AnnotationSecrets.MaxSize)),
            .. state.Aliases.Select(alias => GetAliasCharge(state, alias)),
            .. usedBackends.SelectMany(backends.GetCharges),
            .. state.Secrets.SelectMany(
                secret => CertificateCharges.ForSecret(owner, new SecretObjectReference(secret.Name), references)),
            .. state.Hosts.SelectMany(spec => GetRegexCharges(state.Settings, spec)),
        ];
        return new BudgetDemand(charges, needsGuard ? state.Hosts.Sum(spec => MeasureHost(state, spec, 0)) : 0);
    }

    /// <summary>
    /// Returns the bytes that an Ingress adds to an alias of a host. They include the regular expressions, because a
    /// proxy compiles those again for each alias.
    /// </summary>
    public static long MeasureCopy(IngressState state, HostSpec spec)
    {
        var charges = state.Mode == IngressMode.Served ? GetRegexCharges(state.Settings, spec) : [];
        var compileCost = charges.FirstOrDefault(charge => charge.Budget == Budget.RegexCompileCost).Amount;
        return MeasureHost(state, spec, MeasureRepeatedSettings(state)) + (compileCost * BytesPerCompileCost);
    }

    /// <summary>
    /// A server alias is charged the most that it can copy, so that the charge does not depend on other Ingresses.
    /// </summary>
    private static Charge GetAliasCharge(IngressState state, HostAlias alias) => alias.IsRedirect
        ? new Charge(Budget.ConfigBytes, 2 * ItemBytes)
        : new Charge(Budget.ConfigBytes, AliasSource.MaxBytes, SharedName: $"alias {state.Class.Name} {alias.Host}");

    /// <summary>
    /// Returns the number of copies of the backend CA beyond the first. Each path can need two: one for its backend,
    /// and one for the backend of a canary. The main Ingress is charged for both, so that the charge does not depend
    /// on other Ingresses.
    /// </summary>
    private static int CountExtraBackendCas(IngressState state)
    {
        if (state.IsCanary || state.Settings.Backend.Tls is not { IsVerified: true })
            return 0;
        var defaultBackends = state.Ingress.Spec.DefaultBackend is null ? 0 : 1;
        var paths = state.Hosts.Sum(spec => spec.Paths.Count + defaultBackends);
        return Math.Max((2 * paths) - 1, 0);
    }

    private static long MeasureHost(IngressState state, HostSpec spec, long repeatedBytes)
    {
        var itemBytes = ItemBytes + (2L * state.Name.Length);
        var ruleBytes = itemBytes + repeatedBytes;
        var pathBytes = spec.Paths.Sum(path => (ruleBytes + path.Path.Length) * (path.RedirectsToSlash ? 2 : 1));
        return ruleBytes + spec.Host.Length + (pathBytes * (state.IsCanary ? CanaryRules : 1))
            + spec.Secrets.Sum(secret => secret.Name.Length + itemBytes);
    }

    private static long MeasureRepeatedSettings(IngressState state)
    {
        var annotationBytes = state.Ingress.Metadata.Annotations?
            .Where(entry => RepeatedAnnotations.Any(
                name => entry.Key.StartsWith(NginxAnnotations.Prefix + name, StringComparison.Ordinal)))
            .Sum(entry => entry.Key.Length + entry.Value.Length);
        return (annotationBytes ?? 0L) + state.TrafficPolicies.All.Sum(binding => binding.Part!.Name.Length);
    }

    /// <summary>
    /// A path with operators is charged even without <c>use-regex</c>, because another Ingress can set that annotation
    /// for the host.
    /// </summary>
    private static IEnumerable<Charge> GetRegexCharges(NginxSettings settings, HostSpec spec)
    {
        var patterns = spec.Paths.Select(path => path.Pattern).Where(pattern => !RegexPrefixes.IsSimple(pattern))
            .Select(RegexPrefixes.ToWholePathPattern);
        var (compileCost, matchCost) = Measure(patterns);
        if (settings.Rewrite is not null)
            compileCost += Measure(spec.Paths.Select(path => $"(?i){path.Pattern}")).CompileCost;
        if (settings.ExternalAuth is { Url.Service: null })
            compileCost += AuthSearchCost;
        if (settings.Canary is { } canary)
        {
            // Each path has a copy of the conditions, and so has the default backend.
            var conditions = Measure(CanaryRouting.GetConditions(canary).Select(condition => condition.Match)
                .Where(match => match.Type == StringMatcher.RegularExpression).Select(match => match.Value));
            compileCost += conditions.CompileCost * (spec.Paths.Count + 1);
            matchCost += conditions.MatchCost * (spec.Paths.Count + 1);
        }

        if (compileCost == 0)
            return [];
        var scope = spec.Host is "" or ['*', ..] ? "wildcard hostnames" : $"hostname {spec.Host}";
        return
        [
            new Charge(Budget.RegexCompileCost, compileCost),
            new Charge(Budget.RegexMatchCost, matchCost, Scope: scope),
        ];
    }

    private static (long CompileCost, long MatchCost) Measure(IEnumerable<string> patterns)
    {
        var characters = 0L;
        var instructions = 0L;
        foreach (var pattern in patterns)
        {
            characters += pattern.Length;
            instructions += PatternParser.Parse(pattern).Pattern?.Size ?? 0;
        }

        return (characters + instructions, instructions);
    }
}
