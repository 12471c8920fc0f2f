using Clarion.Membership.ControlPlane;
using Clarion.Membership.Wire;
using Clarion.Primitives;

namespace Clarion.Tests.Simulation.ControlPlane;

/// <summary>Tests how the owner's list of connections reaches the agent that would take over.</summary>
public sealed class VipClientListTests
{
    private static readonly VipConnection Kubelet = new(IpAddress.ParseOrThrow("10.0.0.20"), 40_000, 6443);

    private readonly VirtualControlPlane network = new(nodeCount: 2);

    private VipClientTracker OwnerClients => network.Owner.Protocol.Clients;

    private VipProtocol Standby => network.Agents.Single(agent => !agent.HasAddress).Protocol;

    [Fact]
    public void A_client_with_many_connections_does_not_displace_another_client()
    {
        var tenant = IpAddress.ParseOrThrow("2001:db8::66");
        var flood = Enumerable.Range(1, 30_000).Select(port => new VipConnection(tenant, (ushort)port, 6443));

        Deliver(OwnerClients.CreateMessages(flood.Append(Kubelet)));

        var connections = Standby.Clients.ConsumeConnections();
        Assert.Equal(VipClientTracker.MaxConnections, connections.Count);
        Assert.Contains(Kubelet, connections);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Replayed_lists_do_not_replace_the_current_list(bool restartsOwner)
    {
        var recorded = Enumerable.Range(0, 5)
            .SelectMany(_ => OwnerClients.CreateMessages([Kubelet with { ClientPort = 1 }])).ToList();
        Deliver(recorded);
        if (restartsOwner)
            network.Owner.Start();
        network.Run(3);
        Deliver(OwnerClients.CreateMessages([]));
        Deliver(OwnerClients.CreateMessages([Kubelet]));

        Deliver(recorded);

        Assert.Equal([Kubelet], Standby.Clients.ConsumeConnections());
    }

    private void Deliver(List<GossipMessage.ClientList> messages)
    {
        var buffer = new byte[GossipWriter.MaxMessageLength];
        foreach (var message in messages)
        {
            var length = GossipWriter.Write(message, buffer);
            Assert.True(GossipReader.TryRead(buffer.AsSpan(0, length), out var read, out _));
            Assert.True(Standby.TryHandle(read!, network.Now));
        }
    }
}
