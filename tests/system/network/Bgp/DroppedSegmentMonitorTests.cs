using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Bgp;

/// <summary>Tests how a node diagnoses a router whose TCP segments the kernel drops.</summary>
public sealed class DroppedSegmentMonitorTests
{
    [Theory]
    [InlineData("one", "other", "a peer uses a different TCP MD5 password than this node")]
    [InlineData("", "other", "a peer uses no TCP MD5 password, but this node has one configured for it")]
    [InlineData("one", "", "a peer uses a TCP MD5 password, but this node has none configured for it")]
    public async Task Speaker_logs_the_TCP_MD5_mismatch_when_the_kernel_drops_segments(
        string routerPassword, string nodePassword, string cause)
    {
        await using var lan = await LabLan.CreateAsync();
        await using var node = lan.Client.StartHost("bgp");
        await using var router = lan.Node.StartHost("bgp");
        await node.WriteLineAsync("listen 179");
        await node.WriteLineAsync(CreatePeerCommand("10.9.0.1", nodePassword));
        await node.WaitForLineAsync("log No BGP session with router (10.9.0.1:179): the peer ");

        await router.WriteLineAsync(CreatePeerCommand("10.9.0.2", routerPassword));

        await node.WaitForLineAsync($"log No BGP session with router (10.9.0.1:179): {cause}; the peer ");
    }

    private static string CreatePeerCommand(string address, string password) =>
        $$"""peer {"myASN": 64500, "peerASN": 64500, "connectTime": "1s", "peerAddress": "{{address}}" """
        + (password.Length > 0 ? $$""", "password": "{{password}}"}""" : "}");
}
