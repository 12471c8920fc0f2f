namespace Clarion.Translation.Reasons;

/// <summary>
/// The reason codes in the status conditions of Gateway API objects. Gateway API defines most of them.
/// </summary>
public enum RoutingReason
{
    NoMatchingParent,
    NotAllowedByListeners,
    NoMatchingListenerHostname,
    HostNotAssigned,
    UnsupportedValue,
    BackendNotFound,
    InvalidKind,
    RefNotPermitted,
    UnsupportedProtocol,
    InvalidRouteKinds,
    HostnameConflict,
    ProtocolConflict,
    InvalidCertificateRef,
    ListenersNotValid,
    InvalidParameters,
    UnsupportedAddress,
    AddressNotAssigned,
    AddressNotUsable,
    ForeignEndpoints,
    NoResources,
    NoProxyReady,
    ProxyStale,
    WriteRejected,
    InvalidCACertificateRef,
    InvalidCACertificateKind,
    NoValidCACertificate,
    InvalidClientCertificateRef,
    NotAllowed,
    ParentNotAccepted,
    Conflicted,
    SettingIgnored,
    SettingAcknowledged,
    UserLocked,
    TargetNotFound,
    UnsupportedPolicy,
    ForeignPolicyBlocksTraffic,
    ForeignPolicyIgnored,
    LimitExceeded,
    RouteShadowed,
    PathNotServed,
    ProtectedPathHidden,
    ProtectionNotChecked,
    HostNotServed,
    RequestsDenied,
    CertificateExpired,
    CertificateExpiring,
    CertificateNotYetValid,
    Invalid,
    InvalidReference,
    Overridden,
    PolicyNotEnforceable,
}

/// <summary>
/// Describes each <see cref="RoutingReason"/> in general terms, for the reference documentation and the CLI. Conditions
/// use the more specific detail of a <see cref="Diagnostic"/>.
/// </summary>
public static class RoutingReasons
{
    public static readonly ReasonCatalog<RoutingReason> Catalog = new(GetText);

    private static (string Sentence, string Remedy) GetText(RoutingReason reason) => reason switch
    {
        RoutingReason.NoMatchingParent => (
            "The Gateway has no listener with the name or port that the route references.",
            "Correct sectionName or port in the route's parentRefs, or omit both to use all listeners."),
        RoutingReason.NotAllowedByListeners => (
            "No listener of the Gateway allows routes of this kind from this namespace.",
            "Allow the route's kind and namespace in the listener's allowedRoutes."),
        RoutingReason.NoMatchingListenerHostname => (
            "None of the route's hostnames matches a listener of the Gateway.",
            "Use a hostname that matches the hostname of a listener."),
        RoutingReason.HostNotAssigned => (
            "Multi-tenancy is on, and a hostname of the object is not assigned to its namespace.",
            "Use another hostname, or have the cluster operator assign it in the Helm value multiTenancy.domains."),
        RoutingReason.UnsupportedValue => (
            "A rule, filter or annotation has an invalid or unsupported value.",
            "Correct or remove the value that the condition's message names."),
        RoutingReason.BackendNotFound => (
            "A referenced Service or port does not exist, so requests that depend on it fail.",
            "Create the Service or correct the name and port in the reference."),
        RoutingReason.InvalidKind => (
            "A reference points to an unsupported kind of object or type of Service.",
            "Reference a regular Service as a backend, or a ConfigMap or ClusterTrustBundle as a CA certificate."),
        RoutingReason.RefNotPermitted => (
            "No ReferenceGrant allows a reference to an object in another namespace.",
            "Create a ReferenceGrant in the namespace of the referenced object."),
        RoutingReason.SettingIgnored => (
            "A field or an annotation is unknown, misplaced or invalid, so it has no effect or only a partial effect.",
            "Correct or remove the setting."),
        RoutingReason.SettingAcknowledged => (
            "Clarion serves the object without another product's annotation or policy, because it is acknowledged.",
            "After the migration, remove the unsupported setting and the acknowledgment."),
        RoutingReason.UserLocked => (
            "A line of an htpasswd file locks its user, who cannot log in. The other users are not affected.",
            "If the user should log in, set a password with 'htpasswd -B'."),
        RoutingReason.TargetNotFound => (
            "A policy targets an object or section that does not exist, so the policy does not apply.",
            "Correct the name in targetRefs. Set sectionName to the name of a port, listener or rule, or omit it."),
        RoutingReason.RouteShadowed => (
            "An older or more specific route receives all traffic for a listener or hostname of the route.",
            "Delete one of the routes, or attach them to different listeners. TLSRoutes can use different hostnames."),
        RoutingReason.UnsupportedPolicy => (
            "Clarion does not implement this kind of policy, so the policy has no effect.", "Delete the policy."),
        _ => GetPolicyText(reason),
    };

