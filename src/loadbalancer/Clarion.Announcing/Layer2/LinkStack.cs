using Clarion.Linux.Links;
using Clarion.Neighbors.Interfaces;

namespace Clarion.Announcing.Layer2;

/// <summary>Describes how interfaces are stacked, such as a bridge on a VLAN on a bond of two ports.</summary>
internal sealed class LinkStack(LinkSnapshot snapshot, InterfaceExclusion exclusion)
{
    /// <summary>The kernel's limit for stacked interfaces (<c>MAX_NEST_DEV</c>).</summary>
    private const int MaxDepth = 8;

    private readonly Dictionary<InterfaceIndex, Link> links = snapshot.Links.ToDictionary(link => link.Index);
    private readonly ILookup<InterfaceIndex?, Link> members = snapshot.Links.ToLookup(link => link.Master);

    /// <summary>
    /// Returns whether a bridge, bond or similar device handles the frames of an interface. A VRF only selects the
    /// routing table, so its members send and receive frames themselves.
    /// </summary>
    public bool IsEnslaved(Link link) =>
        link.Master is { } master && links.GetValueOrDefault(master)?.Kind != "vrf";

    /// <summary>
    /// Returns a number that changes whenever the path of an interface, or of any interface below it, changes. A VLAN
    /// on a bond gets no netlink event when the bond fails over.
    /// </summary>
    public int GetPathVersion(Link link) => GetPathVersion(link, MaxDepth);

    private int GetPathVersion(Link link, int depthLeft)
    {
        var version = HashCode.Combine(link.Index, link.PathEpoch);
        if (depthLeft == 0)
            return version;
        if (link.Parent is { } index && links.TryGetValue(index, out var parent))
            version = HashCode.Combine(version, GetPathVersion(parent, depthLeft - 1));
        foreach (var member in members[link.Index].Where(IsUplink))
            version = HashCode.Combine(version, GetPathVersion(member, depthLeft - 1));
        return version;
    }

    /// <summary>Returns false for the bridge ports of containers and virtual machines, which come and go.</summary>
    private bool IsUplink(Link member) => member.Kind != "tun" && !exclusion.Excludes(member.Name);
}
