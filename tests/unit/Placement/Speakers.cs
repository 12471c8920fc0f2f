using System.Collections.Immutable;
using Clarion.Membership;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Placement.Facts;

namespace Clarion.Tests.Unit.Placement;

/// <summary>A planner on each node; what one claims the others hear when a test says so.</summary>
internal sealed class Speakers
{
    private readonly SortedDictionary<NodeName, Planner> planners = [];
    private readonly Outbox<ServicePlacement> outbox = new();
    private ImmutableDictionary<IpAddress, NodeName> owners = ImmutableDictionary<IpAddress, NodeName>.Empty;

    /// <param name="hearEachOther">Whether claims get through.</param>
    /// <param name="nodes">Their names.</param>
    /// <param name="rebalance">Whether they take groups from each other.</param>
    public Speakers(bool hearEachOther, string[] nodes, bool rebalance = false)
    {
        foreach (var node in nodes)
            planners[new(node)] = new(TimeSpan.Zero, new(node), rebalance);
        Members = planners.Keys.ToImmutableSortedDictionary(node => node, _ => MemberStatus.Present);
        var heard = new PlacementInput.MembersHeard(Members) { HearsSpeakers = hearEachOther };
        Tell(0, [Seen(Everything), .. nodes.SelectMany(node => new[] { Seen(Node(node)), ReadyPod(node) }), heard]);
    }

    public ImmutableSortedDictionary<NodeName, MemberStatus> Members { get; private set; }

    /// <summary>How often an address got another owner than before.</summary>
    public int MoveCount { get; private set; }

    public Planner this[string node] => planners[new(node)];

    /// <summary>The owners of all addresses by their own claims.</summary>
    public ImmutableDictionary<IpAddress, NodeName> Owners => owners;

    /// <summary>How many addresses each living node has.</summary>
    public IEnumerable<int> Counts =>
        planners.Keys.Select(node => owners.Values.Count(owner => owner == node));

    /// <summary>All hear the same, then each other's claims.</summary>
    public void Tell(double seconds, params PlacementInput[] inputs)
    {
        foreach (var node in planners.Keys)
            Tell(node.Value, seconds, inputs);
        Exchange(seconds);
    }

    /// <summary>One hears something, and nobody hears what it claims.</summary>
    public void Tell(string node, double seconds, params PlacementInput[] inputs) =>
        this[node].Handle(inputs, At(seconds), outbox);

    /// <summary>Claims go round until nobody claims anything more.</summary>
    public void Exchange(double seconds)
    {
        while (true)
        {
            var next = owners.ToBuilder();
            foreach (var (node, planner) in planners)
            {
                foreach (var address in planner.Unclaimed.Items)
                {
                    if (next.TryGetValue(address, out var last) && last != node)
                        MoveCount++;
                    next[address] = node;
                }

                planner.Unclaimed.Clear();
                next.RemoveRange(planner.Released.Items.ToArray());
                planner.Released.Clear();
            }

            var present = next.ToImmutable();
            if (ReferenceEquals(present, owners))
                return;
            owners = present;
            foreach (var planner in planners.Values)
                planner.Handle([new PlacementInput.OwnersHeard(owners)], At(seconds), outbox);
        }
    }

    /// <summary>A node loses power, and the others notice.</summary>
    public void PowerOff(string node, double seconds)
    {
        planners.Remove(new(node));
        Members = Members.SetItem(new(node), MemberStatus.Gone);
        Tell(seconds, new PlacementInput.MembersHeard(Members) { HearsSpeakers = true });
    }

    /// <summary>Time passes, and every second all do what is due.</summary>
    public void Wait(double from, double to)
    {
        for (var second = from; second <= to; second++)
            Tell(second);
    }
}
