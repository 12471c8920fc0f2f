using Clarion.Lab.Objects;
using Clarion.Lab.Routing;
using Clarion.Testing.Processes;
using Clarion.Testing.Waiting;
using Microsoft.Extensions.Logging.Abstractions;
using PuppeteerSharp;

namespace Clarion.Tests.Browser;

/// <summary>Tests the dashboard's Services in the lab. Each test starts with a healthy cluster.</summary>
[Collection(nameof(LabTests))]
public sealed class ServiceTests(Chromium chromium, LabFixture lab) : BrowserTest(chromium, lab.DashboardUrl)
{
    private bool hasChangedNode;

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        await WaitForText("h1", "No problems found");
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        if (hasChangedNode)
            await lab.CreateLabCommand("restore").RunOrThrowAsync(Cancellation);
        await lab.CleanUpAsync();
    }

    [Fact]
    public async Task Dashboard_shows_new_problems_with_their_fixes_and_stays_accessible()
    {
        await AssertAccessible();
        await lab.CreateAsync(LabKinds.IPAddressPool, """
            metadata: {name: public, namespace: metallb-system}
            spec: {addresses: [10.0.12.2/31], autoAssign: false}
            """);
        await lab.CreateAsync(LabKinds.L2Advertisement, """
            metadata: {name: public, namespace: metallb-system}
            spec: {ipAddressPools: [public], interfaces: [eth0]}
            """);
        await CreateService("blog", "public");
        await CreateService("mail", "public");
        await WaitForText("#services", @"(?s)(10.0.12.\d.*){2}");
        await CreateService("shop", "public");
        await lab.CreateAsync(LabKinds.BgpPeer, """
            metadata: {name: router, namespace: metallb-system}
            spec: {myASN: 64500, peerASN: 64501, peerAddress: 10.0.0.1}
            """);

        await WaitForText(
            "#warnings",
            @"Requested pool ""public"" has no free IPv4 address.*Add addresses.*default/shop");
        await WaitForText("h1", "2 problems");
        await AssertAccessible();
        await SaveScreenshot("services");

        await Follow("nav [href*=network]");
        await WaitForText("#pools", "2 of 2");
        await WaitForText("#sessions", @"n3\s+router.*refused");
        await AssertAccessible();
        await SaveScreenshot("network");
        await Follow("nav [href*=events]");
        await WaitForText("#events", @"BGPPeer/metallb-system/router\s+sessionDown");

        await Follow("#events [href$=shop]");
        await WaitForText("#path", @"IP\s+Breaks here");
        await WaitForText("#warnings", "Add addresses");
        await AssertAccessible();
        await SaveScreenshot("service");
        await Open("explain?subject=default/blog&verbose=true");
        await WaitForText("#service", @"From pool\s+public");
    }

    [Fact]
    public async Task Dashboard_shows_a_handover_without_losing_keyboard_focus()
    {
        await Open("network");
        var owner = (await WaitForText("#owners", @"default/web\s+(n\d)")).Groups[1].Value;
        await Tab.FocusAsync("#owners tbody a");
        var focusedText = await GetFocusedText();

        hasChangedNode = true;
        await lab.CreateLabCommand("drain", owner).RunOrThrowAsync(Cancellation);

        await WaitForText("#owners", $@"default/web\s+(?!{owner})(n\d).*The node");
        Assert.Equal(focusedText, await GetFocusedText());
    }

    [Fact]
    public async Task Page_of_a_Service_shows_the_new_node_after_a_failover()
    {
        const string NodeStep = "#path li:nth-child(2)";
        await Follow("#services tbody a");
        var owner = (await WaitForText(NodeStep, @"\bn\d")).Value;

        hasChangedNode = true;
        await lab.CreateLabCommand("crash", owner).RunOrThrowAsync(Cancellation);

        var newOwner = (await WaitForText(NodeStep, $@"\b(?!{owner})n\d")).Value;
        await WaitForText("#events", $@"Service/default/web\s+nodeAssigned\s+announcing from node .{newOwner}");
        await SaveScreenshot("failover");
    }

    [Fact]
    public async Task Node_that_is_powered_off_is_the_headline_with_the_IPs_that_moved()
    {
        var row = await WaitForText("#services", @"web\s+Announced\s+default\s+([\d.]+).*\s(n\d)\s");
        var (address, owner) = (row.Groups[1].Value, row.Groups[2].Value);

        hasChangedNode = true;
        await lab.CreateLabCommand("crash", owner).RunOrThrowAsync(Cancellation);

        await WaitForText("#verdict", $@"^Node {owner} is down\s+.*{address}.* moved to (?!{owner})n\d");
        await WaitForText("#warnings tbody", $@"^problem\s+Node/{owner}\s.*\s+Check the power.*\s*$");
        await WaitForText("#notChecked", $"The speaker on {owner} was not queried");
        await AssertPresentable("node-down");
    }

    [Fact]
    public async Task Network_page_shows_the_BGP_sessions_and_a_Service_shows_its_routes_until_the_router_stops()
    {
        using var machine = lab.CreateRouter();
        await using (await BgpReceiver.StartAsync(machine, TimeProvider.System, NullLogger.Instance))
        {
            foreach (var (kind, json) in Manifests.BgpObjects("routed", usesBfd: false))
                await lab.CreateAsync(kind, LabKinds.ParseObject(json));

            await WaitForText("#services", @"routed\s+Announced.*n1, n2, n3");
            await Follow("nav [href*=network]");
            await WaitForText(
                "#sessions tbody", @"^(n\d\s+router\s+10.0.0.1\S*\s+64501\s+Established\s+\S+\s+1\s.*\s*){3}$");
            await AssertPresentable("bgp");
            await Open("explain?subject=default/routed");
            await WaitForText("#path", @"n1, n2, n3 \(BGP\)");
            await Follow("#path > p a");
            await WaitForText("#bgpNodes", @"n3\s+Owner\s+router Established");
            await WaitForText("main", @"/32\s+default/routed\s+n1, n2, n3\s+router");
            await AssertPresentable("bgp-details");
            await Open("explain?subject=default/routed");
        }

        await WaitForText("#path", @"NODES\s+Breaks here");
        await WaitForText("#warnings", "BGPPeer/router.*refused");
        await AssertPresentable("bgp-down");
    }

    [Fact]
    public async Task Service_whose_selector_matches_no_pods_is_down()
    {
        await CreateService("empty", "lab", application: "missing");

        await WaitForText("#services tbody", @"^empty\s+Down");
        await WaitForText("#verdict", @"1 problem\s+default/empty is down");
    }

    [Fact]
    public async Task Markup_from_the_cluster_or_the_URL_is_escaped()
    {
        await CreateService("hostile", $"'{Markup}'");
        await WaitForText("#warnings", Markup);
        Assert.Null(await Tab.QuerySelectorAsync("img"));

        await Tab.GoToAsync($"{lab.DashboardUrl}?filter={Uri.EscapeDataString($"'\">{Markup}")}");
        Assert.Null(await Tab.QuerySelectorAsync("img"));
        Assert.False(await Tab.EvaluateExpressionAsync<bool>("""
            document.body.append(Object.assign(document.createElement("script"), {text: "window.ran = true"}));
            "ran" in window
            """));
    }

    [Fact]
    public async Task Dashboard_can_be_filtered_paused_and_resumed_with_the_keyboard()
    {
        await PressKeys("Tab", "Enter", "Tab", "l", "a", "t", "e");
        await WaitForText("#services", "Nothing matches");
        await Tab.FocusAsync("#pause");
        await PressKeys("Enter");
        await WaitForText("#pause", "Resume");

        await CreateService("late", "lab");
        await Eventually.WaitUntilAsync(
            "the dashboard server lists the Service", TimeSpan.FromMinutes(1),
            _ => Tab.EvaluateExpressionAsync<string>("fetch('./').then(answer => answer.text())"),
            html => html.Contains(">late<", StringComparison.Ordinal), Cancellation);
        await WaitForText("#services", "Nothing matches");

        await PressKeys("Enter");
        await WaitForText("#services tbody", @"^late\s+Announced.*\s*$");
    }

    [Fact]
    public async Task Dashboard_works_on_a_narrow_screen_without_JavaScript()
    {
        await Tab.SetViewportAsync(new ViewPortOptions() { Width = 320, Height = 640 });
        await Tab.SetJavaScriptEnabledAsync(false);
        await Open("network");

        await Task.WhenAll(Tab.WaitForNavigationAsync(), PressKeys("Tab", "Enter", "Tab", "n", "2", "Enter"));

        await WaitForText("#nodes tbody", @"^n2.*\s*$");
        Assert.Equal(320, await Tab.EvaluateExpressionAsync<int>("document.documentElement.scrollWidth"));
    }

    [Fact]
    public async Task Dashboard_reports_stale_data_after_the_server_stops()
    {
        await using var secondDashboard = await DashboardProcess.StartAsync(lab.Kubeconfig, Cancellation);
        Assert.NotEqual(new Uri(lab.DashboardUrl).AbsolutePath, new Uri(secondDashboard.Link).AbsolutePath);
        await Tab.GoToAsync(secondDashboard.Link);

        await Command.Bash($"kill -TERM {secondDashboard.Process.Id}").RunOrThrowAsync(Cancellation);

        await WaitForText("[role=alert]", "This data is out of date");
        Assert.Equal(0, (await secondDashboard.Process.WaitAsync(Cancellation)).ExitCode);
    }

    private Task CreateService(string name, string pool, string application = "web") => lab.CreateAsync(
        LabKinds.Service,
        $$"""
        metadata: {name: {{name}}, namespace: default, annotations: {metallb.io/address-pool: {{pool}} } }
        spec: {type: LoadBalancer, selector: {app: {{application}} }, ports: [{port: 8080}]}
        """);
}
