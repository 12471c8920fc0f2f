using Clarion.Flows.Planning;
using Clarion.Flows.Rules;
using static Clarion.Flows.Rules.Matches;
using static Clarion.Flows.Rules.Statement;

namespace Clarion.Flows.Detours;

/// <summary>
/// Builds the nftables table for a <see cref="DetourPlan"/>. Its rules do what kube-proxy does with the first packet of
/// a connection: they mark it for masquerading and translate it (DNAT) to an endpoint. The kernel then skips
/// kube-proxy's DNAT chains, and a packet that no rule translates reaches them as usual.
/// </summary>
public static class DetourRules
{
    /// <summary>How long the rules match without renewal, for example after their speaker was killed.</summary>
    public static readonly TimeSpan LeaseDuration = TimeSpan.FromSeconds(8);

    public static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(2);

    /// <summary>Runs just before kube-proxy's DNAT (priority -100).</summary>
    private const int Priority = -101;

    private const int EndpointSeed = 3;

    /// <summary>Returns the table that removes the rules of one IP family.</summary>
    /// <param name="speakerNamespace">Separates the tables of several installations on a node.</param>
    public static RuleTable CreateEmptyTable(string speakerNamespace, IpFamily family) =>
        new(family, []) { Name = $"clarion-detour-{speakerNamespace}" };

    /// <summary>Adds the chains to an empty table. It stays empty if no port of its family needs a detour.</summary>
    /// <param name="masqueradeMark">The bit of the packet mark that makes kube-proxy masquerade a connection.</param>
    /// <param name="lease">Any number. A different value renames the leased set, which renews the lease.</param>
    public static RuleTable AddChains(RuleTable table, IEnumerable<DetourPort> ports, uint masqueradeMark, long lease)
    {
        var family = table.Family;
        var chains = new List<Chain>();
        var targets = new List<SetElement>();
        foreach (var port in ports.Where(port => port.Address.Family == family))
        {
            var name = $"{port.Address}-{port.Protocol}-{port.Port}".Replace(':', '.');
            chains.Add(new Chain($"pods-{name}", CreateEndpointRules(port, masqueradeMark)));
            if (port.SourceRanges is { } ranges)
                chains.Add(new Chain($"sources-{name}", CreateSourceRules(ranges, family, chains[^1].Name)));
            targets.Add(new SetElement([port.Address.Value, (uint)port.Protocol, port.Port], chains[^1].Name));
        }

        if (targets.Count == 0)
            return table;

        var protocol = new Key(Field.Protocol);
        SetElement[] protocols = [new([(uint)IpProtocol.Tcp]), new([(uint)IpProtocol.Udp])];
        var leasedProtocols = new NamedSet($"lease-{lease}", protocol, protocols) { Timeout = LeaseDuration };
        Statement[] dispatch =
            [new InSet(leasedProtocols, protocol), VerdictMapLookup.Create("ports", PortKey, targets)];
        return table with
        {
            Chains =
            [
                new Chain("prerouting", [dispatch], new Hook("nat", HookPoint.Prerouting, Priority)),
                new Chain("output", [dispatch], new Hook("nat", HookPoint.Output, Priority)),
                .. chains,
            ],
        };
    }

    /// <summary>Creates a table with every kind of statement, to check that a kernel supports them.</summary>
    public static RuleTable CreateSampleTable(IpFamily family)
    {
        var address = new IpAddress(family, 1);
        var port = new DetourPort(address, IpProtocol.Tcp, 1, [new DetourEndpoint(null, address, 1)]);
        return AddChains(new RuleTable(family, []) { Name = "clarion-check" }, [port], masqueradeMark: 1, lease: 0);
    }

    private static List<Statement[]> CreateEndpointRules(DetourPort port, uint masqueradeMark)
    {
        var hash = new Key(Field.Source, Field.SourcePort) { Modulus = port.Endpoints.Count, Seed = EndpointSeed };
        return
        [
            .. port.Endpoints.Select((endpoint, index) => (Statement[])
            [
                MatchProtocol(port.Protocol), new Match(hash, ComparisonOperator.Equal, (uint)index),
                new SetMark(masqueradeMark), new Dnat(endpoint.Address, endpoint.Port),
            ]),
        ];
    }
}
