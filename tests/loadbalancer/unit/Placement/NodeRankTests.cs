using Clarion.Placement.Layer2;

namespace Clarion.Tests.Unit.Placement;

public sealed class NodeRankTests
{
    [Theory]
    [InlineData("10.20.30.1", "node-b node-c node-a iris2 iris1")]
    [InlineData("10.20.30.2", "iris1 iris2 node-c node-a node-b")]
    [InlineData("192.168.1.240", "node-a iris1 node-c iris2 node-b")]
    [InlineData("fc00:f853:ccd:e799::1", "node-b iris1 node-a iris2 node-c")]
    public void Rank_orders_nodes_as_MetalLB_does(string address, string expectedOrder)
    {
        var sorted = expectedOrder.Split(' ').Order(StringComparer.Ordinal).OrderBy(
            node => NodeRank.Compute(new(node), address));

        Assert.Equal(expectedOrder, string.Join(' ', sorted));
    }

    [Theory]
    [InlineData("10.20.30.1", "node-b", "0867af7f46acd65c")]
    [InlineData("10.20.30.2", "iris1", "610c5b6d")]
    [InlineData("192.168.1.240", "node-a", "0905ce28")]
    [InlineData("fc00:f853:ccd:e799::1", "node-c", "cdf5c8f8")]
    public void Rank_is_the_SHA256_of_the_node_and_address(string address, string node, string expectedHexPrefix) =>
        Assert.StartsWith(expectedHexPrefix, NodeRank.Compute(new(node), address).ToString(), StringComparison.Ordinal);
}
