using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Backends;

/// <summary>A validated BackendTLSPolicy with its TLS settings.</summary>
internal sealed class BackendTlsPolicyState
{
    /// <summary>
    /// The key in <c>spec.options</c> whose value <c>none</c> disables verification of the backend's certificate.
    /// </summary>
    private const string VerifyOption = "clarion-lb.dev/verify";

    /// <summary>The maximum length of <c>status.ancestors</c> that the API server accepts.</summary>
    private const int MaxAncestors = 16;

    private readonly BackendTlsPolicy policy;
    private readonly List<Diagnostic> missingServices = [];
    private readonly List<Diagnostic> referenceErrors = [];
    private readonly Diagnostic? limitError;

    /// <param name="limitError">The error if the policy exceeds a limit, or null.</param>
    public BackendTlsPolicyState(BackendTlsPolicy policy, Diagnostic? limitError, TrackedObjects objects)
    {
        this.policy = policy;
        var validation = policy.Spec.Validation;
        this.limitError = limitError;
        if (limitError is not null)
            return;

        var caCertificates = new List<string>();
        foreach (var reference in validation.CaCertificateRefs ?? [])
        {
            if (GatewayObjects.GetCaCertificateKey(reference with { Namespace = null }, Key.Namespace) is not { } key)
                referenceErrors.Add(CaCertificateErrors.CreateUnsupportedKind(RoutingReason.InvalidKind, reference));
            else if (objects.FindCaCertificates(key) is { Pem: { } pem })
                caCertificates.Add(pem);
            else
                referenceErrors.Add(CaCertificateErrors.CreateUnusable(key, objects.FindCaCertificates(key)?.Problem));
        }

        missingServices.AddRange(MissingPolicyTargets.Find(policy, objects));
        MissingPorts = [.. Targets.Where(target => IsMissingPort(objects.FindService(target.Service), target.Port))];
        referenceErrors.AddRange(MissingPorts.Select(target => RoutingReason.TargetNotFound.ToDiagnostic(
            $"Service {target.Service} has no port named \"{target.Port}\".",
            "Set sectionName to the name of a port, or omit it to target all ports.")
            .WithRelated("Service", target.Service).AtField("spec.targetRefs")));

        if (caCertificates.Count > 0 || validation.WellKnownCACertificates is "System")
        {
            Settings = new BackendTlsSettings(
                validation.Hostname,
                caCertificates.Count > 0 ? string.Join('\n', caCertificates) : null,
                string.Join('\n', (validation.SubjectAltNames ?? []).Select(name =>
                    name.Type == "URI" ? $"URI:{name.Uri}" : $"DNS:{name.Hostname}")),
                policy.Spec.Options?.GetValueOrDefault(VerifyOption) != "none");
        }
    }

    public ObjectKey Key => policy.Metadata.Key;

    /// <summary>The targeted Services and port names. A null port name targets all ports.</summary>
    public IEnumerable<(ObjectKey Service, string? Port)> Targets =>
        from target in policy.Spec.TargetRefs
        where target is { Group: null or "", Kind: "Service" }
        select (new ObjectKey(policy.Metadata.Namespace ?? "", target.Name), target.SectionName);

    /// <summary>The targets that name a port which their Service does not have.</summary>
    public IReadOnlyList<(ObjectKey Service, string? Port)> MissingPorts { get; } = [];

    /// <summary>The TLS settings, or null if the policy exceeds a limit or has no usable CA certificate.</summary>
    public BackendTlsSettings? Settings { get; }

    /// <summary>The order of precedence, in which the oldest policy comes first.</summary>
    public (DateTimeOffset? CreatedAt, ObjectKey Key) Age => (policy.Metadata.CreationTimestamp, Key);

