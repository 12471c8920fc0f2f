using System.Security.Cryptography;
using System.Threading.Channels;
using Clarion.Checks.Probes;
using Clarion.Linux.Datagrams;
using Clarion.Membership.ControlPlane;
using Microsoft.Extensions.Logging;

namespace Clarion.Vip;

/// <summary>Resets the connections of the previous owner, whose sequence numbers are unknown.</summary>
/// <remarks>
/// A client responds to an unexpected SYN-ACK with a challenge ACK (RFC 5961, section 4.2). This node's kernel has no
/// such connection, so it responds with a valid RST. A connection that does exist is not affected. An empty ACK would
/// have the same effect, but conntrack marks it as invalid, so it would not pass NAT or kube-proxy's rules.
/// </remarks>
internal sealed class StaleClientResetter(ImmutableArray<IpAddress> addresses, TimeProvider time, ILogger logger)
{
    /// <summary>
    /// The number of packets that fit into a socket's send buffer. Packets stay there during ARP resolution, so dead
    /// clients would block a single socket.
    /// </summary>
    private const int PacketsPerSocket = 100;

    /// <summary>
    /// The delay before each attempt. The first attempt follows the gratuitous ARP, and Linux sends at most one
    /// challenge ACK per connection in 500 ms.
    /// </summary>
    private static readonly int[] DelaysInMilliseconds = [100, 600, 1_000, 2_000];

    private readonly Channel<List<VipConnection>> requests = Channel.CreateBounded<List<VipConnection>>(
        new BoundedChannelOptions(capacity: 1) { FullMode = BoundedChannelFullMode.DropOldest });

    /// <summary>Starts to reset connections, without blocking.</summary>
    public void Post(List<VipConnection> connections)
    {
        if (connections.Count > 0)
            requests.Writer.TryWrite(connections);
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await foreach (var connections in requests.Reader.ReadAllAsync(cancellationToken))
        {
            Log.ResettingClients(logger, connections.Count);
            foreach (var delay in DelaysInMilliseconds)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(delay), time, cancellationToken);
                foreach (var address in addresses)
                    Send(address, connections.Where(connection => connection.Client.Family == address.Family));
            }
        }
    }

    private static void Send(IpAddress address, IEnumerable<VipConnection> connections)
    {
        var packet = new byte[TcpSegment.GetOverhead(address.Family)];
        var sequence = (uint)RandomNumberGenerator.GetInt32(int.MaxValue);
        foreach (var batch in connections.Chunk(PacketsPerSocket))
        {
            using var socket = RawIpSocket.Open(address.Family);
            foreach (var connection in batch)
            {
                var segment = new TcpSegment(
                    address, connection.ServerPort, connection.Client, connection.ClientPort, sequence,
                    Acknowledgment: sequence, TcpControlBits.Syn | TcpControlBits.Ack);
                segment.WritePacket(packet);

                // A failed send has the same effect as a lost packet.
                _ = socket.TrySend(packet, connection.Client);
            }
        }
    }
}
