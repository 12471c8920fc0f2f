using System.Threading.Tasks.Sources;

namespace Clarion.Proxy.Transport;

/// <summary>
/// An awaitable read or write, which the loop attempts whenever something may have changed: the socket is ready or
/// closed, or the token is canceled. An instance can be started again after its result has been awaited.
/// </summary>
/// <remarks>Only an attempt ends an operation, so no buffer is in use after a cancellation has been awaited.</remarks>
internal sealed class SocketOperation<T> : IValueTaskSource<T>, IValueTaskSource
{
    private readonly LoopSocket socket;
    private readonly SocketAttempt<T> attempt;
    private readonly Func<bool> tryRun;

    private ManualResetValueTaskSourceCore<T> core;
    private CancellationToken cancellationToken;
    private CancellationTokenRegistration registration;
    private Action? completeRead;
    private bool isRead;
    private volatile bool isPending;
    private T result = default!;
    private Exception? error;

    public SocketOperation(LoopSocket socket, SocketAttempt<T> attempt)
    {
        this.socket = socket;
        this.attempt = attempt;
        tryRun = TryRun;
    }

    /// <summary>Starts the operation as the socket's only pending read.</summary>
    public ValueTask<T> ReadAsync(CancellationToken token)
    {
        var version = Begin(token);
        isRead = true;
        socket.StartRead(tryRun);
        return new ValueTask<T>(this, version);
    }

    /// <summary>Starts the operation as the socket's only pending write.</summary>
    /// <param name="isDeferred">Whether the first attempt waits for the end of the turn.</param>
    public ValueTask WriteAsync(bool isDeferred, CancellationToken token)
    {
        var version = Begin(token);
        isRead = false;
        if (isDeferred || !socket.Loop.IsCurrent || !TryRun())
            socket.StartWrite(tryRun);
        return new ValueTask(this, version);
    }

    /// <exception cref="InvalidOperationException">The operation has been started, and has not ended.</exception>
    public void ThrowIfPending()
    {
        if (isPending)
            throw new InvalidOperationException("The socket already has an operation in this direction.");
    }

    public T GetResult(short token) => core.GetResult(token);

    void IValueTaskSource.GetResult(short token) => core.GetResult(token);

    public ValueTaskSourceStatus GetStatus(short token) => core.GetStatus(token);

    public void OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        core.OnCompleted(continuation, state, token, flags);

    private short Begin(CancellationToken token)
    {
        ThrowIfPending();
        isPending = true;
        core.Reset();
        error = null;
        cancellationToken = token;
        registration = token.UnsafeRegister(state => ((LoopSocket)state!).Wake(), socket);
        return core.Version;
    }

    private bool TryRun()
    {
        // The socket repeats a call that has thrown, even if only the code after the operation has failed.
        if (!isPending)
            return true;
        try
        {
            if (cancellationToken.IsCancellationRequested)
                error = new OperationCanceledException(cancellationToken);
            else if (!attempt(out result))
                return false;
        }
        catch (Exception exception)
        {
            error = exception;
        }

        registration.Unregister();
        if (isRead)
            socket.Loop.Post(socket, completeRead ??= Complete);
        else
            Complete();
        return true;
    }

    private void Complete()
    {
        isPending = false;
        if (error is null)
            core.SetResult(result);
        else
            core.SetException(error);
    }
}

/// <summary>Tries an operation on the loop's thread. An exception fails the operation.</summary>
/// <returns>False if the operation has to wait for the socket's next event.</returns>
internal delegate bool SocketAttempt<T>(out T result);
