using System.Text.RegularExpressions;
using Clarion.Testing.Clusters;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Documents;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Certificates;

/// <summary>
/// Follows the tutorials from the first Service to a site with an HTTP-01 certificate. The script issue-certificate
/// stands in for cert-manager and Let's Encrypt.
/// </summary>
[NeedsLabCluster]
[SecondCluster]
public sealed partial class Http01Tests(ClusterFixture fixture) : ClusterTest(fixture)
{
    private const string InstallationPage = "getting-started/installation.md";
    private const string ServicePage = "getting-started/first-service.md";
    private const string IngressPage = "getting-started/first-ingress.md";
    private const string GatewayPage = "getting-started/first-gateway.md";
    private const string IngressGuide = "guides/ingress.md";

    /// <summary>The IP that the tutorials show for both the Ingress and the Gateway.</summary>
    private const string SiteAddress = "10.89.0.201";

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("clarion-https-");

    private string CaPath => Path.Combine(folder.FullName, "ca.crt");

    /// <summary>Makes curl run on the client, which resolves the site's name and trusts Pebble's CA.</summary>
    private string CurlPrelude => $$"""
        curl() {
            CURL_CA_BUNDLE={{CaPath}} nsenter --net={{Client.NetworkNamespace}} \
                curl -m 5 --connect-to www.example.com::{{SiteAddress}}: "$@"
        }
        """;

    [Fact]
    public async Task Ingress_passes_the_HTTP01_challenge_and_serves_the_issued_and_the_renewed_certificate()
    {
        await RunShell(Guide.CreateUpgradeScript("ingress:", IngressPage, folder.FullName));
        await RunBlock("kind: Ingress", IngressPage);
        await WaitForDocumentedOutput("kubectl get ingress", IngressPage);
        await WaitForDocumentedOutput("curl", IngressPage);
        await RunBlock("clarion check", IngressPage);

        await RunBlock("kubectl patch ingress", IngressGuide);
        await IssueAndRenewCertificate("ingress/www", redirectStatus: 308);
        await RunBlock("kubectl delete", IngressPage);

        await RunExample("examples/ingress.yaml", statuses: "308 200");
        await RunExample("examples/ingress-access.yaml", statuses: "200 403");
    }

    [Fact]
    public async Task Gateway_passes_the_HTTP01_challenge_and_serves_the_issued_and_the_renewed_certificate()
    {
        // The documented output has the printer columns of the real CRDs.
        await RunShell($"kubectl apply --server-side -f '{TestTools.GetPath("gateway-api/standard.yaml")}'");
        await RunShell(Guide.CreateUpgradeScript("gateway:", InstallationPage, folder.FullName));
        await RunBlock("kind: Gateway", GatewayPage);
        await WaitForDocumentedOutput("kubectl get gateway", GatewayPage);

        await RunShell("kubectl apply -f tests/system/e2e/Certificates/gateway.yaml");
        await IssueAndRenewCertificate("gateway/front", redirectStatus: 301);
    }

    protected override async Task PrepareAsync()
    {
        RequestNewClusterAfterwards();
        await Clarion.UninstallAsync(Cancellation);
        await ScriptImage.PushAsync("nginx", "Clusters/whoami.pl", Cancellation);
        await ScriptImage.PushAsync("acme-solver", "Certificates/acme-solver.pl", Cancellation);
        await RunShell(SchemalessCrd.CreateInstallScript("cert-manager.io", "ClusterIssuer", "Cluster"));
        await RunShell(Guide.CreateUpgradeScript("addresses:", InstallationPage, folder.FullName));
        foreach (var (command, _) in ReadConsoleBlock("kubectl expose", ServicePage))
            await RunShell(command);
        await WaitForResponse(Client, FirstAddress);
    }

    protected override Task CleanUpAsync()
    {
        folder.Delete(recursive: true);
        return Task.CompletedTask;
    }

    /// <summary>Splits a <c>console</c> block into its commands and their documented output.</summary>
    private static IEnumerable<(string Command, string Output)> ReadConsoleBlock(string fragment, string page) =>
        ConsoleCommand().Matches(Guide.FindBlock(fragment, page))
            .Select(match => (match.Groups["command"].Value, match.Groups["output"].Value.TrimEnd()));

    private async Task IssueAndRenewCertificate(string site, int redirectStatus)
    {
        // The challenge must succeed although all other requests are already redirected.
        await WaitForOutput(
            $"{redirectStatus} https://www.example.com/",
            $"{CurlPrelude}\ncurl -sS -o /dev/null -w '%{{http_code}} %{{redirect_url}}' http://www.example.com",
            seconds: 60);
        var request =
            $"{CurlPrelude}\ncurl -sSL -o /dev/null -w '%{{http_code}} %{{url_effective}}' http://www.example.com";
        await IssueCertificate(site);
        await WaitForOutput("200 https://www.example.com/", request, seconds: 60);

        // The second certificate has a new CA, so curl no longer accepts the first one.
        await IssueCertificate(site);
        await WaitForOutput("200 https://www.example.com/", request, seconds: 60);
    }

    /// <summary>Runs the script on the control plane's host, which reaches both the API server and the LAN.</summary>
    private Task<string> IssueCertificate(string site) => RunShell(
        $"nsenter --net={new LabHost("cp").NetworkNamespace} "
        + $"tests/system/e2e/Certificates/issue-certificate {site} {SiteAddress} {CaPath}");

    /// <summary>Applies an example and runs the indented commands in its header.</summary>
    /// <param name="statuses">The status codes that the commands after "Verify" must print.</param>
    private async Task RunExample(string path, string statuses)
    {
        await RunShell($"kubectl apply -f {path}");
        var setup = await RunShell($"sed -n '/^# Verify/q; s/^#   //p' {path}");
        var verification = await RunShell($"sed -n '/^# Verify/,$ s/^#   //p' {path}");
        await RunShell($"set -e\ncd {folder}\n{setup}");
        await WaitForOutput(
            statuses, $"{CurlPrelude}\ncd {folder}\n({verification}) | grep -oP 'HTTP/[\\d.]+ \\K\\d{{3}}' | xargs",
            seconds: 60);
    }

    private Task<string> RunBlock(string fragment, string page) =>
        RunShell(Guide.CreateScript(Guide.FindBlock(fragment, page), folder.FullName));

    /// <summary>Repeats each command of a <c>console</c> block until it prints the documented output.</summary>
    private async Task WaitForDocumentedOutput(string fragment, string page)
    {
        foreach (var (command, expected) in ReadConsoleBlock(fragment, page))
        {
            await Eventually.WaitUntilAsync(
                $"{command}\nprints: {expected}", TimeSpan.FromSeconds(60), _ => RunShell($"{CurlPrelude}\n{command}"),
                output => Age().Replace(output, "") == Age().Replace(expected, ""), Cancellation);
        }
    }

    [GeneratedRegex(@"^\$ (?<command>.+)\n(?<output>(?:[^$].*\n)*)", RegexOptions.Multiline)]
    private static partial Regex ConsoleCommand();

    /// <summary>Matches the AGE column in the last row of a kubectl table.</summary>
    [GeneratedRegex(@" \d[\dms]*$")]
    private static partial Regex Age();
}
