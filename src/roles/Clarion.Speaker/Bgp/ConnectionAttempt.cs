using System.Net.Sockets;
using Clarion.Linux.Streams;

namespace Clarion.Speaker.Bgp;

/// <summary>A connection that is being made; whoever owns it is woken when that is done.</summary>
internal sealed class ConnectionAttempt : IDisposable
{
    private readonly CancellationTokenSource end = new();
    private readonly Task<Socket> connecting;

    /// <param name="notify">Called from any thread; must not block.</param>
    public ConnectionAttempt(TcpTarget target, Action notify)
    {
        Target = target;
        connecting = TcpConnector.ConnectAsync(target, end.Token);
        connecting.GetAwaiter().UnsafeOnCompleted(notify);
    }

    public TcpTarget Target { get; }

    public bool IsDone => connecting.IsCompleted;

    /// <summary>Gives the connection, or why there is none; once, and when it is done.</summary>
    public Socket? Take(out string problem)
    {
        problem = "";
        end.Dispose();
        if (connecting.IsCompletedSuccessfully)
            return connecting.Result;
        problem = connecting.Exception?.InnerException switch
        {
            SocketException refused => ConnectionProblem.Of(refused),
            { } other => other.Message,
            null => "cancelled",
        };
        return null;
    }

    public void Dispose()
    {
        end.Cancel();
        // It may have been made a moment ago.
        connecting.ContinueWith(
            static done => done.Result.Dispose(), CancellationToken.None,
            TaskContinuationOptions.OnlyOnRanToCompletion, TaskScheduler.Default);
    }
}
