using Clarion.Testing.Clusters;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Documents;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Sites;

/// <summary>Follows the tutorial "Your application with HTTPS and a login" with Chromium.</summary>
[NeedsLabCluster]
[SecondCluster]
public sealed class LoginTutorialTests(ClusterFixture fixture) : ClusterTest(fixture)
{
    private const string Page = "getting-started/https.md";
    private const string SiteAddress = "10.89.0.250";
    private const string ProviderAddress = "10.89.0.2:8080";

    /// <summary>The start of the page of the image that stands in for nginx. It repeats the request line.</summary>
    private const string ApplicationPage = "Hostname: app-";

    /// <summary>The host that both the pods and the client can reach.</summary>
    private static readonly LabHost ControlPlane = new("cp");

    private readonly string folder = Directory.CreateTempSubdirectory("clarion-login-").FullName;

    private string OnClient => Visitor.CreatePrefix(Client, folder);

    [Fact]
    public async Task Browser_reaches_the_application_with_a_password_then_with_single_sign_on_and_through_a_tunnel()
    {
        await RunShell(Guide.CreateUpgradeScript("defaultCertificate:", Page, folder));
        await File.WriteAllTextAsync($"{folder}/hosts", $"{SiteAddress} app.example.com\n", Cancellation);
        await RequestCertificateAsync();
        await RunBlock("auth-type: basic");
        await WaitUntilCheckPassesAsync("returned 401");
        Assert.DoesNotContain(ApplicationPage, await BrowseAsync("http://app.example.com"), StringComparison.Ordinal);
        Assert.Contains(
            ApplicationPage, await BrowseAsync("https://ann:YOUR_PASSWORD@app.example.com"), StringComparison.Ordinal);

        await using var provider = ControlPlane.CreateCommand(
            $"{SourceTree.Root}/tests/system/e2e/Sites/start-provider", folder, ProviderAddress).Start();
        await RunBlock("kind: Deployment");
        await RunBlock("kubectl annotate");
        await WaitUntilCheckPassesAsync($"{ProviderAddress}/authorize");
        foreach (var scheme in new[] { "http", "https" })
        {
            Assert.Matches(
                $@"(?s){ApplicationPage}.*GET /reports\?year=2026 ",
                await BrowseAsync($"{scheme}://app.example.com/reports?year=2026"));
        }

        await AssertTunnelReportsVisitorAsync();
    }

    protected override async Task PrepareAsync()
    {
        RequestNewClusterAfterwards();
        await Clarion.UninstallAsync(Cancellation);
        await ScriptImage.PushAsync("nginx", "Clusters/whoami.pl", Cancellation);
        await RunShell(
            $"""
            set -e
            mkdir {folder}/root
            cp --dereference {TestTools.GetPath("oauth2-proxy")} {folder}/root/oauth2-proxy
            cp --dereference --parents /lib*/ld-linux*.so.? {folder}/root
            tests/rigs/cluster/cluster image quay.io/oauth2-proxy/oauth2-proxy:v7.15.1 --rootfs {folder}/root \
                --entrypoint /oauth2-proxy
            """);
    }

    protected override Task CleanUpAsync()
    {
        Directory.Delete(folder, recursive: true);
        return Task.CompletedTask;
    }

    /// <summary>Runs step 4. The CRDs and the script issue-certificate stand in for step 3.</summary>
    private async Task RequestCertificateAsync()
    {
        await RunShell("kubectl create namespace cert-manager");
        await RunShell(SchemalessCrd.CreateInstallScript("cert-manager.io", "ClusterIssuer", "Cluster"));
        await RunShell(SchemalessCrd.CreateInstallScript("cert-manager.io", "Certificate", "Namespaced"));
        var step = RunBlock("kind: Certificate");
        await RunShell("kubectl wait --for=create certificate/wildcard -n clarion-gateway --timeout=60s");
        await RunShell($"nsenter --net={ControlPlane.NetworkNamespace} "
            + $"tests/system/e2e/Certificates/issue-certificate certificate/wildcard {SiteAddress} {folder}/ca.crt");
        await step;
    }

    /// <summary>Sends the request of cloudflared from a pod's network to a site that allows only the visitor.</summary>
    private async Task AssertTunnelReportsVisitorAsync()
    {
        await RunShell("kubectl create ingress tunnel --class=clarion --rule='tunnel.example.com/*=app:80,tls' "
            + "--annotation=nginx.ingress.kubernetes.io/allowlist-source-range=203.0.113.7/32");
        var container = await RunShell(
            "kubectl get pod -l app=app -o 'jsonpath={.items[0].status.containerStatuses[0].containerID}'");
        var address =
            await RunShell("kubectl get svc -n clarion-gateway ingress-clarion -o jsonpath={.spec.clusterIP}");
        var request = $"nsenter --net --target={LabCluster.GetProcessIds(container)[0]} curl -s -m 5 -o /dev/null "
            + $"-w '%{{http_code}}' http://{address} -H 'Host: tunnel.example.com' -H 'X-Forwarded-Proto: https' "
            + "-H 'CF-Connecting-IP: 203.0.113.7'";
        await WaitForOutput("403", request);
        var loopingRequest = request.Replace("tunnel.example.com", "app.example.com", StringComparison.Ordinal);
        await WaitForOutput(
            "308 RedirectLoop", $"{loopingRequest}; {{ clarion warnings -o json || true; }} "
                + "| jq -r '.warnings[] | select(.object.name == \"app\") | \" \" + .finding.code'",
            seconds: 60);

        await RunBlock("CF-Connecting-IP");
        await RunShell($"sed -i '/^ingress:/a \\  defaultPolicy: clarion-gateway/tunnel' {folder}/values.yaml");
        await RunShell(Guide.FindBlock("deploy/chart", Page).Replace(
            "values.yaml", $"{folder}/values.yaml", StringComparison.Ordinal));

        await WaitForOutput("200", request, seconds: 60);
        await WaitUntilCheckPassesAsync($"{ProviderAddress}/authorize");
    }

    private Task<string> RunBlock(string fragment) => RunShell(Guide.CreateScript(
        Guide.FindBlock(fragment, Page)
            .Replace("YOUR_ISSUER_URL", $"http://{ProviderAddress}", StringComparison.Ordinal)
            .Replace("YOUR_CLIENT_ID", "app", StringComparison.Ordinal),
        folder));

    private Task<string> WaitUntilCheckPassesAsync(string observation) => Eventually.WaitUntilAsync(
        $"the check passes with \"{observation}\"", TimeSpan.FromSeconds(60),
        _ => RunShell($"{OnClient} {Guide.FindBlock("clarion check", Page)}"),
        output => output.Contains(observation, StringComparison.Ordinal), Cancellation);

    private Task<string> BrowseAsync(string url) => RunShell($"{OnClient} browse '{url}' 2>/dev/null");
}
