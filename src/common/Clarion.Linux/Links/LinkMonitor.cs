using System.Net.Sockets;
using Clarion.Linux.Interop;
using Clarion.Linux.Netlink;
using Microsoft.Extensions.Logging;

namespace Clarion.Linux.Links;

/// <summary>
/// Monitors the network interfaces in this namespace through netlink events and publishes the latest complete snapshot.
/// If events are lost (ENOBUFS), it dumps all links again and keeps the previous snapshot until the dump is complete.
/// </summary>
public sealed class LinkMonitor(TimeProvider clock, ILogger<LinkMonitor> logger)
{
    /// <summary>The delay before retrying after a netlink error.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private TaskCompletionSource<LinkSnapshot> nextSnapshot = CreateCompletionSource();
    private volatile LinkSnapshot? current;
    private int ipv6Epoch;

    /// <summary>The latest snapshot, or <c>null</c> until the first dump is complete.</summary>
    public LinkSnapshot? Current => current;

    /// <summary>Waits until the latest snapshot is not <paramref name="previous"/>, and returns it.</summary>
    public Task<LinkSnapshot> WaitForChangeAsync(LinkSnapshot? previous, CancellationToken cancellationToken)
    {
        lock (gate)
        {
            return current is not null && !ReferenceEquals(current, previous)
                ? Task.FromResult(current)
                : nextSnapshot.Task.WaitAsync(cancellationToken);
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            if (await MonitorAsync(cancellationToken) is not { } failure)
                continue;
            Log.LinkMonitoringFailed(logger, failure);
            await Task.Delay(RetryDelay, clock, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static TaskCompletionSource<LinkSnapshot> CreateCompletionSource() =>
        new TaskCompletionSource<LinkSnapshot>(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Monitors the links with one socket until that socket fails or misses events.</summary>
    /// <returns>
    /// The failure, or <c>null</c> if the socket should be reopened immediately or cancellation was requested.
    /// </returns>
    private async Task<LinuxFailure?> MonitorAsync(CancellationToken cancellationToken)
    {
        if (!NetlinkSocket.TryOpen(out var socket, out var failure))
            return failure;
        using var ownedSocket = socket!;
        try
        {
            return await ReadAsync(ownedSocket, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return null;
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.NoBufferSpaceAvailable)
        {
            Log.LinkEventsLost(logger);
            return null;
        }
        catch (SocketException exception)
        {
            return new LinuxFailure(LinuxOperation.ReadNetlink, (Errno)exception.NativeErrorCode);
        }
    }

    private async Task<LinuxFailure?> ReadAsync(Socket socket, CancellationToken cancellationToken)
    {
        var table = new LinkTable(ipv6Epoch);
        var buffer = new byte[NetlinkSocket.MaxDatagramLength];
        socket.Send(LinkMessage.DumpRequest.Bytes);
        while (true)
        {
            var length = await socket.ReceiveAsync(buffer, SocketFlags.None, cancellationToken);
            var canContinue = table.Apply(buffer.AsSpan(0, length));
            ipv6Epoch = table.LastEpoch + 1;
            if (!canContinue)
                return table.DumpError is { } errno ? new LinuxFailure(LinuxOperation.ReadNetlink, errno) : null;
            if (table.IsComplete)
                Publish(table.ToSnapshot());
        }
    }

    private void Publish(LinkSnapshot snapshot)
    {
        TaskCompletionSource<LinkSnapshot> completion;
        lock (gate)
        {
            if (snapshot == current)
                return;
            current = snapshot;
            completion = nextSnapshot;
            nextSnapshot = CreateCompletionSource();
        }

        completion.SetResult(snapshot);
    }
}
