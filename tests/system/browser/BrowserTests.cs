using System.Text.RegularExpressions;
using Clarion.Lab.Objects;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Deque.AxeCore.Commons;
using PuppeteerSharp;

namespace Clarion.Tests.Browser;

/// <summary>Tests the dashboard in a browser. Each test starts with a tab that shows a healthy cluster.</summary>
public sealed class BrowserTests(LabFixture lab) : IAsyncLifetime
{
    private const string HealthyHeading = "No problems found";

    private IPage tab = null!;
    private bool hasDrainedNode;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        tab = await lab.Browser.NewPageAsync();
        await tab.GoToAsync(lab.DashboardUrl, timeout: 120_000);
        await WaitForText("h1", HealthyHeading);
    }

    public async ValueTask DisposeAsync()
    {
        await tab.DisposeAsync();
        if (hasDrainedNode)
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
        await WaitForText("#pools", "2 of 2");
        await CreateService("shop", "public");
        await lab.CreateAsync(LabKinds.BgpPeer, """
            metadata: {name: router, namespace: metallb-system}
            spec: {myASN: 64500, peerASN: 64501, peerAddress: 10.0.0.1}
            """);

        await WaitForText(
            "#warnings",
            @"Service/default/shop\s+Requested pool ""public"" has no free IPv4 address.*\s+Add addresses");
        await WaitForText("#sessions", @"n3\s+router.*refused");
        await WaitForText("#events", @"BGPPeer/metallb-system/router\s+sessionDown");
        await WaitForText("h1", "2 problems");
        await AssertAccessible(screenshot: ("light", "dashboard.png"));

        await tab.GoToAsync(await tab.EvaluateExpressionAsync<string>("document.querySelector('[href$=blog]').href"));
        await WaitForText("#service", @"From pool\s+public");
        await AssertAccessible(screenshot: ("dark", "dashboard-explain.png"));
    }

    [Fact]
    public async Task Dashboard_shows_a_handover_without_losing_keyboard_focus()
    {
        var owner = (await WaitForText("#owners", @"default/web\s+(n\d)")).Groups[1].Value;
        await tab.FocusAsync("#services a");

        hasDrainedNode = true;
        await lab.CreateLabCommand("drain", owner).RunOrThrowAsync(Cancellation);

        var newOwner = (await WaitForText("#owners", $@"default/web\s+(?!{owner})(n\d).*The node")).Groups[1].Value;
        await WaitForText("#events", $@"Service/default/web\s+nodeAssigned\s+announcing from node .{newOwner}");
        Assert.Equal("web", await tab.EvaluateExpressionAsync<string>("document.activeElement.innerText"));
    }

    [Fact]
    public async Task Service_without_pods_is_reported_as_a_problem_of_the_application()
    {
        await CreateService("empty", "lab", application: "missing");

        await WaitForText("#verdict", @"Some Services have no endpoints\s+No pod is ready for 1 Service");
    }

    [Fact]
    public async Task Markup_from_the_cluster_or_the_URL_is_escaped()
    {
        const string Markup = "<img src=x onerror=alert`1`>";
        await CreateService("hostile", $"'{Markup}'");
        await WaitForText("#warnings", Markup);
        Assert.Null(await tab.QuerySelectorAsync("img"));

        await tab.GoToAsync($"{lab.DashboardUrl}?filter={Uri.EscapeDataString($"'\">{Markup}")}");
        Assert.Null(await tab.QuerySelectorAsync("img"));
        Assert.False(await tab.EvaluateExpressionAsync<bool>("""
            document.body.append(Object.assign(document.createElement("script"), {text: "window.ran = true"}));
            "ran" in window
            """));
    }

    [Fact]
    public async Task Dashboard_can_be_filtered_paused_and_resumed_with_the_keyboard()
    {
        await PressKeys("Tab", "Tab", "l", "a", "t", "e");
        await WaitForText("#services", "Nothing matches");
        await PressKeys("Tab", "Enter");
        await WaitForText("button", "Resume");

        await CreateService("late", "lab");
        await Eventually.WaitUntilAsync(
            "the dashboard server lists the Service", TimeSpan.FromMinutes(1),
            _ => tab.EvaluateExpressionAsync<string>("fetch('./').then(answer => answer.text())"),
            html => html.Contains(">default/late<", StringComparison.Ordinal), Cancellation);
        await WaitForText("#services", "Nothing matches");

        await PressKeys("Enter");
        await WaitForText("#services tbody", @"^default\s+late.*\s*$");
    }

    [Fact]
    public async Task Dashboard_works_on_a_narrow_screen_without_JavaScript()
    {
        await tab.SetViewportAsync(new ViewPortOptions() { Width = 320, Height = 640 });
        await tab.SetJavaScriptEnabledAsync(false);
        await tab.ReloadAsync();

        await Task.WhenAll(tab.WaitForNavigationAsync(), PressKeys("Tab", "Tab", "n", "2", "Enter"));

        await WaitForText("#nodes tbody", @"^n2.*\s*$");
        Assert.Equal(320, await tab.EvaluateExpressionAsync<int>("document.documentElement.scrollWidth"));
    }

    [Fact]
    public async Task Dashboard_reports_stale_data_after_the_server_stops()
    {
        await using var secondDashboard = await DashboardProcess.StartAsync(lab.Kubeconfig, Cancellation);
        Assert.NotEqual(new Uri(lab.DashboardUrl).AbsolutePath, new Uri(secondDashboard.Link).AbsolutePath);
        await tab.GoToAsync(secondDashboard.Link);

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

    private async Task PressKeys(params string[] keys)
    {
        foreach (var key in keys)
            await tab.Keyboard.PressAsync(key);
    }

    private async Task<Match> WaitForText(string selector, string pattern) => Regex.Match(
        await Eventually.WaitUntilAsync(
            $"{selector} shows {pattern}", TimeSpan.FromMinutes(1),
            _ => tab.EvaluateExpressionAsync<string>($"document.querySelector('{selector}').innerText"),
            text => Regex.IsMatch(text, pattern), Cancellation),
        pattern);

    /// <summary>
    /// Runs the axe accessibility checks in both color schemes. With <c>CLARION_UPDATE=1</c>, also saves a screenshot
    /// for the documentation.
    /// </summary>
    private async Task AssertAccessible((string Scheme, string File)? screenshot = null)
    {
        await WaitForText("button:not([hidden])", "Pause");
        await tab.ClickAsync("button"); // Pause updates so that the page does not change during the checks.
        await tab.EvaluateExpressionAsync(new BundledAxeScriptProvider().GetScript() + "\n;0");
        foreach (var scheme in new[] { "dark", "light" })
        {
            await SetColorScheme(scheme);
            var violations = await tab.EvaluateExpressionAsync<string>("""
                axe.run().then(found => found.violations.map(one => `${one.help}: ${one.nodes[0].html}`).join("\n"))
                """);
            Assert.True(violations.Length == 0, $"{scheme}: {violations}");
        }

        await tab.ClickAsync("button");
        if (screenshot is var (screenshotScheme, file) && Environment.GetEnvironmentVariable("CLARION_UPDATE") is "1")
        {
            await SetColorScheme(screenshotScheme);
            await tab.ScreenshotAsync(
                Path.Combine(SourceTree.Root, "docs/images", file), new ScreenshotOptions() { FullPage = true });
        }
    }

    private Task SetColorScheme(string scheme) =>
        tab.EmulateMediaFeaturesAsync(
            [new MediaFeatureValue() { MediaFeature = MediaFeature.PrefersColorScheme, Value = scheme }]);
}
