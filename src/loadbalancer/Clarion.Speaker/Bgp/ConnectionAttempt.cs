using System.Net.Sockets;
using Clarion.Linux.Streams;

namespace Clarion.Speaker.Bgp;

/// <summary>An outgoing TCP connection attempt that notifies its owner on completion.</summary>
internal sealed class ConnectionAttempt : IDisposable
{
    private readonly CancellationTokenSource cancellation = new();
    private readonly Task<Socket> connectTask;

    /// <param name="notify">Called on any thread when the attempt completes. It must not block.</param>
    public ConnectionAttempt(TcpTarget target, Action notify)
    {
        Target = target;
        connectTask = TcpConnector.ConnectAsync(target, cancellation.Token);
        connectTask.GetAwaiter().UnsafeOnCompleted(notify);
    }

    public TcpTarget Target { get; }

    public bool IsCompleted => connectTask.IsCompleted;

    /// <summary>
    /// Returns the connected socket, or null with a description of the failure. Call this method only once, after the
    /// attempt has completed.
    /// </summary>
    public Socket? GetResult(out string error)
    {
        error = "";
        cancellation.Dispose();
        if (connectTask.IsCompletedSuccessfully)
            return connectTask.Result;
        error = connectTask.Exception?.InnerException switch
        {
            SocketException socketException => ConnectionErrors.Describe(socketException),
            { } exception => exception.Message,
            null => "the connection attempt was canceled",
        };
        return null;
    }

    public void Dispose()
    {
        cancellation.Cancel();
        // The connection may have succeeded just before the cancellation.
        connectTask.ContinueWith(
            static task => task.Result.Dispose(), CancellationToken.None,
            TaskContinuationOptions.OnlyOnRanToCompletion, TaskScheduler.Default);
    }
}
