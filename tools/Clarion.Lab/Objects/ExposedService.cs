using System.Text.Json;
using System.Text.Json.Serialization;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;

namespace Clarion.Lab.Objects;

/// <summary>The fields of a core/v1 Service that the simulated kube-proxy and EndpointSlice controller read.</summary>
internal sealed record ExposedService : IObject
{
    public ObjectMeta Metadata { get; init => field = value ?? new(); } = new();

    public ExposedServiceSpec Spec { get; init => field = value ?? new(); } = new();

    public Api.Core.ServiceStatus Status { get; init => field = value ?? new(); } = new();

    public IEnumerable<string> LoadBalancerAddresses =>
        (Status.LoadBalancer.Ingress ?? []).Select(ingress => ingress.Ip).OfType<string>();
}

/// <summary>The <c>spec</c> of a core/v1 Service.</summary>
internal sealed record ExposedServiceSpec
{
    [JsonPropertyName("clusterIPs")]
    public IReadOnlyList<string>? ClusterIPs { get; init; }

    /// <summary>The IP families: <c>IPv4</c>, <c>IPv6</c> or both.</summary>
    public IReadOnlyList<string>? IpFamilies { get; init; }

    /// <summary>Either <c>Cluster</c> or <c>Local</c>.</summary>
    public string? ExternalTrafficPolicy { get; init; }

    /// <summary>Either <c>None</c> or <c>ClientIP</c>.</summary>
    public string? SessionAffinity { get; init; }

    public IReadOnlyList<ExposedServicePort>? Ports { get; init; }

    public IReadOnlyDictionary<string, string>? Selector { get; init; }
}

/// <summary>An entry in <c>spec.ports</c> of a core/v1 Service.</summary>
internal sealed record ExposedServicePort
{
    public string? Name { get; init; }

    /// <summary>One of <c>TCP</c>, <c>UDP</c> and <c>SCTP</c>.</summary>
    public string? Protocol { get; init; }

    public int Port { get; init; }

    /// <summary>The node port, or 0 if there is none.</summary>
    public int NodePort { get; init; }

    /// <summary>A port number or the name of a container port.</summary>
    public JsonElement TargetPort { get; init; }
}

/// <summary>The fields of a discovery.k8s.io/v1 EndpointSlice that the simulated kube-proxy reads.</summary>
internal sealed record BackendSlice : IObject
{
    public ObjectMeta Metadata { get; init => field = value ?? new(); } = new();

    /// <summary>Either <c>IPv4</c> or <c>IPv6</c>.</summary>
    public string AddressType { get; init => field = value ?? ""; } = "";

    public IReadOnlyList<Endpoint>? Endpoints { get; init; }

    public IReadOnlyList<BackendPort>? Ports { get; init; }

    /// <summary>The Service that the slice belongs to, or <c>null</c> if it has no Service label.</summary>
    public ObjectKey? Service => Metadata.Labels?.GetValueOrDefault(EndpointSlice.ServiceNameLabel) is { } name
        ? new ObjectKey(Metadata.Namespace ?? "", name) : null;
}

/// <summary>An entry in <c>ports</c> of a discovery.k8s.io/v1 EndpointSlice.</summary>
internal sealed record BackendPort
{
    public string? Name { get; init; }

    public int Port { get; init; }
}
