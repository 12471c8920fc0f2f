using Clarion.Linux.Streams;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Transport;
using Clarion.Proxy.Transport.Kestrel;

namespace Clarion.Proxy.Listeners;

/// <summary>Ends an HTTP connection after its last response, like nginx's <c>lingering_close</c>.</summary>
/// <remarks>
/// The client can still send window updates, pings, further requests or the rest of a rejected body. A closed socket
/// would respond with a reset and discard the end of the response (RFC 9112, section 9.6). The proxy therefore
/// half-closes the connection, and discards the input until the client closes too or a limit is reached. Meanwhile the
/// connection counts toward all budgets, and can be evicted like an idle one.
/// </remarks>
internal static class LingeringClose
{
    /// <summary>The time for a client to accept more of the output. It is nginx's <c>send_timeout</c>.</summary>
    private static readonly TimeSpan SendTimeout = TimeSpan.FromSeconds(60);

    /// <summary>The longest silence after the output. It is nginx's <c>lingering_timeout</c>.</summary>
    private static readonly TimeSpan SilenceTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The time for which a client can send after the output. It is nginx's <c>lingering_time</c>.</summary>
    private static readonly TimeSpan InputTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>Waits until the socket can be closed. The caller must close it, which ends the pending read.</summary>
    public static async Task RunAsync(SocketConnection connection, ClientSocket socket, TimeProvider time)
    {
        var finish = connection.FinishAsync();
        await finish.WaitAsync(SendTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!finish.IsCompleted || socket.Disconnected.IsCancellationRequested)
            return;

        var startedAt = time.GetTimestamp();
        var lastOutputAt = startedAt;
        var input = socket.DiscardInputAsync();
        while (!input.IsCompleted && time.GetElapsedTime(startedAt) < ClientConnections.GracePeriod)
        {
            // The kernel can hold megabytes of the response, for which a slow client needs more than InputTimeout.
            var transfer = TcpInfo.Read(socket.Socket);
            if (transfer.HasUnsentData)
                lastOutputAt = time.GetTimestamp();
            var isStalled =
                transfer.HasUnsentData ? transfer.SinceLastSend >= SendTimeout : transfer.IdleTime >= SilenceTimeout;
            if (isStalled || time.GetElapsedTime(lastOutputAt) >= InputTimeout)
                return;
            await input.WaitAsync(PollInterval, RealTime.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
