namespace Clarion.Flows.Planning;

/// <summary>A Service that has opted in to stable flows.</summary>
/// <param name="Ports">One entry for each combination of load balancer IP and Service port.</param>
public sealed record FlowService(string Namespace, string Name, IReadOnlyList<FlowPort> Ports)
{
    /// <summary>
    /// The reason why the Service cannot use stable flows on any node, or <c>null</c> if it is valid.
    /// </summary>
    public FlowProblem? ValidationError { get; init; }

    /// <summary>Whether the Service has <c>externalTrafficPolicy: Local</c>.</summary>
    public bool HasLocalTrafficPolicy { get; init; }

    /// <summary>Whether the Service has <c>sessionAffinity: ClientIP</c>.</summary>
    public bool HasClientIpAffinity { get; init; }

    /// <summary>Whether the annotation <c>clarion-lb.dev/spread</c> is <c>true</c>.</summary>
    public bool IsSpread { get; init; }

    /// <summary>The Service's <c>loadBalancerSourceRanges</c>, or <c>null</c> if all clients are allowed.</summary>
    public IReadOnlyList<Prefix>? SourceRanges { get; init; }
}

/// <summary>One Service port on one load balancer IP, with the endpoints that serve it.</summary>
public sealed record FlowPort(
    IpAddress Address, IpProtocol Protocol, ushort Port, IReadOnlyList<FlowEndpoint> Endpoints);

/// <summary>An endpoint of a Service port, as listed in an EndpointSlice.</summary>
/// <param name="Address">
/// The pod's IP address, or <c>null</c> if it is unknown. Only the pod's own node needs it.
/// </param>
/// <param name="IsReady">
/// Whether the endpoint accepts new flows. An endpoint that is not ready may still have existing flows.
/// </param>
public sealed record FlowEndpoint(NodeName Node, IpAddress? Address, ushort Port, bool IsReady);

/// <summary>An IP protocol. The values are the protocol numbers in the IP header.</summary>
public enum IpProtocol
{
    None = 0,
    Icmp = 1,
    Tcp = 6,
    Udp = 17,
    IcmpV6 = 58,
}

/// <summary>A live node.</summary>
/// <param name="Addresses">The node's InternalIP addresses.</param>
public sealed record FlowNode(NodeName Name, IReadOnlyList<IpAddress> Addresses, NodeFlowReport Report)
{
    /// <summary>Whether the node is cordoned or excluded from load balancing.</summary>
    public bool IsDrained { get; init; }

    /// <summary>Whether the node has a ready speaker pod.</summary>
    public bool HasReadySpeaker { get; init; }
}

/// <summary>A speaker's report on whether its node supports stable flows.</summary>
/// <param name="Reason"><see cref="FlowReason.Stable"/>, or the reason why the node has no flow rules.</param>
/// <param name="Detail">The offending errno, interface or chain. Empty if the reason has none.</param>
public sealed record NodeFlowReport(FlowReason Reason, string Detail = "")
{
    /// <summary>Parses a published report. A reason code of a later version counts as rejected rules.</summary>
    public static NodeFlowReport Parse(string? code, string? detail)
    {
        var isKnown = Enum.TryParse<FlowReason>(code, out var reason) && Enum.IsDefined(reason);
        return new NodeFlowReport(isKnown ? reason : FlowReason.RulesRejected, detail ?? "");
    }
}
