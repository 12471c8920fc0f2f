using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies.Reading;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Policies;

/// <summary>A validated TrafficPolicy with its resolved references.</summary>
internal sealed record TrafficPolicyState(TrafficPolicy Policy)
{
    /// <summary>Stands for any access control of another product. It has no fields and is the newest policy.</summary>
    public static TrafficPolicyState Foreign { get; } =
        new(new TrafficPolicy { Metadata = new ObjectMeta { CreationTimestamp = DateTimeOffset.MaxValue } });

    public ObjectKey Key => Policy.Metadata.Key;

    public TrafficPolicySpec Spec => Policy.Spec;

    /// <summary>The order of precedence, in which the oldest policy comes first.</summary>
    public (DateTimeOffset? CreatedAt, ObjectKey Key) Age => (Policy.Metadata.CreationTimestamp, Key);

    /// <summary>The fields that the policy sets, except for those that an unresolved reference disables.</summary>
    public IReadOnlyList<PolicyField> Fields { get; private init; } =
        [.. PolicyField.All.Where(entry => entry.GetValue(Policy.Spec) is not null)];

    /// <inheritdoc cref="PolicyField.GetFallbackProtection"/>
    public Protection FallbackProtection { get; } = PolicyField.GetFallbackProtection(Policy);

    /// <summary>The reasons why the policy cannot apply to any target.</summary>
    public IReadOnlyList<Diagnostic> Errors { get; private init; } = [];

    /// <inheritdoc cref="PolicyContext.ReferenceErrors"/>
    public IReadOnlyList<Diagnostic> ReferenceErrors { get; private init; } = [];

    /// <inheritdoc cref="PolicyContext.IgnoredReferences"/>
    public IReadOnlyList<Diagnostic> IgnoredReferences { get; private init; } = [];

    /// <inheritdoc cref="PolicyContext.Warnings"/>
    public IReadOnlyList<Diagnostic> Warnings { get; private init; } = [];

    /// <summary>The settings for the proxies, or null if there is an error.</summary>
    public PolicyPart? Part { get; private init; }

    /// <summary>The identity provider, or null if the policy has none or it is invalid.</summary>
    private IdentityProviderRule? Provider { get; init; }

    /// <summary>The settings for ports and listeners, or null if there is an error.</summary>
    public PortSettings? PortSettings { get; private init; }

    /// <summary>Returns the number of entries of Secrets and ConfigMaps that a policy copies.</summary>
    public static int CountNamedEntries(TrafficPolicySpec spec) => (spec.ErrorPages ?? []).Select(page => page.Body)
        .Append(spec.DirectResponse?.Body).Select(object? (body) => body?.ConfigMapRef)
        .Append(spec.Jwt?.Jwks?.ConfigMapRef).Append(spec.Jwt?.CaCertificateRef).Append(spec.BasicAuth)
        .Append(spec.IdentityProvider).Count(reference => reference is not null);

    /// <summary>Validates a policy and resolves its references.</summary>
    /// <param name="limitError">The error if the policy exceeds a limit, or null.</param>
    /// <param name="redirectOwner">The oldest policy with the same <c>redirectURL</c>, or null.</param>
    public static TrafficPolicyState Read(
        TrafficPolicy policy, Diagnostic? limitError, ObjectKey? redirectOwner, TrackedObjects objects,
        BackendResolver backends)
    {
        if (limitError is not null)
            return new TrafficPolicyState(policy) { Errors = [limitError] };
        var context = new PolicyContext(Kinds.TrafficPolicy.Kind, policy.Metadata, objects, backends);
        if (policy.Metadata.Unreadable is { } path)
            context.Reject(path, "cannot be read", "Correct the type of the value.");
        var proxyPolicy = PolicyReader.Read(policy, context);
        var portSettings = ConnectionReader.ReadPortSettings(policy.Spec, context);
        var state = new TrafficPolicyState(policy)
        {
            Errors = context.Errors,
            ReferenceErrors = context.ReferenceErrors,
            IgnoredReferences = context.IgnoredReferences,
        };
        if (state.Errors.Count > 0)
            return state;
        var fields = state.Fields.ToList();
        if (proxyPolicy.ErrorPages is null)
            fields.Remove(PolicyField.ErrorPages);
        if (portSettings.DefaultCertificate is null)
            fields.Remove(PolicyField.DefaultCertificate);
        state = state with
        {
            Fields = fields,
            Warnings = context.Warnings,
            Part = new PolicyPart(state.Key.ToString(), proxyPolicy, context.Backends),
            PortSettings = portSettings,
        };
        return policy.Spec.IdentityProvider is null
            ? state
            : state.AddProvider(
                new PolicyContext(Kinds.TrafficPolicy.Kind, policy.Metadata, objects, backends), redirectOwner);
    }

    /// <summary>Creates the part for <c>identityProvider</c>.</summary>
    /// <param name="isApplicable">Whether the policy can apply to the target. Its other targets are unaffected.</param>
    public PolicyPart CreateProviderPart(bool isApplicable)
    {
        var provider = isApplicable ? Provider : null;
        var name = QualifiedName.AddKind(Key.ToString(), provider is null ? "unusable" : IdentityProviderRule.Kind);
        provider ??= IdentityProviderRule.Unusable;
        return new PolicyPart(name, new ProxyPolicy { IdentityProvider = provider }, []);
    }

    /// <summary>
    /// Creates the part for a target that fails closed. A valid policy needs a second name for it, because its other
    /// targets are not affected.
    /// </summary>
    public PolicyPart CreateDenyAllPart() =>
        new(Part is null ? Key.ToString() : $"{Key} (denied)", ProxyPolicy.DenyAll, []);

    /// <summary>An invalid provider affects only the sign-ins that use it, and not the policy's other fields.</summary>
    private TrafficPolicyState AddProvider(PolicyContext context, ObjectKey? redirectOwner)
    {
        var provider = new IdentityProviderReader(context, Key).Read(Spec.IdentityProvider!, redirectOwner);
        return this with
        {
            Provider = context.Errors.Count == 0 ? provider : null,
            IgnoredReferences = [.. IgnoredReferences, .. context.ReferenceErrors.Select(AddEffect)],
            Warnings = [.. Warnings, .. context.Errors.Except(context.ReferenceErrors).Select(AddEffect)],
        };

        static Diagnostic AddEffect(Diagnostic error) => RoutingReason.PolicyNotEnforceable.ToDiagnostic(
            $"{error.Message} The sites that sign in with this provider reject all requests.", error.Fix)
            .AtField(error.Field ?? IdentityProviderReader.Field);
    }
}
