using Clarion.Neighbors.Announcing;
using Clarion.Neighbors.Arp;
using Clarion.Neighbors.Spreading;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Neighbors.Spreading;

public sealed class ClientSpreadTests
{
    private static readonly NodeName[] Nodes = [new("n1"), new("n2"), new("n3")];
    private static readonly MacAddress Own = new(0x0200_0000_0001);
    private static readonly IpAddress Address = IpAddress.ParseOrThrow("10.0.0.200");
    private static readonly IpAddress OfNode = IpAddress.ParseOrThrow("10.0.0.12");
    private static readonly IpAddress OfClient = IpAddress.ParseOrThrow("10.0.0.100");

    private static readonly SpreadClient[] Clients =
        [.. Enumerable.Range(1, 300).Select(number => new SpreadClient(Address, new((ulong)number)))];

    private readonly ClientSpread spread = new(Nodes[0], Own);
    private readonly byte[] frame = new byte[Announcement.LengthMax];

    [Fact]
    public void A_node_tells_its_share_of_clients_again_after_a_broadcast_and_those_that_it_inherits()
    {
        Share(Nodes);
        Assert.All(Clients, client => Assert.Equal(0, Hear(ArpFrame.WhoHas(client.Mac, OfClient, Address))));
        var ours = Told();
        Assert.InRange(ours.Count, 80, 120);

        Share(Nodes);
        Assert.Empty(Told());
        Hear(ArpFrame.WhoHas(new(0x0200_0000_0002), Address, Address));
        Assert.Equal(ours, Told());

        Share(Nodes[..2]);
        var inherited = Told();
        Assert.NotEmpty(inherited);
        Assert.Subset(ClientShares.Of(Nodes[2], Nodes, [.. Clients]).ToHashSet(), inherited);
    }

    [Fact]
    public void Of_any_dozen_clients_each_has_one_node_and_no_node_more_than_five_in_whatever_order_they_asked() =>
        Assert.All(Clients.Chunk(12), dozen =>
        {
            var shares = Nodes.Select((node, i) => ClientShares.Of(node, Nodes, [.. dozen[i..], .. dozen[..i]]));
            Assert.Equal(dozen, shares.SelectMany(share => share).OrderBy(client => client.Mac.Value));
            Assert.InRange(shares.Max(share => share.Count()), 4, 5);
        });

    [Fact]
    public void A_restarted_node_takes_back_all_clients_that_it_had_after_a_broadcast()
    {
        Share(Nodes);
        foreach (var client in Clients[..4])
            Hear(ArpFrame.WhoHas(client.Mac, OfClient, Address) with { Destination = Own });
        Told();
        Hear(ArpFrame.WhoHas(new(0x0200_0000_0002), Address, Address));
        Assert.Equal(4, Told().Count);
    }

    [Fact]
    public void An_owner_that_looks_for_rivals_hears_nothing()
    {
        Share(Nodes[..1]);
        Hear(ArpFrame.WhoHas(Clients[0].Mac, OfNode, Address));
        Assert.Empty(Told());
    }

    [Fact]
    public void A_client_that_checks_its_entry_is_answered_only_while_the_node_has_a_share()
    {
        var probe = ArpFrame.WhoHas(Clients[0].Mac, OfClient, Address) with { Destination = Own };
        Share(Nodes);
        Assert.Equal(ArpFrame.Length, Hear(probe));
        Share(Nodes[1..]);
        Assert.Equal(0, Hear(probe));
    }

    [Fact]
    public void A_flood_of_clients_is_forgotten()
    {
        Share(Nodes[..1]);
        for (var mac = 1UL; mac <= ClientSpread.ClientsMax + 1; mac++)
            Hear(ArpFrame.WhoHas(new(mac), OfClient, Address));
        Assert.Single(Told());
    }

    private void Share(NodeName[] nodes) => spread.Handle(
        new(new Dictionary<IpAddress, IReadOnlyList<NodeName>> { [Address] = nodes }, new[] { OfNode }.ToHashSet()),
        Instant.Zero);

    private int Hear(ArpFrame arp) => spread.Hear(frame.AsSpan(0, arp.Write(frame)), new byte[128], Instant.Zero);

    private HashSet<SpreadClient> Told()
    {
        var outbox = new Outbox<SpreadClient>();
        while (spread.NextDeadline is { } due)
            spread.OnDeadline(due, outbox);
        return [.. outbox.Items];
    }
}
