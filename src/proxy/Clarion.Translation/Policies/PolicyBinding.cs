using Clarion.Api;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Policies;

/// <summary>The effect of one TrafficPolicy on one target.</summary>
internal sealed class PolicyBinding
{
    /// <summary>The maximum number of policies for one target. Each can add filters to every request.</summary>
    private const int MaxPoliciesPerTarget = 16;

    /// <param name="features">The target's features, or null if its section does not exist.</param>
    /// <param name="older">The bindings of the older policies to the same target, the oldest first.</param>
    public PolicyBinding(
        TrafficPolicyState policy, PolicyTarget target, TargetFeatures? features, IReadOnlyList<PolicyBinding> older)
    {
        Policy = policy;
        Target = target;

        // A listener or rule that was renamed must not lose its access control, so the whole object fails closed.
        Scope = features is null ? target with { Section = null } : target;
        var available = features.GetValueOrDefault();
        var misplaced = policy.Fields.Where(entry => !entry.CanApply(policy.Spec, available)).ToList();
        var targetError = ValidateTarget(target, features, older.Count);
        var targetErrors = targetError is not null ? [targetError] : misplaced.Where(MustFailClosed)
            .Select(entry => CreateMisplacedError(RoutingReason.UnsupportedValue, entry, available));
        Errors = [.. policy.Errors, .. targetErrors];

        // Losing these fields while a Secret is missing, for example, could change or recreate the Service.
        if (features?.HasFlag(TargetFeatures.Service) == true && older.Count < MaxPoliciesPerTarget)
            Fields = [.. policy.Fields.Where(IsValidServiceField)];
        if (Errors.Count > 0)
        {
            DeniesAll = policy.FallbackProtection.IsClosed;
            Part = DeniesAll ? policy.CreateDenyAllPart() : null;
            return;
        }

        Part = policy.Part;
        Fields = [.. policy.Fields.Except(misplaced)];
        Warnings =
        [
            .. misplaced.Select(entry => CreateMisplacedError(RoutingReason.SettingIgnored, entry, available)),
            .. FindOverriddenFields(older),
            .. available.HasFlag(TargetFeatures.Streams) ? FindHttpOnlyControls() : [],
        ];
    }

    private PolicyBinding(PolicyTarget scope)
    {
        Policy = TrafficPolicyState.Foreign;
        Target = scope;
        Scope = scope;
        DeniesAll = true;
        Part = new PolicyPart("(foreign policy)", ProxyPolicy.DenyAll, []);
    }

    private PolicyBinding(PolicyBinding original, PolicyPart provider)
    {
        Policy = original.Policy;
        Target = original.Target;
        Scope = original.Scope;
        Part = provider;
    }

    public TrafficPolicyState Policy { get; }

    /// <summary>The object or section that the policy names.</summary>
    public PolicyTarget Target { get; }

    /// <summary>The affected object or section. It is the whole object if the targeted section is missing.</summary>
    public PolicyTarget Scope { get; }

    /// <summary>The reasons why the policy does not apply to the target.</summary>
    public IReadOnlyList<Diagnostic> Errors { get; } = [];

    /// <summary>Whether the target fails closed because of the errors.</summary>
    public bool DeniesAll { get; }

    /// <summary>The part that the target refers to, or null if the policy is ignored.</summary>
    public PolicyPart? Part { get; }

    public Protection Protection => field ??= Part is null ? Protection.Open : Protection.Create([Part.Policy]);

    /// <summary>
    /// The fields that can apply to the target. Another policy may override them. If there is an error, only the fields
    /// of <c>spec.service</c> remain.
    /// </summary>
    public IReadOnlyList<PolicyField> Fields { get; } = [];

    /// <summary>The warnings for the fields that have no effect on the target, or only a partial effect.</summary>
    public IReadOnlyList<Diagnostic> Warnings { get; } = [];

    /// <summary>Creates the binding that blocks the target of another product's access control.</summary>
    public static PolicyBinding CreateForeignDenial(PolicyTarget scope) => new(scope);

    /// <summary>Creates the additional binding for the policy's identity provider, or null if it has none.</summary>
    public PolicyBinding? CreateProviderBinding()
    {
        var isDeclared = (Errors.Count > 0 ? Policy.Fields : Fields).Contains(PolicyField.IdentityProvider);
        return isDeclared ? new PolicyBinding(this, Policy.CreateProviderPart(isApplicable: Errors.Count == 0)) : null;
    }

    /// <summary>Returns the policy with the highest precedence that applies a field, or null.</summary>
    /// <param name="bindings">The bindings, from the lowest precedence to the highest.</param>
    public static TrafficPolicyState? FindWinner(IEnumerable<PolicyBinding> bindings, PolicyField field) =>
        bindings.LastOrDefault(binding => binding.Fields.Contains(field))?.Policy;

