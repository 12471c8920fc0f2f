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

/// <summary>Combines the policies of a Gateway, its class, its ListenerSets and their listeners.</summary>
internal sealed class GatewayPolicies
{
    private readonly Gateway gateway;
    private readonly TargetPolicies own;
    private readonly Dictionary<ObjectKey, TargetPolicies> sets = [];

    /// <summary>The bindings that configure the Service, from the lowest precedence to the highest.</summary>
    private readonly IReadOnlyList<PolicyBinding> forService;

    /// <summary>The intersection of the allowed ranges of the whole Gateway, or null if there are none.</summary>
    private readonly IReadOnlyList<Prefix>? allowedSources;

    public GatewayPolicies(Gateway gateway, GatewayObjects objects, PolicyBinder binder)
    {
        this.gateway = gateway;
        var features = GetFeatures(ListenerSetAttachment.GetAllListeners(gateway, objects)) | TargetFeatures.Port;
        if (new RequestedAddresses(gateway).NeedsLoadBalancer)
            features |= TargetFeatures.Service;

        // A Gateway that exceeds a limit has lost its listeners.
        own = objects.FindRejection("Gateway", gateway.Metadata.Key) is not null
            ? TargetPolicies.None
            : binder.Bind("Gateway", gateway.Metadata.Key, features, FindListenerFeatures);
        own = binder.Foreign.Bind("Gateway", gateway.Metadata, gateway.Spec.Listeners, own);
        foreach (var (set, isAllowed) in ListenerSetAttachment.GetListenerSets(gateway, objects))
        {
            if (isAllowed && objects.FindRejection("ListenerSet", set.Metadata.Key) is null)
                sets.Add(set.Metadata.Key, BindListenerSet(set, binder));
        }

        var classDefault = binder.GetClassDefault(gateway.Spec.GatewayClassName);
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
            FindServicePolicy(PolicyField.LoadBalancerClass)?.LoadBalancerClass ?? objects.DefaultLoadBalancerClass);
        if (features.HasFlag(TargetFeatures.Service) && ServiceSettings.ExternalTrafficPolicy == "Cluster")
            binder.NodeIPWarnings.AddGateway(gateway.Metadata.Key, classDefault, own, sets);
    }

    /// <summary>The bindings to the class and the whole Gateway, from the lowest precedence to the highest.</summary>
    public IReadOnlyList<PolicyBinding> Inherited { get; }

    public GatewayServiceSettings ServiceSettings { get; }

    /// <summary>Returns the effects of other products' policies on the Gateway or a ListenerSet.</summary>
    /// <param name="set">The ListenerSet, or null for the Gateway.</param>
    public IReadOnlyList<Diagnostic> GetForeignDiagnostics(ListenerSet? set) =>
        set is null ? own.ForeignDiagnostics : sets.GetValueOrDefault(set.Metadata.Key)?.ForeignDiagnostics ?? [];

    /// <param name="set">The ListenerSet that defines the listener, or null if the Gateway defines it.</param>
    public ListenerPolicies GetForListener(Listener listener, ListenerSet? set)
    {
        if (set is null)
            return new ListenerPolicies(Inherited, [.. own.GetForSection(listener.Name)]);
        return sets.TryGetValue(set.Metadata.Key, out var policies)
            ? new ListenerPolicies(Inherited, policies.GetEffective(listener.Name))
            : ListenerPolicies.None;
    }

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
    /// Returns a warning if the existing Service has another <c>loadBalancerClass</c>, which is immutable. The warning
    /// is also added to the status of a policy that targets the Gateway.
    /// </summary>
    public Diagnostic? CheckLoadBalancerClass(Service service)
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
        if (binding is { Scope.Kind: "Gateway" })
            binding.Warnings.Add(warning);
        return warning;
    }

    private static TargetPolicies BindListenerSet(ListenerSet set, PolicyBinder binder)
    {
        var listeners = set.Spec.Listeners;
        var policies = binder.Bind(
            "ListenerSet", set.Metadata.Key, GetFeatures(listeners),
            name => listeners.FirstOrDefault(entry => entry.Name == name) is { } found ? GetFeatures([found]) : null);
        return binder.Foreign.Bind("ListenerSet", set.Metadata, listeners, policies);
    }

    private static TargetFeatures GetFeatures(IEnumerable<Listener> listeners) => listeners.Aggregate(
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
