using System.Net.Sockets;
using Clarion.Speaker.Bfd;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Bgp.Handover;

/// <summary>
/// Tracks whether this speaker owns the node's BGP sessions, and passes that ownership from one speaker to the next.
/// The BGP loop owns the object.
/// </summary>
/// <param name="notify">Wakes the owner. It is called on any thread and must not block.</param>
internal sealed class SessionOwnership(
    HandoverScope scope, BfdThread bfd, Action notify, TimeProvider time, ILogger logger)
{
    private Socket? nodeLock;
    private HandoverReceiver? receiver;
    private bool hasLoggedWait;

    /// <summary>Whether this speaker has the <see cref="NodeLock"/>, and may therefore have sessions.</summary>
    public bool IsOwner => nodeLock is not null;

    /// <summary>Acquires the lock if it is free. Otherwise, this speaker waits for a handover.</summary>
    /// <returns>The value of <see cref="IsOwner"/>.</returns>
    public async Task<bool> TryAcquireAsync()
    {
        nodeLock ??= NodeLock.TryAcquire(scope.Namespace);
        if (IsOwner)
        {
            await StopReceivingAsync();
            return true;
        }

        receiver ??= HandoverReceiver.TryStart(scope, notify, time, logger);
        if (!hasLoggedWait)
            Log.WaitingForOtherSpeaker(logger);
        hasLoggedWait = true;
        return false;
    }

    /// <summary>If the previous speaker has handed over, becomes the owner and starts the sessions.</summary>
    /// <param name="startSessionsAsync">Takes and starts the sessions that can continue.</param>
    public async Task InheritAsync(Func<Inheritance, Task> startSessionsAsync)
    {
        using var inheritance = receiver?.Take();
        if (inheritance is null)
            return;
        nodeLock = inheritance.TakeNodeLock();
        await StopReceivingAsync();
        await startSessionsAsync(inheritance);
        await inheritance.CompleteAsync(bfd, time);
    }

    /// <summary>Hands the sessions over if this speaker owns them and a successor is waiting.</summary>
    /// <param name="detachAsync">Stops the sessions, and returns the established ones.</param>
    public async Task HandOverAsync(Func<Task<IReadOnlyList<DetachedSession>>> detachAsync)
    {
        if (nodeLock is not null)
            await new HandoverSender(scope, bfd, time, logger).RunAsync(nodeLock, detachAsync);
    }

    /// <summary>Releases the lock, or stops waiting for it. The sessions must have ended.</summary>
    public async Task ReleaseAsync()
    {
        await StopReceivingAsync();
        nodeLock?.Dispose();
        nodeLock = null;
    }

    private async Task StopReceivingAsync()
    {
        if (receiver is not null)
            await receiver.DisposeAsync();
        receiver = null;
    }
}
