using Clarion.Api.Meta;

namespace Clarion.Api.Gateways;

/// <summary>gateway.networking.k8s.io/v1 Gateway.</summary>
public sealed record Gateway : ApiObject
{
    public GatewaySpec Spec { get; init => field = value ?? new(); } = new();

    public GatewayStatus Status { get; init => field = value ?? new(); } = new();
}

/// <summary>gateway.networking.k8s.io/v1 Gateway <c>spec</c>.</summary>
public sealed record GatewaySpec
{
    public string GatewayClassName { get; init => field = value ?? ""; } = "";

    public IReadOnlyList<Listener> Listeners { get; init => field = value ?? []; } = [];

    public IReadOnlyList<GatewayAddress> Addresses { get; init => field = value ?? []; } = [];

    public GatewayInfrastructure? Infrastructure { get; init; }

    public GatewayTls? Tls { get; init; }

    public AllowedListeners? AllowedListeners { get; init; }

    /// <summary>All for a default Gateway (GEP-3793), or None. Clarion only reports the field.</summary>
    public string? DefaultScope { get; init; }
}

/// <summary>gateway.networking.k8s.io/v1 Gateway <c>spec.tls</c>.</summary>
/// <param name="Frontend">Client certificate validation (mTLS), or null if clients need no certificate.</param>
/// <param name="Backend">The client certificate that the Gateway presents to backends, or null for none.</param>
public sealed record GatewayTls(FrontendTls? Frontend = null, BackendTls? Backend = null);

/// <summary>gateway.networking.k8s.io/v1 Gateway <c>spec.tls.frontend</c>.</summary>
/// <param name="Default">The configuration for all HTTPS ports without a per-port entry.</param>
public sealed record FrontendTls(FrontendTlsConfig? Default = null, IReadOnlyList<FrontendPortTls>? PerPort = null);

/// <summary>gateway.networking.k8s.io/v1 Gateway <c>spec.tls.frontend.perPort[]</c>.</summary>
public sealed record FrontendPortTls(int Port, FrontendTlsConfig? Tls = null);

/// <summary>gateway.networking.k8s.io/v1 Gateway <c>spec.tls.frontend.default</c>.</summary>
public sealed record FrontendTlsConfig(FrontendTlsValidation? Validation = null);

/// <summary>gateway.networking.k8s.io/v1 Gateway <c>spec.tls.frontend.default.validation</c>.</summary>
/// <param name="CaCertificateRefs">The CAs that are trusted to sign client certificates.</param>
/// <param name="Mode">
/// AllowValidOnly (the default), or AllowInsecureFallback, which accepts clients without a valid certificate.
/// </param>
public sealed record FrontendTlsValidation(
    IReadOnlyList<CaCertificateReference>? CaCertificateRefs = null, string? Mode = null);

/// <summary>gateway.networking.k8s.io/v1 Gateway <c>spec.tls.backend</c>.</summary>
public sealed record BackendTls(SecretObjectReference? ClientCertificateRef = null);

/// <summary>gateway.networking.k8s.io/v1 Gateway <c>spec.allowedListeners</c>.</summary>
/// <param name="Namespaces">The namespaces whose ListenerSets may attach to the Gateway. Null allows none.</param>
public sealed record AllowedListeners(RouteNamespaces? Namespaces = null);

/// <summary>gateway.networking.k8s.io/v1 Gateway <c>spec.listeners[]</c>.</summary>
public sealed record Listener
{
    public string Name { get; init => field = value ?? ""; } = "";

    /// <summary>
    /// An exact hostname, or a wildcard such as <c>*.example.com</c>. Null or empty matches every host.
    /// </summary>
    public string? Hostname { get; init; }

    public int Port { get; init; }

    /// <summary>The protocol: HTTP, HTTPS, TLS, TCP or UDP.</summary>
    public string Protocol { get; init => field = value ?? ""; } = "";

    public AllowedRoutes? AllowedRoutes { get; init; }

    public ListenerTls? Tls { get; init; }

    public ListenerFilters? Filters { get; init; }
}

