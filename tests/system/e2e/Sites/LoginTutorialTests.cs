using Clarion.Testing.Clusters;
using Clarion.Testing.Sources;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Sites;

/// <summary>Follows the tutorial's password and tunnel, and the guide's oauth2-proxy, with Chromium.</summary>
[NeedsLabCluster]
[SecondCluster]
public sealed class LoginTutorialTests(ClusterFixture fixture) : HttpsTutorialTest(fixture)
{
    private const string ExternalAuthGuide = "guides/external-auth.md";
    private const string ProviderAddress = $"{ControlPlaneAddress}:8080";

    /// <summary>The start of the page of the image that stands in for nginx. It repeats the request line.</summary>
    private const string ApplicationPage = "Hostname: app-";

    [Fact]
    public async Task Browser_reaches_the_application_with_a_password_then_with_oauth2_proxy_and_through_a_tunnel()
    {
        await PublishSiteWithPasswordAsync();
        Assert.DoesNotContain(ApplicationPage, await BrowseAsync("http://app.example.com"), StringComparison.Ordinal);
        Assert.Contains(
            ApplicationPage, await BrowseAsync("https://ann:YOUR_PASSWORD@app.example.com"), StringComparison.Ordinal);

        var startProvider = $"{SourceTree.Root}/tests/system/e2e/Sites/Providers/start-fixed-provider";
        await using var provider = ControlPlane.CreateCommand(startProvider, Folder, ProviderAddress).Start();
        await RunBlock(
            "kind: Deployment", ExternalAuthGuide, ("YOUR_ISSUER_URL", $"http://{ProviderAddress}"),
            ("YOUR_CLIENT_ID", "app"));
        await RunBlock("auth-url=http://oauth2-proxy", ExternalAuthGuide);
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
        await base.PrepareAsync();
        await ScriptImage.PushAsync("nginx", "Clusters/whoami.pl", Cancellation);
        await RunShell(
            $"""
            set -e
            mkdir {Folder}/root
            cp --dereference {TestTools.GetPath("oauth2-proxy")} {Folder}/root/oauth2-proxy
            cp --dereference --parents /lib*/ld-linux*.so.? {Folder}/root
            tests/rigs/cluster/cluster image quay.io/oauth2-proxy/oauth2-proxy:v7.15.1 --rootfs {Folder}/root \
                --entrypoint /oauth2-proxy
            """);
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
        await SetDefaultPolicyAsync();

        await WaitForOutput("200", request, seconds: 60);
        await WaitUntilCheckPassesAsync($"{ProviderAddress}/authorize");
    }

    private Task<string> BrowseAsync(string url) => RunShell($"{OnClient} browse '{url}' 2>/dev/null");
}