    /// <summary>
    /// Creates the status and the diagnostics. A policy that no Gateway uses may be valid for another controller, so
    /// only its missing targets count as problems.
    /// </summary>
    /// <param name="getPolicies">Returns the policies that target a Service, in any order.</param>
    public StatusReport<PolicyStatus> CreateReport(
        IReadOnlyCollection<BackendPolicyUse> uses, Func<ObjectKey, IEnumerable<BackendTlsPolicyState>> getPolicies)
    {
        var older = Targets
            .Select(target => getPolicies(target.Service).Where(other => other.Targets.Contains(target))
                .MinBy(other => other.Age)!)
            .FirstOrDefault(oldest => oldest != this);
        var acceptanceErrors = FindAcceptanceErrors(older?.Key).ToList();
        var gateways = uses.Select(use => use.Gateway).Distinct().Order().Take(MaxAncestors).ToList();
        var generation = policy.Metadata.Generation;
        var ignoredSettings = StatusConditions.CreateWarning(
            StatusConditions.SettingsIgnored, generation, [.. FindIgnoredSettings(), .. missingServices]);
        var ancestors = gateways.Select(gateway => new PolicyAncestorStatus(
            new ParentReference(gateway.Name, Kinds.GatewayGroup, "Gateway", gateway.Namespace),
            ControllerNames.Gateway,
            [
                StatusConditions.Create("Accepted", generation, acceptanceErrors.FirstOrDefault()),
                StatusConditions.Create("ResolvedRefs", generation, referenceErrors),
                .. StatusConditions.CreateSettingsIgnored(
                    generation, [.. FindBypasses(gateway, uses)], ignoredSettings),
            ]));
        var bypasses = gateways.SelectMany(gateway => FindBypasses(gateway, uses));
        IEnumerable<Diagnostic> problemsInUse =
            gateways.Count == 0 ? [] : [.. acceptanceErrors, .. referenceErrors, .. bypasses, .. FindIgnoredSettings()];
        return new StatusReport<PolicyStatus>(
            new PolicyStatus([.. ancestors]),
            RoutingDiagnostics.ForObject("BackendTLSPolicy", Key, [.. problemsInUse, .. missingServices]));
    }

    private static bool IsMissingPort(Service? service, string? name) =>
        name is not null && service is not null && service.Spec.Ports?.Any(port => port.Name == name) != true;

    private IEnumerable<Diagnostic> FindBypasses(ObjectKey gateway, IReadOnlyCollection<BackendPolicyUse> uses)
    {
        if (uses.Contains(new BackendPolicyUse(gateway, PortProtocol.Udp)))
        {
            yield return RoutingReason.SettingIgnored.ToDiagnostic(
                $"BackendTLSPolicy {Key} does not apply to the UDP traffic of Gateway {gateway}, which is forwarded "
                    + "without TLS.",
                "Select a TCP port with sectionName in targetRefs, or delete the policy.");
        }

        if (uses.Contains(new BackendPolicyUse(gateway, PortProtocol.Tls)))
        {
            yield return RoutingReason.SettingIgnored.ToDiagnostic(
                $"BackendTLSPolicy {Key} does not apply to the TLS passthrough traffic of Gateway {gateway}, for which "
                    + "only the client can verify the backend.",
                "Use tls.mode Terminate, or use a Service port that the policy does not target.");
        }
    }

    private IEnumerable<Diagnostic> FindIgnoredSettings()
    {
        var options =
            from option in (policy.Spec.Options?.AsEnumerable() ?? [])
                .OrderBy(entry => entry.Key, StringComparer.Ordinal)
            where option is not { Key: VerifyOption, Value: "none" }
            select RoutingReason.SettingIgnored.ToDiagnostic(
                option.Key == VerifyOption
                    ? $"Option {VerifyOption} cannot be {UserText.Quote(option.Value)}, so it has no effect."
                    : $"Option {UserText.Quote(option.Key)} has no effect.",
                $"Remove it. The only supported option is {VerifyOption}: none.");
        var targets =
            from target in policy.Spec.TargetRefs
            where target is not { Group: null or "", Kind: "Service" }
            select RoutingReason.SettingIgnored.ToDiagnostic(
                $"Target \"{target.Name}\" has unsupported kind \"{target.Kind}\" in group \"{target.Group}\".",
                "Reference only Services in targetRefs.");
        return IgnoredAnnotations.Find("BackendTLSPolicy", policy.Metadata).Concat(options).Concat(targets);
    }

    private IEnumerable<Diagnostic> FindAcceptanceErrors(ObjectKey? conflictingPolicy)
    {
        if (conflictingPolicy is { } older)
        {
            yield return RoutingReason.Conflicted.ToDiagnostic(
                $"The older BackendTLSPolicy {older} has the same target and takes precedence.");
        }

        if (limitError is not null)
        {
            yield return limitError;
        }
        else if (Settings is null)
        {
            yield return RoutingReason.NoValidCACertificate.ToDiagnostic(
                $"BackendTLSPolicy {Key} has no valid CA certificate, so requests to its targets fail.",
                "Reference valid CA certificates in validation.caCertificateRefs, or set wellKnownCACertificates to "
                    + "System.");
        }
    }
}

/// <summary>States that a Gateway sends traffic to a target of a BackendTLSPolicy.</summary>
/// <param name="BypassingProtocol">The protocol of a listener that ignores the policy, or null.</param>
internal readonly record struct BackendPolicyUse(ObjectKey Gateway, PortProtocol? BypassingProtocol = null);
