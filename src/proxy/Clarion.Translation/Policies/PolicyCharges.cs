using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Policies;
using Clarion.Translation.Budgets;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies.Reading;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Policies;

/// <summary>Charges a TrafficPolicy, before the content of the objects that it names is parsed.</summary>
internal static class PolicyCharges
{
    /// <summary>Returns whether a policy references a Secret or ConfigMap.</summary>
    public static bool NamesObjects(TrafficPolicySpec spec) =>
        spec.BasicAuth is not null || spec.Tls?.DefaultCertificateRef is not null || GetConfigMaps(spec).Any();

    /// <summary>Charges what depends only on the policy itself.</summary>
    public static void AddSpec(WorkMeter meter, TrafficPolicy policy)
    {
        var spec = policy.Spec;
        meter.AddConfig(spec, RoutingApiJson.Default.TrafficPolicySpec);
        meter.Add(Budget.Rules, meter.Visit(spec.TargetRefs ?? []).Count());
        if (spec.RegexRewrite is { } rewrite)
            AddExpression(ParsedExpression.Get(rewrite));
        if (spec.RegexRedirect is { } redirect)
            AddExpression(ParsedExpression.Get(redirect));
        foreach (var pattern in meter.Visit(spec.BlockedUserAgents ?? []))
            AddExpression(ParsedExpression.Get(pattern));
        var objectNames = GetConfigMaps(spec).Select(entry => $"ConfigMap {entry.Namespace}/{entry.Name}").ToList();
        if (spec.BasicAuth?.SecretRef is { } secret)
            objectNames.Add($"Secret {secret.Namespace}/{secret.Name}");
        meter.Add(objectNames.Select(name => new Charge(Budget.PolicyObjects, 1, name)));

        // One request can run all expressions of the policy.
        void AddExpression(ParsedExpression expression)
        {
            meter.AddExpression(expression);
            meter.Add(Budget.RegexMatchCost, expression.InstructionCount, $"TrafficPolicy {policy.Metadata.Key}");
        }
    }

    /// <summary>Charges the referenced objects. Each policy has its own copy of their content.</summary>
    public static void AddReferences(WorkMeter meter, TrafficPolicySpec spec, PolicyContext context)
    {
        foreach (var reference in meter.Visit(GetConfigMaps(spec)))
            meter.AddConfig(context.PeekConfigMap(reference));
        if (spec.BasicAuth?.SecretRef is { } secret)
        {
            foreach (var value in meter.Visit(context.PeekSecret(secret)))
                meter.AddConfig(value);
        }

        foreach (var service in meter.Visit(GetServices(spec)))
            meter.Add(context.GetBackendCharges(service));
        if (spec.Tls?.DefaultCertificateRef is { } certificate)
        {
            var reference = new SecretObjectReference(certificate.Name, Namespace: certificate.Namespace);
            meter.Add(CertificateCharges.ForSecret(context.Owner, reference, context.Objects));
        }
    }

    /// <summary>Returns the references to the authorization server and the content servers.</summary>
    public static IEnumerable<PolicyServiceReference> GetServices(TrafficPolicySpec spec) => GetBodies(spec)
        .Select(body => body.BackendRef).Append(spec.ExternalAuth?.BackendRef).OfType<PolicyServiceReference>();

    private static IEnumerable<ResponseBodySource> GetBodies(TrafficPolicySpec spec) =>
        (spec.ErrorPages ?? []).Select(page => page.Body).Append(spec.DirectResponse?.Body)
            .OfType<ResponseBodySource>();

    private static IEnumerable<PolicyConfigMapReference> GetConfigMaps(TrafficPolicySpec spec) => GetBodies(spec)
        .Select(body => body.ConfigMapRef).Append(spec.Jwt?.Jwks?.ConfigMapRef).OfType<PolicyConfigMapReference>();
}
