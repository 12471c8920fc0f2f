using System.Collections.Concurrent;
using Clarion.Bfd;
using Clarion.Linux.Datagrams;
using Clarion.Linux.Interop;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Bfd;

/// <summary>
/// Runs all BFD sessions of this node on a dedicated thread. The thread does not allocate in the steady state, because
/// a late packet makes a router drop this node's routes.
/// </summary>
internal sealed class BfdThread(TimeProvider time, ILogger logger)
{
    /// <summary>The start of the source port range (RFC 5881, section 4).</summary>
    private const int MinSourcePort = 49_152;

    /// <summary>
    /// The maximum time between iterations, so that the liveness check sees the thread make progress.
    /// </summary>
    private const int MaxIterationIntervalMilliseconds = 1_000;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentQueue<BfdSessionHandle> pendingStarts = new();
    private readonly ConcurrentQueue<BfdSessionHandle> pendingUpdates = new();
    private readonly ConcurrentQueue<BfdSessionHandle> pendingStops = new();
    private readonly ConcurrentQueue<Action<SocketPoller>> pendingCalls = new();
    private readonly List<BfdSessionHandle> handles = [];
    private readonly Dictionary<(IpAddress Local, ushort Port, string? Device), DatagramSocket> receivers = [];
    private readonly Outbox<BfdPacket> outbox = new();
    private readonly byte[] buffer = new byte[BfdPacket.Size * 4];
    private readonly SocketLoop loop = new("BFD", time);
    private Instant nextOpenAttemptAt;
    private bool isSuspended;

    /// <summary>A random start avoids the ports of the sessions that the previous speaker has handed over.</summary>
    private int lastSourcePort = Random.Shared.Next(MinSourcePort, ushort.MaxValue);

    private LinuxFailure lastFailure;

    public Instant? LastIteration => loop.LastIteration;

    /// <summary>Starts a BFD session, which runs until the returned handle is disposed.</summary>
    /// <param name="target">The addresses and settings of the session.</param>
    /// <param name="statistics">The statistics to update.</param>
    /// <param name="onStateChanged">Called on the BFD thread when the session state changes. It must not block.</param>
    /// <param name="inherited">The previous speaker's session to continue. The thread then owns its sockets.</param>
    public BfdSessionHandle StartSession(
        BfdTarget target, BfdStatistics statistics, Action onStateChanged, BfdTransfer? inherited = null)
    {
        var handle = new BfdSessionHandle(this, target, inherited, statistics, onStateChanged);
        pendingStarts.Enqueue(handle);
        loop.Signal();
        return handle;
    }

    /// <summary>Applies the handle's current target to its session.</summary>
    public void UpdateSession(BfdSessionHandle handle)
    {
        pendingUpdates.Enqueue(handle);
        loop.Signal();
    }

    public void StopSession(BfdSessionHandle handle)
    {
        pendingStops.Enqueue(handle);
        loop.Signal();
    }

    /// <summary>Completes when the sessions that were started earlier are running.</summary>
    public Task WaitForStartsAsync() => CallAsync(_ => true);

    /// <summary>
    /// Stops receiving for good, because the next speaker will read the same sockets. All sessions keep transmitting
    /// until they are stopped, and the thread keeps owning their sockets.
    /// </summary>
    /// <returns>The state of each session that has its sockets.</returns>
    public Task<Dictionary<BfdSessionHandle, BfdTransfer>> SuspendAsync() => CallAsync(poller =>
    {
        isSuspended = true;
        WatchReceivers(poller);
        return handles.Where(handle => handle.Socket is not null).ToDictionary(
            handle => handle,
            handle => new BfdTransfer(
                handle.Session!.Suspend(), handle.Target.IsMultihop, handle.Socket!,
                receivers[handle.Target.ReceiveEndpoint]));
    });

    public Task RunAsync(CancellationToken cancellationToken) => loop.RunAsync(Run, cancellationToken);

    private bool HasActiveSessions => handles.Exists(handle => handle.ShutdownDeadline is null);

    /// <summary>Runs a function on the BFD thread, after the changes that were requested earlier.</summary>
    private Task<T> CallAsync<T>(Func<SocketPoller, T> function)
    {
        var completion = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        pendingCalls.Enqueue(poller => completion.SetResult(function(poller)));
        loop.Signal();
        return completion.Task;
    }

