using System.Buffers.Binary;
using Clarion.Neighbors.Ndp;
using static Clarion.Tests.Unit.Neighbors.TestHosts;

namespace Clarion.Tests.Unit.Neighbors.Ndp;

/// <summary>Sample Neighbor Solicitations, one for each kind that a node receives in practice.</summary>
internal static class Frames
{
    /// <summary>A multicast solicitation for address resolution.</summary>
    public static readonly NdpFrame AddressResolution = new()
    {
        Type = NdpType.Solicitation,
        EthernetDestination = new(0x3333_ff00_0002),
        EthernetSource = RequesterMac,
        Source = RequesterIPv6,
        Destination = ParseIp("ff02::1:ff00:2"),
        Target = OwnedIPv6,
        LinkLayer = RequesterMac,
    };

    /// <summary>A solicitation for duplicate address detection (DAD).</summary>
    public static readonly NdpFrame DadProbe = AddressResolution with
    {
        Source = ParseIp("::"),
        LinkLayer = null,
    };

    /// <summary>A unicast solicitation for neighbor unreachability detection (NUD).</summary>
    public static readonly NdpFrame NudProbe = AddressResolution with
    {
        EthernetDestination = LocalMac,
        Destination = OwnedIPv6,
    };

    public static byte[] Serialize(NdpFrame message)
    {
        var bytes = new byte[NdpFrame.MaxLength];
        return bytes[..message.Write(bytes)];
    }

    /// <summary>Appends an option to a frame and updates its length and checksum.</summary>
    public static byte[] AppendOption(byte[] frame, byte[] option)
    {
        byte[] extended = [.. frame, .. option];
        var message = extended.AsSpan(54);
        BinaryPrimitives.WriteUInt16BigEndian(extended.AsSpan(18), (ushort)message.Length);
        message[2..4].Clear();
        BinaryPrimitives.WriteUInt16BigEndian(message[2..], NdpFrame.ComputeChecksum(extended));
        return extended;
    }
}
