using Clarion.Api.Meta;
using Clarion.Api.Schema;

namespace Clarion.Api.MetalLb;

/// <summary>
/// ServiceL2Status reports which node announces a Service on the local network. The node's speaker writes it.
/// </summary>
[CustomResource("v1beta1", "ServiceL2Status", "servicel2statuses")]
[PrinterColumn(1, "Allocated Node", "string", ".status.node")]
[PrinterColumn(2, "Service Name", "string", ".status.serviceName")]
[PrinterColumn(3, "Service Namespace", "string", ".status.serviceNamespace")]
public sealed record ServiceL2Status() : ApiObject("metallb.io/v1beta1", "ServiceL2Status"), IServiceStatus
{
    /// <summary>The Service, the node and its interfaces.</summary>
    public ServiceL2StatusStatus? Status { get; init; }

    AnnouncedService? IServiceStatus.Announced => Status;

    IEnumerable<string?> IServiceStatus.Names => (Status?.Interfaces ?? []).Select(item => item.Name);
}

/// <summary>The Service, the node and its interfaces. The node and the Service are immutable once set.</summary>
public sealed record ServiceL2StatusStatus : AnnouncedService
{
    /// <summary>The interfaces on which the Service is announced. An empty list means all usable interfaces.</summary>
    public IReadOnlyList<InterfaceInfo>? Interfaces { get; init; }
}

/// <summary>A Service and a node that announces it on layer 2 or advertises it over BGP.</summary>
public abstract record AnnouncedService
{
    /// <summary>The node that announces (layer 2) or advertises (BGP) the Service.</summary>
    [Rule(1, CelPatterns.Immutable, CelPatterns.ImmutableMessage)]
    public string? Node { get; init; }

    /// <summary>The name of the Service.</summary>
    [Rule(1, CelPatterns.Immutable, CelPatterns.ImmutableMessage)]
    public string? ServiceName { get; init; }

    /// <summary>The namespace of the Service.</summary>
    [Rule(1, CelPatterns.Immutable, CelPatterns.ImmutableMessage)]
    public string? ServiceNamespace { get; init; }
}

/// <summary>A network interface of a node.</summary>
public sealed record InterfaceInfo
{
    /// <summary>The name of the network interface.</summary>
    public string? Name { get; init; }
}
