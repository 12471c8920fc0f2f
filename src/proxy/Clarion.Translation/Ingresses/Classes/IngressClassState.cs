using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Classes;

/// <summary>Holds the settings of one of Clarion's IngressClasses.</summary>
internal sealed class IngressClassState
{
    private readonly IngressClassService service;
    private readonly List<Diagnostic> errors;
    private readonly bool deniesAll;

    /// <param name="findServingClass">Returns the class that serves a requested class name, or null.</param>
    public IngressClassState(
        IngressClassService service, Func<string, IngressClass?> findServingClass, TrackedObjects objects,
        PolicyBinder binder)
    {
        this.service = service;
        errors = [.. service.Errors];
        Gateway = service.PortOwner.ToString();
        WritesStatusOfOtherClasses = (service.IsCutOver || !service.NamesExistingServices)
            && service.FindAnnotation(IngressClassAnnotations.WriteNginxStatus) != "false";
        IsNginxCompatible = service.FindAnnotation(IngressClassAnnotations.NginxCompatible) == "true";
        ForcesSsl = service.FindAnnotation(IngressClassAnnotations.ForceSslRedirect) == "true";
        RedirectsTlsHosts = service.FindAnnotation(IngressClassAnnotations.SslRedirect) != "false";
        IgnoresPassthrough = service.FindAnnotation(IngressClassAnnotations.SslPassthrough) == "false";
        const TargetFeatures Features =
            (TargetFeatures.All & ~TargetFeatures.Service) | TargetFeatures.IngressClass | TargetFeatures.Class;
        Policies = binder.Bind("IngressClass", service.Class.Metadata.Key, Features, _ => null);
        Tls = new ListenerPolicies([.. Policies.ForObject], []).FindTlsSettings();
        DefaultCertificate = ReadDefaultCertificate(objects);
        Tenancy = objects.Tenancy;
        MinimumProtection =
            Protection.Create([.. DefaultPolicies, new ProxyPolicy { Overrides = OverridableControls.AllowList }]);
        ValidateAnnotations(findServingClass);
        errors.AddRange(Policies.Denials);
        if (ValidateParameters(objects) is { } error)
        {
            // Fail closed: the parameters could contain an access control.
            deniesAll = true;
            HasInvalidParameters = true;
            errors.Add(error.AsFailingClosed().AtField("spec.parameters"));
        }

        if (MistakenSignIns.FindMisplaced("IngressClass", service.Class.Metadata) is { } misplaced)
        {
            deniesAll = true;
            errors.Add(misplaced);
        }
    }

    /// <summary>The policies that the hosts of every class can refer to.</summary>
    private static ImmutableArray<PolicyPart> SharedPolicies { get; } =
    [
        new(IngressNames.HttpsRedirectPolicy, new ProxyPolicy { RedirectsToHttps = true }, []),
        new(IngressNames.CleartextPolicy, new ProxyPolicy { RedirectsToHttps = false }, []),
        new(IngressNames.DenyAllPolicy, ProxyPolicy.DenyAll, []),
        new(IngressNames.NotFoundPolicy, new ProxyPolicy { DirectResponse = new DirectResponseRule(404) }, []),
        .. Enum.GetValues<AcceptedHeaderNames>()
            .Select(names => new PolicyPart(HeaderNamePolicies.GetKey(names), new ProxyPolicy(), [])),
    ];

    public IngressClassService Service => service;

    /// <summary>The errors of the annotations and the parameters.</summary>
    public IReadOnlyList<Diagnostic> Errors => errors;

    /// <summary>Whether <c>spec.parameters</c> names something other than an existing TrafficPolicy.</summary>
    public bool HasInvalidParameters { get; }

    public string Name => service.Class.Metadata.Name;

    /// <summary>The value of <see cref="GatewayPort.Gateway"/>.</summary>
    public string Gateway { get; }

    public bool WritesStatusOfOtherClasses { get; }

    /// <summary>Whether all Ingresses of the class get ingress-nginx's behavior.</summary>
    public bool IsNginxCompatible { get; }

