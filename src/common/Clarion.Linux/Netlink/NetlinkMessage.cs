using System.Runtime.InteropServices;

namespace Clarion.Linux.Netlink;

/// <summary>One message in a netlink datagram (<c>struct nlmsghdr</c>). Integers use host byte order.</summary>
internal readonly ref struct NetlinkMessage(ushort type, ushort flags, ReadOnlySpan<byte> payload)
{
    public const int HeaderLength = 16;

    // netlink.h
    public const ushort NLMSG_ERROR = 2;
    public const ushort NLMSG_DONE = 3;
    public const ushort NLM_F_REQUEST = 1;
    public const ushort NLM_F_ACK = 4;
    public const ushort NLM_F_DUMP_INTR = 0x10;
    public const ushort NLM_F_DUMP = 0x300;
    public const ushort NLM_F_EXCL = 0x200;
    public const ushort NLM_F_CREATE = 0x400;

    // rtnetlink.h
    public const ushort RTM_NEWLINK = 16;
    public const ushort RTM_DELLINK = 17;
    public const ushort RTM_GETLINK = 18;
    public const ushort RTM_NEWADDR = 20;
    public const ushort RTM_GETADDR = 22;
    public const ushort RTM_NEWROUTE = 24;
    public const ushort RTM_DELROUTE = 25;
    public const ushort RTM_GETROUTE = 26;
    public const ushort RTM_NEWRULE = 32;
    public const ushort RTM_DELRULE = 33;
    public const uint RTMGRP_LINK = 1;
    public const ushort RTA_DST = 1;
    public const ushort RTA_SRC = 2;
    public const ushort RTA_IIF = 3;
    public const ushort RTA_TABLE = 15;

    public ushort Type { get; } = type;

    public ushort Flags { get; } = flags;

    public ReadOnlySpan<byte> Payload { get; } = payload;

    /// <summary>
    /// Reads the first message of a datagram and advances past it. Returns <c>false</c> at the end or if the message is
    /// malformed.
    /// </summary>
    public static bool TryRead(ref ReadOnlySpan<byte> datagram, out NetlinkMessage message)
    {
        message = default;
        if (datagram.Length < HeaderLength)
            return false;
        var length = MemoryMarshal.Read<uint>(datagram);
        if (length < HeaderLength || length > datagram.Length)
            return false;
        message = new NetlinkMessage(
            MemoryMarshal.Read<ushort>(datagram[4..]), MemoryMarshal.Read<ushort>(datagram[6..]),
            datagram[HeaderLength..(int)length]);
        datagram = datagram[Math.Min(NetlinkAttribute.Align((int)length), datagram.Length)..];
        return true;
    }
}

/// <summary>One attribute of a netlink message (<c>struct rtattr</c>).</summary>
internal readonly ref struct NetlinkAttribute(ushort type, ReadOnlySpan<byte> value)
{
    private const int HeaderLength = 4;
    private const ushort TypeMask = 0x3fff; // NLA_TYPE_MASK

    public ushort Type { get; } = type;

    public ReadOnlySpan<byte> Value { get; } = value;

    /// <summary>Rounds a length up to the 4-byte alignment of messages and attributes.</summary>
    public static int Align(int length) => (length + 3) & ~3;

    /// <summary>
    /// Reads the first attribute and advances past it. Returns <c>false</c> at the end or if the attribute is
    /// malformed.
    /// </summary>
    public static bool TryRead(scoped ref ReadOnlySpan<byte> attributes, out NetlinkAttribute attribute)
    {
        attribute = default;
        if (attributes.Length < HeaderLength)
            return false;
        var length = MemoryMarshal.Read<ushort>(attributes);
        if (length < HeaderLength || length > attributes.Length)
            return false;
        attribute = new NetlinkAttribute((ushort)(MemoryMarshal.Read<ushort>(attributes[2..]) & TypeMask),
            attributes[HeaderLength..length]);
        attributes = attributes[Math.Min(Align(length), attributes.Length)..];
        return true;
    }
}

/// <summary>Provides extension methods for sequences of netlink attributes.</summary>
internal static class NetlinkAttributes
{
    /// <summary>
    /// Returns the value of the first attribute with the given type, or an empty span if there is none.
    /// </summary>
    public static ReadOnlySpan<byte> FindAttribute(this ReadOnlySpan<byte> attributes, ushort type)
    {
        while (NetlinkAttribute.TryRead(ref attributes, out var attribute))
        {
            if (attribute.Type == type)
                return attribute.Value;
        }

        return [];
    }
}
