using System.Net;
using System.Net.Sockets;
using Clarion.Checks.Evaluation;
using Clarion.Checks.Planning;
using Clarion.Checks.Probes;
using Clarion.Linux.Streams;

namespace Clarion.Commands.Check;

/// <summary>
/// Sends the HTTP and TLS requests of step 5. Each request fills one TCP segment, and any response shows that the
/// application is alive. This class is thread-safe.
/// </summary>
internal sealed class ApplicationClient(TimeProvider time)
{
    /// <summary>The time for one request. After this time, no further request is sent to a slow port.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>The number of response bytes after which reading stops. It exceeds three jumbo frames.</summary>
    private const int MaxResponseBytes = 32 * 1024;

    /// <summary>The request length in bytes if the operating system does not report the segment size.</summary>
    private const int EthernetMss = 1460;

    /// <summary>Sends requests one after another until one fails, and returns the worst result.</summary>
    public async Task<RequestResult> RequestRepeatedlyAsync(
        CheckTarget target, int port, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        var worst = await RequestAsync(target, port, cancellationToken);
        for (var count = 1; count < target.ConnectionsPerPort; count++)
        {
            if (worst.HasFailed || time.GetElapsedTime(start) > Timeout)
                break;
            var result = await RequestAsync(target, port, cancellationToken);
            if (result.Outcome > worst.Outcome)
                worst = result;
        }

        return worst;
    }

    private async Task<RequestResult> RequestAsync(CheckTarget target, int port, CancellationToken cancellationToken)
    {
        var endpoint = new IPEndPoint(target.Address.ToIPAddress(), port);
        using var timeout = new TimeoutSource(Timeout, time, cancellationToken);
        using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(endpoint, timeout.Token);
        }
        catch (SocketException exception)
        {
            // A server can accept and reset a connection before the connect call returns.
            var isReset = exception.SocketErrorCode is SocketError.ConnectionReset or SocketError.Shutdown;
            return new RequestResult(
                port, isReset ? RequestOutcome.Reset : RequestOutcome.NotConnected, Length: 0, exception.Message);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new RequestResult(
                port, RequestOutcome.NotConnected, Length: 0, $"No reply within {Timeout.TotalSeconds:0} s");
        }

        var request = ApplicationRequest.Create(
            target.Protocols[port], target.Address, TcpInfo.ReadIfSupported(socket)?.SendMss ?? EthernetMss,
            target.Hostname);
        try
        {
            await socket.SendAsync(request, timeout.Token);
            return new RequestResult(port, await ReceiveAsync(socket, timeout.Token), request.Length);
        }
        catch (SocketException exception)
        {
            return new RequestResult(port, RequestOutcome.Reset, request.Length, exception.Message);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            var outcome = TcpInfo.ReadIfSupported(socket)?.UnacknowledgedSegments switch
            {
                null => RequestOutcome.TimedOut,
                0 => RequestOutcome.NoResponse,
                _ => RequestOutcome.Unacknowledged,
            };
            return new RequestResult(port, outcome, request.Length);
        }
    }

    /// <summary>Reads the start of a response.</summary>
    /// <exception cref="OperationCanceledException">Nothing was received.</exception>
    private static async Task<RequestOutcome> ReceiveAsync(Socket socket, CancellationToken cancellationToken)
    {
        var buffer = new byte[MaxResponseBytes];
        var length = 0;
        while (true)
        {
            int count;
            try
            {
                count = await socket.ReceiveAsync(buffer.AsMemory(length), cancellationToken);
            }
            catch (OperationCanceledException) when (length > 0)
            {
                return RequestOutcome.BodyMissing;
            }

            length += count;
            if (length == 0)
                return RequestOutcome.Closed;
            if (TcpInfo.ReadIfSupported(socket) is { } info
                && length >= info.SendMss && info.ReceiveMss >= info.SendMss)
                return RequestOutcome.FullSizeResponse;
            if (count == 0 || length == buffer.Length || !ApplicationRequest.IsBodyMissing(buffer.AsSpan(0, length)))
                return RequestOutcome.ShortResponse;
        }
    }
}
