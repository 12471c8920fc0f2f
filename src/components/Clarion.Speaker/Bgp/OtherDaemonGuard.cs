using System.Net.Sockets;
using Clarion.Api.Reports;
using Clarion.Linux.Streams;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Protects the session of another BGP daemon on this node, such as Calico's BIRD. A router keeps one session per
/// address, so a second connection either replaces the first session or is rejected. The session's loop owns the guard.
/// </summary>
/// <remarks>
/// If the other daemon connected first, the speaker holds back. If the speaker connected first, it keeps its session
/// and reports the other daemon's attempts, because those cannot be distinguished from a TCP health check.
/// </remarks>
internal sealed class OtherDaemonGuard : IDisposable
{
    private const string Options = "Give the BGPPeer a sourceAddress or source-interface that the other daemon does "
        + "not use, or let that daemon advertise the load balancer IPs (docs/guides/bgp-other-daemons.md).";

    /// <summary>The number of connections that are reported. A single one may be a manual test of the port.</summary>
    private const int ConnectionsBeforeWarning = 2;

    /// <summary>
    /// How long the other session must be absent before the speaker connects, so that it can reconnect.
    /// </summary>
    private static readonly TimeSpan QuietPeriod = TimeSpan.FromSeconds(10);

    /// <summary>The interval between checks while holding back. Each check scans the kernel's socket table.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    /// <summary>How long another process's connections are remembered. BIRD retries at least every 5 minutes.</summary>
    private static readonly TimeSpan ConnectionMemory = TimeSpan.FromMinutes(6);

    private (TcpTarget Target, IpAddress Source)? heldBack;
    private Instant lastSeen;
    private Instant nextPoll;
    private SynAckCounter? counter;
    private string competitionDetail = "";
    private int connectionCount;
    private Instant lastConnection;
    private string? socketTableFailure;
    private string? counterFailure;

    /// <summary>Whether the speaker must not connect.</summary>
    public bool IsHeldBack => heldBack is not null;

    /// <summary>The reason why the speaker holds back, with the options, or null if it does not.</summary>
    public SessionProblem? HoldBackProblem => heldBack is var (target, source)
        ? new SessionProblem(BgpProblemKind.OtherDaemon,
            $"another BGP daemon on this node has a session with {target.Address} from {source}, which a second "
                + "session would evict",
            Options)
        : null;

    /// <summary>Returns the problems of an established session.</summary>
    public IEnumerable<SessionProblem> GetSessionProblems()
    {
        if (connectionCount >= ConnectionsBeforeWarning)
            yield return new SessionProblem(BgpProblemKind.CompetingDaemon, competitionDetail, Options);
        if ((socketTableFailure ?? counterFailure) is { } failure)
        {
            yield return new SessionProblem(BgpProblemKind.OtherDaemonsNotChecked,
                $"other BGP daemons on this node are not detected: {failure}",
                socketTableFailure is null ? "Add the NET_RAW capability." : "Check for such daemons manually.");
        }
    }

    /// <summary>Returns whether the speaker may connect. Otherwise, the guard starts to hold back.</summary>
    public bool AllowOutgoing(TcpTarget target, IpAddress source, Instant now)
    {
        if (!HasOtherSession(target, source))
            return true;
        heldBack = (target, source);
        lastSeen = now;
        nextPoll = now + PollInterval;
        return false;
    }

    /// <summary>Returns whether the speaker may use a connection that the peer opened to a local address.</summary>
    public bool AllowIncoming(TcpTarget target, IpAddress local) =>
        heldBack?.Source != local && !HasOtherSession(target, local);

    /// <summary>Starts to watch for other connections between the addresses of a newly established session.</summary>
    public void OnEstablished(TcpTarget target, IpAddress local)
    {
        OnClosed();
        competitionDetail = $"another process on this node keeps connecting to {target.Address} from {local}, and the "
            + "router accepts no second session from that address";
        try
        {
            counter = new SynAckCounter(target, local);
            counterFailure = null;
        }
        catch (SocketException exception)
        {
            counterFailure = $"cannot open a raw TCP socket ({exception.Message})";
        }
    }

    public void OnClosed()
    {
        counter?.Dispose();
        counter = null;
        connectionCount = 0;
    }

    /// <summary>Ends the hold after the other session has closed, and counts other connections.</summary>
    public void Poll(Instant now)
    {
        if (now < nextPoll)
            return;
        nextPoll = now + PollInterval;
        if (heldBack is var (target, source))
        {
            if (HasOtherSession(target, source))
                lastSeen = now;
            else if (now - lastSeen >= QuietPeriod)
                heldBack = null;
        }

        if (counter?.ReadCount() is > 0 and var count)
        {
            connectionCount = Math.Min(connectionCount + count, ConnectionsBeforeWarning);
            lastConnection = now;
        }
        else if (now - lastConnection >= ConnectionMemory)
        {
            connectionCount = 0;
        }
    }

    public void Dispose() => OnClosed();

    private bool HasOtherSession(TcpTarget target, IpAddress source)
    {
        var exists = ForeignBgpSessions.Exists(target, source, out var failure);
        socketTableFailure = failure?.ToString();
        return exists;
    }
}
