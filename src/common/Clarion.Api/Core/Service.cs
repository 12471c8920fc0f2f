using System.Text.Json.Serialization;
using Clarion.Api.Meta;

namespace Clarion.Api.Core;

/// <summary>core/v1 Service.</summary>
public sealed record Service : ApiObject
{
    /// <summary>The older, comma-separated form of <see cref="ServiceSpec.LoadBalancerSourceRanges"/>.</summary>
    public const string SourceRangesAnnotation = "service.beta.kubernetes.io/load-balancer-source-ranges";

    /// <summary>The label that makes kube-proxy ignore a Service or an EndpointSlice, whatever its value.</summary>
    public const string ProxyNameLabel = "service.kubernetes.io/service-proxy-name";

    public ServiceSpec Spec { get; init => field = value ?? new(); } = new();

    public ServiceStatus Status { get; init => field = value ?? new(); } = new();

    /// <summary>Returns whether a gateway controller has generated the Service, and so writes its endpoints.</summary>
    public bool IsGenerated() =>
        Metadata.OwnerReferences?.Any(owner => owner.Kind is "Gateway" or "IngressClass") == true;
}

/// <summary>core/v1 Service <c>spec</c>.</summary>
public sealed record ServiceSpec
{
    /// <summary>The Service type: ClusterIP, NodePort, LoadBalancer or ExternalName.</summary>
    public string? Type { get; init; }

    /// <summary>The DNS name for which a Service of type ExternalName is an alias.</summary>
    public string? ExternalName { get; init; }

    [JsonPropertyName("clusterIP")]
    public string? ClusterIP { get; init; }

    [JsonPropertyName("clusterIPs")]
    public IReadOnlyList<string>? ClusterIPs { get; init; }

    /// <summary>The IP families (IPv4, IPv6). The first one is the primary family.</summary>
    public IReadOnlyList<string>? IpFamilies { get; init; }

    /// <summary>The dual-stack policy: SingleStack, PreferDualStack or RequireDualStack.</summary>
    public string? IpFamilyPolicy { get; init; }

    [JsonPropertyName("loadBalancerIP")]
    public string? LoadBalancerIP { get; init; }

    /// <summary>The additional IPs for which kube-proxy forwards traffic to the Service, whatever its type.</summary>
    [JsonPropertyName("externalIPs")]
    public IReadOnlyList<string>? ExternalIPs { get; init; }

    public string? LoadBalancerClass { get; init; }

    public IReadOnlyList<string>? LoadBalancerSourceRanges { get; init; }

    /// <summary>The externalTrafficPolicy: Cluster or Local.</summary>
    public string? ExternalTrafficPolicy { get; init; }

    /// <summary>The session affinity: None or ClientIP.</summary>
    public string? SessionAffinity { get; init; }

    /// <summary>
    /// Whether node ports are allocated for the Service. Null means true. The default node port range has only 2,768
    /// ports.
    /// </summary>
    public bool? AllocateLoadBalancerNodePorts { get; init; }

    /// <summary>Whether endpoints count as ready even if their pods are not. Null means false.</summary>
    public bool? PublishNotReadyAddresses { get; init; }

    public IReadOnlyList<ServicePort>? Ports { get; init; }

    public IReadOnlyDictionary<string, string>? Selector { get; init; }
}

/// <summary>core/v1 Service <c>spec.ports[]</c>.</summary>
/// <param name="Protocol">TCP, UDP or SCTP. Null means TCP.</param>
/// <param name="Port">The port number, from 1 to 65535.</param>
/// <param name="TargetPort">The port of the endpoints, or null if it is not set.</param>
public sealed record ServicePort(
    string? Name = null, string? Protocol = null, int Port = 0, string? AppProtocol = null,
    TargetPort? TargetPort = null);

/// <summary>core/v1 Service <c>status</c>.</summary>
public sealed record ServiceStatus
{
    public LoadBalancerStatus LoadBalancer { get; init => field = value ?? new(); } = new();

    public IReadOnlyList<Condition>? Conditions { get; init; }
}

/// <summary>core/v1 Service <c>status.loadBalancer</c>.</summary>
public sealed record LoadBalancerStatus(IReadOnlyList<LoadBalancerIngress>? Ingress = null);

/// <summary>core/v1 Service <c>status.loadBalancer.ingress[]</c>.</summary>
/// <param name="IpMode">VIP or Proxy. The API server defaults it to VIP.</param>
public sealed record LoadBalancerIngress(string? Ip = null, string? Hostname = null, string? IpMode = null);
