using Clarion.Api.Meta;

namespace Clarion.Api.Gateways;

/// <summary>gateway.networking.k8s.io/v1 GRPCRoute.</summary>
public sealed record GrpcRoute : ApiObject, IRoute
{
    public GrpcRouteSpec Spec { get; init => field = value ?? new(); } = new();

    public RouteStatus Status { get; init => field = value ?? new(); } = new();

    IReadOnlyList<ParentReference> IRoute.ParentRefs => Spec.ParentRefs;

    IReadOnlyList<string> IRoute.Hostnames => Spec.Hostnames;

    string? IRoute.UseDefaultGateways => Spec.UseDefaultGateways;
}

/// <summary>gateway.networking.k8s.io/v1 GRPCRoute <c>spec</c>.</summary>
public sealed record GrpcRouteSpec
{
    public IReadOnlyList<ParentReference> ParentRefs { get; init => field = value ?? []; } = [];

    /// <inheritdoc cref="IRoute.UseDefaultGateways"/>
    public string? UseDefaultGateways { get; init; }

    /// <summary>The hostnames to match. If the list is empty, the listener's hostname applies.</summary>
    public IReadOnlyList<string> Hostnames { get; init => field = value ?? []; } = [];

    public IReadOnlyList<GrpcRouteRule> Rules { get; init => field = value ?? []; } = [];
}

/// <summary>gateway.networking.k8s.io/v1 GRPCRoute <c>spec.rules[]</c>.</summary>
public sealed record GrpcRouteRule
{
    /// <summary>The name by which a policy can target the rule, or null.</summary>
    public string? Name { get; init; }

    /// <summary>The rule applies if any entry matches. An empty list matches every call.</summary>
    public IReadOnlyList<GrpcRouteMatch> Matches { get; init => field = value ?? []; } = [];

    /// <summary>
    /// RequestHeaderModifier, ResponseHeaderModifier and RequestMirror filters, in the same format as on an HTTPRoute.
    /// </summary>
    public IReadOnlyList<HttpRouteFilter> Filters { get; init => field = value ?? []; } = [];

    public IReadOnlyList<BackendReference> BackendRefs { get; init => field = value ?? []; } = [];

    public SessionPersistence? SessionPersistence { get; init; }
}

/// <summary>gateway.networking.k8s.io/v1 GRPCRoute <c>spec.rules[].matches[]</c>. All conditions must match.</summary>
public sealed record GrpcRouteMatch(GrpcMethodMatch? Method = null, IReadOnlyList<HttpValueMatch>? Headers = null);

/// <summary>gateway.networking.k8s.io/v1 GRPCRoute <c>spec.rules[].matches[].method</c>.</summary>
/// <param name="Type">Exact (the default) or RegularExpression.</param>
/// <param name="Service">The service name including its package, or null to match any service.</param>
/// <param name="Method">The method name, or null to match any method.</param>
public sealed record GrpcMethodMatch(string? Type = null, string? Service = null, string? Method = null);
