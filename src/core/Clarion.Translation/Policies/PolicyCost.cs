using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Policies;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Budgets;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies.Reading;

namespace Clarion.Translation.Policies;

/// <summary>Estimates what a TrafficPolicy costs, without parsing the content of the objects that it names.</summary>
internal static class PolicyCost
{
    /// <summary>The bytes of the status for one target.</summary>
    private const int TargetBytes = 512;

    /// <summary>The maximum number of rules in a route. Each rule repeats the names of its policies.</summary>
    private const int NamesPerTarget = 16;

    /// <summary>The bytes that are charged for tracking a Secret or ConfigMap, which limits their number.</summary>
    private const int NamedObjectBytes = 32 * 1024;

    /// <summary>Returns whether a policy references a Secret or ConfigMap.</summary>
    public static bool NamesObjects(TrafficPolicySpec spec) =>
        spec.BasicAuth is not null || spec.Tls?.DefaultCertificateRef is not null || GetConfigMaps(spec).Any();

    /// <summary>Returns the charges that depend only on the policy itself.</summary>
    public static List<Charge> GetSpecCharges(TrafficPolicy policy)
    {
        var spec = policy.Spec;
        var key = policy.Metadata.Key;
        var targetBytes = (spec.TargetRefs?.Count ?? 0) * (TargetBytes + (NamesPerTarget * key.ToString().Length));
        var patterns = new[] { spec.RegexRewrite?.Pattern, spec.RegexRedirect?.Pattern }.OfType<string>().ToList();
        var instructions = CountInstructions(spec);
        var objectNames = GetConfigMaps(spec).Select(entry => $"ConfigMap {entry.Namespace}/{entry.Name}").ToList();
        if (spec.BasicAuth?.SecretRef is { } secret)
            objectNames.Add($"Secret {secret.Namespace}/{secret.Name}");
        return
        [
            new Charge(Budget.ConfigBytes, ConfigSize.Measure(spec, ApiJson.Default.TrafficPolicySpec) + targetBytes),
            new Charge(Budget.RegexCompileCost, patterns.Sum(pattern => pattern.Length) + instructions),

            // A request runs the expressions of at most one rewrite and one redirect.
            new Charge(Budget.RegexMatchCost, instructions, Scope: $"TrafficPolicy {key}"),
            .. objectNames.Select(name => new Charge(Budget.ConfigBytes, NamedObjectBytes, name)),
        ];
    }

    /// <summary>Returns the charges for referenced objects. Each policy has its own copy of their content.</summary>
    public static List<Charge> GetReferenceCharges(TrafficPolicySpec spec, PolicyContext context)
    {
        var contentBytes = GetConfigMaps(spec).Sum(context.MeasureConfigMapEntry);
        if (spec.BasicAuth?.SecretRef is { } secret)
            contentBytes += context.MeasureSecret(secret);
        List<Charge> charges =
        [
            new Charge(Budget.ConfigBytes, contentBytes),
            .. GetServices(spec).SelectMany(context.GetBackendCharges),
        ];
        if (spec.Tls?.DefaultCertificateRef is { } certificate)
        {
            var reference = new SecretObjectReference(certificate.Name, Namespace: certificate.Namespace);
            charges.AddRange(CertificateCharges.ForSecret(context.Owner, reference, context.Objects));
        }

        return charges;
    }

    /// <summary>Returns the references to the authorization server and the content servers.</summary>
    public static IEnumerable<PolicyServiceReference> GetServices(TrafficPolicySpec spec) => GetBodies(spec)
        .Select(body => body.BackendRef).Append(spec.ExternalAuth?.BackendRef).OfType<PolicyServiceReference>();

    /// <summary>Returns the size of the compiled expressions, including their capture groups.</summary>
    private static long CountInstructions(TrafficPolicySpec spec)
    {
        var count = 0L;
        if (spec.RegexRewrite is { } rewrite)
        {
            var rule = new RegexRewriteRule(rewrite.Pattern, rewrite.Replacement);
            count += RegexSubstitution.Create(rule).Substitution?.InstructionCount ?? 0;
        }

        if (spec.RegexRedirect is { } redirect)
        {
            var rule = new RegexRedirectRule(redirect.Pattern, redirect.Location);
            count += RegexSubstitution.Create(rule).Substitution?.InstructionCount ?? 0;
        }

        return count;
    }

    private static IEnumerable<ResponseBodySource> GetBodies(TrafficPolicySpec spec) =>
        (spec.ErrorPages ?? []).Select(page => page.Body).Append(spec.DirectResponse?.Body)
            .OfType<ResponseBodySource>();

    private static IEnumerable<PolicyConfigMapReference> GetConfigMaps(TrafficPolicySpec spec) => GetBodies(spec)
        .Select(body => body.ConfigMapRef).Append(spec.Jwt?.Jwks?.ConfigMapRef).OfType<PolicyConfigMapReference>();
}
