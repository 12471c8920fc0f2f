using Clarion.Api.Core;
using Clarion.Api.Meta;

namespace Clarion.Api.Discovery;

/// <summary>discovery.k8s.io/v1 EndpointSlice.</summary>
public sealed record EndpointSlice : ApiObject
{
    /// <summary>The label whose value is the name of the Service that owns the slice.</summary>
    public const string ServiceNameLabel = "kubernetes.io/service-name";

    /// <summary>The key of the EndpointSlice that lists the addresses of the API servers.</summary>
    public static readonly ObjectKey ApiServerSliceKey = new("default", "kubernetes");

    /// <summary>
    /// <c>IPv4</c>, <c>IPv6</c> or <c>FQDN</c>. A dual-stack Service lists each pod in one slice per family.
    /// </summary>
    public string? AddressType { get; init; }

    public IReadOnlyList<Endpoint>? Endpoints { get; init; }

    public IReadOnlyList<EndpointPort>? Ports { get; init; }
}

/// <summary>discovery.k8s.io/v1 EndpointSlice <c>ports[]</c>: a port on which the endpoints listen.</summary>
/// <param name="Name">The name of the corresponding Service port.</param>
/// <param name="Protocol">TCP, UDP or SCTP. Null means TCP.</param>
/// <param name="Port">The port number, from 1 to 65535.</param>
public sealed record EndpointPort(string? Name = null, string? Protocol = null, int? Port = null);

/// <summary>discovery.k8s.io/v1 EndpointSlice <c>endpoints[]</c>.</summary>
/// <param name="Addresses">
/// The endpoint's addresses. A cache that is used only for choosing the announcing node drops those of ready pods,
/// because the choice depends only on where they run.
/// </param>
/// <param name="TargetRef">The pod that provides the endpoint. Most caches drop it together with the addresses.</param>
public sealed record Endpoint(
    string? NodeName = null,
    IReadOnlyList<string>? Addresses = null,
    EndpointConditions? Conditions = null,
    ObjectReference? TargetRef = null,
    EndpointHints? Hints = null);

/// <summary>discovery.k8s.io/v1 EndpointSlice <c>endpoints[].hints</c>: where the endpoint is preferred.</summary>
public sealed record EndpointHints(
    IReadOnlyList<EndpointHint>? ForZones = null, IReadOnlyList<EndpointHint>? ForNodes = null);

/// <summary>A zone or a node in <see cref="EndpointHints"/>.</summary>
public sealed record EndpointHint(string? Name = null);

/// <summary>discovery.k8s.io/v1 EndpointSlice <c>endpoints[].conditions</c>. A null condition is unknown.</summary>
/// <param name="Ready">Whether the endpoint is ready. Null is treated as ready.</param>
public sealed record EndpointConditions(bool? Ready = null, bool? Serving = null, bool? Terminating = null);
