using System.Text.Json.Serialization;
using Clarion.Api.Meta;

namespace Clarion.Api.Gateways;

/// <summary>The fields that all Gateway API route kinds share.</summary>
public interface IRoute : IObject
{
    IReadOnlyList<ParentReference> ParentRefs { get; }

    /// <summary>The hostnames to match. If the list is empty, the listener's hostname applies.</summary>
    IReadOnlyList<string> Hostnames { get; }

    /// <summary>All to attach to the default Gateways (GEP-3793), or None. Clarion only reports it.</summary>
    string? UseDefaultGateways { get; }

    RouteStatus Status { get; }
}

/// <summary>gateway.networking.k8s.io/v1 <c>spec.rules[].backendRefs[]</c> of a route.</summary>
/// <param name="Group">The API group. Null means the core group.</param>
/// <param name="Kind">The kind. Null means Service.</param>
/// <param name="Namespace">The namespace. Null means the route's namespace.</param>
/// <param name="Weight">The backend's relative share of traffic, from 0 to 1,000,000. The default is 1.</param>
public sealed record BackendReference(
    string Name,
    string? Group = null,
    string? Kind = null,
    string? Namespace = null,
    int? Port = null,
    int? Weight = null)
{
    /// <summary>Filters that apply only to requests that are sent to this backend.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<HttpRouteFilter>? Filters { get; init; }
}

/// <summary>gateway.networking.k8s.io/v1 <c>spec.parentRefs[]</c> of a route.</summary>
/// <param name="Name">The name of the object.</param>
/// <param name="Group">The API group. Null means gateway.networking.k8s.io.</param>
/// <param name="Kind">The kind. Null means Gateway.</param>
/// <param name="Namespace">The namespace. Null means the route's namespace.</param>
/// <param name="SectionName">The name of a listener or other section, or null for the whole object.</param>
/// <param name="Port">The port of the listeners to attach to, or null for all ports.</param>
public sealed record ParentReference(
    string Name,
    string? Group = null,
    string? Kind = null,
    string? Namespace = null,
    string? SectionName = null,
    int? Port = null);

/// <summary>gateway.networking.k8s.io/v1 <c>status</c> of a route.</summary>
public sealed record RouteStatus(IReadOnlyList<RouteParentStatus>? Parents = null);

/// <summary>
/// gateway.networking.k8s.io/v1 <c>status.parents[]</c> of a route: the status that one controller reports for one
/// parent.
/// </summary>
public sealed record RouteParentStatus(
    ParentReference ParentRef, string ControllerName, IReadOnlyList<Condition> Conditions);
