using System.Net;
using System.Net.Sockets;
using Clarion.Checks.Planning;

namespace Clarion.Commands.Check;

/// <summary>
/// Detects a transparent proxy on the machine that runs the CLI or on its first router. Such a proxy accepts
/// connections even if the IP is unreachable. The detector opens connections that the cluster cannot accept, with a hop
/// limit of 1 so that no router forwards them.
/// </summary>
/// <param name="nodeAddresses">The addresses of all nodes.</param>
internal sealed class ProxyDetector(IReadOnlyList<IpAddress> nodeAddresses, TimeProvider time)
{
    /// <summary>The lowest candidate for a port that the Service does not have. It is the discard port.</summary>
    private const int FirstUnusedPort = 9;

    /// <summary>The timeout per connection. A proxy that is at most one hop away responds much sooner.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(300);

    /// <summary>Returns a port on which a proxy accepted a connection to the IP, or null if none did.</summary>
    public async Task<int?> FindInterceptedPortAsync(CheckTarget target, CancellationToken cancellationToken)
    {
        // If the first hop can be a node, a pod with hostNetwork can accept a connection to a port of the Service.
        var subnets = LocalSubnets.Read();
        var mayReachNode = nodeAddresses.Append(target.Address)
            .Any(address => subnets.Any(entry => entry.Subnet.Contains(address)));
        var ports = mayReachNode ? [GetUnusedPort(target)] : target.TcpPorts;

        var results = await Task.WhenAll(ports.Select(port => IsAcceptedAsync(target, port, cancellationToken)));
        var index = Array.IndexOf(results, true);
        return index < 0 ? null : ports[index];
    }

    private static int GetUnusedPort(CheckTarget target) =>
        Enumerable.Range(FirstUnusedPort, target.Ports.Length + 1).Except(target.Ports.Select(key => key.Port)).First();

    private async Task<bool> IsAcceptedAsync(CheckTarget target, int port, CancellationToken cancellationToken)
    {
        var endpoint = new IPEndPoint(target.Address.ToIPAddress(), port);
        using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { Ttl = 1 };
        using var timeout = new TimeoutSource(Timeout, time, cancellationToken);
        try
        {
            await socket.ConnectAsync(endpoint, timeout.Token);
            return true;
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException)
        {
            // Without a proxy, the connection fails or times out. Which of the two does not matter.
            cancellationToken.ThrowIfCancellationRequested();
            return false;
        }
    }
}
