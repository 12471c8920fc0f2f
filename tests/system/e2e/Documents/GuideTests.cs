using System.Text.RegularExpressions;
using Clarion.Testing.Clusters;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Documents;

/// <summary>Runs the commands of the documentation pages that have no dedicated test.</summary>
public sealed partial class GuideTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    /// <summary>
    /// Turns changes into server-side dry runs, so that the API server validates them but the cluster stays usable for
    /// the next test.
    /// </summary>
    private const string DryRunPrelude = """
        kubectl() {
            case $1 in annotate | apply | patch | delete) set -- "$@" --dry-run=server ;; esac
            # In a pod, clarion check lacks permissions and is inconclusive.
            command kubectl "$@" || [[ "$? $*" == '4 exec '*'clarion check'* ]]
        }
        """;

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("clarion-guides-");

    [Fact]
    [RunsAnywhere]
    public async Task Services_get_the_IPs_that_the_allocation_guides_document()
    {
        var blocks = Guide.ReadBlocks("guides/address-pools.md").Where(block => block.Language is "yaml" or "sh");
        foreach (var (language, text) in blocks)
        {
            await (language == "yaml" ? Apply(text) : RunBlock(text));
            // If the controller saw the next Service before the new pool, it would assign an IP from the shared pool.
            if (text.Contains("kind: IPAddressPool", StringComparison.Ordinal))
                await RunShell("kubectl wait -n metallb-system ipaddresspool --all --for=condition=Valid");
        }

        await WaitForAddresses("blog", "192.0.2.10");
        await WaitForAddresses("shop", "192.0.2.15");
        await WaitForAddresses("dns-tcp", "192.0.2.19");
        await WaitForAddresses("dns-udp", "192.0.2.19");
        await WaitForAddresses("checkout", "198.51.100.1");
    }

    [Fact]
    public async Task Commands_of_the_remaining_guides_succeed_with_their_placeholders_filled_in()
    {
        var announcer = await GetAnnouncer(FirstAddress);
        var placeholders = new Dictionary<string, string>
        {
            ["NAMESPACE/SERVICE"] = "web/page",
            ["explain web"] = "explain page",
            ["NODE"] = Cluster.Nodes.First(node => node != announcer).Name,
            ["POOL"] = "lan",
            ["TEAM"] = "web",
            ["-n monitoring"] = "-n web",
            ["fault.tar.gz"] = $"{folder}/fault.tar.gz",
        };
        string[] documents =
        [
            "guides/node-maintenance.md", "guides/bgp.md",
            "operations/troubleshooting.md", "operations/security.md", "operations/monitoring.md",
        ];
        foreach (var document in documents)
        {
            // Gateway commands are excluded because they need a Gateway. GatewayGuideTests runs them. Likewise,
            // IngressTests runs the commands for Ingresses, TrafficPolicies and logs.
            var blocks = Guide.ReadBlocks(document)
                .Select(block => TrailingExplanation().Replace(block.Text, ""))
                .Distinct()
                .Where(text => text.Split(' ') is ["kubectl" or "helm" or "clarion", _, ..])
                .Where(text => !ProxyCommand().IsMatch(text))
                .ToList();
            Assert.NotEmpty(blocks);
            foreach (var block in blocks)
            {
                var pattern = string.Join('|', placeholders.Keys);
                var script = Regex.Replace(block, pattern, match => placeholders[match.Value]);
                await RunBlock($"{DryRunPrelude}\n{script}");
            }
        }

        foreach (var fragment in new[] { "frr-k8s-daemon", "serviceaccount/clarion-viewer" })
            await RunBlock($"{DryRunPrelude}\n{Guide.FindBlock(fragment, "guides/migrate-from-metallb.md")}");
    }

    /// <summary>Simulates kube-vip, which adds the control plane's virtual IP to its leader's interface.</summary>
    [Fact]
    public async Task Clarion_ignores_an_IP_that_another_program_moves_between_nodes()
    {
        const string Address = "10.89.0.5";
        var announcer = await GetAnnouncer(FirstAddress);
        foreach (var leader in new[] { announcer, Cluster.Nodes.First(node => node != announcer) })
        {
            await leader.CreateCommand("ip", "address", "add", Address, "dev", leader.Interface)
                .RunOrThrowAsync(Cancellation);
            try
            {
                Assert.Equal(
                    [leader, announcer], await Task.WhenAll(GetAnnouncer(Address), GetAnnouncer(FirstAddress)));
                await WaitForResponse(Client, FirstAddress);
            }
            finally
            {
                await leader.CreateCommand("ip", "address", "del", $"{Address}/32", "dev", leader.Interface)
                    .RunAsync(Cancellation);
            }
        }
    }

    protected override async Task CleanUpAsync()
    {
        await base.CleanUpAsync();
        await RunShell("kubectl delete --ignore-not-found -n metallb-system ipaddresspool public floating payments");
        if (!ExternalCluster.IsOffTestNetwork)
        {
            await RunShell("kubectl delete --ignore-not-found -n web quota/load-balancers configmap/clarion-dashboard");
            await RunShell("kubectl label nodes --all node.kubernetes.io/exclude-from-external-load-balancers-");
        }

        folder.Delete(recursive: true);
    }

    private Task<string> RunBlock(string block) => RunShell(Guide.CreateScript(block, folder.FullName));

    /// <summary>Matches a command that needs a site, an Ingress or a TrafficPolicy.</summary>
    [GeneratedRegex("clarion (gateway|logs) | HOST| (ingress|trafficpolicy)/NAME")]
    private static partial Regex ProxyCommand();

    /// <summary>Matches the explanation that follows a command on the same line.</summary>
    [GeneratedRegex(@"(?<=\S)   +.*")]
    private static partial Regex TrailingExplanation();
}
