using Clarion.Api.Core;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Routing.Addresses;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Exposure;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Gateways;

/// <summary>Combines the policies of a Gateway, its class and its own listeners.</summary>
internal sealed class GatewayPolicies
{
    private readonly Gateway gateway;
    private readonly TargetPolicies own;

    /// <summary>The bindings that configure the Service, from the lowest precedence to the highest.</summary>
    private readonly IReadOnlyList<PolicyBinding> forService;

    /// <summary>The intersection of the allowed ranges of the whole Gateway, or null if there are none.</summary>
    private readonly IReadOnlyList<Prefix>? allowedSources;

    /// <param name="limitError">The error if the Gateway exceeds a limit and has lost its listeners, or null.</param>
    /// <param name="features">The value of <see cref="GatewayLayout.Features"/>.</param>
    public GatewayPolicies(
        Gateway gateway,
        Diagnostic? limitError,
        TargetFeatures features,
        GatewayClassState gatewayClass,
        PolicyBinder binder,
        string? defaultLoadBalancerClass)
    {
        this.gateway = gateway;
        Errors = [.. new[] { limitError, GatewaySettings.Validate(gateway), gatewayClass.Error }.OfType<Diagnostic>()];
        features |= TargetFeatures.Port;
        if (new RequestedAddresses(gateway).NeedsLoadBalancer)
            features |= TargetFeatures.Service;

        own = limitError is not null
            ? TargetPolicies.None
            : binder.Bind("Gateway", gateway.Metadata.Key, features, FindListenerFeatures);
        own = binder.Foreign.Bind("Gateway", gateway.Metadata, gateway.Spec.Listeners, own);
        var classDefault = gatewayClass.Policies;
        Inherited = [.. classDefault.ForObject, .. own.ForObject];
        forService = [.. classDefault.ForService, .. own.ForService];
        foreach (var ranges in Inherited.Select(binding => binding.Part!.Policy.SourceRanges?.Allow))
        {
            if (ranges is not null)
                allowedSources = allowedSources is null ? ranges : SourceRanges.Intersect(allowedSources, ranges);
        }

        var trustedProxies = Inherited.Concat(own.All).Where(binding => binding.Fields.Contains(PolicyField.ClientIP))
            .SelectMany(binding => binding.Policy.PortSettings!.TrustedProxies ?? []);
        ServiceSettings = new GatewayServiceSettings(
            GetAllowedPeers(trustedProxies),
            FindServicePolicy(PolicyField.ExternalTrafficPolicy)?.ExternalTrafficPolicy,
            FindServicePolicy(PolicyField.LoadBalancerClass)?.LoadBalancerClass ?? defaultLoadBalancerClass);
        HidesClientIP = features.HasFlag(TargetFeatures.Service) && ServiceSettings.ExternalTrafficPolicy == "Cluster";
    }

    public Gateway Gateway => gateway;

    /// <summary>The errors of the Gateway's size, its parameters and its class. Each disables the Gateway.</summary>
    public IReadOnlyList<Diagnostic> Errors { get; }

    /// <summary>The policies that target the Gateway or its own listeners.</summary>
    public TargetPolicies Own => own;

    /// <summary>Whether the nodes replace the client's IP, because of <c>externalTrafficPolicy</c>.</summary>
    public bool HidesClientIP { get; }

    /// <summary>The bindings to the class and the whole Gateway, from the lowest precedence to the highest.</summary>
    public IReadOnlyList<PolicyBinding> Inherited { get; }

    public GatewayServiceSettings ServiceSettings { get; }

    /// <summary>Returns the policies for a listener in the Gateway's own spec.</summary>
    public ListenerPolicies GetForListener(Listener listener) => new(Inherited, [.. own.GetForSection(listener.Name)]);

    /// <summary>Returns a copy of a port with the policies and their settings.</summary>
    public GatewayPort ApplyTo(GatewayPort port)
    {
        var clientIP = FindPortSettings(port.Port, port.Protocol, PolicyField.ClientIP);
        return port with
        {
            Policies = PolicyBinding.GetNames(Inherited),
            AllowedSources = GetAllowedPeers(clientIP?.TrustedProxies ?? []),
            TrustedProxies = clientIP?.TrustedProxies,
            ClientIPHeader = clientIP?.ClientIPHeader,
            HidesClientIP = HidesClientIP,
            ProxyProtocol = clientIP?.ProxyProtocol ?? ProxyProtocolMode.Optional,
            MaxHeaderBytes = FindPortSettings(port.Port, port.Protocol, PolicyField.HeaderSize)?.MaxHeaderBytes,
            AllowsUnderscores =
                FindPortSettings(port.Port, port.Protocol, PolicyField.AllowUnderscores)?.AllowsUnderscores == true,
            DefaultCertificate = FindDefaultCertificate(port.Port, port.Protocol)?.Name,
        };
    }

