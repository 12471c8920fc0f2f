using Clarion.Api.Vocabulary;

namespace Clarion.Health.Layer2;

/// <summary>The reasons for health findings about layer 2 announcements.</summary>
public enum Layer2HealthReason
{
    InterfaceUnusable,
    AddressConflict,
    AddressOnInterface,
    UnexpectedResponder,
    NoNodeOnSubnet,
    OwnerNotOnSubnet,
    SubnetInterfaceDown,
}

/// <summary>The messages for <see cref="Layer2HealthReason"/>.</summary>
public static class Layer2HealthReasons
{
    public static readonly ReasonCatalog<Layer2HealthReason> Catalog = new(Describe);

    /// <summary>Creates a finding with this reason.</summary>
    /// <param name="detail">One sentence that names the object and the offending value.</param>
    internal static HealthFinding ToFinding(
        this Layer2HealthReason reason, DiagnosticEffect effect, CauseRank rank, string detail) =>
        HealthFinding.Create(effect, rank, Catalog[reason], detail);

    private static (string Sentence, string Remedy) Describe(Layer2HealthReason reason) => reason switch
    {
        Layer2HealthReason.InterfaceUnusable => (
            "An L2Advertisement lists an interface that a node cannot use.",
            "Correct the L2Advertisement's spec.interfaces, or bring the interface up on that node."),
        Layer2HealthReason.AddressConflict => (
            "A host outside the cluster uses a Service's address. A new address waits until the host releases it. "
            + "Any other address stays announced, and traffic may reach the host or the Service.",
            $"Change that host's address, or annotate the IPAddressPool with {Annotations.IgnoreConflicts}=true to "
            + "announce the IP anyway."),
        Layer2HealthReason.AddressOnInterface => (
            "A load balancer IP is configured on a node's interface, so that node replies for it even when another "
            + "node announces it.",
            "Delete the address from the interface. If it is a floating IP, list it in the pool as a /32 or /128."),
        Layer2HealthReason.UnexpectedResponder => (
            "Another node in the cluster replies to ARP or NDP requests for an address that it should not "
            + "announce.",
            "On that node, look for a running MetalLB speaker, the address configured on an interface, or "
            + "kube-proxy without strictARP."),
        Layer2HealthReason.NoNodeOnSubnet => (
            "No node has an interface in the subnet of an IP that is announced on layer 2.",
            "Correct the addresses of the IPAddressPool, unless a router has an on-link route for the pool or the "
            + "nodes are attached to its network without an address."),
        Layer2HealthReason.OwnerNotOnSubnet => (
            "The announcing node has no interface in the IP's subnet, and no node that has one is available.",
            "Make a node in that subnet eligible, or list an interface on that network in the L2Advertisement's "
            + "spec.interfaces."),
        Layer2HealthReason.SubnetInterfaceDown => (
            "The announcing node's interface in the IP's subnet is down, and no other node can take over.",
            "Bring the interface up, and check its cable and switch port."),
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "The reason has no catalog entry."),
    };
}