    private void Run(SocketPoller poller, CancellationToken cancellationToken)
    {
        try
        {
            // Keep running until all sessions have been stopped. Otherwise routers would detect a BFD failure and drop
            // the routes of a restarting speaker.
            while (!cancellationToken.IsCancellationRequested || HasActiveSessions)
                poller.Wait(Iterate(poller));
        }
        finally
        {
            foreach (var handle in handles)
            {
                handle.Socket?.Dispose();
                handle.Socket = null;
            }

            foreach (var receiver in receivers.Values)
                receiver.Dispose();
            receivers.Clear();
            // If the thread failed, its next run restarts the active sessions.
            foreach (var handle in handles.Where(handle => handle.ShutdownDeadline is null))
                pendingStarts.Enqueue(handle);
            handles.Clear();
        }
    }

    /// <returns>The number of milliseconds until the next iteration is due.</returns>
    private int Iterate(SocketPoller poller)
    {
        var now = loop.BeginIteration();
        ApplyChanges(poller, now);
        while (pendingCalls.TryDequeue(out var call))
        {
            ApplyChanges(poller, now);
            call(poller);
        }

        // Process received packets before timers, so that a delay of this thread does not cause a false timeout.
        foreach (var receiver in receivers)
            Receive(receiver.Value, receiver.Key, now);
        now = Instant.Now(time);
        var nextDeadline = now + TimeSpan.FromMilliseconds(MaxIterationIntervalMilliseconds);
        foreach (var handle in handles)
        {
            if (handle.Session is not { } session)
                continue;
            if (session.NextDeadline <= now)
                Send(handle, session, now);
            handle.Publish(session);
            nextDeadline = Instant.Earliest(nextDeadline, session.NextDeadline)!.Value;
        }

        return Math.Max(0, (int)Math.Ceiling((nextDeadline - now).TotalMilliseconds));
    }

    private void ApplyChanges(SocketPoller poller, Instant now)
    {
        var hasNewSessions = false;
        while (pendingStarts.TryDequeue(out var handle))
        {
            handles.Add(handle);
            Start(handle, now);
            hasNewSessions = true;
        }

        while (pendingUpdates.TryDequeue(out var handle))
        {
            var target = handle.Target;
            handle.Session?.Reconfigure(target.Settings, now);
            if (receivers.TryGetValue(target.ReceiveEndpoint, out var receiver))
                receiver.SetTtlSecurity(target.Local.Family, GetMaxHops(target));
        }

        while (pendingStops.TryDequeue(out var handle))
        {
            if (handle.IsHandedOver)
            {
                handle.ShutdownDeadline = now;
                continue;
            }

            // Send AdminDown for one detection time, so that the peer does not treat the shutdown as a path failure.
            handle.Session?.SetEnabled(false, now);
            handle.ShutdownDeadline = now
                + (handle.Target.Settings.TransmitInterval * handle.Target.Settings.DetectMultiplier);
        }

        for (var i = handles.Count - 1; i >= 0; i--)
        {
            if (handles[i].ShutdownDeadline is { } deadline && (deadline <= now || IsReplaced(handles[i])))
            {
                handles[i].Socket?.Dispose();
                handles.RemoveAt(i);
                CloseUnusedReceivers(poller);
            }
        }

        if (hasNewSessions || (nextOpenAttemptAt <= now && handles.Exists(handle => handle.Socket is null)))
            OpenSockets(poller, now);
    }

    private void Start(BfdSessionHandle handle, Instant now)
    {
        var target = handle.Target;
        var seed = (ulong)now.Nanoseconds;
        if (handle.Inherited is not { } inherited)
        {
            handle.Session = new BfdSession(target.Settings, handle.Discriminator, seed, now);
            return;
        }

        handle.Inherited = null;
        handle.Session = new BfdSession(inherited.Snapshot, target.Settings, seed, now);
        handle.Socket = inherited.Sender;
        if (!receivers.TryAdd(target.ReceiveEndpoint, inherited.Receiver))
            inherited.Receiver.Dispose();
        receivers[target.ReceiveEndpoint].SetTtlSecurity(target.Local.Family, GetMaxHops(target));
    }

    private void WatchReceivers(SocketPoller poller) => poller.Watch(isSuspended ? [] : [.. receivers.Values]);

