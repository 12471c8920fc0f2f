using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.Testing.Sources;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Sites;

/// <summary>
/// Compares <c>clarion check HOST</c> with Chromium, for sites whose objects are valid and combine badly. The script
/// create-sites defines the sites.
/// </summary>
[NeedsLabCluster]
[SecondCluster]
public sealed class SiteMistakeTests(ClusterFixture fixture) : ClusterTest(fixture)
{
    /// <summary>The sites for which the browser alone decides: the check passes if the application appears.</summary>
    private static readonly (string Site, string Finding)[] OrdinarySites =
    [
        ("good", "^$"), ("cleartext", "^$"), ("cookie-test", "^$"), ("acknowledged", "^OpenLogin .*acknowledged"),
        ("tls-backend", "^BackendUsesTls app "), ("app-loop", "^EndpointRedirectLoop app "),
        ("localhost", "^BackendOnLocalhost app "), ("hang", "^RequestsFailing hang .*without a response"),
        ("internal-redirect", "^RedirectUnreachable .*localhost:3000"),
        ("port-redirect", "^RedirectUnreachable .*:8005"), ("crash", "^RequestsFailing crash .*500"),
        ("cookie-loop", "^EndpointRedirectLoop .*Secure"), ("wrong-port", "^RequestsFailing app .*targetPort"),
        ("wrong-name", "^InvalidCertificateRef .*does not cover"),
        ("no-certificate", "^CertificateRejected .*has no certificate"),
        ("rule-loop", "^RedirectLoop rule-loop "), ("route-loop", "^RedirectLoop route-loop "),
        ("allow-list", "^SiteUnverified .*address at the proxy is 10.89.0.100"),
        ("auth-path", "^AuthFailing auth-path .*404.*auth-url"), ("sign-in-loop", "^SignInLoop sign-in-loop "),
        ("no-login-site", "^RedirectUnreachable .*login.example.com"),
        ("lost-cookie", "^SignInCookieRejected .*http://lost-cookie"),
        ("no-chain", "^CertificateRejected .*without the intermediate"),
        ("dns-typo", "^NameLeadsElsewhere .*10.89.0.25,"), ("no-pods", "^NoEndpoints "),
        ("elsewhere", "^NameLeadsElsewhere .*old-controller"),
        ("cleartext-backend", "^RequestsFailing app .*does not use TLS"),
        ("login-down", "^AuthFailing login-down .*clarion check 'http://no-pods"),
        ("compressed", "^$"), ("false-encoding", "^RequestsFailing .*Content-Encoding"),
        ("script-redirect", "^SiteUnverified .*not lead to a web page"), ("duplicate", "^PathNotServed duplicate-2 "),
    ];

    /// <summary>The sites that work although a browser shows no page, and those that only seem to work.</summary>
    private static readonly (string Site, string Finding, bool Passes)[] Exceptions =
    [
        ("api-401", "^$", true), ("api-404", "^$", true), ("password", "^$", true), ("outside-login", "^$", true),
        ("cdn", "CDN or tunnel", true), ("private-ca", "^CertificateRejected .*private CA", true),
        ("cdn-cookie", "^EndpointRedirectLoop .*Secure", true), ("regex-only", "^$", true),
        ("regex-login", "^OpenLogin regex-login-2 ", false),
        ("second-login", "^PathNotServed second-login .*protects the same Service", true),
        ("bypassed-login", "^ProtectedPathHidden bypassed-login-2 ", false),
        ("open-login", "^OpenLogin open-login ", false), ("half-login", "^OpenLogin half-login .*port 443", false),
        ("misspelled", "^TargetNotFound misspelled ", false),
    ];

    private readonly string folder = Directory.CreateTempSubdirectory("clarion-sites-").FullName;

    private string OnClient => Visitor.CreatePrefix(Client, folder);

