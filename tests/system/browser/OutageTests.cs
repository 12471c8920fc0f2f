using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Clarion.Lab.Connections;
using Clarion.Testing.Network;
using Clarion.Testing.Waiting;
using static Clarion.Tests.Browser.SiteManifests;

namespace Clarion.Tests.Browser;

/// <summary>Tests the dashboard during outages and after mistakes. Each test starts with one working site.</summary>
public sealed class OutageTests(Chromium chromium, IngressFixture cluster)
    : BrowserTest(chromium, cluster.DashboardUrl), IClassFixture<IngressFixture>
{
    private const int ClosedPort = 1;

    private static readonly string SharedObjects =
        Namespace("shop") + Backend("shop", "web") + Ingress("shop", "shop", ["shop.example.com"]);

    private string testObjects = "";

    public override async ValueTask InitializeAsync()
    {
        await cluster.RunKubectlAsync("apply", SharedObjects);
        await base.InitializeAsync();
        await WaitForText("#tiles", @"SITES\s+1 up");
        await WaitForText("h1", "No problems found");
    }

    public override async ValueTask DisposeAsync()
    {
        if (testObjects.Length > 0)
            await cluster.RunKubectlAsync("delete --wait=false", testObjects);
        await base.DisposeAsync();
    }

    [Theory]
    [InlineData("", "stale")]
    [InlineData("explain?subject=Ingress/shop/shop", "stale-explanation")]
    public async Task Page_is_marked_as_stale_while_the_packets_to_the_API_server_are_dropped(
        string page, string screenshot)
    {
        await using var path = TcpProxy.Start(cluster.ApiServerPort);
        await using var dashboard = await cluster.StartDashboardAsync(path.Port);
        await Tab.GoToAsync(dashboard.Link + page);
        await WaitForText("#sites", @"shop.example.com\s+Up");

        path.Traffic.Pause();

        var age = (await WaitForText("#stale", @"this page is (\d+s) old")).Groups[1].Value;
        await WaitForText("#stale", $@"this page is (?!{age})\d+s old");
        await WaitForText("#sites", @"shop.example.com\s+Up");
        Assert.StartsWith("Stale", await Tab.GetTitleAsync(), StringComparison.Ordinal);
        await AssertPresentable(screenshot);

        // The requests now fail with errors, which do not replace the content either.
        await WaitForText("#stale", "Cannot ");
        await WaitForText("#sites", @"shop.example.com\s+Up");

        path.Traffic.Resume();

        await WaitForText("main", "^(?!Stale)");
    }

    [Fact]
    public async Task Sites_are_unverified_while_no_gateway_controller_runs()
    {
        await cluster.StopGatewayControllerAsync();
        try
        {
            await WaitForText("#sites tbody", @"^shop.example.com\s+Unverified");
            await WaitForText("#verdict", @"1 problem\s+Deployment/gateway-controller");
            Assert.Equal(200, await cluster.SendAsync("shop.example.com"));
            await AssertPresentable("no-controller");
            await Follow("#sites tbody a");
            await WaitForText("#path", "1 of 1 proxies ready");
            Assert.Null(await Tab.QuerySelectorAsync("#path .Bad"));
            await AssertPresentable("no-controller-site");
        }
        finally
        {
            await cluster.StartGatewayControllerAsync();
        }

        await WaitForText("#verdict", @"shop.example.com\s+Up");
    }

    [Fact]
    public async Task Finding_of_a_site_links_to_the_Service_with_the_selector_typo()
    {
        await Create("""
            apiVersion: v1
            kind: Service
            metadata: {name: cart, namespace: shop}
            spec: {selector: {app: crat}, ports: [{port: 80}]}

            """ + Ingress("shop", "cart", ["cart.example.com"], extraPath: ("/cart", "cart")));
        await WaitForText("#warnings", "Service/shop/cart");
        Assert.NotNull(await Tab.QuerySelectorAsync("#warnings [href$=cart]"));
        await Follow("#sites [href$=\"cart.example.com\"]");

        await Follow("#warnings [href$=cart]");

        await WaitForText("#verdict.Bad", "shop/cart");
        await WaitForText("#whatToDo", "selector app=crat matches no running pod. Correct spec.selector");
        Assert.DoesNotContain("Set spec.type", await Tab.GetContentAsync(), StringComparison.Ordinal);
        await AssertPresentable("selector-typo");
    }

    [Fact]
    public async Task Service_with_a_wrong_target_port_shows_how_to_test_the_port()
    {
        await Create(Backend("shop", "database", "LoadBalancer", ClosedPort));
        await WaitForText("#services", @"database\s+Announced");

        await Follow("#services [href$=database]");

        await WaitForText("#verdict", "targetPort 1 was not tested. To test it, run clarion check shop/database");
        await WaitForText("#path li:last-child", "targetPort 1 not tested");
        Assert.Null(await Tab.QuerySelectorAsync("#verdict.Good, #path li:last-child.Good"));
        await AssertPresentable("target-port");
    }

    [Fact]
    public async Task Sites_that_no_controller_serves_are_down_and_those_of_another_controller_are_not()
    {
        await Create(
            Route("typo", parent: "fornt") + Ingress("shop", "lost", ["lost.example.com"], className: "clarino"));
        await WaitForText("#tiles", @"SITES\s+2 of 3 down");
        await WaitForText("#sites tbody", @"^lost.example.com\s+Down.*\s+typo.example.com\s+Down");
        await AssertPresentable("unserved");

        await Create("""
            ---
            apiVersion: gateway.networking.k8s.io/v1
            kind: GatewayClass
            metadata: {name: other}
            spec: {controllerName: example.com/other}
            ---
            apiVersion: gateway.networking.k8s.io/v1
            kind: Gateway
            metadata: {name: fornt, namespace: shop}
            spec: {gatewayClassName: other, listeners: [{name: http, port: 80, protocol: HTTP}]}

            """);

        await WaitForText("#tiles", @"SITES\s+1 of 2 down");
        await Follow("#sites tbody a");
        await WaitForText("#path", @"RULE\s+Breaks here");
        await WaitForText("#warnings", "IngressClass \"clarino\" does not exist");
        await AssertPresentable("unserved-site");
    }

    [Fact]
    public async Task Certificate_without_its_intermediate_is_marked_and_a_private_CA_is_not()
    {
        await Create(string.Concat(
            Secret("shop", "partial", "partial.example.com", daysLeft: 60, issuer: "Example Intermediate CA"),
            Ingress("shop", "partial", ["partial.example.com"], "partial"),
            Secret("shop", "private", "private.example.com", daysLeft: 60, issuer: "Home Root CA"),
            Ingress("shop", "private", ["private.example.com"], "private")));
        await WaitForText("#sites tbody", @"^partial.example.com\s+Down.*\s+(.*\s+)?private.example.com\s+Up");

        await Follow("#sites tbody a");

        await WaitForText("#path", @"CERTIFICATE\s+Breaks here");
        await WaitForText("#warnings", "Example Intermediate CA");
        await AssertPresentable("intermediate");
    }

    [Fact]
    public async Task Finding_of_a_refused_connection_names_the_port_of_the_pod()
    {
        await Create(Backend("shop", "closed", port: ClosedPort)
            + Ingress("shop", "closed", ["closed.example.com"], extraPath: ("/app", "closed")));
        await Open("explain?subject=closed.example.com");

        await SendUntil("closed.example.com", "#warnings", $@"refused the connection to port {ClosedPort}\b");

        await AssertPresentable("refused");
    }

    [Fact]
    public async Task Latency_of_a_slow_site_is_shown_as_a_range()
    {
        var port = FreePorts.Take(1)[0];
        await using var backend = StartBackend(port, TimeSpan.FromSeconds(1.05));
        await Create(Backend("shop", "slow", port: port)
            + Ingress("shop", "slow", ["slow.example.com"], extraPath: ("/app", "slow")));

        await SendUntil("slow.example.com", "#sites", @"slow.example.com\s+Up.*\s1-2 s");
    }

    [Fact]
    public async Task Repaired_site_reports_that_its_recent_requests_succeeded()
    {
        var port = FreePorts.Take(1)[0];
        await Create(Backend("shop", "repaired", port: port)
            + Ingress("shop", "repaired", ["repaired.example.com"], extraPath: ("/app", "repaired")));
        await Open("explain?subject=repaired.example.com");
        await SendUntil("repaired.example.com", "#warnings", "refused the connection");

        await using var backend = StartBackend(port, TimeSpan.Zero);

        // After 32 successes, the notice ends too, which can happen between two updates of the page.
        for (var count = 0; count < 10; count++)
            await cluster.SendAsync("repaired.example.com", "/app");

        await WaitForText("#warnings", "requests? succeeded, after");
        Assert.DoesNotContain("targetPort", await GetText("#warnings"), StringComparison.Ordinal);
        await WaitForText("#verdict", @"repaired.example.com\s+Up");
    }

    [Fact]
    public async Task Filter_finds_a_site_by_its_IP_or_a_pasted_URL()
    {
        await Create(Ingress("shop", "blog", ["blog.example.com"]));
        var address = (await WaitForText("#services", @"192\.168\.1\.\d+")).Value;
        await Follow("nav [href*=sites]");

        await Filter("https://blog.example.com/2027/post?page=2#top", @"^blog.example.com.*\s*$");
        await Filter(address, @"^((blog|shop).example.com.*\s*){2}$");
        await Filter("192.168.1.99", "^$");

        async Task Filter(string text, string rows)
        {
            await Tab.EvaluateExpressionAsync("document.querySelector('[name=filter]').select()");
            await Tab.Keyboard.SendCharacterAsync(text);
            await WaitForText("#sites tbody", rows);
        }
    }

    /// <summary>Starts a server that responds to each request after a delay.</summary>
    private static ConnectionServer StartBackend(int port, TimeSpan delay)
    {
        var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Any, port));
        return new ConnectionServer(listener, RespondAsync, TimeProvider.System);

        async Task RespondAsync(Socket connection, CancellationToken token)
        {
            while (await connection.ReceiveAsync(new byte[4096], token) > 0)
            {
                await Task.Delay(delay, TimeProvider.System, token);
                await connection.SendAsync("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"u8.ToArray(), token);
            }
        }
    }

    private static string Route(string name, string parent) => $$"""
        ---
        apiVersion: gateway.networking.k8s.io/v1
        kind: HTTPRoute
        metadata: {name: {{name}}, namespace: shop}
        spec:
          parentRefs: [{name: {{parent}} }]
          hostnames: [{{name}}.example.com]
          rules: [{backendRefs: [{name: web, port: 80}]}]

        """;

    /// <summary>Sends requests for the path <c>/app</c> until an element matches a pattern.</summary>
    private Task<string> SendUntil(string host, string selector, string pattern) => Eventually.WaitUntilAsync(
        $"{selector} shows {pattern}", TimeSpan.FromMinutes(2),
        async _ =>
        {
            await cluster.SendAsync(host, "/app");
            return await GetText(selector);
        },
        text => Regex.IsMatch(text, pattern), Cancellation);

    private Task<string> Create(string manifests)
    {
        testObjects += manifests;
        return cluster.RunKubectlAsync("create", manifests);
    }
}
