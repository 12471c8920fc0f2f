using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using Clarion.Linux.Interop;

namespace Clarion.Flows.Linux;

/// <summary>
/// Reads the table <c>nat</c> of legacy iptables, whose rules are not in nftables. The layouts are those of
/// linux/netfilter_ipv4/ip_tables.h and linux/netfilter_ipv6/ip6_tables.h on 64-bit machines.
/// </summary>
internal static class LegacyIptables
{
    /// <summary>The size of the largest table that is read, which has about 100,000 rules.</summary>
    private const int MaxTableBytes = 64 << 20;

    private const int IPT_SO_GET_INFO = 64, IPT_SO_GET_ENTRIES = 65;

    // struct ipt_getinfo and struct ipt_get_entries, which both start with the table's name.
    private const int InfoLength = 84, InfoSizeOffset = 80, EntriesSizeOffset = 32, EntriesOffset = 40;

    // struct xt_entry_target.
    private const int TargetNameOffset = 2, TargetDataOffset = 32;

    /// <summary>Returns the bits that the first rule of a chain sets with the target MARK, or 0.</summary>
    public static uint FindMarkTarget(IpFamily family, string chain)
    {
        // The position of target_offset, which is followed by next_offset, in struct ipt_entry and struct ip6t_entry.
        var offsetsPosition = family == IpFamily.IPv4 ? 88 : 140;
        var chainName = Encoding.ASCII.GetBytes($"{chain}\0");
        var isFirstRule = false;
        var entries = ReadEntries(family);
        while (entries.Length >= offsetsPosition + (2 * sizeof(ushort)))
        {
            var targetOffset = MemoryMarshal.Read<ushort>(entries[offsetsPosition..]);
            var nextOffset = MemoryMarshal.Read<ushort>(entries[(offsetsPosition + sizeof(ushort))..]);
            if (nextOffset > entries.Length || targetOffset + TargetDataOffset + sizeof(uint) > nextOffset)
                return 0;

            var name = entries[(targetOffset + TargetNameOffset)..];
            var data = entries[(targetOffset + TargetDataOffset)..nextOffset];
            if (isFirstRule)
                return name.StartsWith("MARK\0"u8) ? MemoryMarshal.Read<uint>(data) : 0;

            // A chain starts with an entry whose target is ERROR, and whose data is the chain's name.
            isFirstRule = name.StartsWith("ERROR\0"u8) && data.StartsWith(chainName);
            entries = entries[nextOffset..];
        }

        return 0;
    }

    /// <summary>Returns the table's entries, or none if it is unused or cannot be read.</summary>
    private static ReadOnlySpan<byte> ReadEntries(IpFamily family)
    {
        var isIPv4 = family == IpFamily.IPv4;
        var level = isIPv4 ? LibC.IPPROTO_IP : LibC.IPPROTO_IPV6;
        var tableNames = $"/proc/thread-self/net/{(isIPv4 ? "ip" : "ip6")}_tables_names";
        try
        {
            // A request for an unused table would create it.
            if (!File.Exists(tableNames) || !File.ReadLines(tableNames).Contains("nat"))
                return [];

            using var socket = new Socket(
                isIPv4 ? AddressFamily.InterNetwork : AddressFamily.InterNetworkV6, SocketType.Dgram, ProtocolType.Udp);
            var info = CreateRequest(InfoLength);
            socket.GetRawSocketOption(level, IPT_SO_GET_INFO, info);
            var size = MemoryMarshal.Read<uint>(info.AsSpan(InfoSizeOffset));
            if (size > MaxTableBytes)
                return [];

            var entries = CreateRequest(EntriesOffset + (int)size);
            MemoryMarshal.Write(entries.AsSpan(EntriesSizeOffset), size);
            socket.GetRawSocketOption(level, IPT_SO_GET_ENTRIES, entries);
            return entries.AsSpan(EntriesOffset);
        }
        catch (Exception exception) when (exception is SocketException or IOException or UnauthorizedAccessException)
        {
            // The table changed between the two requests, or a security policy hides it. The next check tries again.
            return [];
        }
    }

    private static byte[] CreateRequest(int length)
    {
        var request = new byte[length];
        "nat"u8.CopyTo(request);
        return request;
    }
}
