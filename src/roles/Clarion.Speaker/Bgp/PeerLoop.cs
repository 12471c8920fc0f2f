using Clarion.Bgp.Messages;
using Clarion.Bgp.Session;
using Clarion.Hosting.Loops;
using Clarion.Placement.Bgp;
using Clarion.Speaker.Bfd;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// This node's session with one peer: carries the bytes between <see cref="PeerMachine"/> and its connections. One loop
/// owns all of it; others say what the session is to be like.
/// </summary>
internal sealed class PeerLoop(DesiredSession first, BfdThread bfd, TimeProvider time, ILogger logger) : IDisposable
{
    /// <summary>What is written before the peer has taken any of it.</summary>
    private const int RouteBytesMax = 1 << 16;

    private readonly LoopSignal signal = new(time);
    private readonly Outbox<PeerOutput> outbox = new();
    private readonly List<PeerConnection> connections = [];
    private readonly byte[] message = new byte[ushort.MaxValue];
    private readonly SessionWatch watch = new(bfd);
    private readonly DroppedSegmentMonitor segments = new();
    private PeerConnector? connector;
    private DesiredSession wanted = first;
    private PeerStatus status = PeerStatus.Of(first.Peer, PeerState.Idle);
    private IReadOnlyDictionary<Prefix, RoutePolicy>? told;
    private PeerAddresses? addresses;
    private string? returnPath;

    /// <summary>Null: routers do not connect to this node.</summary>
    public PeerListener? Listener { get; init; }

    /// <summary>How far it has come; from any thread.</summary>
    public PeerStatus Status => Volatile.Read(ref status);

    /// <summary>What it is like now.</summary>
    public DesiredSession Desired => Volatile.Read(ref wanted);

    /// <summary>Says what it is to be like; the last call wins.</summary>
    public void Follow(DesiredSession next)
    {
        Volatile.Write(ref wanted, next);
        signal.Set();
    }

