using Clarion.Membership.Wire;
using Clarion.Primitives;

namespace Clarion.Tests.Simulation.ControlPlane;

/// <summary>Simulates the control-plane nodes of one link in virtual time.</summary>
internal sealed class VirtualControlPlane
{
    public static readonly IpAddress Vip = IpAddress.ParseOrThrow("10.0.0.100");

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    private VirtualAgent? lastOwner;

    /// <summary>Starts the agents within a second, and runs until their API servers are stable.</summary>
    public VirtualControlPlane(int seed = 1, int nodeCount = 3)
    {
        Random = new Random(seed);
        Agents = [.. Enumerable.Range(1, nodeCount).Select(number => new VirtualAgent(this, number))];
        foreach (var agent in Agents)
        {
            agent.Start();
            Run(Random.NextDouble() / nodeCount);
        }

        Run(12);
    }

    public Random Random { get; }

    public Instant Now { get; private set; } = Instant.Zero + TimeSpan.FromSeconds(1_000);

    public List<VirtualAgent> Agents { get; }

    public HashSet<(VirtualAgent From, VirtualAgent To)> Cuts { get; } = [];

    public List<(VirtualAgent From, GossipMessage Message)> SentHellos { get; } = [];

    public bool HasGateway { get; set; } = true;

    public double LossRate { get; set; }

    public int Moves { get; private set; }

    /// <summary>Whether two kernels have ever had the address at the same time.</summary>
    public bool HadTwoOwners { get; private set; }

    /// <summary>The node that has the address. The test fails unless there is exactly one.</summary>
    public VirtualAgent Owner => Assert.Single(Agents, agent => agent.HasAddress);

    public bool Delivers(VirtualAgent from, VirtualAgent to) =>
        to.IsPoweredOn && to.CanReceive && !Cuts.Contains((from, to)) && Random.NextDouble() >= LossRate;

    /// <summary>Returns whether another node replies to an agent's ARP probe for the VIP.</summary>
    public bool RepliesToProbe(VirtualAgent from) => Agents.Exists(
        other => other != from && other is { HasAddress: true, CanReceive: true }
            && !Cuts.Contains((from, other)) && !Cuts.Contains((other, from)));

    public void Isolate(VirtualAgent agent) =>
        Cuts.UnionWith(Agents.SelectMany(other => new[] { (agent, other), (other, agent) }));

    public void Broadcast(VirtualAgent from, GossipMessage.Hello hello)
    {
        Span<byte> buffer = stackalloc byte[GossipWriter.MaxMessageLength];
        Assert.True(GossipReader.TryRead(buffer[..GossipWriter.Write(hello, buffer)], out var decoded, out _));
        Assert.Equal(hello, decoded);
        SentHellos.Add((from, hello));
        foreach (var agent in Agents.Where(agent => agent != from && Delivers(from, agent)))
            agent.Receive(hello, from.Endpoint);
    }

    public void Run(double seconds)
    {
        for (var end = Now + TimeSpan.FromSeconds(seconds); Now < end; Now += Tick)
        {
            Agents.ForEach(agent => agent.Step());
            var owners = Agents.FindAll(agent => agent.HasAddress);
            HadTwoOwners |= owners.Count > 1;
            if (owners is not [var owner])
                continue;
            if (lastOwner is not null && owner != lastOwner)
                Moves++;
            lastOwner = owner;
        }
    }
}