/// <summary>gateway.networking.k8s.io/v1 Gateway <c>spec.listeners[].filters</c>.</summary>
/// <param name="Requests">ExternalAuth or ExtensionRef filters, which run in order before a route is selected.</param>
public sealed record ListenerFilters(IReadOnlyList<HttpRouteFilter>? Requests = null);

/// <summary>gateway.networking.k8s.io/v1 Gateway <c>spec.listeners[].tls</c>.</summary>
/// <param name="Mode">Terminate (the default) or Passthrough.</param>
/// <param name="Options">Implementation-specific TLS options. Clarion defines none.</param>
public sealed record ListenerTls(
    string? Mode = null,
    IReadOnlyList<SecretObjectReference>? CertificateRefs = null,
    IReadOnlyDictionary<string, string>? Options = null);

/// <summary>gateway.networking.k8s.io/v1 Gateway <c>spec.listeners[].tls.certificateRefs[]</c>.</summary>
/// <param name="Group">The API group. Null means the core group.</param>
/// <param name="Kind">The kind. Null means Secret.</param>
/// <param name="Namespace">The namespace. Null means the Gateway's namespace.</param>
public sealed record SecretObjectReference(
    string Name, string? Group = null, string? Kind = null, string? Namespace = null);

/// <summary>gateway.networking.k8s.io/v1 Gateway <c>spec.listeners[].allowedRoutes</c>.</summary>
/// <param name="Kinds">
/// The allowed route kinds. Null or empty allows the kinds that suit the listener's protocol.
/// </param>
public sealed record AllowedRoutes(
    RouteNamespaces? Namespaces = null, IReadOnlyList<RouteGroupKind>? Kinds = null);

/// <summary>gateway.networking.k8s.io/v1 Gateway <c>spec.listeners[].allowedRoutes.namespaces</c>.</summary>
/// <param name="From">Same, All, Selector or None. The default is Same for routes and None for ListenerSets.</param>
public sealed record RouteNamespaces(string? From = null, LabelSelector? Selector = null);

/// <summary>The API group and kind of a route.</summary>
/// <param name="Group">The API group. Null means gateway.networking.k8s.io.</param>
public sealed record RouteGroupKind(string? Group = null, string? Kind = null);

/// <summary>An address that a Gateway requests in its spec or reports in its status.</summary>
/// <param name="Type">IPAddress (the default), Hostname, or a domain-prefixed custom type.</param>
/// <param name="Value">The address. Null or empty requests any address.</param>
/// <param name="Routability">
/// <c>Cluster</c> if the address is reachable only inside the cluster. Null or empty means that it is also reachable
/// from outside.
/// </param>
public sealed record GatewayAddress(string? Type = null, string? Value = null, string? Routability = null);

/// <summary>gateway.networking.k8s.io/v1 Gateway <c>spec.infrastructure</c>.</summary>
public sealed record GatewayInfrastructure(
    IReadOnlyDictionary<string, string>? Labels = null,
    IReadOnlyDictionary<string, string>? Annotations = null,
    ParametersReference? ParametersRef = null);

/// <summary>gateway.networking.k8s.io/v1 <c>parametersRef</c> of a Gateway or GatewayClass.</summary>
public sealed record ParametersReference(
    string? Group = null, string? Kind = null, string? Name = null, string? Namespace = null);

/// <summary>gateway.networking.k8s.io/v1 Gateway <c>status</c>.</summary>
public sealed record GatewayStatus(
    IReadOnlyList<GatewayAddress>? Addresses = null,
    IReadOnlyList<Condition>? Conditions = null,
    IReadOnlyList<ListenerStatus>? Listeners = null,
    int? AttachedListenerSets = null);

/// <summary>gateway.networking.k8s.io/v1 Gateway <c>status.listeners[]</c>.</summary>
/// <param name="AttachedRoutes">The number of routes that the listener accepted.</param>
public sealed record ListenerStatus(
    string Name,
    IReadOnlyList<RouteGroupKind> SupportedKinds,
    int AttachedRoutes,
    IReadOnlyList<Condition> Conditions);
