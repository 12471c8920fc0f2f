using System.Text.RegularExpressions;
using Clarion.Testing.Waiting;
using PuppeteerSharp;
using static Clarion.Tests.Browser.SiteManifests;

namespace Clarion.Tests.Browser;

/// <summary>Tests the dashboard's sites, with real traffic through a proxy.</summary>
public sealed class SiteTests(Chromium chromium, IngressFixture cluster)
    : BrowserTest(chromium, cluster.DashboardUrl), IClassFixture<IngressFixture>
{
    private const int ClosedPort = 1;

    /// <summary>The objects that all tests share. One path of the API fails, and the wiki has no ready pod.</summary>
    private static readonly string SharedObjects = string.Concat(
        Namespace("shop"), Backend("shop", "web"), Backend("shop", "search", port: ClosedPort),
        Backend("shop", "postgres", type: "LoadBalancer"), Secret("shop", "tls", "*.example.com", daysLeft: 61),
        Ingress("shop", "shop", ["shop.example.com"], "tls"),
        Ingress("shop", "api", ["api.example.com"], "tls", extraPath: ("/search", "search")),
        Ingress("shop", "admin", ["admin.example.com"], "tls", annotation: ("whitelist-source-range", "10.0.0.0/8")),
        Namespace("blog"), Backend("blog", "web"), Secret("blog", "tls", "blog.example.com", daysLeft: 9),
        Ingress("blog", "blog", ["blog.example.com"], "tls"), Ingress("blog", "preview", ["*.preview.example.com"]),
        Namespace("wiki"), Backend("wiki", "web", isReady: false), Ingress("wiki", "wiki", ["wiki.example.com"]));

    private string testObjects = "";

    public override async ValueTask InitializeAsync()
    {
        await cluster.RunKubectlAsync("apply", SharedObjects);
        await base.InitializeAsync();
        await WaitForText("#tiles", @"SITES\s+1 of 6 down");
        await WaitForText("#sites", @"shop.example.com\s+Up.*/s");
    }

    public override async ValueTask DisposeAsync()
    {
        if (testObjects.Length > 0)
            await cluster.RunKubectlAsync("delete --wait=false", testObjects);
        await base.DisposeAsync();
    }

    [Fact]
    public async Task Overview_shows_the_health_and_the_traffic_of_each_site()
    {
        await SendTrafficUntil("#sites", @"api.example.com.*[1-9][\d.]*/s\s+[1-9][\d.]*%\s+\S+ ms");
        await SendTrafficUntil(
            "#sites", @"shop.example.com\s+Up\s+shop\s+61 days left\s+open\s+2\s+[1-9][\d.]*/s\s+0%\s+\S+ ms");
        await SendTrafficUntil("#sites", @"\*.preview.example.com\s+Up\s+blog\s+-\s+open\s+2\s+[\d.]*[1-9][\d.]*/s");

        await WaitForText("#sites", @"admin.example.com\s+Up\s+shop\s+61 days left\s+(?!open)");
        await WaitForText("#sites", @"blog.example.com.*9 days left");
        await WaitForText("#sites tbody", @"^wiki.example.com\s+Down");
        await WaitForText("#services", @"postgres\s+Announced\s+shop\s+192.168.1.2\d+\s+public\s+n1\s+2 of 2");
        await WaitForText("#warnings", "Service/wiki/web");
        Assert.NotEmpty(await Tab.QuerySelectorAllAsync("#sites path[d^=M]"));
        Assert.DoesNotContain("unknown.example.com", await Tab.GetContentAsync(), StringComparison.Ordinal);
        await AssertAccessible();
        await SaveScreenshot("small");
        await SetColorScheme("dark");
        await SaveScreenshot("small-dark");

        await Follow("#sites [href$=\"api.example.com\"]");
        await WaitForText("#tiles", @"5XX ERRORS\s+[1-9][\d.]*%");
        await WaitForText("#tiles", @"RESPONSES\s+2xx\s\d+%, 5xx\s\d+%");
        await WaitForText("#path", @"PODS\s+Degraded here");
        await WaitForText(
            "#failures", @"\d\d:\d\d:\d\d\s+502\s+PodFailed, ?ConnectionRefused\s+10.244.0.\d:1\s+/search");
        await WaitForText("#rules", @"Ingress/shop/api\s+HTTPS 443\s+/search\s+Forward\s+shop/search");
        await SaveScreenshot("small-site");
    }

    [Fact]
    public async Task Overview_of_a_repaired_cluster_shows_no_problem_and_fits_one_screen()
    {
        await cluster.RunKubectlAsync("apply", string.Concat(
            Backend("shop", "search"), Backend("wiki", "web"),
            Secret("blog", "tls", "blog.example.com", daysLeft: 74)));

        // After the failed requests of other tests, a site stays Degraded until enough requests succeed.
        await SendTrafficUntil("#sites", @"wiki.example.com\s+Up");

        // The documentation's image has full charts, which take five minutes.
        if (IsUpdatingImages)
            await SendTrafficUntil("#tiles path", "^M0 ", "getAttribute('d')");
        await SendTrafficUntil("#tiles", @"REQUESTS\s+[1-9][\d.]*/s\s+5XX ERRORS\s+0%");

        await WaitForText("#sites", "blog.example.com.*74 days left");
        await SendTrafficUntil("h1", "No problems found");
        var height = await Tab.EvaluateExpressionAsync<int>("document.documentElement.scrollHeight");
        Assert.Equal(Tab.Viewport.Height, height);
        await SetColorScheme("light");
        await SaveScreenshot("dashboard");
    }

    [Fact]
    public async Task Page_of_a_site_marks_where_its_traffic_breaks_until_the_site_recovers()
    {
        await Follow("#sites tbody a");

        Assert.EndsWith("explain?subject=wiki.example.com", Tab.Url, StringComparison.Ordinal);
        await WaitForText("#path", @"(?s)192.168.1.2\d+.*n1.*wiki.*PODS\s+Breaks here");
        await WaitForText("#warnings", "wiki");
        await AssertAccessible();
        await SetColorScheme("dark");
        await SaveScreenshot("dashboard-explain");

        await cluster.RunKubectlAsync("apply", Backend("wiki", "web"));

        await SendTrafficUntil("#verdict", @"wiki.example.com\s+Up");
        Assert.Null(await Tab.QuerySelectorAsync("#path .Bad"));
        await Follow("#path > p a");
        await WaitForText("h1", "wiki.example.com");
        await AssertAccessible();
    }

    [Fact]
    public async Task Site_whose_requests_all_failed_shows_the_last_failure_until_its_endpoints_change()
    {
        await Create(Backend("shop", "broken", port: ClosedPort)
            + Ingress("shop", "broken", ["broken.example.com"], extraPath: ("/app", "broken")));
        await Open("explain?subject=broken.example.com");
        await Eventually.WaitUntilAsync(
            "the site is down", TimeSpan.FromMinutes(2),
            async _ =>
            {
                await cluster.SendAsync("broken.example.com", "/app");
                return await Tab.EvaluateExpressionAsync<string>("document.body.innerText");
            },
            text => Regex.IsMatch(text, @"PODS\s+Breaks here"), Cancellation);
        await WaitForText("#warnings", @"The last request failed at [\d-]+ [\d:]+ UTC");

        await cluster.RunKubectlAsync("apply", Backend("shop", "broken"));

        await WaitForText("#verdict", @"broken.example.com\s+Up");
    }

    [Fact]
    public async Task Tables_are_sorted_and_filtered_by_namespace_with_the_keyboard()
    {
        await Tab.FocusAsync("#sites [href$=certificate]");
        await PressKeys("Enter");
        await WaitForText("#sites tbody", "^blog.example.com");
        await PressKeys("Enter");
        await WaitForText("#sites tbody", @"^(.*61 days left.*\s+){3}blog.example.com");
        Assert.Equal("CERTIFICATE", await GetFocusedText());

        await Tab.FocusAsync("select");
        await PressKeys("b");
        const string BlogSites = @"^blog.example.com.*\s+\*.preview.example.com.*\s*$";
        await WaitForText("#sites tbody", BlogSites);
        await WaitForText("#services", "Nothing matches");
        await WaitForText("#warnings tbody", @"(?s)^(?!.*wiki).*Ingress/blog/blog");
        await Tab.ReloadAsync();
        await WaitForText("#sites tbody", BlogSites);

        await Follow("nav [href*=routing]");
        await WaitForText("#ingresses tbody", @"^(Ingress/blog.*\s*){2}$");
        await AssertAccessible();
    }

    [Fact]
    public async Task Markup_in_paths_messages_requests_and_URLs_is_escaped()
    {
        await Create(Ingress(
            "shop", "hostile", ["hostile.example.com"], extraPath: ("/<img/src=x>", "web"),
            annotation: ("proxy-body-size", $"'\">{Markup}")));
        await cluster.SendAsync("<img>.preview.example.com", $"/{Markup}");

        await WaitForText("#warnings", "<img");
        Assert.Null(await Tab.QuerySelectorAsync("img"));
        await Open("explain?subject=hostile.example.com");
        await WaitForText("#rules", "/<img/src=x>");
        Assert.Null(await Tab.QuerySelectorAsync("img"));
        var markup = Uri.EscapeDataString($"'\">{Markup}");
        string[] pages =
        [
            "routing", "events", "explain?subject=Ingress/shop/hostile", $"explain?subject={markup}.example.com",
            "explain?subject=hostile.example.com&verbose=true",
            $"?namespace={markup}", $"sites?sort={markup}&subject={markup}",
        ];
        foreach (var page in pages)
        {
            await Open(page);
            Assert.Null(await Tab.QuerySelectorAsync("img"));
        }
    }

    [Fact]
    public async Task Every_page_fits_a_narrow_screen()
    {
        await Tab.SetViewportAsync(new ViewPortOptions() { Width = 360, Height = 700 });
        string[] pages = ["", "sites", "services", "routing", "network", "events", "explain?subject=wiki.example.com"];
        foreach (var page in pages)
        {
            Assert.True((await Open(page)).Ok, page);
            Assert.Equal(360, await Tab.EvaluateExpressionAsync<int>("document.documentElement.scrollWidth"));
            await SaveScreenshot($"narrow-{page.Split('?')[0]}");
        }
    }

    [Fact]
    public async Task Page_size_does_not_grow_with_thousands_of_sites()
    {
        foreach (var team in Enumerable.Range(1, 20).Select(number => $"team{number}"))
        {
            var ingresses = Enumerable.Range(1, 100).Select(app => $"app{app}.{team}.example").Chunk(5)
                .Select(hosts => Ingress(team, hosts[0], hosts));
            await Create(string.Concat(
                [Namespace(team), Backend(team, "web", "LoadBalancer", isReady: team != "team7"), .. ingresses]));
        }

        await WaitForText("#sites", "and 1998 more");
        await SendTrafficUntil("#sites", @"wiki.example.com.*[1-9][\d.]*/s");
        Assert.Equal(8, (await Tab.QuerySelectorAllAsync("#sites tbody tr")).Length);
        await SaveScreenshot("large");
        await Follow("#sites > p a");
        Assert.Equal(100, (await Tab.QuerySelectorAllAsync("#sites tbody tr")).Length);
        await Tab.ClickAsync("#sites [href$=requests]");
        await WaitForText("#sites tbody", "^shop.example.com");
        await SetColorScheme("dark");
        await SaveScreenshot("large-sites");
        await Tab.TypeAsync("[name=filter]", "app100.team20");
        await WaitForText("#sites tbody", @"^app100.team20.example\s+Up.*\s*$");
        await Open("explain?subject=app1.team7.example");
        await WaitForText("#path", "Breaks here");
        await SaveScreenshot("large-site");
    }

    private Task<string> Create(string manifests)
    {
        testObjects += manifests;
        return cluster.RunKubectlAsync("create", manifests);
    }

    /// <summary>Sends requests until a property of an element matches a pattern.</summary>
    private Task<string> SendTrafficUntil(string selector, string pattern, string property = "innerText") =>
        Eventually.WaitUntilAsync(
            $"{selector} shows {pattern}", TimeSpan.FromMinutes(IsUpdatingImages ? 7 : 2),
            async _ =>
            {
                string[] hosts = [.. Enumerable.Repeat("shop", 6), "api", "api", "api", "blog", "a.preview", "wiki"];
                foreach (var host in hosts.Append("unknown"))
                    await cluster.SendAsync($"{host}.example.com");
                await cluster.SendAsync("api.example.com", "/search");
                return await Tab.EvaluateExpressionAsync<string>(
                    $"document.querySelector('{selector}')?.{property} ?? ''");
            },
            text => Regex.IsMatch(text, pattern), Cancellation);
}
