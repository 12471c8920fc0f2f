using System.Text.RegularExpressions;
using Clarion.Testing.Clusters;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Documents;

/// <summary>The commands of the documents that have no test of their own.</summary>
public sealed partial class GuideTests(ClusterFixture fixture) : InstalledTest(fixture)
{
    /// <summary>The API server judges a change and does not make it: the next test needs the cluster too.</summary>
    private const string DryRun = """
        kubectl() {
            case $1 in apply | patch | delete) set -- "$@" --dry-run=server ;; esac
            command kubectl "$@"
        }
        """;

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("clarion-guides-");

    [Fact]
    [RunsAnywhere]
    public async Task Services_get_the_addresses_that_the_page_about_allocation_promises()
    {
        foreach (var (language, text) in Guide.BlocksOf("allocation.md"))
            await (language == "yaml" ? Apply(text) : Run(text));

        await HasAddresses("blog", "192.0.2.10");
        await HasAddresses("shop", "192.0.2.15");
        await HasAddresses("dns-tcp", "192.0.2.19");
        await HasAddresses("dns-udp", "192.0.2.19");
        await HasAddresses("till", "198.51.100.1");
    }

    [Fact]
    public async Task Every_command_of_the_other_guides_works_once_its_placeholders_are_filled_in()
    {
        var announcer = await AnnouncerOf(FirstAddress);
        var values = new Dictionary<string, string>
        {
            ["NAMESPACE/SERVICE"] = "web/page",
            ["explain web"] = "explain page",
            ["NODE"] = Cluster.Nodes.First(node => node != announcer).Name,
            ["TEAM"] = "web",
            ["-n monitoring"] = "-n web",
            ["fault.tar.gz"] = $"{folder}/fault.tar.gz",
        };
        foreach (var document in new[] { "layer2.md", "bgp.md", "troubleshooting.md", "security.md", "metrics.md" })
        {
            // That about a Gateway runs where there is one, in TwoCompaniesTests.
            var blocks = Guide.BlocksOf(document).Select(block => Remark().Replace(block.Text, "")).Distinct()
                .Where(text => text.Split(' ') is ["kubectl" or "helm" or "clarion", not "gateway", ..]).ToList();
            Assert.NotEmpty(blocks);
            foreach (var block in blocks)
                await Run($"{DryRun}\n{Regex.Replace(block, string.Join('|', values.Keys), it => values[it.Value])}");
        }

        foreach (var words in new[] { "frr-k8s-daemon", "serviceaccount/clarion-viewer" })
            await Run($"{DryRun}\n{Guide.BlockWith(words, "migrate.md")}");
    }

    /// <summary>What kube-vip does for the API server (docs/compare.md): its leader's interface gets one.</summary>
    [Fact]
    public async Task An_address_that_another_program_moves_between_nodes_is_left_alone()
    {
        const string Address = "10.89.0.5";
        var announcer = await AnnouncerOf(FirstAddress);
        foreach (var leader in new[] { announcer, Cluster.Nodes.First(node => node != announcer) })
        {
            await leader.Command("ip", "address", "add", Address, "dev", leader.Interface)
                .RunOrThrowAsync(Cancellation);
            try
            {
                Assert.Equal([leader, announcer], await Task.WhenAll(AnnouncerOf(Address), AnnouncerOf(FirstAddress)));
                await SeesPage(Client, FirstAddress);
            }
            finally
            {
                await leader.Command("ip", "address", "del", $"{Address}/32", "dev", leader.Interface)
                    .RunAsync(Cancellation);
            }
        }
    }

    protected override async Task CleanUpAsync()
    {
        await base.CleanUpAsync();
        await Type("kubectl delete --ignore-not-found -n metallb-system ipaddresspool/public ipaddresspool/payments");
        if (!OwnCluster.IsUnwired)
        {
            await Type("kubectl delete --ignore-not-found -n web quota/load-balancers configmap/clarion-dashboard");
            await Type("kubectl label nodes --all node.kubernetes.io/exclude-from-external-load-balancers-");
        }

        folder.Delete(recursive: true);
    }

    /// <summary>A finding about the cluster ends clarion with 1 too; a mistake is told on standard error.</summary>
    private Task<string> Run(string block) => Type($$"""
        set -e
        clarion() { command clarion "$@" 2>{{folder}}/error || { [ $? = 1 ] && ! grep . {{folder}}/error; }; }
        {{block}}
        """);

    /// <summary>What stands beside a command to explain it.</summary>
    [GeneratedRegex(@"(?<=\S)   +.*")]
    private static partial Regex Remark();
}
