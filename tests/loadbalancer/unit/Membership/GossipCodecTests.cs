using System.Collections.Immutable;
using Clarion.Membership.Claims;
using Clarion.Membership.ControlPlane;
using Clarion.Membership.Wire;
using Clarion.Primitives;
using FsCheck.Fluent;

namespace Clarion.Tests.Unit.Membership;

/// <summary>Tests that gossip messages round-trip and that the decoder safely handles any other input.</summary>
public sealed class GossipCodecTests
{
    private static readonly NodeName Sender = new("node-a");

    public static TheoryData<GossipMessage> Messages =>
    [
        new GossipMessage.SuspectQuery(Sender, 7, new NodeName("node-b"), SuspicionSubject.Speaker),
        new GossipMessage.Refutation(Sender, ulong.MaxValue),
        new GossipMessage.DeadReport(Sender, new NodeName("b"), SuspicionSubject.Node),
        new GossipMessage.Leaving(Sender, 3),
        new GossipMessage.InterfaceQuery(Sender, 4, 5),
        new GossipMessage.InterfaceReport(Sender, 4, 5, 0, 1, []),
        new GossipMessage.Beacon(Sender, "eth1"),
        new GossipMessage.BeaconsMissing(Sender, "eth1", ReceivesOtherNodes: true),
        new GossipMessage.BeaconsStopped(Sender, "eth1"),
        new GossipMessage.Hello(Sender, 1, 2, new VipStatus { IsOwner = true, Epoch = 3 }) { Challenge = 4 },
        new GossipMessage.ClientList(Sender, 1, 2, [new VipConnection(IpAddress.ParseOrThrow("2001:db8::1"), 3, 4)]),
        new GossipMessage.NodeIpUnreachable(Sender),
        new GossipMessage.Digest(Sender, 0x0102030405060708),
        new GossipMessage.Pull(new NodeName(new string('n', 253)), 1),
    ];

    [Theory]
    [MemberData(nameof(Messages))]
    public void Message_round_trips(GossipMessage message)
    {
        Assert.True(GossipReader.TryRead(Write(message), out var decoded, out var fault));
        Assert.Equal((message, GossipFault.None), (decoded, fault));
    }

    [Fact]
    public void Bucket_hashes_round_trip()
    {
        var claims = new SharedClaims();
        claims.Set(new Claim(IpAddress.ParseOrThrow("10.0.0.1"), Sender, 1));
        var longestName = new NodeName(new string('n', 253));
        var pull = new GossipMessage.Pull(longestName, 1) { BucketHashes = claims.GetBucketHashes() };
        Assert.True(GossipReader.TryRead(Write(pull), out var decoded, out _));
        Assert.Equal(pull.BucketHashes.ToList(), Assert.IsType<GossipMessage.Pull>(decoded).BucketHashes.ToList());
    }

    [Fact]
    public void Test_data_covers_every_message_kind() => Assert.Equal(
        Enum.GetValues<GossipKind>().Except([GossipKind.ClaimUpdate]), Messages.Select(row => row.Data.Kind).Order());

    [Fact]
    public void Claims_are_split_into_datagrams_without_loss()
    {
        var names = Gen.Elements("a", "node-b", new string('c', 253));
        var claims = from owner in names
                     from epoch in Gen.Choose(1, 3)
                     from address in Gen.Choose(0, int.MaxValue)
                     from isV6 in Gen.Elements(true, false)
                     select new Claim(
                         new IpAddress(isV6 ? IpFamily.IPv6 : IpFamily.IPv4, (UInt128)address), new NodeName(owner),
                         epoch);
        Prop.ForAll(claims.ListOf().ToArbitrary(), list =>
        {
            var parts = GossipWriter.Split(list);
            var decoded = new List<Claim>();
            for (var i = 0; i < parts.Length; i++)
            {
                var datagram = Write(new GossipMessage.ClaimUpdate(Sender, 9, i, parts.Length, parts[i]));
                Assert.True(GossipReader.TryRead(datagram, out var message, out _));
                var claimUpdate = Assert.IsType<GossipMessage.ClaimUpdate>(message);
                Assert.Equal((9UL, i, parts.Length), (claimUpdate.Nonce, claimUpdate.Part, claimUpdate.PartCount));
                decoded.AddRange(claimUpdate.Claims);
            }

            Assert.Equal(list.OrderBy(GetSortKey), decoded.OrderBy(GetSortKey));
        }).Verify();

        static (string, long, UInt128, IpFamily) GetSortKey(Claim claim) =>
            (claim.Owner.Value, claim.Epoch, claim.Address.Value, claim.Address.Family);
    }

    [Fact]
    public void Failover_of_2500_addresses_needs_15_datagrams()
    {
        var claims = Enumerable.Range(0, 2_500)
            .Select(number => new Claim(new IpAddress(IpFamily.IPv4, (UInt128)number), Sender, 5)).ToImmutableArray();

        Assert.Equal(15, GossipWriter.Split(claims).Length);
    }

    [Fact]
    public void Largest_hello_fits()
    {
        var address = IpAddress.ParseOrThrow("2001:db80:1111:2222:3333:4444:5555:6666");
        var text = new string('x', byte.MaxValue);
        var status = new VipStatus { Explanation = text, Checks = text, Settings = text[..150] };
        var facts = new VipNodeFacts
        {
            Mac = new MacAddress(3),
            Certificate = new ApiServerCertificate(IsCurrent: true, [address, address], 4, 5)
            {
                DnsNames = [.. Enumerable.Repeat(6u, ApiServerCertificate.MaxDnsNames)],
            },
            BlockedAddresses = [address, address],
            IsSecondAddressInService = true,
            UnroutedAddresses = [address, address],
            ReachablePeers = [.. Enumerable.Repeat(address, VipNodeFacts.MaxProbedPeers)],
        };
        status = status with { Facts = facts, ForgottenNodes = [address] };

        Message_round_trips(new GossipMessage.Hello(VipProtocol.GetNodeName(address), 1, 2, status));
    }

    [Fact]
    public void Reader_never_throws_on_truncated_or_corrupted_messages()
    {
        var random = new System.Random(5);
        foreach (var row in Messages)
        {
            var datagram = Write(row.Data);
            for (var length = 0; length < datagram.Length; length++)
                Assert.False(GossipReader.TryRead(datagram.AsSpan(0, length), out _, out _));
        }

        var claims = GossipWriter.Split(Enumerable.Range(0, 50)
            .Select(number => new Claim(new IpAddress(IpFamily.IPv6, (UInt128)number), Sender, number)));
        var validDatagram = Write(new GossipMessage.ClaimUpdate(Sender, 9, 0, 1, claims[0]));
        for (var i = 0; i < 20_000; i++)
        {
            var corrupted = validDatagram.ToArray();
            for (var flips = random.Next(1, 5); flips > 0; flips--)
                corrupted[random.Next(corrupted.Length)] = (byte)random.Next(256);
            _ = GossipReader.TryRead(corrupted, out _, out _);
        }
    }

    private static byte[] Write(GossipMessage message)
    {
        var buffer = new byte[GossipWriter.MaxMessageLength];
        return buffer[..GossipWriter.Write(message, buffer)];
    }
}