    /// <summary>
    /// Returns whether a new session has replaced a stopped one. The peer cannot distinguish the two, so the old
    /// session's AdminDown packets would take the new session down.
    /// </summary>
    private bool IsReplaced(BfdSessionHandle stopped) =>
        handles.Exists(handle => handle.ShutdownDeadline is null && handle.Target.IsSameSession(stopped.Target));

    /// <summary>
    /// Closes the receiving sockets that no session with an open sending socket uses. A session that is still waiting
    /// for its sending socket gets a new receiving socket too, because its interface may have been recreated.
    /// </summary>
    private void CloseUnusedReceivers(SocketPoller poller)
    {
        var usedEndpoints = handles.Where(handle => handle.Socket is not null).Select(
            handle => handle.Target.ReceiveEndpoint);
        foreach (var unusedEndpoint in receivers.Keys.Except(usedEndpoints).ToList())
        {
            if (receivers.Remove(unusedEndpoint, out var receiver))
                receiver.Dispose();
        }

        WatchReceivers(poller);
    }

    /// <summary>
    /// Opens the missing sockets. Failures, such as a port held by another process, are retried later.
    /// </summary>
    private void OpenSockets(SocketPoller poller, Instant now)
    {
        nextOpenAttemptAt = now + RetryInterval;
        foreach (var handle in handles.Where(handle => handle.Socket is null && handle.ShutdownDeadline is null))
        {
            var target = handle.Target;
            var endpoint = target.ReceiveEndpoint;
            var maxHops = GetMaxHops(target);
            if (receivers.TryGetValue(endpoint, out var receiver))
            {
                receiver.SetTtlSecurity(target.Local.Family, maxHops);
            }
            else if (DatagramSocket.TryOpen(
                endpoint.Local, endpoint.Port, maxHops, endpoint.Device, out receiver, out var receiverFailure))
            {
                receivers[endpoint] = receiver!;
            }
            else
            {
                OnSocketFailure(handle, receiverFailure);
                continue;
            }

            lastSourcePort = lastSourcePort == ushort.MaxValue ? MinSourcePort : lastSourcePort + 1;
            if (DatagramSocket.TryOpen(
                target.Local, (ushort)lastSourcePort, maxHops, target.Interface ?? target.Vrf, out var socket,
                out var failure))
            {
                handle.Socket = socket;
                handle.SocketFailure = null;
            }
            else
            {
                OnSocketFailure(handle, failure);
            }
        }

        WatchReceivers(poller);
    }

    /// <summary>
    /// Returns the limit for the TTL filter of a receiving socket. Several peers may share the socket, so the filter
    /// must allow the most distant one.
    /// </summary>
    private byte GetMaxHops(BfdTarget target) => handles
        .Where(other => other.ShutdownDeadline is null && other.Target.ReceiveEndpoint == target.ReceiveEndpoint)
        .Select(other => other.Target.MaxHops).Append(target.MaxHops).Max();

    private void Receive(
        DatagramSocket receiver, (IpAddress Local, ushort Port, string? Device) localEndpoint, Instant now)
    {
        while (!isSuspended && receiver.TryReceive(buffer, out var length, out var sender, out _))
        {
            if (BfdPacket.Read(buffer.AsSpan(0, length), out var packet) != BfdPacketError.None)
                continue;
            foreach (var handle in handles)
            {
                // Until the peer knows the local discriminator, the peer's address identifies the session (RFC 5881,
                // section 3).
                if (handle.Target.Peer == sender && handle.Target.ReceiveEndpoint == localEndpoint
                    && (packet.YourDiscriminator == 0 || packet.YourDiscriminator == handle.Discriminator))
                {
                    handle.Statistics.AddReceived();
                    handle.Session?.OnPacket(packet, now);
                    break;
                }
            }
        }
    }

    private void Send(BfdSessionHandle handle, BfdSession session, Instant now)
    {
        session.OnDeadline(now, outbox);
        foreach (ref readonly var packet in outbox.Items)
        {
            packet.Write(buffer);
            if (handle.Socket?.TrySend(
                buffer.AsSpan(0, BfdPacket.Size), handle.Target.Peer, handle.Target.ReceiveEndpoint.Port) == true)
                handle.Statistics.AddSent();
        }

        outbox.Clear();
    }

    private void OnSocketFailure(BfdSessionHandle handle, LinuxFailure failure)
    {
        handle.SocketFailure = $"{failure.Operation}: {failure.Errno}";
        if (failure != lastFailure)
            Log.BfdSocketFailed(logger, failure);
        lastFailure = failure;
    }
}
