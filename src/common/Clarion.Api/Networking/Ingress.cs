using System.Text.Json.Serialization;
using Clarion.Api.Core;
using Clarion.Api.Meta;

namespace Clarion.Api.Networking;

/// <summary>networking.k8s.io/v1 Ingress.</summary>
public sealed record Ingress : IObject
{
    /// <summary>The metadata. Unlike that of other resources, it includes the annotations of other products.</summary>
    [JsonConverter(typeof(AllAnnotationsConverter))]
    public ObjectMeta Metadata { get; init => field = value ?? new(); } = new();

    public IngressSpec Spec { get; init => field = value ?? new(); } = new();

    public IngressStatus Status { get; init => field = value ?? new(); } = new();
}

/// <summary>networking.k8s.io/v1 Ingress <c>spec</c>.</summary>
public sealed record IngressSpec
{
    public string? IngressClassName { get; init; }

    /// <summary>The backend for the requests that match no rule.</summary>
    public IngressBackend? DefaultBackend { get; init; }

    public IReadOnlyList<IngressTls> Tls { get; init => field = value ?? []; } = [];

    public IReadOnlyList<IngressRule> Rules { get; init => field = value ?? []; } = [];
}

/// <summary>networking.k8s.io/v1 Ingress <c>spec.tls[]</c>.</summary>
/// <param name="Hosts">The hosts of the certificate. Without any, the entry covers all rules.</param>
/// <param name="SecretName">The TLS Secret. Null or empty selects the default certificate.</param>
public sealed record IngressTls(IReadOnlyList<string>? Hosts = null, string? SecretName = null);

/// <summary>networking.k8s.io/v1 Ingress <c>spec.rules[]</c>.</summary>
/// <param name="Host">An exact host, a wildcard for one label such as <c>*.example.com</c>, or null for any.</param>
public sealed record IngressRule(string? Host = null, IngressHttp? Http = null);

/// <summary>networking.k8s.io/v1 Ingress <c>spec.rules[].http</c>.</summary>
public sealed record IngressHttp(IReadOnlyList<IngressPath>? Paths = null);

/// <summary>networking.k8s.io/v1 Ingress <c>spec.rules[].http.paths[]</c>.</summary>
/// <param name="PathType">Exact, Prefix or ImplementationSpecific.</param>
public sealed record IngressPath(string? Path = null, string? PathType = null, IngressBackend? Backend = null);

/// <summary>The backend of an Ingress. Exactly one parameter is set.</summary>
public sealed record IngressBackend(IngressServiceBackend? Service = null, TypedReference? Resource = null);

/// <summary>A port of a Service in the namespace of the Ingress.</summary>
public sealed record IngressServiceBackend(string? Name = null, IngressServicePort? Port = null);

/// <summary>Selects a port of a Service. Exactly one parameter is set.</summary>
public sealed record IngressServicePort(string? Name = null, int? Number = null);

/// <summary>A reference to an object of any kind.</summary>
public sealed record TypedReference(string? ApiGroup = null, string? Kind = null, string? Name = null);

/// <summary>networking.k8s.io/v1 Ingress <c>status</c>.</summary>
public sealed record IngressStatus
{
    public LoadBalancerStatus LoadBalancer { get; init => field = value ?? new(); } = new();
}