    /// <summary>The default of the annotation <c>force-ssl-redirect</c>.</summary>
    public bool ForcesSsl { get; }

    /// <summary>The default of the annotation <c>ssl-redirect</c>.</summary>
    public bool RedirectsTlsHosts { get; }

    /// <summary>Whether the annotation <c>ssl-passthrough</c> has no effect.</summary>
    public bool IgnoresPassthrough { get; }

    /// <summary>The default certificate, or null. Its key in the snapshot is <see cref="Gateway"/>.</summary>
    public ListenerCertificate? DefaultCertificate { get; }

    /// <summary>The value of <see cref="GatewayListener.Certificates"/> for a host without a certificate.</summary>
    public IReadOnlyList<string>? DefaultCertificates => DefaultCertificate is null ? null : [Gateway];

    /// <summary>The default policy, which <c>spec.parameters</c> names.</summary>
    public TargetPolicies Policies { get; }

    /// <summary>The policies that the snapshot needs for the class.</summary>
    public IEnumerable<PolicyPart> PolicyParts =>
        SharedPolicies.Concat(Policies.ForObject.Select(binding => binding.Part!));

    /// <summary>The TLS settings of all hosts, or null for the defaults.</summary>
    public ListenerTlsSettings? Tls { get; }

    /// <summary>The Services that the Ingresses of all namespaces can use as authorization servers.</summary>
    public HashSet<ObjectKey> AuthServices => service.AuthServices;

    public Tenancy Tenancy { get; }

    /// <summary>The content of <see cref="Policies"/>.</summary>
    public IEnumerable<ProxyPolicy> DefaultPolicies => Policies.ForObject.Select(binding => binding.Part!.Policy);

    /// <summary>The protection that no Ingress of the class can override.</summary>
    public Protection MinimumProtection { get; }

    /// <inheritdoc cref="GatewayPort.AllowsUnderscores"/>
    public bool AllowsUnderscores => FindPortSettings(PolicyField.AllowUnderscores)?.AllowsUnderscores == true;

    /// <param name="port">80 or 443.</param>
    public GatewayPort CreatePort(int port, int proxyPort)
    {
        // This listener responds with 404 to the hosts that no Ingress names.
        var listener = new GatewayListener("default", "", [], DefaultCertificates) { Tls = Tls };
        var clientIP = FindPortSettings(PolicyField.ClientIP);
        return new GatewayPort(Gateway, port, proxyPort, [listener], port == 443 ? PortProtocol.Tls : PortProtocol.Http)
        {
            Policies = deniesAll ? [IngressNames.DenyAllPolicy] : PolicyBinding.GetNames([.. Policies.ForObject]),
            TrustedProxies = clientIP?.TrustedProxies,
            ClientIPHeader = clientIP?.ClientIPHeader,
            TrustsForwardedHost = clientIP?.TrustsForwardedHost == true,
            ProxyProtocol = clientIP?.ProxyProtocol ?? ProxyProtocolMode.Optional,
            MaxHeaderBytes = FindPortSettings(PolicyField.HeaderSize)?.MaxHeaderBytes,
            AllowsUnderscores = AllowsUnderscores,
            AuthServices = port == 443 && AuthServices.Count > 0
                ? [.. AuthServices.Select(key => key.ToString()).Order(StringComparer.Ordinal)]
                : null,
        };
    }

    private PortSettings? FindPortSettings(PolicyField field) =>
        PolicyBinding.FindWinner(Policies.ForObject, field)?.PortSettings;

    private Diagnostic? ValidateParameters(TrackedObjects objects)
    {
        if (service.Class.Spec.Parameters is not { } parameters)
            return null;
        var prefix = $"IngressClass {Name} rejects all requests because spec.parameters references";
        if (TargetedPolicy.FindClassDefault(service.Class) is not { } policy)
        {
            return RoutingReason.InvalidParameters.ToDiagnostic(
                $"{prefix} unsupported {parameters.Kind} {parameters.Name}.",
                "Reference a TrafficPolicy with apiGroup clarion-lb.dev, scope Namespace and a namespace.");
        }

        return objects.TrafficPolicies.Find(policy) is not null
            ? null
            : RoutingReason.InvalidParameters.ToDiagnostic(
                $"{prefix} TrafficPolicy {policy}, which does not exist.",
                "Create the policy, or remove spec.parameters.");
    }

