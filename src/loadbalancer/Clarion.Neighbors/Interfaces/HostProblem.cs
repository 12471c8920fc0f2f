namespace Clarion.Neighbors.Interfaces;

/// <summary>
/// A node setting that breaks layer 2 mode. <see cref="HostProblems"/> has the message for each member.
/// </summary>
public enum HostProblem
{
    StrictArpDisabled,
    ReversePathStrict,
    ReversePathWithoutAddress,
    Ipv4ForwardingDisabled,
    Ipv6ForwardingDisabled,
    Ipv6Disabled,
}

/// <summary>The messages for <see cref="HostProblem"/>.</summary>
public static class HostProblems
{
    public static readonly ReasonCatalog<HostProblem> Catalog = new(GetText);

    private static (string Sentence, string Remedy) GetText(HostProblem problem) => problem switch
    {
        HostProblem.StrictArpDisabled => (
            "kube-proxy runs in IPVS mode without strictARP, so every node replies to ARP requests for every load "
            + "balancer IP.",
            "Set ipvs.strictARP to true in ConfigMap kube-system/kube-proxy and restart kube-proxy."),
        HostProblem.ReversePathStrict => (
            "Strict reverse path filtering drops requests from other subnets, because the reply would leave through a "
            + "different interface.",
            "Set the interface's rp_filter to 2."),
        HostProblem.ReversePathWithoutAddress => (
            "Reverse path filtering drops requests on an interface without an IPv4 address, even in loose mode.",
            "Give the interface an IPv4 address and set its rp_filter to 2, or set both its rp_filter and "
            + "net.ipv4.conf.all.rp_filter to 0."),
        HostProblem.Ipv4ForwardingDisabled => (
            "IPv4 forwarding is disabled, so the node drops requests instead of passing them to the Service's pods.",
            "Set net.ipv4.ip_forward and the interface's forwarding setting to 1."),
        HostProblem.Ipv6ForwardingDisabled => (
            "IPv6 forwarding is disabled, so the node drops requests instead of passing them to the Service's pods.",
            "Set net.ipv6.conf.all.forwarding to 1."),
        HostProblem.Ipv6Disabled => (
            "IPv6 is disabled on the interface, so the node drops all requests to an IPv6 address.",
            "Set the interface's disable_ipv6 to 0."),
        _ => throw new ArgumentOutOfRangeException(nameof(problem), problem, "No message is defined for this problem."),
    };
}
