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

    private async Task<ConnectFailure?> ConnectRepeatedlyAsync(
        CheckTarget target, int port, CancellationToken cancellationToken)
    {
        var endpoint = new IPEndPoint(target.Address.ToIPAddress(), port);
        for (var successes = 0; successes < target.ConnectionsPerPort; successes++)
        {
            using var timeout = new CancellationTokenSource(ConnectTimeout, time);
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            try
            {
                using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(endpoint, linked.Token);
            }
            catch (SocketException exception)
            {
                var isRefused = exception.SocketErrorCode == SocketError.ConnectionRefused;
                return new ConnectFailure(port, successes, exception.Message, isRefused);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                return new ConnectFailure(
                    port, successes, $"No reply within {ConnectTimeout.TotalSeconds:0} s", IsRefused: false);
            }
        }

        return null;
    }
}
