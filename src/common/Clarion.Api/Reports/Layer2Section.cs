namespace Clarion.Api.Reports;

/// <summary>The layer 2 announcements of a node.</summary>
public sealed record Layer2Section
{
    /// <summary>The load balancer IPs that the node owns, sorted.</summary>
    public IReadOnlyList<Layer2Address> Addresses { get; init => field = value ?? []; } = [];

    /// <summary>The number of IPs that were left out because of the size limit.</summary>
    public int OmittedAddresses { get; init; }
}

/// <summary>A load balancer IP that a node owns.</summary>
public sealed record Layer2Address
{
    /// <summary>The load balancer IP.</summary>
    public string Address { get; init => field = value ?? ""; } = "";

    /// <summary>
    /// The interfaces on which the node replies for the IP. The list is empty if the node does not reply.
    /// </summary>
    public IReadOnlyList<string> Interfaces { get; init => field = value ?? []; } = [];

    /// <summary>The interfaces that an L2Advertisement lists for the IP but that the node cannot use.</summary>
    public IReadOnlyList<Layer2UnusableInterface> UnusableInterfaces { get; init => field = value ?? []; } = [];

    /// <summary>The other hosts that use the IP.</summary>
    public IReadOnlyList<Layer2Conflict> Conflicts { get; init => field = value ?? []; } = [];
}

/// <summary>An interface that a node cannot announce on.</summary>
public sealed record Layer2UnusableInterface
{
    /// <summary>The interface name.</summary>
    public string Name { get; init => field = value ?? ""; } = "";

    /// <summary>The reason code, such as Missing or NotRunning.</summary>
    public string Reason { get; init => field = value ?? ""; } = "";
}

/// <summary>Another host that uses a load balancer IP.</summary>
public sealed record Layer2Conflict
{
    /// <summary>The interface on which the other host was detected.</summary>
    public string Interface { get; init => field = value ?? ""; } = "";

    /// <summary>The MAC address of the other host.</summary>
    public string Mac { get; init => field = value ?? ""; } = "";

    /// <summary>Whether the other host is a cluster node. The IP is then announced despite the conflict.</summary>
    public bool IsNode { get; init; }

    /// <summary>Whether the IP is announced although the other host is outside the cluster.</summary>
    public bool IsDefended { get; init; }
}