    private ListenerCertificate? ReadDefaultCertificate(TrackedObjects objects)
    {
        const string Annotation = IngressClassAnnotations.DefaultCertificate;
        var fromPolicy = FindPortSettings(PolicyField.DefaultCertificate)?.DefaultCertificate;
        if (service.FindAnnotation(Annotation) is not { } text)
            return fromPolicy;
        if (fromPolicy is not null)
        {
            errors.Add(RoutingReason.SettingIgnored.ToDiagnostic(
                $"Annotation {Annotation} is ignored because the class's policy sets spec.tls.defaultCertificateRef.",
                "Remove the annotation.").AtAnnotation(Annotation));
            return fromPolicy;
        }

        var isSelfSigned = text == IngressClassAnnotations.SelfSigned;
        if (isSelfSigned)
            text = $"{objects.ComponentNamespace}/{IngressNames.AuthoritySecret}";
        if (text.Split('/') is not [var ns, { Length: > 0 } name] || (ns.Length == 0 && !isSelfSigned))
        {
            errors.Add(service.CreateAnnotationError(Annotation, "Use a Secret's NAMESPACE/NAME, or self-signed."));
            return null;
        }

        // Only the cluster operator can edit an IngressClass, so the Secret needs no ReferenceGrant.
        var (certificate, error) = ListenerCertificate.Resolve(
            ("IngressClass", ns), new SecretObjectReference(name), $"annotation {Annotation}",
            RoutingReason.InvalidCertificateRef, objects);
        errors.AddRange(new[] { error, certificate?.ValidityProblem }.OfType<Diagnostic>()
            .Select(problem => problem.AtAnnotation(Annotation)));

        // No client verifies a self-signed certificate, so it is good enough for any host.
        return isSelfSigned && certificate is not null ? certificate with { Names = null } : certificate;
    }

    private void ValidateAnnotations(Func<string, IngressClass?> findServingClass)
    {
        string[] switches =
        [
            IngressClassAnnotations.ServeNginxClass, IngressClassAnnotations.WriteNginxStatus,
            IngressClassAnnotations.NginxCompatible, IngressClassAnnotations.ForceSslRedirect,
            IngressClassAnnotations.SslRedirect, IngressClassAnnotations.SslPassthrough,
        ];
        errors.AddRange(switches.Where(name => service.FindAnnotation(name) is not (null or "true" or "false"))
            .Select(name => service.CreateAnnotationError(name, "Use \"true\" or \"false\".")));

        string[] known =
        [
            .. switches, IngressClassAnnotations.DefaultCertificate, IngressClassAnnotations.LoadBalancerIPs,
            IngressClassAnnotations.ExternalTrafficPolicy, IngressClassAnnotations.ServiceAnnotations,
            IngressClassAnnotations.AuthServices, IngressClassAnnotations.ServeClasses,
            IngressClassAnnotations.ExistingServices, IngressClassAnnotations.StatusAddress,
            IngressClassAnnotations.Ports, IngressClassAnnotations.AllowListPorts,
        ];
        errors.AddRange((service.Class.Metadata.Annotations?.Keys ?? []).Except(known)
            .Where(name => name.StartsWith(IngressClassAnnotations.Prefix, StringComparison.Ordinal))
            .Select(name => RoutingReason.SettingIgnored.ToDiagnostic($"Annotation {name} is unknown.")
                .AtAnnotation(name)));

        foreach (var (name, annotation) in IngressClassSelector.GetOtherClasses(service.Class))
        {
            if (findServingClass(name)?.Metadata.Name is not { } server || server == Name)
                continue;
            errors.Add(RoutingReason.SettingIgnored.ToDiagnostic(
                $"Annotation {annotation} is ignored for the class {name}, which IngressClass {server} already serves.",
                "Change the annotation on one of the two classes.").AtAnnotation(annotation));
        }
    }
}
