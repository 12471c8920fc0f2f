using System.Collections.Immutable;
using Clarion.Membership;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Placement.Ownership;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Unit.Placement;

/// <summary>Runs an <see cref="IpOwnership"/> for each node. The test decides when claims are delivered.</summary>
internal sealed class SpeakerGroupFixture
{
    private readonly SortedDictionary<NodeName, IpOwnership> ownerships = [];
    private readonly List<(NodeName Node, OwnershipChanges Changes)> undeliveredChanges = [];
    private readonly Outbox<ServicePlacement> outbox = new();
    private MembershipState membership;
    private SnapshotDictionary<IpAddress, NodeName> owners = SnapshotDictionary<IpAddress, NodeName>.Empty;

    /// <summary>Creates a speaker for each node.</summary>
    /// <param name="hasGossip">Whether gossip between the speakers works.</param>
    /// <param name="nodes">The names of the nodes.</param>
    /// <param name="rebalance">Whether rebalancing is enabled.</param>
    public SpeakerGroupFixture(bool hasGossip, string[] nodes, bool rebalance = false)
    {
        foreach (var node in nodes)
            ownerships[new NodeName(node)] = new IpOwnership(
                new NodeName(node), MembershipTiming.Fast, TimeSpan.Zero, rebalance);
        Members = ownerships.Keys.ToImmutableSortedDictionary(node => node, _ => MemberStatus.Present);
        membership = new MembershipState(MembershipPhase.Connected, Members, hasGossip) { IsReceivingClaims = true };
        var nodeInputs = nodes.SelectMany(node => new[] { Observed(Node(node)), ReadyPod(node) });
        Handle(0, [Observed(DefaultConfiguration), .. nodeInputs]);
    }

    public ImmutableSortedDictionary<NodeName, MemberStatus> Members { get; private set; }

    /// <summary>Gets the number of times that an address changed its owner.</summary>
    public int MoveCount { get; private set; }

    public IpOwnership this[string node] => ownerships[new NodeName(node)];

    /// <summary>Gets the owner of each address, according to the delivered claims.</summary>
    public SnapshotDictionary<IpAddress, NodeName> Owners => owners;

    /// <summary>Gets the number of addresses that each running node owns.</summary>
    public IEnumerable<int> OwnedAddressCounts =>
        ownerships.Keys.Select(node => owners.Values.Count(owner => owner == node));

    /// <summary>Delivers the inputs to all speakers, and then exchanges their claims.</summary>
    public void Handle(double seconds, params PlacementInput[] inputs)
    {
        foreach (var node in ownerships.Keys)
            Handle(node.Value, seconds, inputs);
        ExchangeClaims(seconds);
    }

    /// <summary>
    /// Delivers the inputs to one speaker. Its claims stay undelivered until <see cref="ExchangeClaims"/> is called.
    /// </summary>
    public void Handle(string node, double seconds, params PlacementInput[] inputs)
    {
        List<PlacementInput> pending = [.. inputs];
        this[node].Observe(membership, owners, pending);
        undeliveredChanges.Add((new NodeName(node), this[node].Update(pending, At(seconds), outbox)));
    }

    /// <summary>Delivers claims until the owners no longer change.</summary>
    public void ExchangeClaims(double seconds)
    {
        while (true)
        {
            var nextOwners = owners;
            foreach (var (node, changes) in undeliveredChanges.OrderBy(entry => entry.Node))
            {
                foreach (var (address, _) in changes.Claimed)
                {
                    if (nextOwners.TryGetValue(address, out var previousOwner) && previousOwner != node)
                        MoveCount++;
                    nextOwners = nextOwners.SetItem(address, node);
                }

                nextOwners = nextOwners.RemoveRange(changes.Released);
            }

            undeliveredChanges.Clear();
            if (ReferenceEquals(nextOwners, owners))
                return;
            owners = nextOwners;
            foreach (var node in ownerships.Keys)
                Handle(node.Value, seconds);
        }
    }

    /// <summary>Removes a node and reports it as dead to the other speakers.</summary>
    public void PowerOff(string node, double seconds)
    {
        ownerships.Remove(new NodeName(node));
        Members = Members.SetItem(new NodeName(node), MemberStatus.Gone);
        membership = membership with { Members = Members, HasDiscoveredSpeakers = true };
        Handle(seconds);
    }

    /// <summary>Updates all speakers once per second, including at the start and end times.</summary>
    public void RunEverySecond(double startSeconds, double endSeconds)
    {
        for (var second = startSeconds; second <= endSeconds; second++)
            Handle(second);
    }
}