    private static (string Sentence, string Remedy) GetPolicyText(RoutingReason reason) => reason switch
    {
        RoutingReason.Invalid => (
            "A TrafficPolicy has an invalid value. If it controls access, its targets reject all traffic.",
            "Correct the field that the condition's message names."),
        RoutingReason.InvalidReference => (
            "A Secret or ConfigMap that a policy references is missing or has invalid content.",
            "Create or correct the object that the condition's message names."),
        RoutingReason.ForeignPolicyBlocksTraffic => (
            "The object rejects traffic, because Clarion cannot enforce another product's access control for it.",
            "Configure the same protection in Clarion, and add the policy to clarion-lb.dev/acknowledge-unsupported."),
        RoutingReason.ForeignPolicyIgnored => (
            "Another product's policy has no effect on the traffic that Clarion serves for the object.",
            "Configure the same settings in Clarion, and add the policy to clarion-lb.dev/acknowledge-unsupported."),
        RoutingReason.Overridden => (
            "A field of a TrafficPolicy has no effect, because an older policy sets it for the same target.",
            "Remove the field from one of the policies."),
        RoutingReason.PolicyNotEnforceable => (
            "The object rejects traffic, because a TrafficPolicy with an access control cannot be enforced.",
            "See the policy's status for the cause."),
        _ => GetGatewayText(reason),
    };

