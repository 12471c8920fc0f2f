namespace Clarion.Api.Views;

/// <summary>A speaker's diagnostic snapshot of its ARP and NDP announcements.</summary>
public sealed record Layer2View : SpeakerView
{
    /// <summary>The HTTP path at which a speaker serves this view.</summary>
    public const string Path = "/clarion/v1/layer2";

    /// <summary>The names of the interfaces on which the speaker announces.</summary>
    public IReadOnlyList<string> Interfaces { get; init => field = value ?? []; } = [];

    /// <summary>The interfaces that are unusable or excluded by configuration.</summary>
    public IReadOnlyList<RejectedInterfaceView> UnusableInterfaces { get; init => field = value ?? []; } = [];

    /// <summary>The load balancer IPs that the speaker should announce, in sorted order.</summary>
    public IReadOnlyList<AddressView> Addresses { get; init => field = value ?? []; } = [];
}

/// <summary>The state of one load balancer IP that a speaker should announce.</summary>
public sealed record AddressView
{
    public string Address { get; init => field = value ?? ""; } = "";

    /// <summary>The Services that use the IP, as NAMESPACE/NAME.</summary>
    public IReadOnlyList<string> Services { get; init => field = value ?? []; } = [];

    /// <summary>The names of the interfaces on which the IP is announced. Empty if it is not announced.</summary>
    public IReadOnlyList<string> Interfaces { get; init => field = value ?? []; } = [];

    /// <summary>The interfaces that an L2Advertisement lists for the IP but that cannot be used.</summary>
    public IReadOnlyList<RejectedInterfaceView> UnusableInterfaces { get; init => field = value ?? []; } = [];

    /// <summary>The other hosts that also reply for the IP.</summary>
    public IReadOnlyList<AddressConflictView> Conflicts { get; init => field = value ?? []; } = [];

    /// <summary>The number of ARP requests and neighbor solicitations received for the IP.</summary>
    public long RequestsReceived { get; init; }

    public long ResponsesSent { get; init; }

    /// <summary>The number of gratuitous ARP packets and unsolicited neighbor advertisements sent for the IP.</summary>
    public long GratuitousSent { get; init; }
}

/// <summary>An interface that a speaker does not use.</summary>
public sealed record RejectedInterfaceView
{
    public string Name { get; init => field = value ?? ""; } = "";

    /// <summary>
    /// Why the interface is not used, as the name of an <see cref="Neighbors.Interfaces.InterfaceVerdict"/> member.
    /// </summary>
    public string Verdict { get; init => field = value ?? ""; } = "";
}

/// <summary>An IP conflict: another host replies for one of this speaker's load balancer IPs.</summary>
public sealed record AddressConflictView
{
    public string Interface { get; init => field = value ?? ""; } = "";

    public string Mac { get; init => field = value ?? ""; } = "";

    /// <summary>
    /// Whether the other host is a cluster node. In that case, the IP is announced despite the conflict.
    /// </summary>
    public bool IsNode { get; init; }

    /// <summary>Whether the IP is announced although the other host is outside the cluster.</summary>
    public bool IsDefended { get; init; }
}
