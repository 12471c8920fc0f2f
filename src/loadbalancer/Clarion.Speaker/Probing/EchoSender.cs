using System.Buffers.Binary;
using System.Net.Sockets;
using System.Security.Cryptography;
using Clarion.Checks.Probes;
using Clarion.Flows.Linux;

namespace Clarion.Speaker.Probing;

/// <summary>
/// Sends full-size and small ICMP echo requests (RFC 792 and RFC 4443) to a node. A reply has the size of its
/// request, so it tests the MTU in both directions. This class is thread-safe.
/// </summary>
public sealed class EchoSender(TimeProvider time)
{
    /// <summary>
    /// The size in bytes of the ICMP messages that full-size ones are compared with. It fits the minimum MTU of IPv6,
    /// and exceeds the 1,024 bytes above which some firewalls drop all pings.
    /// </summary>
    private const int SmallMessageBytes = 1_100;

    /// <summary>The offset of the random value in the data. A datagram socket overwrites the identifier.</summary>
    private const int NonceOffset = 8;

    /// <summary>The maximum number of packets that are read at a time, so that a flood cannot stall a probe.</summary>
    private const int MaxPacketsPerPoll = 256;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>How long to wait after each pair of requests.</summary>
    private static readonly ImmutableArray<TimeSpan> Timeouts =
        [TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1)];

    /// <summary>Sends requests until a full-size reply arrives. Failures are reported in the result.</summary>
    /// <param name="maxPacketBytes">The size of the full-size IP packets, unless the route's MTU is lower.</param>
    public async Task<EchoResult> SendAsync(IpAddress target, int maxPacketBytes, CancellationToken cancellationToken)
    {
        var result = new EchoResult(target.ToString(), maxPacketBytes, SmallReplies: 0, HasFullSizeReply: false);
        if (RouteMtu.Find(target, out var error) is not { } mtu)
            return result with { Error = error };
        result = result with { PacketBytes = Math.Min(maxPacketBytes, mtu) };
        try
        {
            return await ExchangeAsync(target, result, cancellationToken);
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.MessageSize)
        {
            // A router has reported a lower MTU, so path MTU discovery works.
            return result with { HasFullSizeReply = true };
        }
        catch (SocketException exception)
        {
            return result with { Error = exception.Message };
        }
    }

    private async Task<EchoResult> ExchangeAsync(
        IpAddress target, EchoResult result, CancellationToken cancellationToken)
    {
        var family = target.Family;
        using var socket = CreateSocket(family);
        Connect(socket, target);
        var nonce = (uint)RandomNumberGenerator.GetInt32(int.MaxValue);
        // The checksum is computed over an even number of bytes.
        var fullSizeBytes = (result.PacketBytes - IpPacket.GetHeaderLength(family)) & ~1;
        if (fullSizeBytes <= SmallMessageBytes)
            return result with { Error = $"the path allows packets of only {result.PacketBytes} bytes" };
        var buffer = new byte[TcpProbeRequest.MaxPacketBytes];
        foreach (var timeout in Timeouts)
        {
            // The full-size request is sent first, so that a rate limit drops the small one.
            _ = await socket.SendAsync(CreateRequest(family, nonce, fullSizeBytes), cancellationToken);
            _ = await socket.SendAsync(CreateRequest(family, nonce, SmallMessageBytes), cancellationToken);
            var start = time.GetTimestamp();
            var hasTimedOut = false;
            while (!hasTimedOut)
            {
                await Task.Delay(PollInterval, time, cancellationToken);
                // The time is read before the socket, so that a pause of this process cannot make a reply late.
                hasTimedOut = time.GetElapsedTime(start) >= timeout;
                for (var i = 0; i < MaxPacketsPerPoll && TryReceive(socket, buffer, out var length); i++)
                {
                    var replyBytes = GetReplyLength(buffer.AsSpan(0, length), socket, nonce);
                    if (replyBytes == fullSizeBytes)
                        return result with { HasFullSizeReply = true };
                    if (replyBytes == SmallMessageBytes)
                        result = result with { SmallReplies = result.SmallReplies + 1 };
                }
            }
        }

        return result;
    }

    /// <summary>
    /// Opens a raw socket, or without CAP_NET_RAW a datagram socket, which <c>net.ipv4.ping_group_range</c> must allow.
    /// </summary>
    private static Socket CreateSocket(IpFamily family)
    {
        var addressFamily = family == IpFamily.IPv4 ? AddressFamily.InterNetwork : AddressFamily.InterNetworkV6;
        var protocol = family == IpFamily.IPv4 ? ProtocolType.Icmp : ProtocolType.IcmpV6;
        try
        {
            return new Socket(addressFamily, SocketType.Raw, protocol);
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.AccessDenied)
        {
            return new Socket(addressFamily, SocketType.Dgram, protocol);
        }
    }

    /// <summary>Makes the socket receive only the target's messages, never fragment and never block.</summary>
    private static void Connect(Socket socket, IpAddress target)
    {
        const int IPPROTO_IPV6 = 41;
        const int IPV6_MTU_DISCOVER = 23;
        const int IPV6_PMTUDISC_DO = 2;
        if (target.Family == IpFamily.IPv4)
            socket.DontFragment = true;
        else
            socket.SetRawSocketOption(IPPROTO_IPV6, IPV6_MTU_DISCOVER, BitConverter.GetBytes(IPV6_PMTUDISC_DO));
        socket.Connect(target.ToIPAddress(), 0);
        socket.Blocking = false;
    }

    private static bool TryReceive(Socket socket, byte[] buffer, out int length)
    {
        length = socket.Receive(buffer, SocketFlags.None, out var error);
        if (error is not (SocketError.Success or SocketError.WouldBlock))
            throw new SocketException((int)error);
        return error == SocketError.Success;
    }

    private static byte[] CreateRequest(IpFamily family, uint nonce, int length)
    {
        const byte IPv4EchoRequest = 8;
        const byte IPv6EchoRequest = 128;
        var message = new byte[length];
        message[0] = family == IpFamily.IPv4 ? IPv4EchoRequest : IPv6EchoRequest;
        BinaryPrimitives.WriteUInt32BigEndian(message.AsSpan(NonceOffset), nonce);
        // The kernel computes the checksum of ICMPv6 messages.
        if (family == IpFamily.IPv4)
            BinaryPrimitives.WriteUInt16BigEndian(message.AsSpan(2), IpPacket.ComputeChecksum(message, 0));
        return message;
    }

    /// <summary>Returns the length of an echo reply in bytes, or 0 for any other packet.</summary>
    private static int GetReplyLength(ReadOnlySpan<byte> packet, Socket socket, uint nonce)
    {
        const byte IPv4EchoReply = 0;
        const byte IPv6EchoReply = 129;
        var isIPv4 = socket.AddressFamily == AddressFamily.InterNetwork;
        // Only an IPv4 raw socket receives the IP header.
        var message = packet;
        if (isIPv4 && socket.SocketType == SocketType.Raw)
            message = IpPacket.TryRead(packet, out var ip) ? ip.Payload : [];
        var isReply = message.Length >= NonceOffset + sizeof(uint)
            && message[0] == (isIPv4 ? IPv4EchoReply : IPv6EchoReply)
            && BinaryPrimitives.ReadUInt32BigEndian(message[NonceOffset..]) == nonce;
        return isReply ? message.Length : 0;
    }
}
