using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Commands;

/// <summary>Runs <c>clarion check</c> through the real API server's pod proxy and the real kube-proxy.</summary>
public sealed class CheckCommandTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    [Fact]
    public async Task Check_verifies_both_families_from_another_node_and_finds_a_closed_port()
    {
        // The machine that runs the tests has no route to the load balancer IPs.
        var output = await Eventually.WaitUntilAsync(
            "the check passes", TimeSpan.FromSeconds(60), _ => RunShell("clarion check --no-connect --verbose"),
            _ => true, Cancellation);
        Assert.Matches($@"{FirstAddress}\)\n.*\n +2 ARP/NDP +passed .*\n +3 Layer 2 +passed", output);
        Assert.Matches($@"{FirstAddressV6}\)\n.*\n +2 ARP/NDP +passed .*\n +3 Layer 2 +passed", output);

        await CreateService("closed");
        const string Patch = """[{"op": "add", "path": "/spec/ports/0/targetPort", "value": 1}]""";
        await RunShell($"kubectl patch -n web svc closed --type=json -p '{Patch}'");

        await Eventually.WaitUntilAsync(
            "the check reports the RST", TimeSpan.FromSeconds(60),
            _ => RunShell("clarion check web/closed --no-connect --verbose; echo \"exit code $?\""),
            text => text.Contains("refused with a RST", StringComparison.Ordinal)
                && !text.Contains("Announced", StringComparison.Ordinal)
                && text.Contains("exit code 1", StringComparison.Ordinal),
            Cancellation);
    }
}
