using Clarion.Api.Meta;

namespace Clarion.Translation.Inputs;

/// <summary>An object, or a section of an object, to which a TrafficPolicy applies.</summary>
/// <param name="Kind">The object's kind, such as <c>HTTPRoute</c>. A class default has the kind GatewayClass.</param>
/// <param name="Section">The name of a listener or rule, or null for the whole object.</param>
public readonly record struct PolicyTarget(string Kind, ObjectKey Key, string? Section = null)
{
    public override string ToString() =>
        Section is null ? $"{Kind} {Key}" : $"section \"{Section}\" of {Kind} {Key}";
}

/// <summary>The properties of a target that determine which fields of a policy can apply to it.</summary>
[Flags]
internal enum TargetFeatures
{
    None = 0,

    /// <summary>The target has HTTP requests.</summary>
    Http = 1,

    /// <summary>The target has TCP connections, with any protocol on top.</summary>
    Tcp = 2,

    /// <summary>The target has TLS, TCP or UDP traffic that is not handled as HTTP.</summary>
    Streams = 4,

    TlsTermination = 8,

    /// <summary>The target determines the settings of its ports.</summary>
    Port = 16,

    /// <summary>The target has a LoadBalancer Service.</summary>
    Service = 32,

    /// <summary>The target is an IngressClass.</summary>
    IngressClass = 64,

    /// <summary>The target is an IngressClass or a GatewayClass.</summary>
    Class = 128,

    /// <summary>The features of an HTTPRoute, a GRPCRoute or an Ingress.</summary>
    HttpRoute = Http | Tcp,

    /// <summary>The features that let every field for Gateways apply.</summary>
    All = Http | Tcp | TlsTermination | Port | Service,
}
