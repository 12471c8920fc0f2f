namespace Clarion.Api.Reports;

/// <summary>The network configuration of a node.</summary>
public sealed record HostSection
{
    /// <summary>
    /// The interfaces, sorted by name. Excluded interfaces and the interfaces of pods are left out.
    /// </summary>
    public IReadOnlyList<HostInterface> Interfaces { get; init => field = value ?? []; } = [];

    /// <summary>The number of interfaces that were left out because of the size limit.</summary>
    public int OmittedInterfaces { get; init; }

    /// <summary>The gateway addresses of the node's routes, sorted.</summary>
    public IReadOnlyList<string> Gateways { get; init => field = value ?? []; } = [];

    /// <summary>
    /// The subnets that contain an announced IP and that have disappeared from the node since the speaker started, for
    /// example because a DHCP lease has expired.
    /// </summary>
    public IReadOnlyList<string> LostSubnets { get; init => field = value ?? []; } = [];

    /// <summary>The node settings that interfere with layer 2 announcements.</summary>
    public IReadOnlyList<HostSettingProblem> Problems { get; init => field = value ?? []; } = [];
}

/// <summary>A network interface of a node.</summary>
public sealed record HostInterface
{
    /// <summary>The interface name.</summary>
    public string Name { get; init => field = value ?? ""; } = "";

    /// <summary>The MAC address. It is absent if the interface is not an Ethernet interface.</summary>
    public string? Mac { get; init; }

    /// <summary>The other MAC addresses of a bond's members. In balance-alb mode, they appear in ARP replies.</summary>
    public IReadOnlyList<string> MemberMacs { get; init => field = value ?? []; } = [];

    /// <summary>Whether the interface is up and has a carrier.</summary>
    public bool HasCarrier { get; init; }

    /// <summary>
    /// The reason code that explains why the speaker does not announce on the interface. It is absent if the interface
    /// is usable.
    /// </summary>
    public string? UnusableReason { get; init; }

    /// <summary>
    /// The addresses with their prefix lengths, such as 192.0.2.11/24. Link-local addresses are left out.
    /// </summary>
    public IReadOnlyList<string> Addresses { get; init => field = value ?? []; } = [];

    /// <summary>
    /// The on-link prefixes other than the subnets of the addresses, such as a prefix from a router advertisement.
    /// For an interface without a carrier, the list includes the subnets that the interface has lost.
    /// </summary>
    public IReadOnlyList<string> OnLinkPrefixes { get; init => field = value ?? []; } = [];

    /// <summary>The interface below this one, such as the parent of a VLAN. It is absent if there is none.</summary>
    public string? Parent { get; init; }

    /// <summary>Whether the interface is a VXLAN or Geneve device, such as the overlay of a CNI plugin.</summary>
    public bool IsOverlay { get; init; }
}

/// <summary>A node setting that interferes with layer 2 announcements.</summary>
public sealed record HostSettingProblem
{
    /// <summary>The reason code, such as StrictArpDisabled.</summary>
    public string Reason { get; init => field = value ?? ""; } = "";

    /// <summary>The affected interface. It is absent if the problem affects the whole node.</summary>
    public string? Interface { get; init; }

    /// <summary>The location and the value of the setting.</summary>
    public string Detail { get; init => field = value ?? ""; } = "";
}
