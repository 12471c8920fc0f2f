using Clarion.Neighbors.Arp;
using Clarion.Neighbors.Frames;
using Clarion.Neighbors.Ndp;
using Clarion.Primitives;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Layer2;

/// <summary>Tests malformed frames and unusual but valid frames.</summary>
public sealed class InvalidFrameTests
{
    private static readonly MacAddress NodeMac = new(0x0200_0000_0001);
    private static readonly MacAddress ClientMac = new(0x0200_0000_0002);
    private static readonly IpAddress Address = IpAddress.ParseOrThrow("10.9.0.200");
    private static readonly IpAddress Address6 = IpAddress.ParseOrThrow("2001:db8::200");

    private static readonly ArpFrame Request = ArpFrame.CreateRequest(
        ClientMac, IpAddress.ParseOrThrow("10.9.0.2"), Address);

    private static readonly NdpFrame Solicitation = new(
        NdpType.Solicitation,
        Ipv6Multicast.ToMacAddress(Ipv6Multicast.GetSolicitedNodeAddress(Address6)),
        EthernetSource: ClientMac,
        Source: IpAddress.ParseOrThrow("2001:db8::2"),
        Destination: Ipv6Multicast.GetSolicitedNodeAddress(Address6),
        Target: Address6,
        LinkLayer: ClientMac,
        NdpFlags.None);

    [Fact]
    public async Task Speaker_counts_invalid_frames_by_drop_reason_and_accepts_valid_frames()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200", "2001:db8::200");
        await using var sender = lan.Client.StartHost("send eth0");

        (byte[] Frame, DropReason Fault)[] invalidFrames =
        [
            (Serialize(Request with { Destination = NodeMac })[..30], DropReason.Truncated),
            (SetByte(Serialize(Request), 18, 8), DropReason.NotIpv4OverEthernet),
            (Serialize(Request with { SenderMac = MacAddress.Broadcast }), DropReason.SenderNotUnicast),
            (Serialize(Request with { SenderMac = NodeMac }), DropReason.FromOurselves),
            (Serialize(Request with { Destination = NodeMac, TargetIp = Request.SenderIp }), DropReason.NotOwned),
            (SetByte(Serialize(Solicitation), 21, 64), DropReason.HopLimitNot255),
            (SetByte(Serialize(Solicitation), 55, 1), DropReason.CodeNotZero),
            (SetByte(Serialize(Solicitation), 57, 0xaa), DropReason.WrongChecksum),
            (SetByte(Serialize(Solicitation), 79, 0), DropReason.MalformedOption),
            (Serialize(Solicitation with { Source = new IpAddress(IpFamily.IPv6, 0) }), DropReason.MalformedProbe),
        ];
        foreach (var (frame, _) in invalidFrames)
            await SendAsync(sender, frame);

        // Frames are processed in order. Once these valid frames are counted, all invalid frames have been counted too.
        await SendAsync(sender, Serialize(Request));
        await SendAsync(sender, Serialize(Solicitation));
        await Wait.UntilAsync(
            async () => await CountRequestsAsync(speaker, "2001:db8::200") == 1
                && await CountRequestsAsync(speaker, "10.9.0.200") == 1,
            () => speaker.QueryAsync("unanswered"));
        var dropCounts = (await speaker.QueryAsync("unanswered")).Split(' ');
        Assert.All(invalidFrames, invalid => Assert.Contains($"{invalid.Fault}=1", dropCounts));
    }

    [Fact]
    public async Task Speaker_replies_to_padded_ARP_and_to_solicitations_without_a_source_link_layer_option()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200", "2001:db8::200");
        await using var sender = lan.Client.StartHost("send eth0");
        await using var arp = await FrameCapture.StartAsync(lan.Client, "arp");
        await using var ndp = await FrameCapture.StartAsync(lan.Client, "ndp");

        await SendAsync(sender, [.. Serialize(Request), .. new byte[18]]);
        await SendAsync(sender, Serialize(Solicitation with { LinkLayer = null }));

        while ((await arp.ReceiveArpAsync("10.9.0.200")).Destination != ClientMac)
        {
        }

        while ((await ndp.ReceiveAdvertisementAsync("2001:db8::200")).EthernetDestination != ClientMac)
        {
        }
    }

    [Fact]
    public async Task Speaker_ignores_a_request_from_another_VLAN()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");
        await using var sender = lan.Client.StartHost("send eth0");
        var untagged = Serialize(Request);
        byte[] tagged = [.. untagged[..12], 0x81, 0x00, 0x00, 0x05, .. untagged[12..]];

        await SendAsync(sender, tagged);
        await SendAsync(sender, untagged);
        await Wait.UntilAsync(
            async () => await CountRequestsAsync(speaker, "10.9.0.200") > 0, () => speaker.QueryAsync("counters"));

        Assert.Equal(1, await CountRequestsAsync(speaker, "10.9.0.200"));
    }

    private static async Task SendAsync(NamespacedProcess sender, byte[] frame)
    {
        await sender.WriteLineAsync(Convert.ToHexStringLower(frame));
        await sender.WaitForLineAsync("sent");
    }

    /// <summary>Returns the number of requests that the speaker has received for the address.</summary>
    private static async Task<int> CountRequestsAsync(Speaker speaker, string address)
    {
        await speaker.Host.WriteLineAsync("counters");
        return int.Parse((await speaker.Host.WaitForLineAsync($"counter {address} ")).Split(' ')[2], null);
    }

    private static byte[] Serialize(ArpFrame frame)
    {
        var bytes = new byte[ArpFrame.Length];
        frame.Write(bytes);
        return bytes;
    }

    private static byte[] Serialize(NdpFrame frame)
    {
        var bytes = new byte[NdpFrame.MaxLength];
        return bytes[..frame.Write(bytes)];
    }

    private static byte[] SetByte(byte[] frame, int position, byte value)
    {
        frame[position] = value;
        return frame;
    }
}
