using Clarion.Membership.Interfaces;
using Clarion.Membership.Wire;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Membership;

public sealed class InterfaceCodecTests
{
    private static readonly NodeName Sender = new("node-a");

    private static readonly NodeInterfaces Interfaces = new(
    [
        new UsableInterface("eth1", []),
        new UsableInterface(
            "eth0",
            [
                Prefix.Create(IpAddress.ParseOrThrow("fd00::"), 64),
                Prefix.Create(IpAddress.ParseOrThrow("10.0.0.0"), 24),
            ]),
    ]);

    private static readonly GossipMessage.InterfaceReport Report = new(Sender, 7, 8, 0, 1, Interfaces.Items);

    [Theory]
    [InlineData(KubeProxyStatus.Unknown)]
    [InlineData(KubeProxyStatus.Unhealthy)]
    public void Report_round_trips(KubeProxyStatus kubeProxy)
    {
        var sent = Report with { KubeProxy = kubeProxy };
        Assert.True(GossipReader.TryRead(Write(sent), out var decoded, out _));

        var report = Assert.IsType<GossipMessage.InterfaceReport>(decoded);
        Assert.Equal(sent with { Interfaces = [] }, report with { Interfaces = [] });
        Assert.Equal("eth0 10.0.0.0/24 fd00::/64;eth1", new NodeInterfaces(report.Interfaces).ToString());
    }

    [Fact]
    public void Extended_digest_round_trips()
    {
        var digest = new GossipMessage.Digest(Sender, 1) { InterfacesHash = 2, IsBroadcast = true };

        Assert.True(GossipReader.TryRead(Write(digest), out var decoded, out _));
        Assert.Equal(digest, decoded);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Flags_round_trip_without_an_interface_hash(bool isReportStale, bool isStarved)
    {
        var digest = new GossipMessage.Digest(Sender, 1) { IsReportStale = isReportStale, IsStarved = isStarved };

        Assert.True(GossipReader.TryRead(Write(digest), out var decoded, out _));
        Assert.Equal(digest, decoded);
    }

    [Fact]
    public void Reader_rejects_truncated_reports_and_does_not_throw_on_corrupted_ones()
    {
        var datagram = Write(Report);
        for (var position = 0; position < datagram.Length; position++)
        {
            Assert.False(GossipReader.TryRead(datagram.AsSpan(0, position), out _, out _));
            var corrupted = datagram.ToArray();
            for (var value = 0; value <= byte.MaxValue; value++)
            {
                corrupted[position] = (byte)value;
                _ = GossipReader.TryRead(corrupted, out _, out _);
            }
        }
    }

    private static byte[] Write(GossipMessage message)
    {
        var buffer = new byte[GossipWriter.MaxMessageLength];
        return buffer[..GossipWriter.Write(message, buffer)];
    }
}
