using System.Collections.Immutable;
using Clarion.Bgp.Messages;
using Clarion.Bgp.Routes;
using Clarion.Bgp.Update;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Bgp;

/// <summary>
/// Tests that the peer's table converges to the desired routes and that unchanged routes are not sent again.
/// </summary>
public sealed class AdjRibOutTests
{
    private static readonly ImmutableArray<IpFamily> BothFamilies = [IpFamily.IPv4, IpFamily.IPv6];

    private static readonly RouteAttributes BasicAttributes =
        new(IpAddress.ParseOrThrow("10.0.0.1")) { AsPath = [new Asn(65_001)] };

    private readonly byte[] buffer = new byte[MessageHeader.MaxLength];
    private readonly PeerTable peer = new();

    [Fact]
    public void Peer_converges_to_the_desired_routes_after_random_changes()
    {
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var routes = new AdjRibOut(BothFamilies, seed % 2 == 0);
            var table = new PeerTable();
            var hasFourOctetAsn = seed % 2 == 0;
            var desired = new Dictionary<Prefix, RouteAttributes>();
            for (var step = 0; step < 20; step++)
            {
                desired = MutateRoutes(desired, random);
                routes.SetDesired(desired);
                if (random.Next(5) == 0)
                    routes.Refresh(BothFamilies[random.Next(2)], isEnhanced: random.Next(2) == 0);
                for (var i = random.Next(4); i > 0; i--)
                    TrySendNext(routes, table, hasFourOctetAsn);
            }

            while (TrySendNext(routes, table, hasFourOctetAsn))
            {
                // Send all pending messages.
            }

            Assert.Equal(desired.Count, table.Routes.Count);
            Assert.DoesNotContain(desired, route => route.Value != table.Routes.GetValueOrDefault(route.Key));
            Assert.Equal((desired.Count, BothFamilies.Length), (routes.Count, table.CompletedFamilies.Count));
        }
    }

    [Fact]
    public void Ten_thousand_routes_are_packed_into_full_messages()
    {
        var routes = new AdjRibOut(BothFamilies, hasFourOctetAsn: true);
        routes.SetDesired(Enumerable.Range(0, 10_000).ToDictionary(
            i => Prefix.Create(new IpAddress(IpFamily.IPv4, 0x0a000000 + (uint)i), 32), _ => BasicAttributes));
        var lengths = new List<int>();
        while (routes.Write(buffer) is var length and > 0)
            lengths.Add(length);

        // Each prefix takes 5 bytes, and each family ends with an End-of-RIB marker.
        Assert.Equal(13 + 2, lengths.Count);
        Assert.All(lengths[..12], length =>
            Assert.InRange(length, MessageHeader.MaxLength - 4, MessageHeader.MaxLength));
    }

    [Theory]
    [InlineData(900, 1)]
    [InlineData(1_000, 0)]
    [InlineData(1_100, 0)]
    public void Route_is_withdrawn_when_its_attributes_do_not_fit_in_a_message(
        int communityCount, int expectedRouteCount)
    {
        var routes = new AdjRibOut(BothFamilies, hasFourOctetAsn: true);
        var desired =
            new Dictionary<Prefix, RouteAttributes> { [Prefix.Create(BasicAttributes.NextHop, 32)] = BasicAttributes };
        routes.SetDesired(desired);
        TrySendNext(routes, peer, true);
        desired[Prefix.Create(BasicAttributes.NextHop, 32)] =
            BasicAttributes with
            {
                Communities =
                    [.. Enumerable.Range(0, communityCount).Select(item => new StandardCommunity((uint)item))],
            };
        routes.SetDesired(desired);
        while (TrySendNext(routes, peer, true))
        {
            // Send all pending messages.
        }

        Assert.Equal((expectedRouteCount, expectedRouteCount), (routes.Count, peer.Routes.Count));
    }

    [Fact]
    public void Unchanged_routes_are_not_advertised_again()
    {
        var routes = new AdjRibOut([IpFamily.IPv4], hasFourOctetAsn: true);
        var desired =
            new Dictionary<Prefix, RouteAttributes> { [Prefix.Create(BasicAttributes.NextHop, 32)] = BasicAttributes };
        routes.SetDesired(desired);
        Assert.True(
            TrySendNext(routes, peer, true) && TrySendNext(routes, peer, true) && !TrySendNext(routes, peer, true));
        Assert.Equal([IpFamily.IPv4], peer.CompletedFamilies);

        routes.SetDesired(
            desired.ToDictionary(item => item.Key, item => item.Value with { AsPath = [new Asn(65_001)] }));
        Assert.Equal(0, routes.Write(buffer));
    }

    private static Dictionary<Prefix, RouteAttributes> MutateRoutes(
        Dictionary<Prefix, RouteAttributes> previousRoutes, Random random)
    {
        var next = new Dictionary<Prefix, RouteAttributes>(previousRoutes);
        for (var i = 0; i < 300; i++)
        {
            var family = BothFamilies[random.Next(2)];
            var prefix = Prefix.Create(
                new IpAddress(family, (UInt128)random.Next(2_000) << 8), family == IpFamily.IPv4 ? 32 : 128);
            if (random.Next(3) == 0)
                next.Remove(prefix);
            else
                next[prefix] = CreateRandomAttributes(family, random);
        }

        return next;
    }

    private static RouteAttributes CreateRandomAttributes(IpFamily family, Random random) => new(
        IpAddress.ParseOrThrow(family == IpFamily.IPv4 ? "10.0.0.1" : "2001:db8::1"))
    {
        AsPath = [.. Enumerable.Repeat(new Asn(random.Next(2) == 0 ? 65_001 : 4_200_000_001), random.Next(3))],
        Med = random.Next(2) == 0 ? null : 7,
        Communities = random.Next(2) == 0
            ? []
            : [new StandardCommunity(65_000, 0), new StandardCommunity(uint.MaxValue)],
        ExtendedCommunities = random.Next(4) == 0 ? [0x4004_fde9_4700_0000] : [],
        LargeCommunities = random.Next(4) == 0 ? [new LargeCommunity(65_000, 1, uint.MaxValue)] : [],
    };

    private bool TrySendNext(AdjRibOut routes, PeerTable table, bool hasFourOctetAsn)
    {
        var message = buffer.AsSpan(0, routes.Write(buffer));
        if (message.IsEmpty)
            return false;
        Assert.Null(MessageHeader.Read(message, MessageHeader.MaxLength, out var header));
        Assert.Equal(message.Length, header.Length);
        if (header.Type != MessageType.Update)
            return true;
        var update = ReceivedUpdate.Read(Messages.GetBody(message), false, hasFourOctetAsn);
        Assert.Equal(ErrorHandling.None, update.Handling);
        table.Apply(update, hasFourOctetAsn);
        return true;
    }
}
