using System.Text;
using Clarion.Membership.Interfaces;
using Clarion.Model.Advertisements;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;
using Clarion.Primitives.Selectors;

namespace Clarion.Placement.Layer2;

/// <summary>
/// Groups the nodes that layer 2 placement cannot tell apart: they match the same selectors, are in the same state and
/// are on the same subnets of the pools. One node stands for its whole class, so the cost of planning a Service depends
/// on the number of classes and not on the number of nodes. An instance is valid for one configuration.
/// </summary>
public sealed class NodeClasses
{
    private readonly List<L2Rule> rules;
    private readonly Func<NodeName, string>? getCustomTrait;
    private readonly List<IpRange> ranges;
    private readonly Dictionary<ClassTraits, NodeClass> classes = [];
    private readonly Dictionary<NodeName, NodeClass> classesByNode = [];

    /// <summary>Classifies all nodes of a snapshot.</summary>
    /// <param name="getCustomTrait">Describes what else the caller must be able to tell nodes apart by.</param>
    public NodeClasses(ClusterState cluster, Func<NodeName, string>? getCustomTrait = null)
    {
        this.getCustomTrait = getCustomTrait;
        rules = [.. cluster.L2Rules.Configured.Union(cluster.L2Rules.Orphans.Values.SelectMany(kept => kept))];
        ranges = [.. cluster.Configuration.Pools.SelectMany(pool => pool.Ranges)];
        Update(cluster, cluster.Nodes.Keys);
    }

    /// <summary>Classifies the nodes that were added, changed or removed, or whose readiness changed.</summary>
    /// <returns>Whether a class appeared or disappeared, which can change the eligibility of any other node.</returns>
    internal bool Update(ClusterState cluster, IEnumerable<NodeName> changedNodes)
    {
        var haveClassesChanged = false;
        foreach (var name in changedNodes)
        {
            if (classesByNode.Remove(name, out var previous))
                previous.Members = previous.Members.Remove(name);
            if (cluster.Nodes.TryGetValue(name, out var node))
            {
                var traits = GetTraits(cluster, node);
                haveClassesChanged |= classes.TryAdd(traits, new NodeClass(traits));
                var current = classes[traits];
                current.Members = current.Members.Add(name);
                classesByNode[name] = current;
            }

            if (previous is { Members.IsEmpty: true })
                haveClassesChanged |= classes.Remove(previous.Traits);
        }

        return haveClassesChanged;
    }

    /// <summary>Returns whether a node differs only in labels and annotations that do not affect placement.</summary>
    internal bool IsChangeIrrelevant(NodeName name, ClusterState before, ClusterState after) =>
        before.Nodes.TryGetValue(name, out var previous) && after.Nodes.TryGetValue(name, out var current)
        && previous == current with { Labels = previous.Labels, Annotations = previous.Annotations }
        && GetTraits(before, previous) == GetTraits(after, current);

    /// <summary>
    /// Computes the eligibility of a group from one node of each class and the nodes that matter individually. The
    /// result equals that for all nodes, except that its lists of nodes are incomplete. See <see cref="Expand"/>.
    /// </summary>
    /// <param name="self">The node of the calling speaker, if any.</param>
    internal GroupEligibility ComputeEligibility(
        ClusterState cluster, ImmutableSortedSet<ServiceName> services, NodeName? self)
    {
        var names = classes.Values.Select(nodeClass => nodeClass.Members.Min).ToHashSet();
        if (self is { } localNode)
            names.Add(localNode);
        foreach (var name in services)
        {
            var service = cluster.Services[name];
            names.UnionWith(service.Addresses.Select(cluster.FindOwner).OfType<NodeName>());
            if (IsLocal(service) && cluster.Endpoints.TryGetValue(name, out var slices))
                names.UnionWith(slices.Values.SelectMany(slice => slice.Nodes));
        }

        var nodes = names.Select(name => cluster.Nodes.GetValueOrDefault(name)).OfType<NodeFacts>();
        var eligibility = GroupEligibility.Compute(cluster, services, [.. nodes]);
        return eligibility.Included.All(included => AreClassesValidFor(cluster, included.Service))
            ? eligibility
            : GroupEligibility.Compute(cluster, services, [.. cluster.Nodes.Values]);
    }

