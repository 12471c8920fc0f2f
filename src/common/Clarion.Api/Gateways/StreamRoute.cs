using Clarion.Api.Meta;

namespace Clarion.Api.Gateways;

/// <summary>
/// gateway.networking.k8s.io/v1 TLSRoute, TCPRoute or UDPRoute: a route whose payload is forwarded without inspection.
/// The three kinds have the same fields, except that only TLSRoute has hostnames.
/// </summary>
public sealed record StreamRoute : ApiObject, IRoute
{
    public StreamRouteSpec Spec { get; init => field = value ?? new(); } = new();

    public RouteStatus Status { get; init => field = value ?? new(); } = new();

    IReadOnlyList<ParentReference> IRoute.ParentRefs => Spec.ParentRefs;

    IReadOnlyList<string> IRoute.Hostnames => Spec.Hostnames;

    string? IRoute.UseDefaultGateways => Spec.UseDefaultGateways;
}

/// <summary>gateway.networking.k8s.io/v1 TLSRoute, TCPRoute or UDPRoute <c>spec</c>.</summary>
public sealed record StreamRouteSpec
{
    public IReadOnlyList<ParentReference> ParentRefs { get; init => field = value ?? []; } = [];

    /// <inheritdoc cref="IRoute.UseDefaultGateways"/>
    public string? UseDefaultGateways { get; init; }

    /// <summary>The TLS server names to match (SNI, RFC 6066, section 3). TLSRoute only.</summary>
    public IReadOnlyList<string> Hostnames { get; init => field = value ?? []; } = [];

    /// <summary>The rules. A route of these kinds has a single rule.</summary>
    public IReadOnlyList<StreamRouteRule> Rules { get; init => field = value ?? []; } = [];
}

/// <summary>gateway.networking.k8s.io/v1 TLSRoute, TCPRoute or UDPRoute <c>spec.rules[]</c>.</summary>
public sealed record StreamRouteRule(IReadOnlyList<BackendReference>? BackendRefs = null, string? Name = null);