    /// <summary>Returns the list of policy names for a port, listener or rule, or null if it is empty.</summary>
    public static IReadOnlyList<string>? GetNames(IReadOnlyList<PolicyBinding> bindings) =>
        bindings.Count == 0 ? null : [.. bindings.Select(binding => binding.Part!.Name)];

    /// <summary>
    /// Returns the errors for the status of a target that fails closed. They omit the cause, because the
    /// default policy of a class is in another namespace.
    /// </summary>
    public static IReadOnlyList<Diagnostic> FindDenials(IEnumerable<PolicyBinding> bindings) =>
    [
        .. from binding in bindings
           where binding.DeniesAll && binding.Policy != TrafficPolicyState.Foreign
           let key = binding.Policy.Key
           let detail = $"All traffic of {binding.Scope} is rejected because TrafficPolicy {key} cannot be enforced."
           select RoutingReason.PolicyNotEnforceable.ToDiagnostic(detail).WithRelated(Kinds.TrafficPolicy.Kind, key),
    ];

    private static Diagnostic? ValidateTarget(PolicyTarget target, TargetFeatures? features, int olderCount)
    {
        if (features is null)
        {
            var sectionKind = target.Kind is "Gateway" or "ListenerSet" ? "listener" : "rule";
            return RoutingReason.TargetNotFound.ToDiagnostic(
                $"{target.Kind} {target.Key} has no {sectionKind} named {UserText.Quote(target.Section!)}.",
                "Correct sectionName in spec.targetRefs.").AtField("spec.targetRefs");
        }

        if (target.Kind == IngressNames.Kind && features == TargetFeatures.None)
        {
            return RoutingReason.UnsupportedValue.ToDiagnostic(
                $"Ingress {target.Key} is a canary, which uses the policies of its main Ingress.",
                "Name only the main Ingress in spec.targetRefs.").AtField("spec.targetRefs");
        }

        if (olderCount < MaxPoliciesPerTarget)
            return null;
        return RoutingReason.Conflicted.ToDiagnostic(
            $"The limit of {MaxPoliciesPerTarget} policies for {target} is used by older policies.",
            "Combine the policies.");
    }

    private bool IsValidServiceField(PolicyField field) =>
        field == PolicyField.LoadBalancerClass
        || (field == PolicyField.ExternalTrafficPolicy
            && Policy.Spec.Service!.ExternalTrafficPolicy is "Local" or "Cluster");

    /// <summary>Without <c>clientIP</c>, the policy's source ranges would check the address of a proxy.</summary>
    private bool MustFailClosed(PolicyField field) =>
        field.IsAccessControl || (field == PolicyField.ClientIP && Policy.Spec.SourceRanges is not null);

    private Diagnostic CreateMisplacedError(RoutingReason reason, PolicyField field, TargetFeatures available)
    {
        var missing = field.Needs & ~available;
        var suitableTarget = missing switch
        {
            _ when missing.HasFlag(TargetFeatures.IngressClass) => "an IngressClass",
            _ when missing.HasFlag(TargetFeatures.Class) => "an IngressClass or a GatewayClass",
            _ when missing.HasFlag(TargetFeatures.Service) => "a Gateway with a LoadBalancer Service",
            _ when missing.HasFlag(TargetFeatures.Port) => "a Gateway, or a Gateway's only listener on a port",
            _ when missing.HasFlag(TargetFeatures.TlsTermination) => "a Gateway or listener that terminates TLS",
            _ when field.Needs.HasFlag(TargetFeatures.Streams) => "a TCP or TLS route or listener",
            _ when missing.HasFlag(TargetFeatures.Http) => "a target with HTTP traffic",
            _ => "a target with HTTP, TLS or TCP traffic",
        };
        return reason.ToDiagnostic(
            $"spec.{field.Name} cannot apply to {Scope}.", $"Move the field to a policy for {suitableTarget}.")
            .AtField($"spec.{field.Name}");
    }

    private IEnumerable<Diagnostic> FindOverriddenFields(IReadOnlyList<PolicyBinding> older) =>
        from entry in Fields
        where !entry.IsCumulative
        let winner = older.FirstOrDefault(binding => binding.Fields.Contains(entry))
        where winner is not null
        select RoutingReason.Overridden.ToDiagnostic(
            $"spec.{entry.Name} is overridden on {Scope} by the older TrafficPolicy {winner.Policy.Key}.")
            .AtField($"spec.{entry.Name}");

    private IEnumerable<Diagnostic> FindHttpOnlyControls() =>
        from entry in Fields
        where (entry.IsAuthentication || entry.IsClientLimit) && entry.Needs.HasFlag(TargetFeatures.Http)
        let effect = entry.IsAuthentication ? "are not served" : "are not limited"
        select RoutingReason.SettingIgnored.ToDiagnostic(
            $"spec.{entry.Name} applies only to HTTP, so the TLS, TCP and UDP listeners of {Scope} {effect}.",
            "Select the HTTP and HTTPS listeners with sectionName.").AtField($"spec.{entry.Name}");
}
