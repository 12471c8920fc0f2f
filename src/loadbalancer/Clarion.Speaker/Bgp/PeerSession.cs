using Clarion.Bgp.Messages;
using Clarion.Hosting.Loops;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Bgp;

/// <summary>Runs a <see cref="PeerLoop"/> and restarts it after a failure, until the session is stopped.</summary>
internal sealed class PeerSession : IAsyncDisposable
{
    private readonly CancellationTokenSource cancellation = new();
    private readonly Task runTask;
    private Notification? shutdownNotification;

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
                await loop.RunAsync(isRestarting, () => Volatile.Read(ref shutdownNotification), cancellationToken);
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
        Volatile.Write(ref shutdownNotification, notification);
        return DisposeAsync().AsTask();
    }

    public async ValueTask DisposeAsync()
    {
        await cancellation.CancelAsync();
        await runTask;
        cancellation.Dispose();
        Loop.Dispose();
    }
}