    private static (string Sentence, string Remedy) GetGatewayText(RoutingReason reason) => reason switch
    {
        RoutingReason.LimitExceeded => (
            "The object is not served because it is too large, or because its namespace has reached a limit.",
            "Delete or shrink objects in the namespace, or ask the cluster operator to raise the limit."),
        RoutingReason.PathNotServed => (
            "A path or the default backend of an Ingress receives no requests, because another one takes precedence.",
            "Remove one of the two, or use another host."),
        RoutingReason.ProtectedPathHidden => (
            "Requests for a protected path go to another Ingress or route, which lacks that protection.",
            "Change one of the two paths, or give both the same protection."),
        RoutingReason.ProtectionNotChecked => (
            "Clarion cannot verify that a path is protected, because its host has too many overlapping paths or "
            + "its auth-url selects the root path of that host.",
            "Test the protected paths yourself."),
        RoutingReason.HostNotServed => (
            "An Ingress receives no requests for an alias, or no HTTPS requests for a host with ssl-passthrough.",
            "Use another host."),
        RoutingReason.RequestsDenied => (
            "An Ingress rejects all requests for a host, because another Ingress has auth-tls annotations or a "
            + "server-snippet that cannot be enforced.",
            "Use the same valid settings on all Ingresses of the host."),
        RoutingReason.UnsupportedProtocol => (
            "The protocol of a listener or backend is not supported as configured.",
            "Use HTTP, HTTPS with tls.mode Terminate, TLS, TCP or UDP, and a BackendTLSPolicy for a TLS backend."),
        RoutingReason.InvalidRouteKinds => (
            "The listener allows a route kind that its protocol does not support.",
            "Correct or remove allowedRoutes.kinds in the listener."),
        RoutingReason.HostnameConflict => (
            "The listener is not served because another listener has the same port and hostname.",
            "Change the port or hostname of one listener."),
        RoutingReason.ProtocolConflict => (
            "The listener is not served because another listener uses an incompatible protocol on the same port.",
            "Change the port of one listener."),
        RoutingReason.InvalidCertificateRef => (
            "A certificate of the listener is missing or invalid. Without a valid one, the listener is not served.",
            "Create a kubernetes.io/tls Secret with a certificate and its key, or correct the reference to it."),
        RoutingReason.ListenersNotValid => (
            "One or more listeners are invalid.", "See the conditions in status.listeners for the cause."),
        RoutingReason.InvalidParameters => (
            "The Gateway is not served because it or its GatewayClass has an invalid setting.",
            "Correct or remove the setting that the condition's message names."),
        RoutingReason.UnsupportedAddress => (
            "The Gateway requests an unsupported address type or routability.",
            "Use type IPAddress, and either omit routability or set it to Cluster."),
        RoutingReason.AddressNotAssigned => (
            "The Gateway or IngressClass has no address yet.", "Run 'clarion explain gateway/NAME' to see why."),
        RoutingReason.AddressNotUsable => (
            "The requested address is not assigned to the Gateway.", "Run 'clarion explain gateway/NAME' to see why."),
        RoutingReason.ForeignEndpoints => (
            "The existing Service of an IngressClass sends a part of its traffic to another proxy.",
            "Give the Service a selector that matches no pod."),
        RoutingReason.NoResources => ("No proxy ports are left for the Gateway.", "Delete unused Gateways."),
        RoutingReason.NoProxyReady => (
            "No proxy is Ready, so all traffic fails.",
            "Run kubectl -n clarion-gateway describe daemonset gateway-proxy."),
        RoutingReason.ProxyStale => (
            "A proxy receives traffic, but does not serve the Gateway's current configuration.",
            "Check the proxy's log, and delete the pod if it does not recover."),
        RoutingReason.WriteRejected => (
            "The API server rejects the Service or the EndpointSlices of a Gateway or IngressClass.",
            "Correct the permission, quota or admission policy that the error names, or repair the webhook that does "
                + "not respond. The gateway controller retries within a minute."),
        RoutingReason.NotAllowed => (
            "The Gateway does not allow ListenerSets from this namespace.",
            "Allow the namespace in the Gateway's allowedListeners."),
        RoutingReason.ParentNotAccepted => (
            "The ListenerSet's parent Gateway is not accepted.", "See the Gateway's conditions for the cause."),
        _ => GetTlsText(reason),
    };

    private static (string Sentence, string Remedy) GetTlsText(RoutingReason reason) => reason switch
    {
        RoutingReason.InvalidCACertificateRef => (
            "A referenced ConfigMap or ClusterTrustBundle does not exist or has no valid CA certificates.",
            "Create the object with PEM certificates. A ConfigMap must store them in the ca.crt key."),
        RoutingReason.InvalidCACertificateKind => (
            "A CA certificate reference has an unsupported kind.",
            "Reference a ConfigMap or a ClusterTrustBundle in caCertificateRefs."),
        RoutingReason.NoValidCACertificate => (
            "No valid CA certificate is available to verify peers, so no traffic is served.",
            "Correct the caCertificateRefs error that the ResolvedRefs condition reports."),
        RoutingReason.InvalidClientCertificateRef => (
            "The client certificate for backend TLS does not exist or is invalid.",
            "Reference a kubernetes.io/tls Secret in tls.backend.clientCertificateRef."),
        RoutingReason.CertificateExpired => (
            "A certificate has expired. The proxies keep using it, but peers that verify it reject the connection.",
            "Renew the certificate in the Secret."),
        RoutingReason.CertificateExpiring => (
            "A certificate has less than a fifth of its lifetime and less than 14 days left.",
            "Renew the certificate in the Secret, or find out why its automatic renewal fails."),
        RoutingReason.CertificateNotYetValid => (
            "A certificate is not valid yet. The proxies use it, but peers that verify it reject the connection.",
            "Check the clocks of the issuer and the nodes, or use a certificate that is already valid."),
        RoutingReason.Conflicted => (
            "Older policies have the same target and take precedence.",
            "Delete one of the policies, or select different sections with sectionName in targetRefs."),
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "The reason has no catalog entry."),
    };
}
