using System.Globalization;
using Clarion.Flows.Planning;
using Clarion.Flows.Probing;
using static Clarion.Flows.Rules.Matches;
using static Clarion.Flows.Rules.Statement;

namespace Clarion.Flows.Rules;

/// <summary>Builds the nftables rules that carry path probes between the speaker and the network.</summary>
/// <remarks>
/// The speaker writes a probe to the loopback interface, and these rules forward it exactly like a client's packet. On
/// the carrier, they copy it to the loopback interface, where that node's speaker reads it. Probes and acks therefore
/// need no open port in a node's firewall.
/// </remarks>
public static class ProbeRules
{
    /// <summary>The loopback interface has this index in every network namespace.</summary>
    public static readonly InterfaceIndex Loopback = new(1);

    private const string PathChainPrefix = "path";

    /// <summary>Runs before connection tracking and the firewall, which would see a spoofed packet.</summary>
    private static readonly Hook SendHook = new("filter", HookPoint.Prerouting, -350);

    /// <summary>Runs after the firewall's prerouting chains, which apply to forwarded packets too.</summary>
    private static readonly Hook ReceiveHook = new("filter", HookPoint.Prerouting, 200);

    private static readonly Match HasMagic =
        new(new Key(Field.ProbeMagic), ComparisonOperator.Equal, ProbeMessage.Magic);

    /// <summary>
    /// Recovers the path states of the previous speaker from the names of its chains, so that a restart changes no
    /// rule.
    /// </summary>
    public static Dictionary<IpAddress, PathStatus> ReadPaths(IEnumerable<string> chainNames)
    {
        var paths = new Dictionary<IpAddress, PathStatus>();
        foreach (var parts in chainNames.Select(name => name.Split('-')))
        {
            if (parts is [PathChainPrefix, var target, var stateText, var bytesText]
                && TryParseAddress(target, out var address)
                && Enum.TryParse<PathState>(stateText, out var state)
                && int.TryParse(bytesText, CultureInfo.InvariantCulture, out var bytes))
            {
                paths[address] = new PathStatus(state, bytes);
            }
        }

        return paths;
    }

    /// <summary>Creates the chains that send probes to the given carriers and that receive probes and acks.</summary>
    internal static IEnumerable<Chain> CreateChains(NodeFlowNetwork node, IEnumerable<IpAddress> carriers)
    {
        var targets = new List<SetElement>();
        foreach (var address in carriers)
        {
            var path = node.GetPath(address);
            var name = $"{PathChainPrefix}-{address}-{path.State}-{path.Bytes}".Replace(':', '.');
            targets.Add(new SetElement([address.Value], name));
            yield return new Chain(name, Forwarding.CreateRules(node, address));
        }

        var fromLoopback = new Match(new Key(Field.InputInterface), ComparisonOperator.Equal, (uint)Loopback.Value);
        var recipient = new Key(Field.ProbeRecipient);
        var toCarrier = VerdictMapLookup.Create("paths", recipient, targets);
        yield return new Chain(
            "send-probes", [[fromLoopback, Udp, HasMagic, toCarrier], [fromLoopback, Udp, HasMagic, new Drop()]],
            SendHook);

        var toThisNode = new Match(recipient, ComparisonOperator.Equal, node.Address.Value);
        yield return new Chain(
            "receive-probes", [[Udp, HasMagic, toThisNode, new GotoChain("deliver-probe")]], ReceiveHook);
        yield return new Chain("deliver-probe", CreateDeliveryRules(node.Address.Family));
    }

    private static Statement[][] CreateDeliveryRules(IpFamily family)
    {
        if (family == IpFamily.IPv6)
            return [[new Duplicate(IpAddress.ParseOrThrow("::1"), Loopback), new Drop()]];

        var deliver = new Duplicate(IpAddress.ParseOrThrow("127.0.0.1"), Loopback);
        var isFragmentable =
            new Match(new Key(Field.ProbeKindAndAck), ComparisonOperator.Equal, (uint)ProbeKind.Fragmentable << 8);
        return
        [
            [isFragmentable with { Operator = ComparisonOperator.NotEqual }, deliver, new Drop()],
            // The write changes nothing, but ends the rule on a kernel that rejects it. Such a carrier would set the
            // Don't Fragment flag when it passes a stray datagram on.
            [Fragmentable, new SetFragmentFlags(Clear: Forwarding.ReservedFlag), deliver],
            [new Drop()],
        ];
    }

    /// <summary>Parses an address from a chain name, in which dots replace the colons of an IPv6 address.</summary>
    private static bool TryParseAddress(string text, out IpAddress address) =>
        IpAddress.TryParse(text, out address) || IpAddress.TryParse(text.Replace('.', ':'), out address);
}
