using Clarion.Bfd;
using Clarion.Linux.Datagrams;

namespace Clarion.Speaker.Bfd;

/// <summary>The addresses and settings of a BFD session.</summary>
/// <param name="Local">The local address of the BGP session. The router uses it to identify its neighbor.</param>
/// <param name="Interface">The interface that scopes link-local addresses, or null to use the routing table.</param>
/// <param name="Vrf">The VRF device of the session, or null for the main routing table.</param>
/// <param name="MaxHops">The maximum number of routers between this node and the peer, or 0 for single-hop BFD.</param>
internal sealed record BfdTarget(
    IpAddress Local, IpAddress Peer, string? Interface, string? Vrf, byte MaxHops, BfdSettings Settings)
{
    /// <summary>The UDP ports for control packets (RFC 5881, section 4, and RFC 5883, section 5).</summary>
    private const ushort SingleHopPort = 3784;

    private const ushort MultihopPort = 4784;

    public bool IsMultihop => MaxHops > 0;

    /// <summary>
    /// The local socket address that receives the peer's packets. Packets sent to other addresses of this node belong
    /// to another process or session.
    /// </summary>
    public (IpAddress Local, ushort Port, string? Device) ReceiveEndpoint =>
        (Local, IsMultihop ? MultihopPort : SingleHopPort, Local.IsLinkLocal ? Interface : Vrf);

    /// <summary>Returns whether the peer would treat both targets as the same session.</summary>
    public bool IsSameSession(BfdTarget other) => (Local, Peer, Interface, Vrf, IsMultihop)
        == (other.Local, other.Peer, other.Interface, other.Vrf, other.IsMultihop);
}

/// <summary>
/// A handle to a BFD session that runs on the <see cref="BfdThread"/>. The caller that started the session reads its
/// state and disposes the handle to stop it.
/// </summary>
internal sealed class BfdSessionHandle(
    BfdThread thread, BfdTarget initialTarget, BfdTransfer? inherited, BfdStatistics statistics, Action onStateChanged)
        : IDisposable
{
    private BfdTarget target = initialTarget;
    private int state = (int)(inherited?.Snapshot.Local.State ?? BfdState.Down);
    private bool hasFailed;
    private string? socketFailure;

    /// <summary>The addresses and the most recently requested settings. Any thread may read them.</summary>
    public BfdTarget Target => Volatile.Read(ref target);

    /// <summary>The local discriminator. A random one does not collide with those of the previous speaker.</summary>
    public uint Discriminator { get; } =
        inherited?.Snapshot.Local.MyDiscriminator ?? (uint)Random.Shared.NextInt64(1, uint.MaxValue);

    /// <summary>The previous speaker's session, until the BFD thread has continued it.</summary>
    public BfdTransfer? Inherited { get; set; } = inherited;

    /// <summary>Whether the next speaker runs the session. Disposal then sends no AdminDown.</summary>
    public bool IsHandedOver { get; set; }

    public BfdStatistics Statistics => statistics;

    /// <summary>The session state. Any thread may read it.</summary>
    public BfdState State => (BfdState)Volatile.Read(ref state);

    /// <summary>
    /// Whether the session went down after being up. An administrative shutdown by the peer does not count as a failure
    /// (RFC 5882, section 4.2).
    /// </summary>
    public bool HasFailed => Volatile.Read(ref hasFailed);

    /// <summary>The reason why the session has no sockets, or null if it has them. Any thread may read it.</summary>
    public string? SocketFailure
    {
        get => Volatile.Read(ref socketFailure);
        set => Volatile.Write(ref socketFailure, value);
    }

    /// <summary>The state machine. Only the BFD thread accesses it.</summary>
    public BfdSession? Session { get; set; }

    /// <summary>The sending socket, or null until it has been opened. Only the BFD thread accesses it.</summary>
    public DatagramSocket? Socket { get; set; }

    /// <summary>
    /// The time when a stopped session stops sending AdminDown packets, or null if the session is still active. Only
    /// the BFD thread accesses it.
    /// </summary>
    public Instant? ShutdownDeadline { get; set; }

    /// <summary>
    /// Makes the session's state and intervals visible to other threads, and invokes the callback if the state changed.
    /// </summary>
    public void Publish(BfdSession session)
    {
        statistics.UpdateIntervals(session);
        if (session.State == State)
            return;
        if (State == BfdState.Up && session.PeerState != BfdState.AdminDown)
            Volatile.Write(ref hasFailed, true);
        if (session.State == BfdState.Up || State == BfdState.Up)
            statistics.AddStateChange(session.State == BfdState.Up);
        Volatile.Write(ref state, (int)session.State);
        onStateChanged();
    }

    /// <summary>Changes the settings of the running session.</summary>
    /// <param name="next">A target for the same session. See <see cref="BfdTarget.IsSameSession"/>.</param>
    public void Reconfigure(BfdTarget next)
    {
        Volatile.Write(ref target, next);
        thread.UpdateSession(this);
    }

    public void Dispose() => thread.StopSession(this);
}
