using Clarion.Api.Reports;
using Clarion.Bgp.Messages;
using Clarion.Bgp.Routes;
using Clarion.Bgp.Session;
using Clarion.Hosting.Loops;
using Clarion.Linux.Streams;
using Clarion.Model.Peers;
using Clarion.Placement.Bgp;
using Clarion.Speaker.Bfd;
using Clarion.Speaker.Bgp.Handover;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// The I/O loop of the BGP session with one peer. It moves bytes between <see cref="PeerStateMachine"/> and the TCP
/// connections. The loop owns all session state; other threads only set the desired session and read the status.
/// </summary>
internal sealed class PeerLoop(DesiredSession initialDesired, BfdThread bfd, TimeProvider time, ILogger logger)
    : IDisposable
{
    /// <summary>The number of bytes of UPDATE messages to queue before flushing them to the peer.</summary>
    private const int RouteBatchBytes = 1 << 16;

    /// <summary>How often rp_filter is checked while it causes no problem. Sysctls and routes can change.</summary>
    private static readonly TimeSpan ReturnPathCheckInterval = TimeSpan.FromSeconds(10);

    /// <summary>How long a handover waits for a peer that is not reading. Its session then restarts.</summary>
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(1);

    private readonly LoopSignal signal = new(time);
    private readonly Outbox<PeerOutput> outbox = new();
    private readonly List<PeerConnection> connections = [];
    private readonly byte[] messageBuffer = new byte[ushort.MaxValue];
    private readonly BfdBinding bfdBinding = new(bfd);
    private readonly DroppedSegmentMonitor droppedSegments = new(DroppedSegments.Read);
    private PeerConnector? connector;
    private DesiredSession desired = initialDesired;
    private PeerStatus status = PeerStatus.Create(initialDesired.Peer, PeerState.Idle);
    private (IReadOnlyDictionary<Prefix, RoutePolicy> Routes, bool AreComplete)? appliedRoutes;
    private Password? appliedPassword = initialDesired.Peer.Password;
    private bool mayPeerRetainRoutes;
    private SessionAddresses? addresses;
    private SessionProblem? returnPathWarning;
    private Instant nextReturnPathCheck;

    /// <summary>The listener for incoming connections, or null if the speaker does not listen.</summary>
    public PeerListener? Listener { get; init; }

    /// <summary>Reads the node's current addresses. The default knows no InternalIP.</summary>
    public Func<LocalAddresses> ReadAddresses { get; init; } = () => LocalAddressReader.Read(null);

    /// <summary>The previous speaker's session to continue, or null. The first run of the loop takes it.</summary>
    public InheritedSession? Inherited { private get; set; }

    /// <summary>The current session status. Any thread may read it.</summary>
    public PeerStatus Status => Volatile.Read(ref status);

    /// <summary>The most recently set configuration and routes.</summary>
    public DesiredSession Desired => Volatile.Read(ref desired);

    /// <summary>Sets the desired configuration and routes. The last call wins.</summary>
    public void SetDesired(DesiredSession next)
    {
        Volatile.Write(ref desired, next);
        signal.Set();
    }

    /// <summary>Runs the session until cancellation is requested, and then ends it.</summary>
    /// <param name="isRestarting">Whether the peer may still have routes from the previous run of this speaker.</param>
    /// <param name="getEnd">Returns how to end the session. It is called after the cancellation.</param>
    /// <returns>The session if it was detached, and otherwise null.</returns>
    public async Task<DetachedSession?> RunAsync(
        bool isRestarting, Func<SessionEnd> getEnd, CancellationToken cancellationToken)
    {
        var machine = new PeerStateMachine(
            Desired.Settings, isRestarting, (ulong)(time.GetTimestamp() ^ Desired.Peer.Address.GetHashCode()),
            Instant.Now(time));
        connector = new PeerConnector(Desired.Peer, Listener, ReadAddresses, signal.Set);
        mayPeerRetainRoutes = isRestarting;
        try
        {
            Resume(machine);
            while (!cancellationToken.IsCancellationRequested)
            {
                Iterate(machine);
                await signal.WaitAsync(GetNextDeadline(machine), cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            var end = getEnd();
            var detached = end.IsHandover ? await DetachAsync(machine) : null;
            var notification = end.Notification ?? CreateNotificationIfNoRoutes(machine);
            machine.Handle(new PeerInput.Stop(notification), Instant.Now(time), outbox);
            while (connections.Count > 0)
            {
                Iterate(machine);
                if (connections.Count > 0)
                    await signal.WaitAsync(GetNextDeadline(machine), CancellationToken.None);
            }

            return detached;
        }
        finally
        {
            connector.Dispose();
            connections.ForEach(connection => connection.Dispose());
            connections.Clear();
            outbox.Clear();
            bfdBinding.Stop();
            appliedRoutes = null;
            addresses = null;
        }
    }

    public void Dispose() => signal.Dispose();

    private void Resume(PeerStateMachine machine)
    {
        if (Inherited is not { } inherited)
            return;
        Inherited = null;
        var now = Instant.Now(time);
        var connection = connector!.Resume(inherited, Desired);
        connections.Add(connection);
        machine.Resume(connection.Id, inherited.State.Bgp, now, outbox);
        ExecuteOutputs(machine, now);
        addresses!.Resume(inherited.State.NextHops);
        if (inherited.Bfd is { } transfer)
            bfdBinding.Resume(transfer, Desired.Peer, addresses, signal.Set, now);
        appliedPassword = inherited.State.Password;
    }

    /// <summary>Removes the established session from the loop, or returns null if it cannot be handed over.</summary>
    private async Task<DetachedSession?> DetachAsync(PeerStateMachine machine)
    {
        var deadline = Instant.Now(time) + FlushTimeout;
        Iterate(machine);
        while (FindEstablishedConnection(machine) is { IsFlushed: false } && Instant.Now(time) < deadline)
        {
            await signal.WaitAsync(deadline, CancellationToken.None);
            Iterate(machine);
        }

        if (FindEstablishedConnection(machine) is not { IsFlushed: true } connection)
            return null;
        connections.Remove(connection);
        var (socket, unreadBytes) = await connection.DetachAsync();
        var peer = Desired.Peer;
        var state = new SessionState(
            peer.ConnectionKey, SessionState.GetOptions(peer), addresses!.Peer, machine.Detach(Instant.Now(time)))
        {
            Password = appliedPassword,
            NextHops = [.. addresses.NextHops.Select(nextHop => (nextHop.Key, nextHop.Value))],
            UnreadBytes = unreadBytes,
        };
        return new DetachedSession(state, socket, bfdBinding.Detach());
    }

    /// <summary>
    /// Returns a NOTIFICATION that prevents a graceful restart if the peer has no routes to retain. FRR 8.4 crashes if
    /// the restart time of a dynamic neighbor without routes expires.
    /// </summary>
    private Notification? CreateNotificationIfNoRoutes(PeerStateMachine machine) =>
        machine is { Parameters.GracefulRestartTime: not null, AdvertisedRouteCount: 0 }
            && appliedRoutes is { AreComplete: true }
            ? new Notification(NotificationCode.AdministrativeReset)
            : null;

    private Instant? GetNextDeadline(PeerStateMachine machine)
    {
        // The slower polls need no deadline, because the signal wakes the loop once per second.
        var next = Instant.Earliest(machine.NextDeadline, connector!.NextPoll);
        foreach (var connection in connections)
            next = Instant.Earliest(next, connection.NextDeadline);
        return next;
    }

    private void Iterate(PeerStateMachine machine)
    {
        var now = Instant.Now(time);
        ApplySettings(machine, now);
        connector!.Poll(Desired, now);
        connector.CollectConnections(connections, machine, now, outbox);
        if (bfdBinding.HasFailed)
        {
            machine.Handle(new PeerInput.Reset(new Notification(NotificationCode.BfdDown)), now, outbox);
            bfdBinding.Stop();
        }

        foreach (var connection in connections)
        {
            connection.SetMd5Key(Desired.Peer.Password?.Value);
            if (connection.ProcessIo(machine, now, outbox) is { } reason)
                machine.Handle(new PeerInput.Disconnected(connection.Id, reason), now, outbox);
        }

        // Process received data before timers, so that the Hold timer does not expire just because this process was
        // delayed.
        if (machine.NextDeadline <= now && !connections.Exists(connection => connection.HasUnreadData))
            machine.OnDeadline(now, outbox);
        ExecuteOutputs(machine, now);
        SendRoutes(machine, now);
        connections.RemoveAll(connection => connection.IsClosed);
        // Keep BFD running until the connection has closed. If BFD stopped first, the router would drop the routes of a
        // restarting speaker.
        if (machine.Parameters is not null || connections.Count == 0)
            bfdBinding.Update(Desired.Peer, machine.Parameters, addresses, signal.Set, now);
        if (machine.Parameters is null)
            connector.OtherDaemons.OnClosed(now);
        CheckReturnPath(machine.Parameters, now);
        PublishStatus(machine, now);
    }

    private void ApplySettings(PeerStateMachine machine, Instant now)
    {
        var current = Desired;
        machine.Reconfigure(current.Settings, now);
        if (current.Peer.Password == appliedPassword)
            return;
        // Try the new password soon, both on an established session and after failed attempts.
        appliedPassword = current.Peer.Password;
        machine.Handle(new PeerInput.Probe(), now, outbox);
        machine.Handle(new PeerInput.RetryNow(), now, outbox);
    }

    private void CheckReturnPath(SessionParameters? session, Instant now)
    {
        // The kernel applies rp_filter only to IPv4.
        if (session is null || !session.Families.Contains(IpFamily.IPv4))
        {
            returnPathWarning = null;
            nextReturnPathCheck = now;
        }
        else if (returnPathWarning is not null || now >= nextReturnPathCheck)
        {
            returnPathWarning = ReturnPathCheck.FindProblem(addresses!.Local);
            nextReturnPathCheck = now + ReturnPathCheckInterval;
        }
    }

    private void ExecuteOutputs(PeerStateMachine machine, Instant now)
    {
        foreach (var output in outbox.Items)
        {
            switch (output)
            {
                case PeerOutput.Connect:
                    connector!.Connect();
                    break;
                case PeerOutput.CancelConnect:
                    connector!.CancelAttempt();
                    break;
                case PeerOutput.Send { Connection: var id, Message: var message }:
                    FindConnection(id)?.Send(message.AsSpan());
                    break;
                case PeerOutput.Close { Connection: var id }:
                    FindConnection(id)?.Close(now);
                    break;
                case PeerOutput.Established { Connection: var id, Parameters: var parameters }:
                    OnEstablished(FindConnection(id)!, parameters);
                    break;
            }
        }

        outbox.Clear();
        foreach (var connection in connections.Where(connection => !connection.IsClosed))
        {
            connection.Flush();
            machine.Handle(new PeerInput.Blocked(connection.Id, connection.IsBlocked), now, outbox);
        }
    }

    private void OnEstablished(PeerConnection connection, SessionParameters parameters)
    {
        addresses = new SessionAddresses(connection.Local, connection.Target.Address, parameters, ReadAddresses);
        appliedRoutes = null;
        bfdBinding.Stop();
        connector!.OnEstablished(connection);
    }

    /// <summary>
    /// Sends route updates only as fast as the peer reads them, so that intermediate changes are coalesced.
    /// </summary>
    private void SendRoutes(PeerStateMachine machine, Instant now)
    {
        if (machine.Parameters is not { } session || addresses is null)
            return;
        var current = Desired;
        // The routes that the peer retains from the previous speaker may be newer than the snapshot.
        var defersEndOfRib = current.IsFromSnapshot && mayPeerRetainRoutes && session.GracefulRestartTime is not null;
        var next = (current.Routes, AreComplete: !defersEndOfRib);
        if (addresses.Poll(current.Peer, now) || next != appliedRoutes)
        {
            appliedRoutes = next;
            var routes = addresses.BuildRoutes(next.Routes.ToSnapshotDictionary(), machine.Settings.LocalAsn);
            machine.Handle(new PeerInput.SetRoutes(routes, next.AreComplete), now, outbox);
        }

        var connection = FindEstablishedConnection(machine)!;
        while (!connection.IsBlocked && !connection.IsClosed)
        {
            var length = 0;
            for (var queuedBytes = 0; queuedBytes < RouteBatchBytes; queuedBytes += length)
            {
                length = machine.WriteRoutes(messageBuffer);
                if (length == 0)
                    break;
                connection.Send(messageBuffer.AsSpan(0, length));
            }
            connection.Flush();
            if (length == 0)
                break;
        }
    }

    private void PublishStatus(PeerStateMachine machine, Instant now)
    {
        var previous = status;
        var isUp = machine.State == PeerState.Established;
        var conflict = isUp ? null : connector!.OtherDaemons.ConnectProblem;
        var uptime = now - (machine.EstablishedAt ?? now);
        var next = PeerStatus.Create(Desired.Peer, machine.State) with
        {
            Since = machine.State == previous.State ? previous.Since : time.GetUtcNow() - uptime,
            Local = (machine.Settings.LocalAsn, machine.Settings.RouterId),
            Parameters = machine.Parameters,
            Messages = machine.Counts,
            AdvertisedRouteCount = machine.AdvertisedRouteCount,
            SentRoutes = machine.SentRoutes,
            ReceivedRouteCount = machine.ReceivedRouteCount,
            Bfd = bfdBinding.State,
            BfdStatistics = bfdBinding.Statistics,
            Endpoints = isUp ? (addresses!.Local, addresses.Peer) : connector!.LastAttempt,
            NextHops = isUp ? addresses!.NextHops : ImmutableDictionary<IpFamily, IpAddress>.Empty,
            LastError = conflict?.ToString() ?? connector!.DiscoveryError
                ?? droppedSegments.Diagnose(isUp, machine.LastCloseReason?.Detail, now),
            Problems = [.. GetProblems(machine, conflict, now).OrderBy(problem => problem.Kind)],
        };
        Volatile.Write(ref status, next);
        SessionLog.LogChanges(logger, previous, next);
    }

    private List<SessionProblem> GetProblems(PeerStateMachine machine, SessionProblem? conflict, Instant now)
    {
        if (machine.Parameters is not { } session)
            return conflict is null ? [] : [conflict];
        List<SessionProblem> problems =
        [
            .. addresses!.Problems, .. connector!.OtherDaemons.GetSessionProblems(),
            .. bfdBinding.GetProblems(Desired.Peer, now),
        ];
        if (returnPathWarning is not null)
            problems.Add(returnPathWarning);
        if (Desired.Peer.EnableGracefulRestart && session.GracefulRestartTime is null)
        {
            problems.Add(new SessionProblem(BgpProblemKind.GracefulRestartNotNegotiated,
                "enableGracefulRestart has no effect, because the peer did not negotiate graceful restart",
                "Enable it on the router."));
        }

        return problems;
    }

    private PeerConnection? FindEstablishedConnection(PeerStateMachine machine) =>
        machine.ConnectionId is { } id ? FindConnection(id) : null;

    private PeerConnection? FindConnection(int id) => connections.Find(connection => connection.Id == id);
}