    [Fact]
    public async Task Check_passes_the_sites_that_a_browser_can_open_and_names_the_mistake_of_each_other_site()
    {
        var differences = new List<string>();
        foreach (var (site, finding) in OrdinarySites)
            await CompareAsync(site, finding, await CanOpenAsync(site));
        foreach (var (site, finding, passes) in Exceptions)
            await CompareAsync(site, finding, passes);
        Assert.Empty(differences);

        await AssertRolloutIsStuckAsync("gateway.proxy.extraArgs={--acess-log}", "gateway-proxy.*--acess-log");
        await AssertRolloutIsStuckAsync("speaker.extraArgs={--typo}", "speaker.*--typo");
        await AssertRolloutIsStuckAsync("speaker.priorityClassName=missing", "speaker.*PriorityClass");
        await AssertRolloutIsStuckAsync("controller.priorityClassName=missing", "controller.*PriorityClass");

        async Task CompareAsync(string site, string expectedFinding, bool passes)
        {
            var (result, findings) = await CheckAsync(site);
            var line = $"{site}: {(passes ? "works" : "is broken")}, {result}. {findings}";
            TestContext.Current.TestOutputHelper?.WriteLine(line);
            if (passes != (result == "passed") || !Regex.IsMatch(findings, expectedFinding))
                differences.Add(line);
        }
    }

    protected override async Task PrepareAsync()
    {
        RequestNewClusterAfterwards();
        await Clarion.UninstallAsync(Cancellation);
        await RunShell($"kubectl apply --server-side -f '{TestTools.GetPath("gateway-api/standard.yaml")}'");
        await RunShell("helm upgrade --install clarion deploy/chart -n metallb-system --create-namespace --wait "
            + "--set 'addresses={10.89.0.200-10.89.0.250},ingress.enabled=true,gateway.enabled=true'");
        await RunShell($"tests/system/e2e/Sites/create-sites {folder}");
        await WaitForOutput(
            "passed", $"{OnClient} clarion check good.example.com -o json | jq -r .summary.result", seconds: 60);
    }

    protected override Task CleanUpAsync()
    {
        Directory.Delete(folder, recursive: true);
        return Task.CompletedTask;
    }

    /// <summary>Sets a wrong Helm value, and expects a plain check to report it until the rollback.</summary>
    private async Task AssertRolloutIsStuckAsync(string value, string pattern)
    {
        var query = "{ clarion check --no-connect -o json || true; } | jq -c '[.warnings[] "
            + $"| select(.finding.detail | test(\"rollout of {pattern}\")) | .severity]'";
        await RunShell(
            $"helm upgrade clarion deploy/chart -n metallb-system --reset-then-reuse-values --set '{value}'");
        await WaitForOutput("""["error"]""", query, seconds: 90);
        await RunShell("helm rollback clarion -n metallb-system");
        await WaitForOutput("[]", query, seconds: 90);
    }

    private async Task<bool> CanOpenAsync(string site) =>
        (await RunShell($"{OnClient} browse http://{site}.example.com/ 2>/dev/null"))
        .Contains("Application page", StringComparison.Ordinal);

    /// <returns>The result, and the code, object, message and fix of each finding and inconclusive step.</returns>
    private async Task<(string Result, string Findings)> CheckAsync(string site)
    {
        var report = JsonNode.Parse(await RunShell($"{OnClient} clarion check {site}.example.com -o json || true"))!;
        var findings = report["warnings"]!.AsArray().Select(item =>
            $"{item!["finding"]!["code"]} {item["object"]!["name"]} {item["finding"]!["detail"]} "
            + item["finding"]!["fix"]);
        var doubts = report["checks"]!.AsArray().SelectMany(check => check!["steps"]!.AsArray())
            .Where(step => $"{step!["status"]}" == "inconclusive").Select(step => $"{step!["code"]} {step["message"]}");
        return ($"{report["summary"]!["result"]}", string.Join(" | ", findings.Concat(doubts)));
    }
}
