using System.Text.RegularExpressions;
using Clarion.Testing.Clusters;
using Clarion.Testing.Sources;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Gateways;

/// <summary>
/// Runs the official Gateway API conformance suite with all features that Clarion's GatewayClass declares.
/// </summary>
[NeedsLabCluster]
[Trait("needs", "gateway-api-experimental")]
public sealed partial class ConformanceTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    /// <summary>
    /// An address that is assigned only on request. The suite's other Gateways reach every address of the shared pool,
    /// because the IPs of deleted Gateways are held.
    /// </summary>
    private const string UsableAddress = "10.89.0.199";

    private const string UnusableAddress = "192.0.2.1";

    /// <summary>The path of the generated report. docs/conformance holds a copy of it.</summary>
    private static readonly string ReportPath =
        Path.Combine(LabFolder.Repository, "artifacts", "test", "gateway-api-conformance.yaml");

    private static readonly TimeSpan SuiteTimeout = TimeSpan.FromMinutes(10);

    private readonly string crdsPath = TestTools.GetPath("gateway-api/experimental.yaml");
    private readonly string suitePath = TestTools.GetPath("gateway-api/gateway-conformance");
    private readonly string echoServerPath = TestTools.GetPath("gateway-api/echo-basic");
    private readonly string folder = Directory.CreateTempSubdirectory("clarion-conformance-").FullName;

    protected override async Task PrepareAsync()
    {
        await base.PrepareAsync();
        await Apply(
            $$"""
            apiVersion: metallb.io/v1beta1
            kind: IPAddressPool
            metadata: {name: static, namespace: metallb-system}
            spec: {addresses: [{{UsableAddress}}/32], autoAssign: false}
            """);
        await RunShell($"mkdir {folder}/root && cp '{echoServerPath}' {folder}/root");
        foreach (var version in new[] { "v0.1.0", "v0.2.0" })
        {
            await LabCluster.RunClusterToolAsync(
            [
                "image", $"registry.k8s.io/gateway-api/conformance/echo-basic:{version}",
                "--rootfs", $"{folder}/root", "--entrypoint", "/echo-basic",
            ], Cancellation);
        }

        await RunShell($"kubectl apply --server-side -f '{crdsPath}'");
        await RunShell("kubectl apply -f deploy/manifests/clarion-gateway.yaml");
        await RunShell("kubectl wait --for=condition=Accepted gatewayclass/clarion --timeout=60s");
        // The suite runs on the client host, which reaches the API server at a different address.
        await RunShell($"sed s/172.31.255.2/10.89.0.2/ $KUBECONFIG >{folder}/kubeconfig");
    }

    protected override Task CleanUpAsync()
    {
        // Starting a new cluster is faster than deleting the suite's namespaces and CRDs.
        RequestNewClusterAfterwards();
        Directory.Delete(folder, recursive: true);
        return Task.CompletedTask;
    }

    [Trait("level", "full")]
    [Fact]
    public async Task Conformance_suite_passes_for_all_Gateway_profiles()
    {
        var suite = Client.CreateCommand(
            "env", $"KUBECONFIG={folder}/kubeconfig", suitePath,
            "-test.v", "-test.run=^TestConformance$",
            "--gateway-class=clarion", "--cleanup-base-resources=false",
            "--conformance-profiles=GATEWAY-HTTP,GATEWAY-GRPC,GATEWAY-TLS,GATEWAY-TCP,GATEWAY-UDP",
            $"--usable-address={UsableAddress}", $"--unusable-address={UnusableAddress}",
            $"--report-output={ReportPath}",
            "--organization=clarion-lb", "--project=clarion", "--url=https://clarion-lb.dev",
            $"--version={Installation.Version}", "--contact=https://clarion-lb.dev") with { TimeLimit = SuiteTimeout };
        var result = await suite.RunAsync(Cancellation);
        Assert.Equal([], FailedTest().Matches(result.Output).Select(match => match.Groups[1].Value));
        Assert.True(result.ExitCode == 0, string.Join('\n', result.Output.Split('\n')[^20..]));
        Assert.DoesNotMatch(
            "unsupportedFeatures|Skipped: [1-9]", await File.ReadAllTextAsync(ReportPath, Cancellation));
    }

    [GeneratedRegex(@"^ +--- FAIL: TestConformance/(\S+)", RegexOptions.Multiline)]
    private static partial Regex FailedTest();
}
