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

/// <summary>
/// Holds the TLS settings of a BackendTLSPolicy and collects the Gateways that use it, for its status.
/// </summary>
internal sealed class PolicyState
{
    /// <summary>
    /// The key in <c>spec.options</c> whose value <c>none</c> disables verification of the backend's certificate.
    /// </summary>
    private const string VerifyOption = "clarion-lb.dev/verify";

    /// <summary>The maximum length of <c>status.ancestors</c> that the API server accepts.</summary>
    private const int MaxAncestors = 16;

    private readonly BackendTlsPolicy policy;

    /// <summary>The number of uses by each Gateway.</summary>
    private readonly SortedDictionary<ObjectKey, int> ancestors = [];

    /// <summary>The number of uses by each Gateway's UDP or TLS passthrough listeners, which ignore it.</summary>
    private readonly Dictionary<(ObjectKey Gateway, PortProtocol Protocol), int> bypasses = [];
    private readonly List<Diagnostic> missingServices = [];
    private readonly List<Diagnostic> referenceErrors = [];
    private readonly Diagnostic? limitError;

    public PolicyState(BackendTlsPolicy policy, GatewayObjects objects)
    {
        this.policy = policy;
        var validation = policy.Spec.Validation;
        limitError = objects.FindRejection(Kinds.BackendTlsPolicy.Kind, Key)?.Error;
        if (limitError is not null)
            return;

        var caCertificates = new List<string>();
        foreach (var reference in validation.CaCertificateRefs ?? [])
        {
            if (GatewayObjects.GetCaCertificateKey(reference with { Namespace = null }, Key.Namespace) is not { } key)
                referenceErrors.Add(CaCertificateErrors.CreateUnsupportedKind(RoutingReason.InvalidKind, reference));
            else if (objects.FindCaCertificates(key) is { } pem)
                caCertificates.Add(pem);
            else
                referenceErrors.Add(CaCertificateErrors.CreateNotFound(key, objects));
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

    /// <summary>An older policy that has the same target and takes precedence, or null if there is none.</summary>
    public ObjectKey? ConflictingPolicy { get; set; }

    /// <summary>
    /// The problems of the policy. One that no Gateway uses may be valid for another controller, so only its missing
    /// targets count.
    /// </summary>
    public IReadOnlyList<Diagnostic> Diagnostics =>
        RoutingDiagnostics.ForObject("BackendTLSPolicy", Key, [.. FindProblemsInUse(), .. missingServices]);

    public PolicyStatus Status
    {
        get
        {
            var generation = policy.Metadata.Generation;
            Condition[] conditions =
            [
                StatusConditions.Create("Accepted", generation, FindAcceptanceErrors().FirstOrDefault()),
                StatusConditions.Create("ResolvedRefs", generation, referenceErrors),
            ];
            var ignoredSettings = StatusConditions.CreateWarning(
                StatusConditions.SettingsIgnored, generation, [.. FindIgnoredSettings(), .. missingServices]);
            return new PolicyStatus(
            [
                .. ancestors.Keys.Take(MaxAncestors).Select(gateway => new PolicyAncestorStatus(
                    new ParentReference(gateway.Name, Kinds.GatewayGroup, "Gateway", gateway.Namespace),
                    ControllerNames.Gateway,
                    [
                        .. conditions,
                        .. StatusConditions.CreateSettingsIgnored(
                            generation, [.. FindBypasses(gateway)], ignoredSettings),
                    ])),
            ]);
        }
    }

    /// <summary>Records that a Gateway has one more or one less reference to a target of this policy.</summary>
    /// <param name="difference">1 or -1.</param>
    public void CountAncestor(ObjectKey gateway, int difference)
    {
        var count = ancestors.GetValueOrDefault(gateway) + difference;
        if (count == 0)
            ancestors.Remove(gateway);
        else
            ancestors[gateway] = count;
    }

    /// <summary>Records one more or one less route to a target on a listener that bypasses the policy.</summary>
    /// <param name="difference">1 or -1.</param>
    public void CountBypass(ObjectKey gateway, PortProtocol protocol, int difference)
    {
        var key = (gateway, protocol);
        bypasses[key] = bypasses.GetValueOrDefault(key) + difference;
    }

    private IEnumerable<Diagnostic> FindProblemsInUse() => ancestors.Count == 0
        ? []
        : [
            .. FindAcceptanceErrors(), .. referenceErrors,
            .. ancestors.Keys.Take(MaxAncestors).SelectMany(FindBypasses), .. FindIgnoredSettings(),
        ];

    private static bool IsMissingPort(Service? service, string? name) =>
        name is not null && service is not null && service.Spec.Ports?.Any(port => port.Name == name) != true;

    private IEnumerable<Diagnostic> FindBypasses(ObjectKey gateway)
    {
        if (bypasses.GetValueOrDefault((gateway, PortProtocol.Udp)) > 0)
        {
            yield return RoutingReason.SettingIgnored.ToDiagnostic(
                $"BackendTLSPolicy {Key} does not apply to the UDP traffic of Gateway {gateway}, which is forwarded "
                    + "without TLS.",
                "Select a TCP port with sectionName in targetRefs, or delete the policy.");
        }

        if (bypasses.GetValueOrDefault((gateway, PortProtocol.Tls)) > 0)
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
                $"Option {UserText.Quote(option.Key)} with value {UserText.Quote(option.Value)} has no effect.",
                $"Remove it. The only supported option is {VerifyOption}: none.");
        var targets =
            from target in policy.Spec.TargetRefs
            where target is not { Group: null or "", Kind: "Service" }
            select RoutingReason.SettingIgnored.ToDiagnostic(
                $"Target \"{target.Name}\" has unsupported kind \"{target.Kind}\" in group \"{target.Group}\".",
                "Reference only Services in targetRefs.");
        return IgnoredAnnotations.Find("BackendTLSPolicy", policy.Metadata).Concat(options).Concat(targets);
    }

    private IEnumerable<Diagnostic> FindAcceptanceErrors()
    {
        if (ConflictingPolicy is { } older)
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
