namespace Clarion.Vip;

/// <summary>The problems that an agent of <c>clarion vip</c> reports.</summary>
public enum VipReason
{
    VipAgentNotReady,
    VipNoOwner,
    VipSeveralOwners,
    VipNoStandby,
    VipPeerUnavailable,
    VipPeerUnhealthy,
    VipKeyMismatch,
    VipKeyFileInvalid,
    VipOptionsDiffer,
    VipPeerTrafficBlocked,
    VipApiServerNotReady,
    VipCheckDenied,
    VipCertificateDates,
    VipCertificateName,
    VipCertificateIssuer,
    VipPortUnreachable,
    VipNoDefaultRoute,
    VipSubnetMissing,
    VipAddressUnusable,
    VipAddressConflict,
    VipLinkDown,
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
        VipReason.VipNoStandby => (
            "Only one agent is left, so the VIP cannot fail over.",
            "Start the other agents, or run clarion vip forget for each node that you have removed."),
        VipReason.VipPeerUnavailable => (
            "Another agent has failed, is silent or is unreachable.",
            "Check the node and its agent's log. If you have removed the node, run clarion vip forget."),
        VipReason.VipPeerUnhealthy => (
            "Another node is not Ready, or its agent reports a problem.",
            "Run clarion vip status on that node."),
        VipReason.VipKeyMismatch => (
            "Another agent encrypts with an unknown key.",
            "Give all agents the same key file."),
        VipReason.VipKeyFileInvalid => (
            "The key file is missing or invalid.",
            "Until the file is corrected, the agent keeps its keys but cannot restart."),
        VipReason.VipOptionsDiffer => (
            "The agents have different options.",
            "Use the same options on all nodes."),
        VipReason.VipPeerTrafficBlocked => (
            "Pings or gossip from another node do not arrive.",
            "Allow ICMP echo and the gossip port between the nodes."),
        VipReason.VipApiServerNotReady => (
            "The API server fails its readiness checks.",
            "Check the logs of the API server and etcd."),
        VipReason.VipCheckDenied => (
            "The agent has no credentials that the API server accepts for /readyz.",
            "Set --client-certificate and --client-key to the kubelet's files."),
        VipReason.VipCertificateDates => (
            "The API server's certificate has expired or is not valid yet.",
            "Renew the certificate, or correct the node's clock."),
        VipReason.VipCertificateName => (
            "An API server's certificate does not name the VIP, although another node's does.",
            "Add the address to apiServer.certSANs (kubeadm) or tls-san (k3s, RKE2), and reissue the certificate."),
        VipReason.VipCertificateIssuer => (
            "The API servers' certificates have different issuers, so clients may reject some of them.",
            "Issue all certificates from the same CA, or complete the rotation of the CA."),
        VipReason.VipPortUnreachable => (
            "Requests to the API port fail.",
            "Check the firewalls, the API server's --bind-address, and that no Service has the VIP in externalIPs."),
        VipReason.VipNoDefaultRoute => (
            "The owner lacks a default route that another node has.",
            "Restore the route, or restart the agent on that node to move the VIP."),
        VipReason.VipSubnetMissing => (
            "The node has no address in the subnet of the VIP, so the agent waits for one.",
            "Restore the node's address, or set --address to an address in the node's subnet."),
        VipReason.VipAddressUnusable => (
            "The node cannot use an address of the VIP.",
            "Set --address to an unused address in the node's subnet."),
        VipReason.VipAddressConflict => (
            "Another host or program uses the VIP.",
            "Remove the address there, or remove it from the Service that uses it."),
        VipReason.VipLinkDown => (
            "The agent cannot announce on its interface, so the node counts as Down.",
            "Check that the interface is up, has a carrier and is not a container bridge."),
        VipReason.VipKernelRequestFailed => (
            "The kernel has rejected a request of the agent.",
            "Check that the agent can open netlink sockets."),
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "The reason has no catalog entry."),
    };
}