    /// <summary>Runs until cancelled, and then ends the session.</summary>
    /// <param name="isRestarting">Whether the peer may have routes of this speaker's last run.</param>
    /// <param name="lastWords">What the peer is told at the end; null: nothing, so that it keeps the routes.</param>
    public async Task RunAsync(
        bool isRestarting, Func<Notification?> lastWords, CancellationToken cancellationToken)
    {
        var machine = new PeerMachine(
            Desired.Settings, isRestarting, (ulong)(time.GetTimestamp() ^ Desired.Peer.Address.GetHashCode()),
            Instant.Now(time));
        connector = new(Desired.Peer, Listener, signal.Set);
        try
        {
            while (!cancellationToken.IsCancellationRequested)
            {
                Iterate(machine);
                await signal.WaitAsync(NextDeadline(machine), cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            machine.Handle(new PeerInput.Stop(lastWords()), Instant.Now(time), outbox);
            while (connections.Count > 0)
            {
                Iterate(machine);
                if (connections.Count > 0)
                    await signal.WaitAsync(NextDeadline(machine), CancellationToken.None);
            }
        }
        finally
        {
            connector.Dispose();
            connections.ForEach(connection => connection.Dispose());
            connections.Clear();
            outbox.Clear();
            watch.End();
            (told, addresses) = (null, null);
        }
    }

    public void Dispose() => signal.Dispose();

    private Instant? NextDeadline(PeerMachine machine) => connections.Aggregate(
        Instant.Earlier(
            Instant.Earlier(machine.NextDeadline, machine.Parameters is null ? null : addresses?.NextLook),
            connector!.NextLook),
        (next, connection) => Instant.Earlier(next, connection.NextDeadline));

    private void Iterate(PeerMachine machine)
    {
        var now = Instant.Now(time);
        machine.Settings = Desired.Settings;
        connector!.Look(Desired, now);
        connector.Drain(connections, machine, now, outbox);
        if (watch.HasFallen)
        {
            machine.Handle(new PeerInput.Reset(new(NotificationCode.BfdDown)), now, outbox);
            watch.End();
        }

        foreach (var connection in connections)
        {
            connection.Sign(Desired.Peer.Password?.Value);
            if (connection.Continue(machine, now, outbox) is { } reason)
                machine.Handle(new PeerInput.Disconnected(connection.Id, reason), now, outbox);
        }

        // What has come counts, also where the time for it has run out meanwhile.
        if (machine.NextDeadline <= now && !connections.Exists(connection => connection.HasUnread))
            machine.OnDeadline(now, outbox);
        Apply(machine, now);
        SendRoutes(machine, now);
        connections.RemoveAll(connection => connection.IsClosed);
        // Until the connection is closed: a router that sees BFD end first drops the routes of a speaker that restarts.
        if (machine.Parameters is not null || connections.Count == 0)
            watch.Follow(Desired.Peer, machine.Parameters, addresses, signal.Set);
        // An operator may have followed the advice.
        if (returnPath is not null && addresses is not null)
            returnPath = ReturnPath.FindProblem(addresses.Session);
        Tell(machine);
    }

    private void Apply(PeerMachine machine, Instant now)
    {
        foreach (var output in outbox.Items)
        {
            switch (output)
            {
                case PeerOutput.Connect:
                    connector!.Connect();
                    break;
                case PeerOutput.GiveUpConnecting:
                    connector!.GiveUp();
                    break;
                case PeerOutput.Send { Connection: var id, Message: var message }:
                    Find(id)?.Send(message.AsSpan());
                    break;
                case PeerOutput.Close { Connection: var id }:
                    Find(id)?.Close(now);
                    break;
                case PeerOutput.Established { Connection: var id }:
                    var connection = Find(id)!;
                    (addresses, told) = (new(connection.Local, connection.Peer, Desired.Peer.HasBothFamilies), null);
                    returnPath = ReturnPath.FindProblem(connection.Local);
                    watch.End();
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

    /// <summary>Only as fast as the peer takes them: what changes meanwhile is not told in between.</summary>
    private void SendRoutes(PeerMachine machine, Instant now)
    {
        if (machine.Parameters is not { } session || addresses is null)
            return;
        var present = Desired.Routes;
        if (addresses.Look(now) || !ReferenceEquals(present, told))
        {
            told = present;
            machine.Handle(
                new PeerInput.RoutesWanted(addresses.Describe(present, session, machine.Settings.LocalAsn)), now,
                outbox);
        }

        var connection = Find(machine.Connection!.Value)!;
        while (!connection.IsBlocked && !connection.IsClosed)
        {
            var length = 0;
            for (var sum = 0; sum < RouteBytesMax && (length = machine.WriteRoutes(message)) > 0; sum += length)
                connection.Send(message.AsSpan(0, length));
            connection.Flush();
            if (length == 0)
                break;
        }
    }

    private void Tell(PeerMachine machine)
    {
        var before = status;
        var isUp = machine.State == PeerState.Established;
        var next = PeerStatus.Of(Desired.Peer, machine.State) with
        {
            Since = machine.State == before.State ? before.Since : time.GetUtcNow(),
            Local = (machine.Settings.LocalAsn, machine.Settings.RouterId),
            Ends = addresses,
            Parameters = machine.Parameters,
            Messages = machine.Counts,
            AnnouncedCount = machine.AnnouncedCount,
            ReceivedCount = machine.ReceivedCount,
            Bfd = watch.State,
            BfdCounts = watch.Counts,
            LastProblem = connector!.Problem ?? segments.Explain(isUp, machine.LastEnd?.Detail),
            Warning = isUp ? addresses!.Problem ?? returnPath : null,
        };
        Volatile.Write(ref status, next);
        SessionLog.Tell(logger, before, next);
    }

    private PeerConnection? Find(int id) => connections.Find(connection => connection.Id == id);
}
