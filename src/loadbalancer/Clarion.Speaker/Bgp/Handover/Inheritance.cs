using System.Net.Sockets;
using Clarion.Bgp.Messages;
using Clarion.Linux.Datagrams;
using Clarion.Model.Peers;
using Clarion.Speaker.Bfd;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Bgp.Handover;

/// <summary>
/// The sessions and the node lock that the previous speaker has handed over. Disposal closes the sessions that were not
/// taken.
/// </summary>
internal sealed class Inheritance : IDisposable
{
    private readonly HandoverChannel channel;
    private readonly ILogger logger;
    private readonly Dictionary<PeerConnectionKey, InheritedSession> sessions = [];
    private Socket? nodeLock;

    /// <param name="handles">The lock, followed by each session's TCP socket and its two BFD sockets, if any.</param>
    /// <exception cref="InvalidDataException">The sockets do not match the sessions.</exception>
    public Inheritance(
        HandoverChannel channel, List<SessionState> states, List<SafeSocketHandle> handles, ILogger logger)
    {
        var expectedCount = 1 + states.Sum(state => state.Bfd is null ? 1 : 3);
        if (handles.Count != expectedCount)
            throw new InvalidDataException($"{handles.Count} of {expectedCount} sockets arrived");

        this.channel = channel;
        this.logger = logger;
        var remaining = new Queue<SafeSocketHandle>(handles);
        nodeLock = new Socket(remaining.Dequeue());
        foreach (var state in states)
        {
            var socket = new Socket(remaining.Dequeue());
            BfdTransfer? bfd = null;
            if (state.Bfd is var (snapshot, isMultihop))
            {
                var sender = DatagramSocket.Adopt(remaining.Dequeue());
                bfd = new BfdTransfer(snapshot, isMultihop, sender, DatagramSocket.Adopt(remaining.Dequeue()));
            }

            sessions[state.Key] = new InheritedSession(state, socket, bfd);
        }
    }

    /// <summary>Returns the <see cref="NodeLock"/>, which the caller then owns. Call it only once.</summary>
    public Socket TakeNodeLock() => Interlocked.Exchange(ref nodeLock, null)!;

    /// <summary>Returns the TCP MD5 password of a session that has not been taken, or null.</summary>
    public Password? FindPassword(PeerConnectionKey key) => sessions.GetValueOrDefault(key)?.State.Password;

    /// <summary>Returns the session that can continue with a configuration, or null. The caller then owns it.</summary>
    public InheritedSession? Take(DesiredSession desired)
    {
        if (!sessions.Remove(desired.Peer.ConnectionKey, out var session))
            return null;
        if (session.State.Matches(desired))
        {
            Log.SessionContinues(logger, desired.Peer.Name);
            return session;
        }

        // Send no NOTIFICATION, so that the peer can retain the routes until the new session is established.
        Log.SessionRestarts(logger, desired.Peer.Name);
        session.Close();
        return null;
    }

    /// <summary>
    /// Ends the sessions whose peers are no longer configured, and lets the previous speaker stop sending BFD packets.
    /// Call it after the other sessions have been started.
    /// </summary>
    public async Task CompleteAsync(BfdThread bfd, TimeProvider time)
    {
        foreach (var session in sessions.Values)
        {
            Log.PeerDeconfigured(logger, session.State.PeerAddress);
            session.Send(new Notification(NotificationCode.PeerDeconfigured));
        }

        using var timeout = new CancellationTokenSource(HandoverChannel.Timeout, time);
        try
        {
            await bfd.WaitForStartsAsync().WaitAsync(timeout.Token);
            await channel.AcknowledgeAsync(timeout.Token);
        }
        catch (Exception exception) when (HandoverChannel.IsFailure(exception))
        {
            Log.HandoverNotAcknowledged(logger, HandoverChannel.Describe(exception));
        }
    }

    public void Dispose()
    {
        foreach (var session in sessions.Values)
            session.Close();
        sessions.Clear();
        nodeLock?.Dispose();
        channel.Dispose();
    }
}
