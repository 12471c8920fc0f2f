using Clarion.Neighbors.Announcing;
using Clarion.Neighbors.Arp;
using Clarion.Neighbors.Spreading;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Neighbors.Spreading;

public sealed class ClientSpreadTests
{
    private static readonly NodeName[] Nodes = [new("n1"), new("n2"), new("n3")];
    private static readonly MacAddress LocalMac = new(0x0200_0000_0001);
    private static readonly IpAddress Address = IpAddress.ParseOrThrow("10.0.0.200");
    private static readonly IpAddress NodeIp = IpAddress.ParseOrThrow("10.0.0.12");
    private static readonly IpAddress ClientIp = IpAddress.ParseOrThrow("10.0.0.100");

    private static readonly TrackedClient[] Clients =
        [.. Enumerable.Range(1, 300).Select(number => new TrackedClient(Address, new MacAddress((ulong)number)))];

    private readonly ClientSpreader spreader = new(Nodes[0], LocalMac);
    private readonly byte[] frame = new byte[Announcement.MaxLength];

    [Fact]
    public void Node_updates_its_clients_after_a_broadcast_and_when_it_inherits_clients()
    {
        SetNodes(Nodes);
        Assert.All(Clients, client => Assert.Equal(0, Receive(ArpFrame.CreateRequest(client.Mac, ClientIp, Address))));
        var assigned = DrainNotifiedClients();
        Assert.InRange(assigned.Count, 80, 120);

        SetNodes(Nodes);
        Assert.Empty(DrainNotifiedClients());
        Receive(ArpFrame.CreateRequest(new MacAddress(0x0200_0000_0002), Address, Address));
        Assert.Equal(assigned, DrainNotifiedClients());

        SetNodes(Nodes[..2]);
        var inherited = DrainNotifiedClients();
        Assert.NotEmpty(inherited);
        Assert.Subset(ClientAssignment.GetAssignedClients(Nodes[2], Nodes, [.. Clients]).ToHashSet(), inherited);
    }

    [Fact]
    public void Twelve_clients_are_split_with_at_most_five_per_node_in_any_request_order() =>
        Assert.All(Clients.Chunk(12), clients =>
        {
            var shares = Nodes.Select(
                (node, i) => ClientAssignment.GetAssignedClients(node, Nodes, [.. clients[i..], .. clients[..i]]));
            Assert.Equal(clients, shares.SelectMany(share => share).OrderBy(client => client.Mac.Value));
            Assert.InRange(shares.Max(share => share.Count()), 4, 5);
        });

    [Fact]
    public void Restarted_node_regains_its_previous_clients_after_a_broadcast()
    {
        SetNodes(Nodes);
        foreach (var client in Clients[..4])
            Receive(ArpFrame.CreateRequest(client.Mac, ClientIp, Address) with { Destination = LocalMac });
        DrainNotifiedClients();
        Receive(ArpFrame.CreateRequest(new MacAddress(0x0200_0000_0002), Address, Address));
        Assert.Equal(4, DrainNotifiedClients().Count);
    }

    [Fact]
    public void Conflict_probe_from_another_node_gets_no_reply()
    {
        SetNodes(Nodes[..1]);
        Receive(ArpFrame.CreateRequest(Clients[0].Mac, NodeIp, Address));
        Assert.Empty(DrainNotifiedClients());
    }

    [Fact]
    public void Unicast_request_gets_a_reply_only_while_the_node_shares_the_address()
    {
        var probe = ArpFrame.CreateRequest(Clients[0].Mac, ClientIp, Address) with { Destination = LocalMac };
        SetNodes(Nodes);
        Assert.Equal(ArpFrame.Length, Receive(probe));
        SetNodes(Nodes[1..]);
        Assert.Equal(0, Receive(probe));
    }

    [Fact]
    public void Client_table_is_cleared_when_it_overflows()
    {
        SetNodes(Nodes[..1]);
        for (var mac = 1UL; mac <= ClientSpreader.MaxClients + 1; mac++)
            Receive(ArpFrame.CreateRequest(new MacAddress(mac), ClientIp, Address));
        Assert.Single(DrainNotifiedClients());
    }

    private void SetNodes(NodeName[] nodes) => spreader.SetPlan(
        new SpreadPlan(
            new Dictionary<IpAddress, IReadOnlyList<NodeName>> { [Address] = nodes }, new[] { NodeIp }.ToHashSet()),
        Instant.Zero);

    private int Receive(ArpFrame arp) =>
        spreader.OnFrameReceived(frame.AsSpan(0, arp.Write(frame)), new byte[128], Instant.Zero);

    private HashSet<TrackedClient> DrainNotifiedClients()
    {
        var outbox = new Outbox<TrackedClient>();
        while (spreader.NextDeadline is { } deadline)
            spreader.OnDeadline(deadline, outbox);
        return [.. outbox.Items];
    }
}
