using Clarion.Flows.Planning;
using static Clarion.Flows.Rules.Statement;

namespace Clarion.Flows.Rules;

/// <summary>Builds the nftables rules that pass a packet to another node.</summary>
/// <remarks>
/// The <c>dup</c> statement sets the Don't Fragment flag on every IPv4 copy. The carrier would then drop a datagram
/// that exceeds the pod MTU, although the client allowed fragmentation. The rules therefore tag such a packet with the
/// reserved flag before it is copied, and clear both flags before the copy leaves the node. Some kernels reject writes
/// to these flags and skip the rules. The path probe detects that.
/// </remarks>
internal static class Forwarding
{
    public const string ChainPrefix = "to";

    /// <summary>Bits of the IPv4 header's flags and fragment offset field (RFC 791, section 3.1).</summary>
    public const ushort ReservedFlag = 0x8000, DontFragmentFlag = 0x4000;

    /// <summary>Runs before the firewall's output chains, so that they never see the reserved flag.</summary>
    private static readonly Hook RestoreHook = new("filter", HookPoint.Output, -350);

    /// <summary>Creates the rules that send a copy of a packet to a carrier and drop the original.</summary>
    public static Statement[][] CreateRules(NodeFlowNetwork node, IpAddress carrier)
    {
        var send = node.Tunnels.TryGetValue(carrier, out var tunnel)
            ? new Duplicate(NodeFlowNetwork.GetTunnelNextHop(carrier.Family), tunnel)
            : new Duplicate(carrier);
        return carrier.Family == IpFamily.IPv4
            ? [[Matches.Fragmentable, new SetFragmentFlags(Set: ReservedFlag)], [send, new Drop()]]
            : [[send, new Drop()]];
    }

    /// <summary>Creates the IPv4 chain that makes the copy of a tagged packet fragmentable again.</summary>
    public static Chain CreateRestoreChain()
    {
        var isTagged = new Match(new Key(Field.FragmentFlags), ComparisonOperator.NotEqual, 0, ReservedFlag);
        return new Chain(
            "restore-flags", [[isTagged, new SetFragmentFlags(Clear: ReservedFlag | DontFragmentFlag)]], RestoreHook);
    }
}
