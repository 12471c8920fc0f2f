using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies.Reading;
using Clarion.Translation.Reasons;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Policies;

/// <summary>Holds the validated settings of a TrafficPolicy and its bindings during one translation.</summary>
internal sealed class TrafficPolicyState
{
    private readonly TrafficPolicy policy;
    private readonly IReadOnlyList<PolicyTarget> targets;
    private IReadOnlyList<Diagnostic> referenceErrors = [];
    private IReadOnlyList<Diagnostic> ignoredReferences = [];
    private Diagnostic? certificateWarning;

    /// <param name="age">The position among all policies, where 0 is the oldest.</param>
    public TrafficPolicyState(TrafficPolicy policy, IReadOnlyList<PolicyTarget> targets, int age)
    {
        this.policy = policy;
        this.targets = targets;
        Age = age;
        Fields = [.. PolicyField.All.Where(entry => entry.GetValue(policy.Spec) is not null)];
        FallbackProtection = PolicyField.GetFallbackProtection(policy);
        NamesObjects = CountNamedEntries(policy.Spec) > 0 || policy.Spec.Tls?.DefaultCertificateRef is not null;
        Errors = [RoutingReason.TargetNotFound.ToDiagnostic($"TrafficPolicy {Key} has no target that is served.")];
    }

    /// <summary>Stands for any access control of another product. It has no fields and is never read.</summary>
    public static TrafficPolicyState Foreign { get; } = new(new TrafficPolicy(), [], age: int.MaxValue);

    public ObjectKey Key => policy.Metadata.Key;

    public TrafficPolicySpec Spec => policy.Spec;

    public int Age { get; }

    /// <summary>The fields that the policy sets, except for those that an unresolved reference disables.</summary>
    public List<PolicyField> Fields { get; }

    /// <inheritdoc cref="PolicyField.GetFallbackProtection"/>
    public Protection FallbackProtection { get; }

    /// <summary>Whether the policy references a Secret or ConfigMap.</summary>
    public bool NamesObjects { get; }

    /// <summary>The reasons why the policy cannot apply to any target. Empty after a successful read.</summary>
    public IReadOnlyList<Diagnostic> Errors { get; private set; }

    /// <summary>The settings for the proxies, or null if there is an error.</summary>
    public PolicyPart? Part { get; private set; }

    /// <summary>The settings for ports and listeners, or null if there is an error.</summary>
    public PortSettings? PortSettings { get; private set; }

    /// <summary>The result for each target that exists and belongs to Clarion.</summary>
    public Dictionary<PolicyTarget, PolicyBinding> Bindings { get; } = [];

    /// <summary>Returns the number of entries of Secrets and ConfigMaps that a policy copies.</summary>
    public static int CountNamedEntries(TrafficPolicySpec spec) => (spec.ErrorPages ?? []).Select(page => page.Body)
        .Append(spec.DirectResponse?.Body).Select(object? (body) => body?.ConfigMapRef)
        .Append(spec.Jwt?.Jwks?.ConfigMapRef).Append(spec.BasicAuth).Count(reference => reference is not null);

    /// <summary>Validates the policy and resolves its references.</summary>
    public void Read(GatewayObjects objects, BackendResolver backends)
    {
        if (objects.FindRejection(Kinds.TrafficPolicy.Kind, Key) is { } rejection)
        {
            Errors = [rejection.Error];
            return;
        }

        var context = new PolicyContext(Kinds.TrafficPolicy.Kind, policy.Metadata, objects, backends);
        if (policy.Metadata.Unreadable is { } path)
            context.Reject(path, "cannot be read", "Correct the type of the value.");
        var proxyPolicy = PolicyReader.Read(policy.Spec, context);
        var portSettings = ConnectionReader.ReadPortSettings(policy.Spec, context);
        referenceErrors = context.ReferenceErrors;
        ignoredReferences = context.IgnoredReferences;
        Errors = context.Errors;
        if (Errors.Count > 0)
            return;
        if (proxyPolicy.ErrorPages is null)
            Fields.Remove(PolicyField.ErrorPages);
        if (portSettings.DefaultCertificate is null)
            Fields.Remove(PolicyField.DefaultCertificate);
        Part = new PolicyPart(Key.ToString(), proxyPolicy, context.Backends);
        PortSettings = portSettings;
        certificateWarning = portSettings.DefaultCertificate?.FindValidityProblem(objects.Now);
    }

    /// <summary>
    /// Creates the part for a target that fails closed. A valid policy needs a second name for it, because its other
    /// targets are not affected.
    /// </summary>
    public PolicyPart CreateDenyAllPart() =>
        new(Part is null ? Key.ToString() : $"{Key} (denied)", ProxyPolicy.DenyAll, []);

    public PolicyReport CreateReport()
    {
        // A policy without targets reports on itself, because conditions exist only for an ancestor.
        var reportedTargets = targets.DefaultIfEmpty(new PolicyTarget(Kinds.TrafficPolicy.Kind, Key));
        var ancestors = reportedTargets.Select(target => new PolicyAncestorStatus(
            CreateReference(target), ControllerNames.Gateway,
            StatusConditions.Shorten(CreateConditions(target), targets.Count)));
        var bindings = targets.Where(Bindings.ContainsKey).Select(target => Bindings[target]);
        return new PolicyReport(
            new PolicyStatus([.. ancestors]),
            RoutingDiagnostics.ForObject(Kinds.TrafficPolicy.Kind, Key, reportedTargets.SelectMany(GetDiagnostics)))
        {
            Bindings = [.. bindings],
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

    private Diagnostic CreateMissingTargetError(PolicyTarget target)
    {
        var detail = targets.Count == 0
            ? $"TrafficPolicy {Key} has no targetRefs, and no GatewayClass or IngressClass names it."
            : $"{target.Kind} {target.Key} does not exist or is not served by Clarion.";
        return RoutingReason.TargetNotFound.ToDiagnostic(detail, "Create the target or correct spec.targetRefs.")
            .AtField("spec.targetRefs").WithRelated(target.Kind, target.Key);
    }

    private List<Diagnostic> FindIgnoredSettings(PolicyBinding binding) =>
        [.. binding.Warnings, .. IgnoredAnnotations.Find("TrafficPolicy", policy.Metadata)];

    private IEnumerable<Diagnostic?> GetDiagnostics(PolicyTarget target)
    {
        if (!Bindings.TryGetValue(target, out var binding))
            return [CreateMissingTargetError(target)];
        var effect = binding.DeniesAll ? DiagnosticEffect.FailsClosed : DiagnosticEffect.Rejected;
        return
        [
            .. binding.Errors.Select(error => error with { Effect = effect }),
            .. ignoredReferences,
            .. FindIgnoredSettings(binding),
            certificateWarning,
        ];
    }

    private List<Condition> CreateConditions(PolicyTarget target)
    {
        var generation = policy.Metadata.Generation;
        if (!Bindings.TryGetValue(target, out var binding))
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

        var disabled = ignoredReferences
            .Select(error => RoutingReason.SettingIgnored.ToDiagnostic(error.Message, error.Fix));
        return
        [
            accepted,
            StatusConditions.Create("ResolvedRefs", generation, [.. referenceErrors, .. ignoredReferences]),
            .. StatusConditions.CreateWarning(
                StatusConditions.SettingsIgnored, generation, [.. disabled, .. FindIgnoredSettings(binding)]),
            .. StatusConditions.CreateWarning(
                StatusConditions.CertificateNotValid, generation, RoutingDiagnostics.ToList(certificateWarning)),
        ];
    }
}
