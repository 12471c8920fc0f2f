using System.Text.RegularExpressions;
using Clarion.Testing.Clusters;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Documents;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Gateways;

/// <summary>Serves an Ingress with TLS on a cluster without the Gateway API CRDs.</summary>
[NeedsLabCluster]
public sealed class IngressTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    private const string Host = "shop.example";
    private const string Manifest = "deploy/manifests/clarion-ingress.yaml";

    private readonly string folder = Directory.CreateTempSubdirectory("clarion-ingress-").FullName;

    protected override async Task PrepareAsync()
    {
        await base.PrepareAsync();
        await RunShell($"kubectl apply -f {Manifest}");
        await RunShell($"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={Host} "
            + $"-addext subjectAltName=DNS:{Host} -keyout {folder}/tls.key -out {folder}/tls.crt");
        await RunShell($"kubectl create secret tls shop -n web --cert={folder}/tls.crt --key={folder}/tls.key");
        await RunShell($"kubectl create ingress shop -n web --class=clarion --rule='{Host}/*=page:80,tls=shop'");
    }

    protected override async Task CleanUpAsync()
    {
        await RunShell("kubectl delete -n web --ignore-not-found ingress/shop secret/shop trafficpolicy/shop");
        await RunShell(
            "kubectl delete -n clarion-gateway daemonset/gateway-proxy --cascade=foreground --ignore-not-found");
        await RunShell($"kubectl delete --ignore-not-found -f {Manifest}");
        ExpectHeldAddresses();
        Directory.Delete(folder, recursive: true);
        await base.CleanUpAsync();
    }

    [Trait("level", "full")]
    [Fact]
    public async Task Ingress_with_TLS_gets_an_IP_redirects_to_HTTPS_and_serves_the_site()
    {
        var crds = await RunShell("kubectl get crd -o name");
        Assert.DoesNotContain("gateways.gateway.networking", crds, StringComparison.Ordinal);
        var address = await WaitForAddress();

        await WaitForOutcome($"308 https://{Host}/", "http", address);
        await WaitForOutcome("200", "https", address);
        Assert.Matches(@"Certificate +ok +Secret web/\S+ valid until", await RunTroubleshootingBlock("ingress/NAME"));
        Assert.Contains("web/page:80", await RunTroubleshootingBlock("HOST --verbose"), StringComparison.Ordinal);

        await Apply(
            """
            apiVersion: clarion-lb.dev/v1alpha1
            kind: TrafficPolicy
            metadata: {name: shop, namespace: web}
            spec:
              targetRefs: [{group: networking.k8s.io, kind: Ingress, name: shop}]
              sourceRanges: {allow: [192.0.2.0/24]}
            """);
        await WaitForOutcome("403", "https", address);
        Assert.Contains("sourceRanges", await RunTroubleshootingBlock("trafficpolicy/NAME"), StringComparison.Ordinal);

        await AssertComponentsRaiseOpenFileLimit();
    }

    [Trait("level", "full")]
    [Fact]
    public async Task Logs_show_and_count_the_requests_of_a_client_with_default_values()
    {
        const int Requests = 30;
        var address = await WaitForAddress();
        await WaitForOutcome("200", "https", address);
        var source = await Client.CreateCommand(
            "curl", "-sS", "-m", "30", "-A", "burst-agent", "-w", "\nsource=%{local_ip}\n", "--cacert",
            $"{folder}/tls.crt", "--connect-to", $"::{address}:", $"https://{Host}/burst?token=secret[1-{Requests}]")
            .RunOrThrowAsync(Cancellation);
        var client = Regex.Escape(Regex.Match(source, @"source=(\S+)").Groups[1].Value);

        await Eventually.WaitUntilAsync(
            $"clarion logs counts {Requests} requests of {client}", TimeSpan.FromSeconds(30),
            _ => RunShell("clarion logs --top client --since 15m --path /burst"),
            table => Regex.IsMatch(table, $@"\b{Requests} +100% .* {client}\n"), Cancellation);
        var lines = await RunShell($"clarion logs {Host} 2>&1");
        Assert.Equal(Requests, Regex.Count(lines, $"{client} +GET /burst  web/page:80  \"burst-agent\""));
        Assert.Matches("reach(es)? back to", lines);
        Assert.DoesNotMatch("secret|are missing|another format|is off", lines);
        var followed = await Eventually.WaitUntilAsync(
            "clarion logs prints within its time limit", TimeSpan.FromSeconds(120),
            _ => RunShell($"timeout 5 clarion logs {Host} -f 2>&1 || true"),
            text => text.Contains("GET /burst", StringComparison.Ordinal), Cancellation);
        Assert.Equal(10, Regex.Count(followed, "GET /burst"));
        Assert.Contains("Following", followed, StringComparison.Ordinal);
    }

    private static (string Soft, string Hard) GetOpenFileLimits(string containerId)
    {
        var fields = File.ReadLines($"/proc/{LabCluster.GetProcessIds(containerId)[0]}/limits")
            .Single(line => line.StartsWith("Max open files", StringComparison.Ordinal))
            .Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return (fields[3], fields[4]);
    }

    /// <summary>Waits until the Ingress has an IP and all proxies are ready, and returns the IP.</summary>
    private async Task<string> WaitForAddress()
    {
        var address = await Eventually.WaitUntilAsync(
            "the Ingress has an address", TimeSpan.FromSeconds(120),
            _ => RunShell("kubectl get ingress -n web shop -o jsonpath='{.status.loadBalancer.ingress[0].ip}'"),
            text => text.Length > 0, Cancellation);
        await RunShell("kubectl rollout status -n clarion-gateway daemonset/gateway-proxy --timeout=90s");
        return address;
    }

    /// <summary>Compares the components of both products with an ordinary pod, which keeps its soft limit.</summary>
    private async Task AssertComponentsRaiseOpenFileLimit()
    {
        var webServer = await RunShell("kubectl get pod -n web -l app=page --sort-by=.metadata.creationTimestamp "
            + "-o 'jsonpath={.items[-1].status.containerStatuses[0].containerID}'");
        var (soft, hard) = GetOpenFileLimits(webServer);
        Assert.Equal("1024", soft);
        Assert.NotEqual(soft, hard);

        await RunShell("kubectl rollout status -n clarion-gateway deploy/gateway-controller --timeout=90s");
        var loadBalancerPods = await Clarion.WaitUntilReadyAsync(Cancellation);
        var gatewayPods = await new Installation(Cluster, "clarion-gateway").GetPodsAsync(Cancellation);
        var pods = loadBalancerPods.Concat(gatewayPods).Where(pod => pod.IsReady).ToList();
        Assert.Equal(
            "controller gateway-controller gateway-proxy speaker",
            string.Join(' ', pods.Select(pod => pod.Component).Distinct().Order(StringComparer.Ordinal)));
        Assert.All(pods, pod => Assert.Equal((hard, hard), GetOpenFileLimits(pod.ContainerId)));
    }

    /// <summary>Runs the block of the troubleshooting page that contains a fragment, for the object web/shop.</summary>
    private Task<string> RunTroubleshootingBlock(string fragment)
    {
        var block = Guide.FindBlock(fragment, "operations/troubleshooting.md")
            .Replace("HOST", Host, StringComparison.Ordinal);
        return RunShell(Guide.CreateScript(block.Replace("NAME", "web/shop", StringComparison.Ordinal), folder));
    }

    /// <param name="expected">The status code, followed by the location if the response is a redirect.</param>
    private Task<string> WaitForOutcome(string expected, string scheme, string address) => Eventually.WaitUntilAsync(
        $"{address} returns {expected} for {scheme}://{Host}", TimeSpan.FromSeconds(60),
        async token => (await Client.CreateCommand(
            "curl", "-sS", "-m", "2", "-o", "/dev/null", "-w", "%{http_code} %{redirect_url}",
            "--cacert", $"{folder}/tls.crt", "--connect-to", $"::{address}:", $"{scheme}://{Host}/")
            .RunAsync(token)).Output,
        outcome => outcome.Trim() == expected, Cancellation);
}