    public ListenerCertificate? FindDefaultCertificate(int port, PortProtocol protocol) => protocol == PortProtocol.Tls
        ? FindPortSettings(port, protocol, PolicyField.DefaultCertificate)?.DefaultCertificate
        : null;

    /// <summary>
    /// Returns a warning if the existing Service has another <c>loadBalancerClass</c>, which is immutable, and the
    /// binding that requests the class, if there is one.
    /// </summary>
    public (Diagnostic Warning, PolicyBinding? Source)? CheckLoadBalancerClass(Service service)
    {
        var requested = ServiceSettings.LoadBalancerClass;
        if (requested is null || service.Spec.Type != "LoadBalancer" || service.Spec.LoadBalancerClass == requested)
            return null;
        var binding = forService.LastOrDefault(entry => entry.Fields.Contains(PolicyField.LoadBalancerClass));
        var subject = binding is null
            ? $"The default loadBalancerClass {UserText.Quote(requested)}"
            : $"spec.service.loadBalancerClass {UserText.Quote(requested)} of TrafficPolicy {binding.Policy.Key}";
        var warning = RoutingReason.SettingIgnored.ToDiagnostic(
            $"{subject} has no effect, because the class of the existing Service {service.Metadata.Key} cannot be "
                + "changed.",
            "Delete the Service so that it is created again, which can change the Gateway's IP.");
        return (warning, binding);
    }

    /// <summary>Creates the warning for source ranges behind a Gateway with <see cref="HidesClientIP"/>.</summary>
    public static Diagnostic CreateNodeIPWarning(ObjectKey gateway) => RoutingReason.SettingIgnored.ToDiagnostic(
        $"spec.sourceRanges may check the IP of a node instead of the client, because Gateway {gateway} has "
            + "externalTrafficPolicy Cluster.",
        "Set spec.service.externalTrafficPolicy to Local in the Gateway's TrafficPolicy.");

    public static TargetFeatures GetFeatures(IEnumerable<Listener> listeners) => listeners.Aggregate(
        TargetFeatures.None, (features, listener) => features | (listener.Protocol, listener.Tls?.Mode) switch
        {
            ("HTTP", _) => TargetFeatures.HttpRoute,
            ("HTTPS", _) => TargetFeatures.HttpRoute | TargetFeatures.TlsTermination,
            ("TLS", not "Passthrough") => TargetFeatures.Streams | TargetFeatures.Tcp | TargetFeatures.TlsTermination,
            ("TLS" or "TCP", _) => TargetFeatures.Streams | TargetFeatures.Tcp,
            _ => TargetFeatures.Streams,
        });

    /// <summary>
    /// A listener determines the settings of its port only if the Gateway has no other listener there. ListenerSets do
    /// not count, so that their owners can neither change nor disable the settings.
    /// </summary>
    private TargetFeatures? FindListenerFeatures(string name)
    {
        if (gateway.Spec.Listeners.FirstOrDefault(entry => entry.Name == name) is not { } listener)
            return null;
        var ownsPort = GetListeners(listener.Port, listener.Protocol == "UDP").Count() == 1;
        return GetFeatures([listener]) | (ownsPort ? TargetFeatures.Port : TargetFeatures.None);
    }

    /// <summary>
    /// Returns the ranges that may open a connection, or null for all. Trusted proxies need not be in the allow list,
    /// because the source ranges of the policies are also checked against the client that such a proxy reports.
    /// </summary>
    private List<Prefix>? GetAllowedPeers(IEnumerable<Prefix> trustedProxies) =>
        allowedSources?.Union(trustedProxies).ToList();

    private ServicePolicy? FindServicePolicy(PolicyField field) =>
        PolicyBinding.FindWinner(forService, field)?.Spec.Service;

    private IEnumerable<Listener> GetListeners(int port, bool isUdp) =>
        gateway.Spec.Listeners.Where(listener => listener.Port == port && (listener.Protocol == "UDP") == isUdp);

    private PortSettings? FindPortSettings(int port, PortProtocol protocol, PolicyField field)
    {
        var listenerBindings = GetListeners(port, protocol == PortProtocol.Udp)
            .SelectMany(listener => own.GetForSection(listener.Name));
        return PolicyBinding.FindWinner(Inherited.Concat(listenerBindings), field)?.PortSettings;
    }
}
