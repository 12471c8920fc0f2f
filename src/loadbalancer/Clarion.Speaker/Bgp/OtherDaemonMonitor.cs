using System.Net.Sockets;
using Clarion.Api.Reports;
using Clarion.Linux.Streams;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Detects another BGP daemon on this node, such as Calico's BIRD, that uses the addresses of a session. A router keeps
/// one session per address, so it rejects or evicts one of the two. The speaker connects anyway and reports the
/// conflict, because a TCP connection does not prove that there is a session. The session's loop owns the monitor.
/// </summary>
internal sealed class OtherDaemonMonitor : IDisposable
{
    private const string Options = "Give the BGPPeer a sourceAddress or source-interface that the other daemon does "
        + "not use, or let that daemon advertise the load balancer IPs "
        + "(https://clarion-lb.dev/guides/bgp-peers/#other-daemons).";

    /// <summary>The number of connections that are reported. A single one may be a manual test of the port.</summary>
    private const int ConnectionsBeforeWarning = 2;

    /// <summary>The interval between scans of the kernel's socket table while the other connection exists.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>How long another process's first connection is remembered. BIRD retries within 5 minutes.</summary>
    private static readonly TimeSpan MaxConnectionMemory = TimeSpan.FromMinutes(6);

    private static readonly TimeSpan MinConnectionMemory = TimeSpan.FromSeconds(20);

    private (TcpTarget Target, IpAddress Source)? otherSession;
    private TimeSpan connectionMemory;
    private Instant nextPoll;
    private SynAckCounter? counter;
    private string competitionDetail = "";
    private int connectionCount;
    private Instant lastConnection;
    private string? socketTableFailure;
    private string? counterFailure;

    /// <summary>When <see cref="Poll"/> is due, or null if the loop's regular iterations are enough.</summary>
    public Instant? NextPoll => otherSession is null ? null : nextPoll;

    /// <summary>The probable reason why the session is not established, or null if there is no conflict.</summary>
    public SessionProblem? ConnectProblem => otherSession is var (target, source)
        ? new SessionProblem(BgpProblemKind.OtherDaemon,
            $"another BGP daemon on this node has a session with {target.Address} from {source}, and a router "
                + "accepts only one",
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

    /// <summary>Looks for another process's connection between the addresses of a connection attempt.</summary>
    public void OnConnecting(TcpTarget target, IpAddress source) =>
        otherSession = HasOtherSession(target, source) ? (target, source) : null;

    /// <summary>Starts to watch for other connections between the addresses of a newly established session.</summary>
    public void OnEstablished(TcpTarget target, IpAddress local)
    {
        counter?.Dispose();
        counter = null;
        otherSession = null;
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

    /// <summary>
    /// Stops watching, but keeps the count for the next session. With graceful restart, each connection of the other
    /// process replaces this speaker's session (RFC 4724, section 4.2).
    /// </summary>
    public void OnClosed(Instant now)
    {
        CountConnections(now);
        counter?.Dispose();
        counter = null;
    }

    /// <summary>Updates the problems, and returns whether the other process's connection has just closed.</summary>
    public bool Poll(Instant now)
    {
        if (now < nextPoll)
            return false;
        nextPoll = now + PollInterval;
        CountConnections(now);
        if (otherSession is not var (target, source) || HasOtherSession(target, source))
            return false;
        otherSession = null;
        return true;
    }

    public void Dispose() => counter?.Dispose();

    private void CountConnections(Instant now)
    {
        var interval = now - lastConnection;
        if (counter?.ReadCount() is > 0 and var count)
        {
            // The other process has stopped if its next attempt is overdue, even with exponential backoff.
            connectionMemory = connectionCount + count == 1
                ? MaxConnectionMemory
                : TimeSpan.FromTicks(
                    Math.Clamp(3 * interval.Ticks, MinConnectionMemory.Ticks, MaxConnectionMemory.Ticks));
            connectionCount = Math.Min(connectionCount + count, ConnectionsBeforeWarning);
            lastConnection = now;
        }
        else if (interval >= connectionMemory)
        {
            connectionCount = 0;
        }
    }

    private bool HasOtherSession(TcpTarget target, IpAddress source)
    {
        var exists = ForeignBgpSessions.Exists(target, source, out var failure);
        socketTableFailure = failure?.ToString();
        return exists;
    }
}
