using Clarion.Membership.Wire;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Membership;

/// <summary>Tests the Ethernet frames that carry gossip on a served network.</summary>
public sealed class GossipFrameTests
{
    private static readonly GossipFrame Header = new(MacAddress.Broadcast, new MacAddress(0x0200_0000_0001), 7);

    [Fact]
    public void Reader_ignores_padding_and_rejects_every_truncated_frame()
    {
        var frame = new byte[60];
        var length = Header.Write("datagram"u8, frame);
        Assert.True(GossipFrame.TryRead(frame, out var header, out var datagram));
        Assert.Equal(Header, header);
        Assert.Equal("datagram"u8, datagram);
        for (var truncated = 0; truncated < length; truncated++)
            Assert.False(GossipFrame.TryRead(frame.AsSpan(0, truncated), out _, out _));
    }

    [Fact]
    public void Nodes_with_the_same_name_in_two_clusters_have_different_recipient_IDs()
    {
        var node = new NodeName("node-1");
        Assert.NotEqual(
            GossipFrame.GetRecipientId(node, IpAddress.ParseOrThrow("10.0.0.1")),
            GossipFrame.GetRecipientId(node, IpAddress.ParseOrThrow("10.0.1.1")));
    }
}
