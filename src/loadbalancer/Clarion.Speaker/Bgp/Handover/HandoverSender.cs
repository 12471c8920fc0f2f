using System.Net.Sockets;
using System.Runtime.InteropServices;
using Clarion.Linux.Streams;
using Clarion.Speaker.Bfd;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Bgp.Handover;

/// <summary>Hands the sessions of a stopping speaker to the speaker that waits to replace it on this node.</summary>
internal sealed class HandoverSender(HandoverScope scope, BfdThread bfd, TimeProvider time, ILogger logger)
{
    /// <summary>A session has up to three sockets, and the node lock is one more. Further sessions restart.</summary>
    private const int MaxSessions = (DescriptorPassing.MaxDescriptors - 1) / 3;

    /// <summary>Performs the handover if a successor is waiting. A failure is logged.</summary>
    /// <param name="nodeLock">The <see cref="NodeLock"/>, which the successor shares from then on.</param>
    /// <param name="detachAsync">Stops the sessions. It is called only for an authenticated successor.</param>
    public async Task RunAsync(Socket nodeLock, Func<Task<IReadOnlyList<DetachedSession>>> detachAsync)
    {
        using var timeout = new CancellationTokenSource(HandoverChannel.Timeout, time);
        IReadOnlyList<DetachedSession> sessions = [];
        try
        {
            using var channel = await HandoverChannel.ConnectAsync(scope, timeout.Token);
            if (channel is null)
                return;
            await channel.AuthenticateSuccessorAsync(timeout.Token);
            sessions = await detachAsync();
            if (sessions.Count > MaxSessions)
                Log.TooManySessions(logger, sessions.Count - MaxSessions, MaxSessions);
            await SendAsync(channel, nodeLock, [.. sessions.Take(MaxSessions)], timeout.Token);
        }
        catch (Exception exception) when (HandoverChannel.IsFailure(exception))
        {
            Log.HandoverFailed(logger, HandoverChannel.Describe(exception));
        }
        finally
        {
            foreach (var session in sessions)
                session.Dispose();
        }
    }

    private async Task SendAsync(
        HandoverChannel channel, Socket nodeLock, List<DetachedSession> sessions, CancellationToken cancellationToken)
    {
        var transfers = sessions.Exists(session => session.Bfd is not null)
            ? await bfd.SuspendAsync().WaitAsync(cancellationToken)
            : [];
        List<SafeHandle> sockets = [nodeLock.SafeHandle];
        List<SessionState> states = [];
        List<BfdSessionHandle> transferred = [];
        foreach (var session in sessions)
        {
            var state = session.State;
            sockets.Add(session.Socket.SafeHandle);
            if (session.Bfd is { } handle && transfers.TryGetValue(handle, out var transfer))
            {
                state = state with { Bfd = (transfer.Snapshot, transfer.IsMultihop) };
                sockets.AddRange(transfer.Sender.SafeHandle, transfer.Receiver.SafeHandle);
                transferred.Add(handle);
            }

            states.Add(state);
        }

        await channel.SendAsync(sockets, states, cancellationToken);
        try
        {
            await channel.WaitForAcknowledgmentAsync(cancellationToken);
            Log.HandedOver(logger, states.Count);
        }
        catch (OperationCanceledException)
        {
            // The successor is slow, but has everything. AdminDown would end the BFD sessions that it continues.
            Log.SuccessorIsSlow(logger);
        }

        foreach (var handle in transferred)
            handle.IsHandedOver = true;
    }
}
