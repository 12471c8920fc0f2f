using System.Text.Json.Nodes;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Sites;

/// <summary>
/// Follows the tutorial's part "Single sign-on" with Chromium and real providers. Of the users in accounts.json, ann is
/// in the group admins, bob is not, and eve has an email address in another domain.
/// </summary>
[NeedsLabCluster]
public sealed class SignInTutorialTests(ClusterFixture fixture) : HttpsTutorialTest(fixture)
{
    private const string Providers = "tests/system/e2e/Sites/Providers";
    private const string FirstSite = "https://app.example.com/reports?year=2026";
    private const string SecondSite = "https://admin.example.com/";

    private readonly string nodeModules = Path.Combine(TestTools.GetPath("sign-in"), "node_modules");
    private readonly string echoServerPath = TestTools.GetPath("gateway-api/echo-basic");
    private readonly List<RunningCommand> servers = [];

    private string SocketPath => $"{Folder}/browser.sock";

    [Fact]
    [Trait("level", "full")]
    public async Task Browser_signs_in_with_oidc_provider_behind_Clarion()
    {
        const string Issuer = "https://id.example.com";
        await PublishSiteWithPasswordAsync();
        await StartOnControlPlaneAsync($"start-oidc-provider.js {Issuer} {ControlPlaneAddress}:8080");
        await Apply(
            $$$"""
            apiVersion: v1
            kind: Service
            metadata: {name: id}
            spec: {ports: [{name: http, port: 80}]}
            ---
            apiVersion: discovery.k8s.io/v1
            kind: EndpointSlice
            metadata: {name: id, labels: {kubernetes.io/service-name: id}}
            addressType: IPv4
            endpoints: [{addresses: [{{{ControlPlaneAddress}}}], conditions: {ready: true}}]
            ports: [{name: http, port: 8080}]
            """);
        await RunShell("kubectl create ingress id --class=clarion --rule='id.example.com/*=id:80,tls'");

        await FollowTutorialAsync(Issuer, $"{Folder}/ca.crt");
    }

    [Fact]
    public async Task Browser_signs_in_with_Glewlwyd_outside_the_cluster()
    {
        const string Host = "id.example.org";
        await PublishSiteWithPasswordAsync();
        await AddDnsRecordAsync(ControlPlaneAddress, Host);
        await StartOnControlPlaneAsync($"start-glewlwyd {Folder}/provider {Host} {ControlPlaneAddress}");

        await FollowTutorialAsync($"https://{Host}/api/oidc", $"{Folder}/provider/ca.crt");

        // The part about the tunnel writes the same policy.
        await RunBlock("CF-Connecting-IP");
        var policy = await RunShell("kubectl get trafficpolicy defaults -n clarion-gateway "
            + "-o 'jsonpath={.spec.clientIP.header} {.spec.identityProvider.clientRef.name}'");
        Assert.Equal("CF-Connecting-IP sign-in", policy);
    }

    protected override async Task PrepareAsync()
    {
        TestTools.RequirePrograms("node");
        await base.PrepareAsync();

        // The stand-in for nginx returns the request as JSON, and echoes WebSocket messages at /ws.
        await RunShell(
            $"""
            set -e
            mkdir {Folder}/root
            cp '{echoServerPath}' {Folder}/root
            cp --dereference --parents /usr/bin/env $(ldd /usr/bin/env | grep -o '/[^ ]*') {Folder}/root
            tests/rigs/cluster/cluster image nginx --rootfs {Folder}/root \
                --entrypoint /usr/bin/env HTTP_PORT=80 /echo-basic
            """);
    }

    protected override async Task CleanUpAsync()
    {
        foreach (var server in servers)
            await server.DisposeAsync();
        await base.CleanUpAsync();
    }

    /// <summary>Asserts that the browser shows the application's response to a user's request for a URL.</summary>
    private static void AssertApplicationPage(BrowserPage page, string url, string user, int passwordPrompts)
    {
        Assert.True(page.Status == 200 && page.Url == url && page.PasswordPrompts == passwordPrompts, $"{page}");
        Assert.Equal(user, GetHeader(page, "X-Auth-Request-Preferred-Username"));
        Assert.Equal($"{user}@example.com", GetHeader(page, "X-Auth-Request-Email"));
    }

    private static void AssertDeniedPage(BrowserPage page, string email, int passwordPrompts)
    {
        Assert.True(page.Status == 403 && page.PasswordPrompts == passwordPrompts, $"{page}");
        Assert.Contains(email, page.Text, StringComparison.Ordinal);
    }

    /// <summary>Returns a request header that the application received, or null.</summary>
    private static string? GetHeader(BrowserPage page, string name) =>
        (string?)JsonNode.Parse(page.Text)!["headers"]![name]?.AsArray().Single();

