using System.Net;
using System.Net.Sockets;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Checks.Evaluation;
using Clarion.Checks.Planning;
using Clarion.Linux.Links;

namespace Clarion.Commands.Check;

/// <summary>Runs step 5, which opens ordinary TCP connections from the machine that runs the CLI.</summary>
/// <param name="clusterLocation">Where the CLI runs if that is inside the cluster, or null.</param>
internal sealed class ClientConnector(string? clusterLocation, TimeProvider time)
{
    /// <summary>The timeout per connection. It allows for two retransmissions and for a failed ARP lookup.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan StatePollInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>Returns where the CLI runs, such as <c>on node n1</c>, or null if it is outside the cluster.</summary>
    public static async Task<string?> FindClusterLocationAsync(
        ClusterSession session, IEnumerable<Node> nodes, CancellationToken cancellationToken)
    {
        var localAddresses = AddressTable.Read().Select(entry => entry.Address).ToHashSet();
        if (nodes.FirstOrDefault(node => CheckInputReader.ReadNodeAddresses(node).Any(localAddresses.Contains))
            is { } localNode)
            return $"on node {localNode.Metadata.Name}";
        return await IsInPodAsync(session, cancellationToken) ? "in a pod" : null;
    }

    /// <summary>Connects to all TCP ports concurrently, and stops for each port at its first failure.</summary>
    public async Task<StepResult> ConnectAsync(CheckTarget target, CancellationToken cancellationToken)
    {
        var localAddress = FindLocalAddress(target.Address);
        var ports = localAddress is null ? [] : target.TcpPorts;
        var failures = await Task.WhenAll(
            ports.Select(port => ConnectRepeatedlyAsync(target, port, cancellationToken)));
        return ClientEvaluator.Evaluate(target, localAddress, clusterLocation, [.. failures.OfType<ConnectFailure>()]);
    }

    /// <summary>
    /// Returns whether the CLI runs in a pod of the inspected cluster. The kubelet gives each pod the address of its
    /// cluster's API server. A pod of another cluster is an ordinary client.
    /// </summary>
    private static async Task<bool> IsInPodAsync(ClusterSession session, CancellationToken cancellationToken)
    {
        if (Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_HOST") is not { Length: > 0 } host)
            return false;
        if (session.Client.ServerHost.Trim('[', ']') == host)
            return true;
        var result = await session.Client.GetAsync(Kinds.Service, EndpointSlice.ApiServerSliceKey, cancellationToken);
        return result.TryGet(out var apiService, out var error)
            ? apiService.Spec.ClusterIP == host
            : error.Reason != Kubernetes.Client.ApiErrorReason.NotFound;
    }

    /// <summary>Returns the source address for a destination, or null if there is no route. Nothing is sent.</summary>
    private static IpAddress? FindLocalAddress(IpAddress destination)
    {
        const int DiscardPort = 9;
        var address = destination.ToIPAddress();
        try
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(address, DiscardPort);
            return IpAddress.From(((IPEndPoint)socket.LocalEndPoint!).Address);
        }
        catch (SocketException)
        {
            return null;
        }
    }

    /// <summary>Returns whether the socket has sent a FIN that is not acknowledged yet (Linux, tcp(7)).</summary>
    private static bool IsFinUnacknowledged(Socket socket)
    {
        const int TcpInfo = 11;
        const byte FinWait1 = 4;
        // The first field of struct tcp_info is the state.
        Span<byte> state = stackalloc byte[1];
        socket.GetRawSocketOption((int)ProtocolType.Tcp, TcpInfo, state);
        return state[0] == FinWait1;
    }

    /// <summary>
    /// Sends a FIN and waits for its ACK. A connection counts as open once the SYN-ACK arrives, but a stateful firewall
    /// that has not seen the SYN-ACK drops everything that the client sends after it.
    /// </summary>
    private async Task ConfirmHandshakeAsync(Socket socket, CancellationToken cancellationToken)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Send);
        }
        catch (SocketException)
        {
            // The application has already accepted and reset the connection.
            return;
        }

        while (IsFinUnacknowledged(socket))
            await Task.Delay(StatePollInterval, time, cancellationToken);
    }

    private async Task<ConnectFailure?> ConnectRepeatedlyAsync(
        CheckTarget target, int port, CancellationToken cancellationToken)
    {
        var endpoint = new IPEndPoint(target.Address.ToIPAddress(), port);
        for (var successes = 0; successes < target.ConnectionsPerPort; successes++)
        {
            using var timeout = new CancellationTokenSource(ConnectTimeout, time);
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            var hasSynAck = false;
            try
            {
                using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(endpoint, linked.Token);
                hasSynAck = true;
                await ConfirmHandshakeAsync(socket, linked.Token);
            }
            catch (SocketException exception)
            {
                var isRefused = exception.SocketErrorCode == SocketError.ConnectionRefused;
                return new ConnectFailure(port, successes, exception.Message, isRefused);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                var error = hasSynAck
                    ? "The SYN-ACK arrived, but the following packets were not acknowledged"
                    : $"No reply within {ConnectTimeout.TotalSeconds:0} s";
                return new ConnectFailure(port, successes, error, IsRefused: false) { HasSynAck = hasSynAck };
            }
        }

        return null;
    }
}
