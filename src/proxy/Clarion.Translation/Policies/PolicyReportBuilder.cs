using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Policies;

/// <summary>Creates the status and the diagnostics of one TrafficPolicy.</summary>
/// <param name="allBindings">The result for each target that exists and belongs to Clarion.</param>
/// <param name="findWarnings">Returns the warnings about a binding that depend on the Service of a Gateway.</param>
internal sealed class PolicyReportBuilder(
    TargetedPolicy targeted,
    IEnumerable<PolicyBinding> allBindings,
    Func<PolicyBinding, IEnumerable<Diagnostic>> findWarnings)
{
    private readonly TrafficPolicy policy = targeted.Policy;
    private readonly ValueArray<PolicyTarget> targets = targeted.Targets;
    private readonly Dictionary<PolicyTarget, PolicyBinding> bindings =
        allBindings.ToDictionary(binding => binding.Target);

    private ObjectKey Key => policy.Metadata.Key;

    public PolicyReport Build()
    {
        // A policy without targets reports on itself, because conditions exist only for an ancestor.
        var reportedTargets = targets.DefaultIfEmpty(new PolicyTarget(Kinds.TrafficPolicy.Kind, Key));
        var ancestors = reportedTargets.Select(target => new PolicyAncestorStatus(
            CreateReference(target), ControllerNames.Gateway,
            StatusConditions.Shorten(CreateConditions(target), targets.Length)));
        var bound = targets.Where(bindings.ContainsKey).Select(target => bindings[target]);
        return new PolicyReport(
            new PolicyStatus([.. ancestors]),
            RoutingDiagnostics.ForObject(Kinds.TrafficPolicy.Kind, Key, reportedTargets.SelectMany(GetDiagnostics)))
        {
            Bindings = [.. bound],
        };
    }

    private static ParentReference CreateReference(PolicyTarget target)
    {
        var group = target.Kind switch
        {
            "Ingress" or "IngressClass" => "networking.k8s.io",
            "TrafficPolicy" => Kinds.TrafficPolicy.Group,
            _ => Kinds.GatewayGroup,
        };
        var ns = target.Key.Namespace.Length > 0 ? target.Key.Namespace : null;
        return new ParentReference(target.Key.Name, group, target.Kind, ns, target.Section);
    }

    private static Diagnostic? FindCertificateWarning(PolicyBinding binding) =>
        binding.Policy.PortSettings?.DefaultCertificate?.ValidityProblem;

    private Diagnostic CreateMissingTargetError(PolicyTarget target)
    {
        var detail = targets.Length == 0
            ? $"TrafficPolicy {Key} has no targetRefs, and no GatewayClass or IngressClass names it."
            : $"{target.Kind} {target.Key} does not exist or is not served by Clarion.";
        return RoutingReason.TargetNotFound.ToDiagnostic(detail, "Create the target or correct spec.targetRefs.")
            .AtField("spec.targetRefs").WithRelated(target.Kind, target.Key);
    }

    private List<Diagnostic> FindIgnoredSettings(PolicyBinding binding) =>
    [
        .. binding.Policy.Warnings, .. binding.Warnings, .. findWarnings(binding),
        .. IgnoredAnnotations.Find("TrafficPolicy", policy.Metadata),
    ];

    private IEnumerable<Diagnostic?> GetDiagnostics(PolicyTarget target)
    {
        if (!bindings.TryGetValue(target, out var binding))
            return [CreateMissingTargetError(target)];
        var effect = binding.DeniesAll ? DiagnosticEffect.FailsClosed : DiagnosticEffect.Rejected;
        return
        [
            .. binding.Errors.Select(error => error with { Effect = effect }),
            .. binding.Policy.IgnoredReferences,
            .. FindIgnoredSettings(binding),
            FindCertificateWarning(binding),
        ];
    }

    private List<Condition> CreateConditions(PolicyTarget target)
    {
        var generation = policy.Metadata.Generation;
        if (!bindings.TryGetValue(target, out var binding))
            return [StatusConditions.Create("Accepted", generation, CreateMissingTargetError(target))];

        var accepted = StatusConditions.Create("Accepted", generation, binding.Errors);
        if (binding.Errors.Count > 0)
        {
            var effect = binding.DeniesAll
                ? $"Until then, all traffic of {binding.Scope} is rejected."
                : "Until then, the policy is ignored.";
            if (binding.Fields.Count > 0)
                effect += " Only spec.service still applies.";
            accepted = accepted with { Message = $"{accepted.Message} {effect}" };
        }

        var state = binding.Policy;
        var disabled = state.IgnoredReferences
            .Select(error => RoutingReason.SettingIgnored.ToDiagnostic(error.Message, error.Fix));
        return
        [
            accepted,
            StatusConditions.Create("ResolvedRefs", generation, [.. state.ReferenceErrors, .. state.IgnoredReferences]),
            .. StatusConditions.CreateWarning(
                StatusConditions.SettingsIgnored, generation, [.. disabled, .. FindIgnoredSettings(binding)]),
            .. StatusConditions.CreateWarning(
                StatusConditions.CertificateNotValid, generation,
                RoutingDiagnostics.ToList(FindCertificateWarning(binding))),
        ];
    }
}
