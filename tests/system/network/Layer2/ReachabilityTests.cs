using Clarion.Primitives;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Layer2;

/// <summary>
/// Follows a kernel neighbor entry through the states of Neighbor Unreachability Detection (RFC 4861, section 7.3.2).
/// </summary>
public sealed class ReachabilityTests
{
    private static readonly MacAddress NodeMac = new(0x0200_0000_0001);

    [Fact]
    public async Task Stale_IPv4_entry_is_confirmed_by_unicast_without_another_broadcast()
    {
        await using var lan = await CreateLanAsync("ipv4");
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");
        await using var capture = await FrameCapture.StartAsync(lan.Node, "arp");

        await ExpireAndReuseEntryAsync(lan, "10.9.0.200");

        Assert.Equal(MacAddress.Broadcast, (await capture.ReceiveArpAsync("10.9.0.2")).Destination);
        Assert.Equal(NodeMac, (await capture.ReceiveArpAsync("10.9.0.2")).Destination);
        Assert.Equal(0, capture.CountArp("10.9.0.2"));
    }

    [Fact]
    public async Task Stale_IPv6_entry_is_confirmed_by_unicast_without_another_multicast()
    {
        await using var lan = await CreateLanAsync("ipv6");
        await using var speaker = await Speaker.StartAsync(lan.Node, "2001:db8::200");
        await using var capture = await FrameCapture.StartAsync(lan.Node, "ndp");

        await ExpireAndReuseEntryAsync(lan, "2001:db8::200");

        Assert.True((await capture.ReceiveSolicitationAsync("2001:db8::200")).EthernetDestination.IsGroup);
        Assert.Equal(NodeMac, (await capture.ReceiveSolicitationAsync("2001:db8::200")).EthernetDestination);
        Assert.Equal(0, capture.CountSolicitations("2001:db8::200"));
    }

    /// <summary>
    /// Creates a LAN with short neighbor timers on the client. Entries become stale after 1.5 to 4.5 seconds (default:
    /// 15 to 45) and are probed one second after their next use (default: five). The probe delay must be the shorter
    /// one, because an entry that was used within that delay skips the STALE state.
    /// </summary>
    private static async Task<LabLan> CreateLanAsync(string family)
    {
        var lan = await LabLan.CreateAsync();
        var settings = $"/proc/sys/net/{family}/neigh/eth0";
        await lan.Client.RunShellAsync($"echo 3000 > {settings}/base_reachable_time_ms; "
            + $"echo 1 > {settings}/delay_first_probe_time");
        return lan;
    }

    /// <summary>Resolves the address, waits for the entry to become stale, and uses the entry again.</summary>
    private static async Task ExpireAndReuseEntryAsync(LabLan lan, string address)
    {
        var entryPrefix = $"lladdr {LabLan.NodeMac} ";
        await lan.Client.TriggerResolutionAsync(address);
        await lan.Client.WaitForNeighborAsync(address, entryPrefix + "REACHABLE");
        await lan.Client.WaitForNeighborAsync(address, entryPrefix + "STALE");
        await lan.Client.TriggerResolutionAsync(address);
        // The entry passes through DELAY and PROBE, which are too brief to observe reliably.
        await lan.Client.WaitForNeighborAsync(address, entryPrefix + "REACHABLE");
    }
}
