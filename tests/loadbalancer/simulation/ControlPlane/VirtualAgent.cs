using Clarion.Membership;
using Clarion.Membership.ControlPlane;
using Clarion.Membership.Paths;
using Clarion.Membership.Wire;
using Clarion.Primitives;

namespace Clarion.Tests.Simulation.ControlPlane;

/// <summary>Simulates a control-plane node: its kernel, its API server and its <c>clarion vip</c> agent.</summary>
internal sealed class VirtualAgent(VirtualControlPlane network, int number)
{
    private readonly Outbox<Transmission> outbox = new();
    private readonly Queue<Action> inbox = new();
    private ApiServerHealthTracker tracker = new();
    private MembershipProtocol membership = null!;
    private VipProtocol? protocol;
    private Instant nextCheckAt;
    private Instant addressExpiresAt;

    public GossipEndpoint Endpoint { get; } = new(IpAddress.ParseOrThrow($"10.0.0.{number}"), 7948);

    public VipProtocol Protocol => protocol!;

    public ReadyzResult ApiServer { get; set; }

    public ApiServerHealth Health { get; private set; }

    public VipNodeFacts Facts { get; set; } = new()
    {
        Certificate = new ApiServerCertificate(IsCurrent: true, [VirtualControlPlane.Vip], IssuerName: 1, IssuerKey: 1),
    };

    public bool IsPoweredOn { get; private set; }

    public bool HasCarrier { get; set; } = true;

    public bool CanReceive { get; set; } = true;

    public bool IsFrozen { get; set; }

    /// <summary>Identifies the key. Agents with different keys reject each other's messages.</summary>
    public int Key { get; set; }

    public bool IsRunning => protocol is not null && !IsFrozen;

    public bool HasAddress => network.Now < addressExpiresAt;

    public void Start()
    {
        var seed = (ulong)network.Random.NextInt64();
        protocol = new VipProtocol(Endpoint, VirtualControlPlane.Vip, seed, HasAddress, "--address 10.0.0.100")
        {
            Checks = "--ignore-conflicts=false",
        };
        membership = new MembershipProtocol(VipProtocol.GetNodeName(Endpoint.Address), MembershipTiming.Fast, seed, 0);
        tracker = new ApiServerHealthTracker();
        nextCheckAt = network.Now;
        inbox.Clear();
        IsPoweredOn = true;
        IsFrozen = false;
    }

    public void Kill() => protocol = null;

    public void Terminate(string? failure = null)
    {
        protocol!.Leave(failure);
        Apply(protocol);
        Kill();
    }

    public void PowerOff()
    {
        Kill();
        IsPoweredOn = false;
        addressExpiresAt = Instant.Zero;
    }

    public void Receive(GossipMessage message, GossipEndpoint from) => inbox.Enqueue(() =>
    {
        if (network.Agents.Find(agent => agent.Endpoint == from)?.Key != Key)
            membership.OnDatagramRejected(from.Address, GossipReachability.WrongKey, network.Now);
        else if (!protocol!.TryHandle(message, network.Now))
            membership.Handle(new MembershipInput.MessageReceived(message, from), network.Now, outbox);
    });

    public void Step()
    {
        if (protocol is null || IsFrozen)
            return;
        var now = network.Now;
        if (!CanReceive)
            inbox.Clear();
        while (inbox.TryDequeue(out var deliver))
            deliver();
        if (now >= nextCheckAt)
        {
            Health = tracker.Record(ApiServer, now);
            nextCheckAt = now + TimeSpan.FromMilliseconds(250);
        }

        membership.OnDeadline(now, outbox);
        protocol.Facts = Facts;
        protocol.Update(Health, HasCarrier, membership.State, now);
        if (protocol.ConsumeMemberChange() is { } change)
            membership.Handle(change, now, outbox);
        Apply(protocol);
        foreach (var transmission in outbox.Items)
            Send(transmission);
        outbox.Clear();
    }

    private void Apply(VipProtocol current)
    {
        // The kernel can remove an address a second late.
        var lifetime = current.AddressLifetime + TimeSpan.FromSeconds(1);
        var status = current.Ownership.Status;
        var isWaiting = !status.IsInService && !HasAddress && network.RepliesToProbe(this);
        addressExpiresAt = status.IsOwner && !isWaiting ? network.Now + lifetime : Instant.Zero;
        if (HasAddress)
            current.Ownership.PutInService();
        foreach (var hello in current.Hellos.Items)
            network.Broadcast(this, hello);
        current.Hellos.Clear();
    }

    private void Send(Transmission transmission)
    {
        if (transmission.Kind == TransmissionKind.GatewayProbe && network.HasGateway)
            inbox.Enqueue(() => membership.Handle(new MembershipInput.GatewayReplied("eth0"), network.Now, outbox));
        var peer = network.Agents.Find(agent => agent.Endpoint == transmission.Destination);
        if (peer is null || !network.Delivers(this, peer))
            return;
        if (transmission.Kind == TransmissionKind.Message)
        {
            peer.Receive(transmission.Message, Endpoint);
        }
        else if (network.Delivers(peer, this))
        {
            var reply = new EchoReply(peer.Endpoint.Address, transmission.Sequence, TimeSpan.Zero);
            inbox.Enqueue(() => membership.Handle(reply, network.Now, outbox));
        }
    }
}
