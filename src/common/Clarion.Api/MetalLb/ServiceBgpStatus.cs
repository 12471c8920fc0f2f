using Clarion.Api.Meta;
using Clarion.Api.Schema;

namespace Clarion.Api.MetalLb;

/// <summary>
/// ServiceBGPStatus reports the BGP peers to which a node advertises a Service. The node's speaker writes it.
/// </summary>
[CustomResource("v1beta1", "ServiceBGPStatus", "servicebgpstatuses")]
[PrinterColumn(1, "Node", "string", ".status.node")]
[PrinterColumn(2, "Service Name", "string", ".status.serviceName")]
[PrinterColumn(3, "Service Namespace", "string", ".status.serviceNamespace")]
public sealed record ServiceBgpStatus() : ApiObject("metallb.io/v1beta1", "ServiceBGPStatus"), IServiceStatus
{
    /// <summary>The Service, the node and the peers.</summary>
    public ServiceBgpStatusStatus? Status { get; init; }

    AnnouncedService? IServiceStatus.Announced => Status;

    IEnumerable<string?> IServiceStatus.Names => Status?.Peers ?? [];
}

/// <summary>The Service, the node and the peers. The node and the Service are immutable once set.</summary>
public sealed record ServiceBgpStatusStatus : AnnouncedService
{
    /// <summary>The names of the BGPPeers to which the node advertises the Service.</summary>
    public IReadOnlyList<string>? Peers { get; init; }
}
