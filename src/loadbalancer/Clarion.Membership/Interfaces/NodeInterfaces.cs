using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Clarion.Membership.Interfaces;

/// <summary>
/// The interfaces on which a node can announce addresses, and the status of its kube-proxy. Two instances with the same
/// content are equal, regardless of the order in which the interfaces and subnets were listed.
/// </summary>
public sealed class NodeInterfaces : IEquatable<NodeInterfaces>
{
    /// <param name="interfaces">The usable interfaces, in any order.</param>
    /// <param name="kubeProxy">The status of the node's kube-proxy.</param>
    public NodeInterfaces(IEnumerable<UsableInterface> interfaces, KubeProxyStatus kubeProxy = KubeProxyStatus.Unknown)
    {
        KubeProxy = kubeProxy;
        Items = [.. interfaces.Select(Normalize).OrderBy(item => item.Name, StringComparer.Ordinal)];
        var digest = SHA256.HashData(Encoding.UTF8.GetBytes(ToString()));
        Hash = Math.Max(1, BinaryPrimitives.ReadUInt64BigEndian(digest) ^ (ulong)kubeProxy);
    }

    /// <summary>The interfaces, sorted by name.</summary>
    public ImmutableArray<UsableInterface> Items { get; }

    public KubeProxyStatus KubeProxy { get; }

    /// <summary>A hash of the content. It is never 0, because 0 means "unknown" on the wire.</summary>
    public ulong Hash { get; }

    public bool Equals(NodeInterfaces? other) => other is not null && Hash == other.Hash;

    public override bool Equals(object? obj) => Equals(obj as NodeInterfaces);

    public override int GetHashCode() => (int)Hash;

    /// <summary>Returns the canonical text that is hashed, such as <c>eth0 10.0.0.0/24 fd00::/64;eth1</c>.</summary>
    public override string ToString() => string.Join(';', Items.Select(GetText));

    private static string GetText(UsableInterface item)
    {
        var text = string.Join(' ', [item.Name, .. item.Subnets.Select(subnet => subnet.ToString())]);
        return item.IsDisconnected ? $"{text} disconnected" : text;
    }

    /// <summary>
    /// Removes host routes and link-local prefixes, which show nothing about the network behind an interface.
    /// </summary>
    private static UsableInterface Normalize(UsableInterface item)
    {
        var subnets = item.Subnets
            .Where(subnet => subnet.Length < subnet.Network.BitCount && !subnet.Network.IsLinkLocal)
            .Distinct()
            .OrderBy(subnet => subnet.Length)
            .ThenBy(subnet => subnet.Network)
            .Take(UsableInterface.MaxSubnets);
        return item with { Subnets = [.. subnets] };
    }
}

/// <summary>An interface that has a carrier and can be used for announcements.</summary>
/// <param name="Name">The name, as shown by <c>ip link</c>. Linux limits it to 15 bytes.</param>
/// <param name="Subnets">The on-link prefixes. The list is empty for an interface without an address.</param>
/// <param name="IsDisconnected">Whether missing beacons suggest that the interface has lost its network.</param>
public readonly record struct UsableInterface(string Name, ImmutableArray<Prefix> Subnets, bool IsDisconnected = false)
{
    /// <summary>The maximum number of subnets per interface. It makes one interface fit in a gossip message.</summary>
    public const int MaxSubnets = 32;

    /// <summary>Returns whether an address is on-link on this interface. It does not allocate.</summary>
    public bool IsOnLink(IpAddress address)
    {
        foreach (var subnet in Subnets)
        {
            if (subnet.Contains(address))
                return true;
        }

        return false;
    }
}
