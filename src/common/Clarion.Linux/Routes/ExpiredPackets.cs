using Clarion.Linux.Interop;

namespace Clarion.Linux.Routes;

/// <summary>Counts the packets that this host did not forward because their TTL or hop limit expired.</summary>
public static class ExpiredPackets
{
    /// <summary>
    /// Returns the total for IPv4 and IPv6 since boot. The kernel's counters also include other IP header errors.
    /// </summary>
    public static long Count() => KernelCounters.ReadGroup("/proc/net/snmp", "Ip:")("InHdrErrors")
        + KernelCounters.Read("/proc/net/snmp6", "Ip6InHdrErrors");
}
