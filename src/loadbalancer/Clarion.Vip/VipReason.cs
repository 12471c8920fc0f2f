namespace Clarion.Vip;

/// <summary>The problems that an agent of <c>clarion vip</c> reports.</summary>
public enum VipReason
{
    VipAgentNotReady,
    VipNoOwner,
    VipSeveralOwners,
    VipPeerUnhealthy,
    VipKeyFileInvalid,
    VipOptionsDiffer,
    VipApiServerNotReady,
    VipCheckDenied,
    VipCertificateInvalid,
    VipTrafficBlocked,
    VipAddressUnusable,
    VipAddressConflict,
    VipNodeDisconnected,
    VipKernelRequestFailed,
}

/// <summary>The catalog of messages and remedies for <see cref="VipReason"/>.</summary>
public static class VipReasons
{
    public static readonly ReasonCatalog<VipReason> Catalog = new(GetText);

    /// <param name="detail">The specific problem, or null for the catalog's sentence.</param>
    /// <param name="fix">The specific fix, or null for the catalog's remedy.</param>
    public static Diagnostic Describe(this VipReason reason, string? detail = null, string? fix = null) =>
        new(Catalog[reason], detail) { Fix = fix };

    private static (string Sentence, string Remedy) GetText(VipReason reason) => reason switch
    {
        VipReason.VipAgentNotReady => (
            "The agent is still starting, or is not making progress.",
            "Check the agent's log and the load of its node."),
        VipReason.VipNoOwner => (
            "No reachable agent has the VIP.",
            "An agent takes it a few seconds after its API server has started, unless another host uses the address."),
        VipReason.VipSeveralOwners => (
            "Several nodes have the VIP at the same time.",
            "Check the network between them."),
        VipReason.VipPeerUnhealthy => (
            "Another agent has stopped, is unreachable or reports a problem, so the VIP may be unable to fail "
            + "over.",
            "Run clarion vip status on that node. If you have removed the node, run clarion vip forget."),
        VipReason.VipKeyFileInvalid => (
            "The key file is missing or invalid.",
            "Until the file is corrected, the agent keeps its keys but cannot restart."),
        VipReason.VipOptionsDiffer => (
            "The agents have different options or keys.",
            "Use the same options and the same key file on all nodes."),
        VipReason.VipApiServerNotReady => (
            "The API server fails its readiness checks.",
            "Check the logs of the API server and etcd."),
        VipReason.VipCheckDenied => (
            "The agent has no credentials that the API server accepts for /readyz.",
            "Run the agents as a DaemonSet, or set --token-file to a file with a service account token."),
        VipReason.VipCertificateInvalid => (
            "An API server's certificate is outside its validity period, or differs from the other nodes' "
            + "certificates in its issuer, the VIP or a DNS name.",
            "Renew the certificate, or correct the node's clock."),
        VipReason.VipTrafficBlocked => (
            "Requests to the API port fail, or pings or gossip from another node do not arrive.",
            "Check the firewalls, the API server's --bind-address, and that no Service has the VIP in externalIPs."),
        VipReason.VipAddressUnusable => (
            "The node cannot use an address of the VIP.",
            "Set --address to an unused address in the node's subnet."),
        VipReason.VipAddressConflict => (
            "Another host or program uses the VIP.",
            "Remove the address there, or remove it from the Service that uses it."),
        VipReason.VipNodeDisconnected => (
            "The node has no usable interface or no address in the VIP's subnet, or lacks a default route that "
            + "another node has.",
            "Check that the interface is up, has a carrier and is not a container bridge."),
        VipReason.VipKernelRequestFailed => (
            "The kernel has rejected a request of the agent.",
            "Check that the agent can open netlink sockets."),
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "The reason has no catalog entry."),
    };
}