    /// <summary>Replaces each eligible candidate of a group with the members of its class.</summary>
    /// <param name="eligibility">A result of <see cref="ComputeEligibility"/>.</param>
    /// <param name="maxPerClass">
    /// The number of members to take from a larger class. The group's address selects them, so every speaker takes the
    /// same members.
    /// </param>
    internal AddressGroup Expand(ClusterState cluster, GroupEligibility eligibility, int maxPerClass)
    {
        var group = eligibility.Group;
        if (eligibility.Included.Any(entry => IsLocal(entry.Service) || !AreClassesValidFor(cluster, entry.Service)))
            return group;

        var expanded = new HashSet<NodeClass>();
        var nodes = ImmutableArray.CreateBuilder<EligibleNode>();
        foreach (var eligible in group.Eligible)
        {
            var nodeClass = classesByNode[eligible.Node];
            if (!nodeClass.Traits.IsCandidate)
            {
                nodes.Add(eligible);
            }
            else if (expanded.Add(nodeClass))
            {
                foreach (var member in Sample(nodeClass.Members, group.RankAddress, maxPerClass))
                    nodes.Add(eligible with { Node = member });
            }
        }

        return group with { Eligible = nodes.DrainToImmutable() };
    }

    /// <summary>
    /// Returns consecutive members from a position that is given by Fibonacci hashing of an address. If two speakers
    /// disagree about one member, their samples are shifted by at most one position.
    /// </summary>
    private static IEnumerable<NodeName> Sample(ImmutableSortedSet<NodeName> members, IpAddress address, int count)
    {
        if (members.Count <= count)
            return members;
        const uint GoldenRatio = 0x9e3779b9;
        var position = unchecked((uint)address.Value * GoldenRatio);
        var start = (int)((position * (long)members.Count) >> 32);
        return Enumerable.Range(start, count).Select(index => members[index % members.Count]);
    }

    private static bool IsLocal(ServiceFacts service) => service.TrafficPolicy == ExternalTrafficPolicy.Local;

    /// <summary>The classes disregard the subnets outside the pools, and the nodes' own addresses.</summary>
    private bool AreClassesValidFor(ClusterState cluster, ServiceFacts service) => service.Addresses.All(
        address => ranges.Exists(range => range.Contains(address)) && cluster.Configuration.FindHost(address) is null);

    private ClassTraits GetTraits(ClusterState cluster, NodeFacts node)
    {
        var matches = new StringBuilder(getCustomTrait?.Invoke(node.Name));
        foreach (var rule in rules)
        {
            matches.Append(rule.SelectsNode(node.Labels));
            foreach (var preference in rule.Preferences)
                matches.Append(preference.NodeSelector.Matches(node.Labels));
        }

        matches.Append(node.Interfaces?.KubeProxy.ToString()).Append(cluster.StoppedNodes.Contains(node.Name));
        var interfaces = node.Interfaces is { } all ? string.Join(';', all.Items.Select(Describe).Distinct()) : null;
        var state = node with
        {
            Name = default, Labels = LabelSet.Empty, Annotations = LabelSet.Empty, Interfaces = null,
        };
        return new ClassTraits(state, cluster.Candidates.Contains(node.Name), matches.ToString(), interfaces);
    }

    /// <summary>Describes an interface without what is irrelevant and unique to a node, such as its pod CIDR.</summary>
    private string Describe(UsableInterface item)
    {
        var name = rules.Exists(rule => rule.Interfaces.Contains(item.Name)) ? item.Name : "";
        var subnets = item.Subnets.Where(subnet => ranges.Exists(IpRange.FromPrefix(subnet).Overlaps));
        return $"{item with { Name = name, Subnets = [] }} {string.Join(',', subnets)}";
    }

    private sealed record ClassTraits(NodeFacts State, bool IsCandidate, string Matches, string? Interfaces);

    private sealed class NodeClass(ClassTraits traits)
    {
        public ClassTraits Traits => traits;

        public ImmutableSortedSet<NodeName> Members { get; set; } = [];
    }
}