    private async Task FollowTutorialAsync(string issuer, string caFile)
    {
        await RunBlock(
            "clientRef:", Tutorial, ("YOUR_ISSUER_URL", issuer), ("YOUR_CLIENT_ID", "clarion"),
            ("YOUR_CLIENT_SECRET", "client-secret"));
        await RunBlock("provider-ca", Tutorial, ("YOUR_CA_FILE", caFile));
        await SetDefaultPolicyAsync();
        await RunBlock("signin=emailDomain");
        await WaitUntilCheckPassesAsync(issuer);

        await StartServerAsync($"{OnClient} browser {SocketPath}");
        var ann = new Browser(SocketPath, "ann");
        var bob = new Browser(SocketPath, "bob");
        await AssertFirstSiteAdmitsDomainAsync(ann, bob);

        await RunBlock("signin=group");
        await WaitUntilCheckPassesAsync(issuer, "admin.example.com");
        AssertApplicationPage(await ann.OpenAsync(SecondSite), SecondSite, "ann", passwordPrompts: 0);
        await AssertRefusedUserCanChangeAccountAsync(bob);

        await AssertSessionSurvivesRestartAsync(ann, issuer);
        await ann.OpenAsync("https://app.example.com/.clarion/signout");
        AssertApplicationPage(await ann.OpenAsync(FirstSite), FirstSite, "ann", passwordPrompts: 1);
    }

    private async Task AssertFirstSiteAdmitsDomainAsync(Browser ann, Browser bob)
    {
        var annPage = await ann.OpenAsync(FirstSite.Replace("https:", "http:", StringComparison.Ordinal));
        AssertApplicationPage(annPage, FirstSite, "ann", passwordPrompts: 1);
        Assert.Equal(["admins", "staff"], GetHeader(annPage, "X-Auth-Request-Groups")!.Split(',').Order());
        Assert.Null(GetHeader(annPage, "Cookie"));
        Assert.Equal("hello", await ann.EchoAsync("wss://app.example.com/ws"));

        // Glewlwyd generates a random subject for each user.
        var bobPage = await bob.OpenAsync(FirstSite);
        AssertApplicationPage(bobPage, FirstSite, "bob", passwordPrompts: 1);
        Assert.NotEqual(GetHeader(annPage, "X-Auth-Request-User"), GetHeader(bobPage, "X-Auth-Request-User"));

        var eve = new Browser(SocketPath, "eve");
        AssertDeniedPage(await eve.OpenAsync(FirstSite), "eve@example.net", passwordPrompts: 1);
    }

    private static async Task AssertRefusedUserCanChangeAccountAsync(Browser bob)
    {
        AssertDeniedPage(await bob.OpenAsync(SecondSite), "bob@example.com", passwordPrompts: 0);
        await bob.SaveScreenshotAsync($"{SourceTree.Root}/artifacts/test/sign-in-refused.png");
        await bob.ClickAsync("sign out");
        AssertApplicationPage(await bob.OpenAsync(SecondSite, user: "ann"), SecondSite, "ann", passwordPrompts: 1);
    }

    /// <summary>
    /// Replaces all proxies and gateway controllers. A WebSocket tests the session, because a navigation would silently
    /// get a new one from the provider.
    /// </summary>
    private async Task AssertSessionSurvivesRestartAsync(Browser ann, string issuer)
    {
        AssertApplicationPage(await ann.OpenAsync(FirstSite), FirstSite, "ann", passwordPrompts: 0);
        await RunShell(
            """
            set -e
            kubectl delete pods -n clarion-gateway --all --grace-period=1
            kubectl rollout status -n clarion-gateway deployment --timeout=90s
            """);
        await Eventually.WaitUntilAsync(
            "the new proxies accept the session", TimeSpan.FromSeconds(60),
            _ => ann.EchoAsync("wss://app.example.com/ws"), reply => reply == "hello", Cancellation);

        // The new proxies can reach a provider behind Clarion only after kube-proxy has their endpoints.
        await WaitUntilCheckPassesAsync(issuer);
    }

    private Task StartOnControlPlaneAsync(string script) =>
        StartServerAsync($"nsenter --net={ControlPlane.NetworkNamespace} {Providers}/{script}");

    /// <summary>Starts a shell command, and waits until it prints the line "ready".</summary>
    private async Task StartServerAsync(string command)
    {
        var server = Cluster.CreateShellCommand($"NODE_PATH='{nodeModules}' {command} 2>&1").Start();
        servers.Add(server);
        await Eventually.WaitUntilAsync(
            $"{command} is ready", TimeSpan.FromSeconds(60), _ => Task.FromResult(server.Output),
            output => output.Split('\n').Contains("ready"), Cancellation);
    }
}
