using System.Numerics;
using System.Runtime.InteropServices;
using Clarion.Flows.Rules;
using Clarion.Linux.Netlink;
using static Clarion.Flows.Linux.NftMessages;

namespace Clarion.Flows.Linux;

/// <summary>Reads kube-proxy's rules from the kernel. It requires CAP_NET_ADMIN.</summary>
public static class KubeProxyRules
{
    /// <summary>The iptables chain whose only rule sets the mark, with the target MARK.</summary>
    private const string IptablesMarkChain = "KUBE-MARK-MASQ";

    private const ushort TARGET_NAME = 1, TARGET_INFO = 3;

    private delegate uint MarkReader(ReadOnlySpan<byte> name, ReadOnlySpan<byte> data);

    /// <summary>
    /// Returns the bit of the packet mark that makes kube-proxy masquerade a connection. It is 0x4000 unless kube-proxy
    /// has another <c>masqueradeBit</c>.
    /// </summary>
    /// <returns>The bit, or <c>null</c> if kube-proxy has no rules in nftables, iptables or legacy iptables.</returns>
    public static uint? FindMasqueradeMark(IpFamily family) =>
        FindMark(family, "kube-proxy", "masquerading", ReadTestedBits)
        ?? FindMark(family, "nat", IptablesMarkChain, ReadMarkTarget)
        ?? ToSingleBit(LegacyIptables.FindMarkTarget(family, IptablesMarkChain));

    private static uint? ToSingleBit(uint mark) => BitOperations.IsPow2(mark) ? mark : null;

    /// <summary>Returns the first mark in the expressions of a chain.</summary>
    private static uint? FindMark(IpFamily family, string table, string chain, MarkReader read)
    {
        uint? mark = null;
        var request = NftMessage.GetRule
            .CreateRequest(new RuleTable(family, []) { Name = table }, NetlinkMessage.NLM_F_DUMP)
            .Add(NFTA_RULE_CHAIN, chain);
        // An error means that the chain does not exist, and an interrupted dump still contains complete rules.
        NetlinkClient.Run(NetlinkSocket.NETLINK_NETFILTER, client => client.SendRequest(request, rule =>
        {
            var expressions = rule.FindAttribute(NFTA_RULE_EXPRESSIONS);
            while (NetlinkAttribute.TryRead(ref expressions, out var expression))
            {
                var name = expression.Value.FindAttribute(EXPR_NAME);
                mark ??= ToSingleBit(read(name, expression.Value.FindAttribute(EXPR_DATA)));
            }
        }));
        return mark;
    }

    /// <summary>Reads the operand of <c>mark and BIT</c>.</summary>
    private static uint ReadTestedBits(ReadOnlySpan<byte> name, ReadOnlySpan<byte> data) =>
        name.SequenceEqual("bitwise\0"u8)
            ? ReadMark(data.FindAttribute(BITWISE_MASK).FindAttribute(NFTA_DATA_VALUE))
            : 0;

    /// <summary>Reads the first field of <c>struct xt_mark_tginfo2</c>.</summary>
    private static uint ReadMarkTarget(ReadOnlySpan<byte> name, ReadOnlySpan<byte> data) =>
        name.SequenceEqual("target\0"u8) && data.FindAttribute(TARGET_NAME).SequenceEqual("MARK\0"u8)
            ? ReadMark(data.FindAttribute(TARGET_INFO))
            : 0;

    private static uint ReadMark(ReadOnlySpan<byte> bytes) => MemoryMarshal.TryRead(bytes, out uint mark) ? mark : 0;
}
