using Clarion.Flows.Linux;
using Clarion.Flows.Planning;
using Clarion.Linux.Calls;
using Clarion.Linux.Links;
using Clarion.Linux.Routes;

namespace Clarion.Speaker.Flows;

/// <summary>Whether this node can have stable flows, and on which interfaces.</summary>
/// <param name="Own">Where the node's own addresses are: packets of other nodes come in there.</param>
internal sealed record NodeCheck(NodeReport Report, IReadOnlyList<InterfaceSubnet> Own)
{
    private const string LooseSetting = "/proc/sys/net/netfilter/nf_conntrack_tcp_loose";

    /// <param name="addresses">The node's InternalIPs.</param>
    public static NodeCheck Run(IReadOnlyList<IpAddress> addresses)
    {
        var own = addresses.Join(AddressTable.Read(), address => address, each => each.Address, (_, each) => each)
            .ToList();
        var families = addresses.DistinctBy(address => address.Family).Count();
        return new(ProblemOf(own, families) ?? new(FlowReason.Stable), own);
    }

    private static NodeReport? ProblemOf(List<InterfaceSubnet> own, int families) => NfTables.Probe() switch
    {
        Errno.EPERM => new(FlowReason.NoNetAdmin),
        not Errno.None and var errno => new(FlowReason.NoNftables, $"{errno}"),
        _ when own.Count == 0 || own.DistinctBy(each => each.Address.Family).Count() < families =>
            new(FlowReason.NoNodeAddress),
        _ when InterfaceIndexes.Find("cilium_host") is not null => new(FlowReason.ForeignDataPlane),
        // The file comes with the module, which the first rule loads.
        _ when File.Exists(LooseSetting) && File.ReadAllText(LooseSetting).Trim() == "0" =>
            new(FlowReason.StrictConntrack),
        _ when own.Select(each => each.Interface).FirstOrDefault(ReversePath.DropsClientsOn) is { } name =>
            new(FlowReason.StrictReversePath, name),
        _ when NfTables.FindDroppingOutputChain() is { } chain => new(FlowReason.ForeignRules, chain),
        _ => null,
    };
}
