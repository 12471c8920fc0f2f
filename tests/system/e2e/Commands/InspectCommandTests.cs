using System.Text.RegularExpressions;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Commands;

/// <summary>
/// Runs the inspection commands as an operator would, from outside the cluster and in the controller's pod.
/// </summary>
public sealed class InspectCommandTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    [Fact]
    public async Task Commands_report_no_problems_after_installation()
    {
        // A speaker announces an IP before it writes the corresponding status.
        await Eventually.WaitUntilAsync(
            "there is no warning", TimeSpan.FromSeconds(15), _ => RunShell("clarion warnings"),
            output => output.StartsWith("No problems found.", StringComparison.Ordinal), Cancellation);
        Assert.Contains("1 of 1 ready", await RunShell("clarion status"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Explain_command_shows_the_ARP_counters_of_the_announcing_speaker_through_the_pod_proxy()
    {
        var owner = await GetAnnouncer(FirstAddress);
        var output = await RunShell("clarion explain web/page --verbose");
        Assert.Matches($@"{owner.Name} +{FirstAddress} +[1-9][0-9]* +[1-9]", output);
        Assert.Contains("Clarion observed no problems.", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nodes_command_shows_acknowledged_probes_for_every_node()
    {
        // Speakers that have just started need a moment to send ten probes.
        await Eventually.WaitUntilAsync(
            "every node has acknowledged at least ten probes", TimeSpan.FromSeconds(15), _ => RunShell("clarion nodes"),
            table => Cluster.Nodes.All(node => Regex.IsMatch(
                table, $@"\n  {node.Name} +[0-9]{{1,3}} +[1-9][0-9]{{1,}} +[0-9.]+ms +[0-9.]+ms(\n|$)")),
            Cancellation);
    }

    [Fact]
    [RunsAnywhere]
    public async Task Status_command_in_the_controller_pod_reports_the_resources_that_its_account_cannot_read()
    {
        var output = await RunShell("kubectl exec -n metallb-system deploy/controller -- clarion status 2>&1");
        Assert.Contains("1 total, 1 with an address", output, StringComparison.Ordinal);
        Assert.Matches("Ingresses: +not checked", output);
        Assert.Matches("permissions of this pod. It cannot see .*IngressClass, ServiceL2Status", output);
        Assert.DoesNotContain("Cilium", output, StringComparison.Ordinal);
    }
}
