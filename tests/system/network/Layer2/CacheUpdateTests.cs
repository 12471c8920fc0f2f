using Clarion.Neighbors.Arp;
using Clarion.Primitives;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Layer2;

/// <summary>Tests the requests that correct a kernel which ignores announcements.</summary>
public sealed class CacheUpdateTests
{
    private const string PreviousOwnerMac = "02:00:00:00:00:77";
    private const string Address = "10.9.0.200";
    private const string OtherAddress = "10.9.0.201";

    /// <summary>The start of both addresses, and of no other address on the LAN.</summary>
    private const string PoolPrefix = "10.9.0.20";

    [Theory]
    [Trait("level", "full")]
    [InlineData(Address, "10.9.0.2")]
    [InlineData("2001:db8::200", "fe80::2")]
    [InlineData("2001:db8::200", "2001:db8::2")]
    [InlineData("192.0.2.200", "10.9.0.2")]
    [InlineData("2001:db8:1::200", "fe80::2")]
    public async Task Gateway_that_ignores_announcements_learns_the_new_owner(string address, string gateway)
    {
        await using var lan = await CreateLanAsync();
        await lan.Client.RunIpAsync("address add fe80::2/64 dev eth0 nodad");
        await lan.Client.RunIpAsync($"route add {address} dev eth0");
        await lan.Client.RunShellAsync("sysctl -q net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1");
        await lan.Node.RunIpAsync($"route add default via {gateway} dev eth0");
        await using var speaker = await StartSpeakerAsync(lan);
        await CachePreviousOwnerAsync(lan, address);

        await MoveAsync(speaker, address);

        await lan.Client.WaitForNeighborAsync(address, $"lladdr {LabLan.NodeMac}");
    }

    [Fact]
    [Trait("level", "full")]
    public async Task Host_that_asked_another_node_learns_the_new_owner_and_its_reply_is_no_conflict()
    {
        await using var lan = await CreateLanAsync();
        await using var capture = await FrameCapture.StartAsync(lan.Node, "arp");
        await using var speaker = await StartSpeakerAsync(lan);
        await lan.Client.TriggerResolutionAsync(Address);
        await CachePreviousOwnerAsync(lan, Address);
        await CachePreviousOwnerAsync(lan, OtherAddress);

        await MoveAsync(speaker, Address, OtherAddress);

        await lan.Client.WaitForNeighborAsync(Address, $"lladdr {LabLan.NodeMac}");
        for (var replies = 0; replies < 2;)
            replies += (await capture.ReceiveArpAsync("10.9.0.2")).Operation == ArpOperation.Reply ? 1 : 0;
        // The host has never asked for this address, and all of its announcements have been sent by now.
        await lan.Client.WaitForNeighborAsync(OtherAddress, PreviousOwnerMac);
        Assert.Equal(0, speaker.Host.CountLines("~"));
    }

