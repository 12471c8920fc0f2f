namespace Clarion.Flows.Planning;

/// <summary>The probe result for the forwarding path from this node to one carrier, in one IP family.</summary>
/// <param name="Bytes">
/// The size of the IP packet that was lost or, for <see cref="PathState.DontFragmentSet"/>, the lowest MTU on the way
/// to the pods. It is 0 in all other states.
/// </param>
public readonly record struct PathStatus(PathState State, int Bytes = 0)
{
    /// <summary>Returns whether the path is known to lose packets of a protocol.</summary>
    public bool HasFailed(IpProtocol protocol) => State switch
    {
        PathState.NoResponse or PathState.Blocked or PathState.LargePacketsBlocked or PathState.RepliesBlocked => true,
        PathState.FragmentsBlocked or PathState.DontFragmentSet => protocol == IpProtocol.Udp,
        _ => false,
    };
}

/// <summary>The state of a forwarding path. The names appear in SpeakerReports and in nftables chain names.</summary>
public enum PathState
{
    /// <summary>No probe round has completed yet. The path receives no new flows.</summary>
    Pending,

    /// <summary>Probes of all sizes arrive.</summary>
    Verified,

    /// <summary>The carrier's speaker is ready, but does not acknowledge even the control probe.</summary>
    NoResponse,

    /// <summary>Forwarded packets do not arrive, whatever their size.</summary>
    Blocked,

    /// <summary>Small packets arrive, but full-size TCP segments do not.</summary>
    LargePacketsBlocked,

    /// <summary>TCP segments arrive, but datagrams that the tunnel has to fragment do not.</summary>
    FragmentsBlocked,

    /// <summary>
    /// Forwarded IPv4 packets keep the Don't Fragment flag that <c>dup</c> sets, and a lower MTU follows.
    /// </summary>
    DontFragmentSet,

    /// <summary>Forwarded packets arrive, but the carrier cannot send packets from a load balancer IP.</summary>
    RepliesBlocked,
}
