using Clarion.Bgp.Messages;
using Clarion.Hosting.Loops;
using Clarion.Speaker.Bgp.Handover;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Bgp;

/// <summary>Runs a <see cref="PeerLoop"/> and restarts it after a failure, until the session is stopped.</summary>
internal sealed class PeerSession : IAsyncDisposable
{
    private readonly CancellationTokenSource cancellation = new();
    private readonly Task runTask;
    private SessionEnd end = new(Notification: null, IsHandover: false);
    private DetachedSession? detached;

    /// <summary>
    /// The delay before a session replaces a previous one. Without the delay, the new connection could arrive before
    /// the old one has closed, and FRR would then run the new session without BFD.
    /// </summary>
    public static readonly TimeSpan ReplacementDelay = TimeSpan.FromMilliseconds(500);

    /// <param name="isRestarting">Whether the peer may still have routes from the previous run of this speaker.</param>
    /// <param name="delay">The time to wait before the session starts.</param>
    public PeerSession(PeerLoop loop, bool isRestarting, TimeSpan delay, TimeProvider time, ILogger logger)
    {
        Loop = loop;
        runTask = Supervisor.RunAsync(
            $"BGP session with {loop.Desired.Peer.Name}",
            async cancellationToken =>
            {
                await Task.Delay(delay, time, cancellationToken);
                detached = await loop.RunAsync(isRestarting, () => Volatile.Read(ref end), cancellationToken);
            },
            time, logger, cancellation.Token);
    }

    public PeerLoop Loop { get; }

    /// <summary>Closes the session and waits for its loop to exit.</summary>
    /// <param name="notification">
    /// The NOTIFICATION to send, or null to send none so that the peer retains the routes.
    /// </param>
    public Task StopAsync(Notification? notification)
    {
        Volatile.Write(ref end, new SessionEnd(notification, IsHandover: false));
        return DisposeAsync().AsTask();
    }

    /// <summary>Stops the loop, and returns the session for the next speaker.</summary>
    /// <returns>Null if the session was not established or the peer is not reading. It is then closed.</returns>
    public async Task<DetachedSession?> DetachAsync()
    {
        Volatile.Write(ref end, new SessionEnd(Notification: null, IsHandover: true));
        await DisposeAsync();
        return detached;
    }

    public async ValueTask DisposeAsync()
    {
        await cancellation.CancelAsync();
        await runTask;
        cancellation.Dispose();
        Loop.Dispose();
    }
}

/// <summary>How a <see cref="PeerLoop"/> ends its session.</summary>
/// <param name="Notification">The NOTIFICATION to send, or null so that a graceful restart keeps the routes.</param>
/// <param name="IsHandover">Whether an established connection stays open for the next speaker.</param>
internal sealed record SessionEnd(Notification? Notification, bool IsHandover);