    [Theory]
    [InlineData("held", Address, "10.9.0.2")]
    [InlineData("held", "2001:db8::200", "2001:db8::2")]
    [InlineData("spread", Address, "10.9.0.2")]
    [InlineData("spread", "2001:db8::200", "2001:db8::2")]
    public async Task Address_that_has_not_moved_or_is_spread_leaves_the_cache_alone(
        string state, string address, string gateway)
    {
        await using var lan = await CreateLanAsync();
        await lan.Node.RunIpAsync($"route add default via {gateway} dev eth0");
        await using var speaker = await StartSpeakerAsync(lan);
        var movedAddress = $"{address[..^1]}1";
        await lan.Client.TriggerResolutionAsync(address);
        await CachePreviousOwnerAsync(lan, address);
        await CachePreviousOwnerAsync(lan, movedAddress);

        await speaker.Host.WriteLineAsync($"{state} {address}");
        await speaker.Host.WriteLineAsync($"moved {movedAddress} {(state == "spread" ? address : "")}");
        await speaker.AnnounceAsync(address, movedAddress);

        // The lower address would have been first.
        await lan.Client.WaitForNeighborAsync(movedAddress, $"lladdr {LabLan.NodeMac}");
        Assert.Contains(PreviousOwnerMac, await lan.Client.GetNeighborEntryAsync(address), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Gateway_learns_a_changed_MAC_address()
    {
        await using var lan = await CreateLanAsync();
        await lan.Node.RunIpAsync("route add default via 10.9.0.2");
        await using var speaker = await Speaker.StartAsync(lan.Node, Address);
        await lan.Client.TriggerResolutionAsync(Address);
        await lan.Client.WaitForNeighborAsync(Address, $"lladdr {LabLan.NodeMac}");

        await lan.Node.RunIpAsync("link set eth0 address 02:00:00:00:00:55");

        await lan.Client.WaitForNeighborAsync(Address, "lladdr 02:00:00:00:00:55");
    }

    [Fact]
    public async Task Forged_requests_neither_delay_the_gateway_nor_raise_the_rate_and_a_lost_address_stops()
    {
        await using var lan = await CreateLanAsync();
        await lan.Node.RunIpAsync("route add default via 10.9.0.2");
        await using var speaker = await StartSpeakerAsync(lan);
        await using var capture = await FrameCapture.StartAsync(lan.Client, "arp");
        await SendForgedRequestsAsync(lan, 600);
        var startTimestamp = TimeProvider.System.GetTimestamp();

        await MoveAsync(speaker, Address, OtherAddress);

        var requests = new List<ArpFrame>();
        while (requests.Count < 11)
            requests.Add(await capture.ReceiveOrdinaryRequestAsync(PoolPrefix));
        // A busy machine can only delay frames. CacheUpdateScheduleTests checks the exact times in virtual time.
        Assert.InRange(TimeProvider.System.GetElapsedTime(startTimestamp).TotalSeconds, 2, double.MaxValue);
        Assert.Equal(
            [$"{Address} 10.9.0.2", $"{OtherAddress} 10.9.0.2"],
            requests.Take(2).Select(request => $"{request.SenderIp} {request.TargetIp}"));
        Assert.All(requests.Skip(2), request => Assert.Equal(new MacAddress(0x0200_0000_0002), request.Destination));

        await MoveAsync(speaker, OtherAddress, "10.9.0.202");
        while ((await capture.ReceiveOrdinaryRequestAsync(PoolPrefix)).SenderIp.ToString() != "10.9.0.202")
            continue;
        Assert.NotEqual(Address, (await capture.ReceiveOrdinaryRequestAsync(PoolPrefix)).SenderIp.ToString());
    }

    [Fact]
    public async Task Flood_for_the_address_of_another_node_uses_little_CPU_and_drops_no_request()
    {
        await using var lan = await CreateLanAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, Address);
        var start = Instant.Now(TimeProvider.System);
        var initialCpuTime = speaker.Host.GetCpuTime();

        var flood = lan.Client.RunAsync($"{NamespacedProcess.HostExecutable} flood eth0 {OtherAddress} 300000 100000");
        do
            Assert.Equal(0, (await lan.Client.RunAsync($"{Arping.Once} -I eth0 {Address}")).Code);
        while (!flood.IsCompleted);

        var cpuShare = (speaker.Host.GetCpuTime() - initialCpuTime) / (Instant.Now(TimeProvider.System) - start);
        Assert.Equal(0, (await flood).Code);
        Assert.InRange(cpuShare, 0, 0.2);
        Assert.Equal("0", (await speaker.QueryAsync("state")).Split(' ')[3]);
    }

    private static async Task<LabLan> CreateLanAsync()
    {
        var lan = await LabLan.CreateAsync();
        await lan.Client.SetIgnoresAnnouncementsAsync(true);
        return lan;
    }

    private static async Task<Speaker> StartSpeakerAsync(LabLan lan)
    {
        var speaker = await Speaker.StartIdleAsync(lan.Node);
        await speaker.WaitUntilReadyAndLiveAsync();
        return speaker;
    }

    private static Task<string> CachePreviousOwnerAsync(LabLan lan, string address) =>
        lan.Client.RunIpAsync($"neigh replace {address} lladdr {PreviousOwnerMac} dev eth0 nud reachable");

    private static async Task MoveAsync(Speaker speaker, params string[] addresses)
    {
        await speaker.Host.WriteLineAsync($"moved {string.Join(' ', addresses)}");
        await speaker.AnnounceAsync(addresses);
    }

    /// <summary>Requests <see cref="Address"/> with the client's MAC address and many sender IPs.</summary>
    private static async Task SendForgedRequestsAsync(LabLan lan, uint count)
    {
        await using var sender = lan.Client.StartHost("send eth0");
        var frame = new byte[ArpFrame.Length];
        for (var i = 0u; i < count; i++)
        {
            var senderIp = new IpAddress(IpFamily.IPv4, 0x0a0a_0000 + i);
            ArpFrame.CreateRequest(new MacAddress(0x0200_0000_0002), senderIp, IpAddress.ParseOrThrow(Address))
                .Write(frame);
            await sender.WriteLineAsync(Convert.ToHexString(frame));
            await sender.WaitForLineAsync("sent");
        }
    }
}
