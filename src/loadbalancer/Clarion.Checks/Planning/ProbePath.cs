using Clarion.Checks.Probes;

namespace Clarion.Checks.Planning;

/// <summary>The node and interface from which a probe is sent.</summary>
public sealed record ProbeOrigin(CheckNode Node, CheckInterface Interface)
{
    /// <summary>
    /// Returns the source address for SYNs to a target, or null if the node has no address of the target's family that
    /// the source ranges allow. Addresses of the interface come first, followed by the node IPs.
    /// </summary>
    public IpAddress? FindSource(CheckTarget target)
    {
        var interfaceAddresses = Interface.Addresses.OrderByDescending(local => local.HasNeighbor(target.Address))
            .Select(local => local.Address);
        // A cloud provider's ExternalIP is in the Node's status, but not on any interface.
        var nodeAddresses = Node.NodeAddresses.Where(address => Node.Interfaces.Any(link => link.Has(address)));
        return interfaceAddresses.Concat(nodeAddresses)
            .Where(address => address.Family == target.Address.Family && !address.IsLinkLocal)
            .Where(target.AllowsSource)
            .Select(address => (IpAddress?)address)
            .FirstOrDefault();
    }

    /// <summary>Formats the origin for messages, such as <c>n2 (eth0)</c>.</summary>
    public override string ToString() => $"{Node.Name} ({Interface.Name})";
}

/// <summary>A way to send SYNs to an announcing node or a router.</summary>
/// <param name="NextHopName">The next hop in messages, such as <c>node n1</c> or <c>router 192.0.2.1</c>.</param>
public sealed record ProbePath(ProbeOrigin Origin, NextHop NextHop, string NextHopName)
{
    /// <summary>The path in messages, such as <c>from n2 (eth0) to node n1</c>.</summary>
    public string Description =>
        $"from {Origin} {(NextHop is NextHop.AnnouncingNode ? "to" : "through")} {NextHopName}";

    /// <summary>Creates the request for the origin's speaker, or returns null if no source address is usable.</summary>
    public TcpProbeRequest? CreateRequest(CheckTarget target) => Origin.FindSource(target) is { } source
        ? new TcpProbeRequest(
            target.Address, Origin.Interface.Name, source, NextHop, target.TcpPorts, target.SynsPerPort)
        : null;
}
