using Clarion.Neighbors.Arp;
using Clarion.Neighbors.Ndp;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Layer2;

/// <summary>Captures the frames that an interface receives.</summary>
internal sealed class FrameCapture : IAsyncDisposable
{
    private readonly NamespacedProcess host;

    private FrameCapture(NamespacedProcess host) => this.host = host;

    /// <summary>Starts listening for <c>arp</c> or <c>ndp</c>.</summary>
    public static async Task<FrameCapture> StartAsync(LabNode node, string protocol, string interfaceName = "eth0")
    {
        var capture = new FrameCapture(node.StartHost($"listen {interfaceName} {protocol}"));
        await capture.host.WaitForLineAsync("ready");
        return capture;
    }

    /// <summary>Waits for an ARP packet with the given sender IP.</summary>
    public async Task<ArpFrame> ReceiveArpAsync(string sender)
    {
        while (true)
        {
            var bytes = Parse(await host.WaitForLineAsync("frame"));
            if (ArpFrame.TryRead(bytes, out var frame, out _) && frame.SenderIp.ToString() == sender)
                return frame;
        }
    }

    /// <summary>Waits for an ARP request that is not gratuitous and whose sender IP starts with a prefix.</summary>
    public async Task<ArpFrame> ReceiveOrdinaryRequestAsync(string senderPrefix)
    {
        while (true)
        {
            var bytes = Parse(await host.WaitForLineAsync("frame"));
            if (ArpFrame.TryRead(bytes, out var frame, out _)
                && frame.Operation == ArpOperation.Request && frame.SenderIp != frame.TargetIp
                && frame.SenderIp.ToString().StartsWith(senderPrefix, StringComparison.Ordinal))
                return frame;
        }
    }

    /// <summary>Waits for a Neighbor Advertisement for the given target address.</summary>
    public async Task<NdpFrame> ReceiveAdvertisementAsync(string target)
    {
        while (true)
        {
            var bytes = Parse(await host.WaitForLineAsync("frame"));
            if (NdpFrame.TryRead(bytes, NdpType.Advertisement, out var message, out _)
                && message.Target.ToString() == target)
                return message;
        }
    }

    /// <summary>Waits for a Neighbor Solicitation for the given target address.</summary>
    public async Task<NdpFrame> ReceiveSolicitationAsync(string target)
    {
        while (true)
        {
            var bytes = Parse(await host.WaitForLineAsync("frame"));
            if (NdpFrame.TryRead(bytes, NdpType.Solicitation, out var message, out _)
                && message.Target.ToString() == target)
                return message;
        }
    }

    /// <summary>
    /// Consumes all unread frames and counts the Neighbor Solicitations for the given target address.
    /// </summary>
    public int CountSolicitations(string target) => host.DrainLines()
        .Where(line => line.StartsWith("frame", StringComparison.Ordinal))
        .Count(line => NdpFrame.TryRead(Parse(line), NdpType.Solicitation, out var message, out _)
            && message.Target.ToString() == target);

    /// <summary>Consumes all unread frames and counts the ARP packets with the given sender IP.</summary>
    public int CountArp(string sender) => host.DrainLines()
        .Where(line => line.StartsWith("frame", StringComparison.Ordinal))
        .Count(line => ArpFrame.TryRead(Parse(line), out var frame, out _)
            && frame.SenderIp.ToString() == sender);

    public ValueTask DisposeAsync() => host.DisposeAsync();

    private static byte[] Parse(string line) => Convert.FromHexString(line["frame ".Length..]);
}
