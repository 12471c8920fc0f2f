using System.Net.Sockets;
using Clarion.Hosting;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Bgp.Handover;

/// <summary>Waits for the sessions of the previous speaker on this node, which hands them over when it stops.</summary>
internal sealed class HandoverReceiver : IAsyncDisposable
{
    /// <summary>The pause after a failure, so that another process on the node cannot keep the speaker busy.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly Socket listener;
    private readonly HandoverScope scope;
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private readonly CancellationTokenSource cancellation = new();
    private readonly Task receiveTask;
    private Inheritance? received;

    private HandoverReceiver(Socket listener, HandoverScope scope, Action notify, TimeProvider time, ILogger logger)
    {
        this.listener = listener;
        this.scope = scope;
        this.time = time;
        this.logger = logger;
        receiveTask = RunAsync(notify);
    }

    /// <summary>Starts to wait, or returns null if another process is already waiting.</summary>
    /// <param name="notify">Called on any thread when <see cref="Take"/> has a result. It must not block.</param>
    public static HandoverReceiver? TryStart(HandoverScope scope, Action notify, TimeProvider time, ILogger logger)
    {
        if (UnixSocket.TryBind(scope.SuccessorEndPoint) is not { } listener)
            return null;
        listener.Listen();
        return new HandoverReceiver(listener, scope, notify, time, logger);
    }

    /// <summary>Returns the sessions once they have arrived, and otherwise null. The caller then owns them.</summary>
    public Inheritance? Take() => Interlocked.Exchange(ref received, null);

    public async ValueTask DisposeAsync()
    {
        await cancellation.CancelAsync();
        await receiveTask;
        listener.Dispose();
        Take()?.Dispose();
        cancellation.Dispose();
    }

    private async Task RunAsync(Action notify)
    {
        var hasLoggedFailure = false;
        while (!cancellation.IsCancellationRequested)
        {
            try
            {
                Volatile.Write(ref received, await ReceiveAsync(await listener.AcceptAsync(cancellation.Token)));
                notify();
                return;
            }
            catch (Exception exception) when (HandoverChannel.IsFailure(exception))
            {
                if (!hasLoggedFailure && !cancellation.IsCancellationRequested)
                    Log.HandoverRejected(logger, HandoverChannel.Describe(exception));
                hasLoggedFailure = true;
            }

            await Task.Delay(RetryDelay, time, cancellation.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<Inheritance> ReceiveAsync(Socket socket)
    {
        using var timeout = new CancellationTokenSource(HandoverChannel.Timeout, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation.Token);
        var channel = new HandoverChannel(socket, scope);
        List<SafeSocketHandle> handles = [];
        try
        {
            await channel.AuthenticatePredecessorAsync(stop.Token);
            handles = await channel.ReceiveSocketsAsync(stop.Token);
            return new Inheritance(channel, await channel.ReceiveSessionsAsync(stop.Token), handles, logger);
        }
        catch
        {
            handles.ForEach(handle => handle.Dispose());
            channel.Dispose();
            throw;
        }
    }
}
