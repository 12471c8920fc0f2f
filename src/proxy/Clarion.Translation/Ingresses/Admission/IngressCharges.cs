using Clarion.Api.Gateways;
using Clarion.Routing.Distribution;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Budgets;
using Clarion.Translation.Ingresses.Parsing;
using Clarion.Translation.Inputs;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Ingresses.Admission;

/// <summary>
/// Parses the expressions of an Ingress and creates its rules under a <see cref="WorkMeter"/>. No charge depends on
/// another Ingress or on the content of a Secret that an annotation names.
/// </summary>
internal static class IngressCharges
{
    /// <summary>Charges an Ingress whose backends are resolved.</summary>
    /// <param name="references">The source of TLS Secrets.</param>
    public static void Add(WorkMeter meter, IngressState state, GatewayObjects references)
    {
        foreach (var annotation in meter.Visit(state.Parsed.SupportedAnnotations))
            meter.AddConfig(annotation.Value);
        if (state.Settings.Policy.RegexRedirect is { } redirect)
            meter.Spend((long)redirect.Location.Length * WorkMeter.StepsPerSymbol);
        meter.Add(Budget.AnnotationSecrets, CountSecretCopies(state));
        foreach (var spec in meter.Visit(state.Hosts, WorkMeter.StepsPerHost))
            AddHost(meter, state, spec);
        foreach (var alias in meter.Visit(state.Aliases, WorkMeter.StepsPerHost))
        {
            // A fixed limit applies to what a server alias copies.
            AddListener(meter, alias.Host, state.GetSpec(alias.Source));
            if (alias.IsRedirect)
                AddRedirect(meter, state);
            else
                meter.Add([new Charge(Budget.Aliases, 1, $"{state.Class.Name} {alias.Host}")]);
        }

        var owner = (IngressNames.Kind, state.Key.Namespace);
        foreach (var secret in meter.Visit(state.Secrets))
            meter.Add(CertificateCharges.ForSecret(owner, new SecretObjectReference(secret.Name), references));
    }

    /// <summary>Charges what an Ingress adds to one host.</summary>
    public static void AddHost(WorkMeter meter, IngressState state, HostSpec spec)
    {
        AddListener(meter, spec.Host, spec);
        if (state.Settings.Redirects.AppRoot is not null)
            AddRedirect(meter, state);
        foreach (var path in meter.Visit(state.GetPaths(spec)))
        {
            var rule = PathRules.Create(state, path);
            AddRule(meter, state, rule);
            if (path.RedirectsToSlash)
                AddRule(meter, state, rule);
            foreach (var expression in GetExpressions(state, path))
            {
                meter.AddExpression(expression);
                meter.AddMatchCost(spec.Host, expression.InstructionCount);
            }
        }

        if (RootLocation.NeedsRuleWithoutBackend(state, spec))
            AddRule(meter, state, PathRules.CreateWithoutBackend(state, state.Root));
        foreach (var path in meter.Visit(state.Settings.UsesRegex ? RootLocation.GetRewrittenPaths(state, spec) : []))
        {
            if (state.Parsed.FindRewrite(path) is { } rewrite)
            {
                meter.AddExpression(rewrite.Expression);
                meter.AddConfig(rewrite.Policy, SnapshotJson.Default.ProxyPolicy);
            }
        }
    }

    /// <summary>Charges the rules that deny the requests of a rejected Ingress on one host.</summary>
    public static void AddGuard(WorkMeter meter, IngressState state, HostSpec spec)
    {
        AddListener(meter, spec.Host, spec);
        foreach (var path in meter.Visit(state.GetPaths(spec)))
        {
            var rule = PathRules.CreateWithoutBackend(state, path);
            AddRule(meter, state, rule);
            if (path.RedirectsToSlash)
                AddRule(meter, state, rule);

            // Only an expression with alternatives must be parsed to find its literal prefix.
            if (path.Pattern.Contains('|', StringComparison.Ordinal))
                meter.Spend((long)path.Pattern.Length * WorkMeter.StepsPerSymbol);
        }
    }

    /// <summary>Charges a rule of an Ingress, including the names of its TrafficPolicies.</summary>
    public static void AddRule(WorkMeter meter, IngressState state, HttpRule rule)
    {
        List<string> policies = [state.Name, .. state.TrafficPolicies.All.Select(binding => binding.Part!.Name)];
        meter.Add(Budget.Rules, 1);

        meter.AddConfig(rule with { Policies = policies }, SnapshotJson.Default.HttpRule);
    }

    private static void AddRedirect(WorkMeter meter, IngressState state) =>
        AddRule(meter, state, new HttpRule(state.Name, [""], [], [], []));

    /// <summary>Charges the listener for a host or an alias.</summary>
    public static void AddListener(WorkMeter meter, string host, HostSpec spec)
    {
        List<string> certificates =
            [.. meter.Visit(spec.Secrets.Union(spec.CandidateSecrets)).Select(IngressNames.GetName)];
        meter.Add(Budget.Hosts, 1);
        meter.AddConfig(new GatewayListener(host, host, [], certificates), SnapshotJson.Default.GatewayListener);
    }

    /// <summary>
    /// Returns the expressions that select a path. A path with operators counts even without <c>use-regex</c>, because
    /// another Ingress can set that annotation for the host.
    /// </summary>
    private static IEnumerable<ParsedExpression> GetExpressions(IngressState state, PathSpec path)
    {
        if (!path.Expression.IsSimple)
            yield return path.Expression.Parsed;
        foreach (var (match, _) in state.Parsed.CanaryConditions)
        {
            if (match.Type == StringMatcher.RegularExpression)
                yield return ParsedExpression.Get(match.Value);
        }
    }

    /// <summary>
    /// Each host has a copy of the client CA. Each path can need two copies of the backend CA: one for its backend, and
    /// one for the backend of a canary.
    /// </summary>
    private static int CountSecretCopies(IngressState state)
    {
        var count = AnnotationSecrets.Count(state.Settings);
        if (state.Settings.ClientValidation is not null)
            count += Math.Max(state.Hosts.Count - 1, 0);
        if (!state.IsCanary && state.Settings.Backend.Tls is { IsVerified: true })
            count += Math.Max((2 * state.Hosts.SelectMany(state.GetPaths).Count()) - 1, 0);
        return count;
    }
}
