using Clarion.Proxy.Filters.Access.SignIn;

namespace Clarion.Tests.Integration.Proxy.Filters.Access.SignIn;

/// <summary>Tests who can sign a user out, and which sessions end.</summary>
public sealed class SignOutStepsTests : SignInTest
{
    private const string Path = ".clarion/signout";
    private const string Login = "https://login.corp.example";

    [Theory]
    [InlineData("Sec-Fetch-Site: cross-site", true)]
    [InlineData("Sec-Fetch-Site: same-site", true)]
    [InlineData($"Sec-Fetch-Site: same-site|Referer: {Shop}", true)]
    [InlineData($"Sec-Fetch-Site: cross-site|Referer: {Login}.evil.example/", true)]
    [InlineData("Sec-Purpose: prefetch", true)]
    [InlineData("Sec-Fetch-Site: same-origin|Sec-Fetch-Dest: image|Sec-Fetch-Mode: cors", true)]
    [InlineData("Sec-Fetch-Site: same-origin|Sec-Fetch-Dest: iframe|Sec-Fetch-Mode: navigate", true)]
    [InlineData("Sec-Fetch-Site: same-origin|Sec-Fetch-Dest: empty|Sec-Fetch-Mode: no-cors", true)]
    [InlineData("Accept: image/*", true)]
    [InlineData("Sec-Fetch-Site: same-origin|Sec-Fetch-Dest: document|Sec-Fetch-Mode: navigate", false)]
    [InlineData("Sec-Fetch-Site: same-origin|Sec-Fetch-Dest: empty|Sec-Fetch-Mode: cors", false)]
    [InlineData("Sec-Fetch-Site: none", false)]
    [InlineData($"Sec-Fetch-Site: cross-site|Referer: {Login}/", false)]
    public async Task Only_the_site_the_user_or_the_redirect_host_can_sign_out(string headers, bool staysSignedIn)
    {
        await VisitAsync(Wiki);

        var page =
            await Browser.SendAsync(HttpMethod.Get, $"{Wiki}{Path}?rd=https://evil.example/", headers.Split('|'));

        Assert.DoesNotMatch("evil", page.Status == 302 ? (await VisitAsync(page.Location)).Body : page.Body);
        Assert.Equal(staysSignedIn, await IsSignedInAsync(Wiki));
        Assert.Equal(staysSignedIn ? null : ["\"cache\""], page.Headers.GetValueOrDefault("Clear-Site-Data"));
    }

    [Fact]
    public async Task Page_of_the_redirect_host_ends_the_other_sessions_and_offers_the_sign_out_of_the_provider()
    {
        // Both tabs pass the redirect host with the same cookies.
        var tab = CreateBrowser();
        await VisitAsync(Shop, Ann, tab);
        await VisitAsync(Wiki);
        Browser.Cookies.AddRange(tab.Cookies);

        var page = await VisitAsync(Wiki + Path);
        var call = await Browser.SendAsync(HttpMethod.Post, Shop + Path, $"Origin: {Login}");

        AssertContains("signs you out of all sites", page.Body);
        AssertContains($"href=\"{Shop}{Path}\"", page.Body);
        Assert.Equal((204, Login), (call.Status, Assert.Single(call.Headers["Access-Control-Allow-Origin"])));
        Assert.Equal((false, false), (await IsSignedInAsync(Wiki), await IsSignedInAsync(Shop)));
        Assert.Equal($"{Provider.Issuer}/logout?client_id=clarion", page.GetLink("Sign out at the identity provider"));
    }

    [Fact]
    public async Task Page_also_calls_the_first_site_in_case_it_is_opened_again_later()
    {
        await VisitAsync(Wiki);
        var url = (await Browser.OpenAsync(Wiki + Path)).Location;
        await VisitAsync(Wiki);

        Assert.Equal(Wiki + Path, (await Browser.OpenAsync(url)).GetLink("Sign out there"));
    }

    [Theory]
    [InlineData("no-cors", "image")]
    [InlineData("navigate", "iframe")]
    [InlineData("navigate", "document")]
    public async Task Callback_of_another_browser_does_not_undo_a_sign_out(string mode, string destination)
    {
        var other = CreateBrowser();
        await VisitAsync(Wiki + Path, Ann, other);
        var forged = await LogInAsync(Wiki, Bob, other);
        await VisitAsync(Wiki);
        await VisitAsync(Wiki + Path);

        await Browser.SendAsync(HttpMethod.Get, forged, $"Sec-Fetch-Mode: {mode}", $"Sec-Fetch-Dest: {destination}");

        await AssertNeedsLoginAsync(Shop);
    }

    [Fact]
    public async Task Last_redirect_of_another_browser_does_not_undo_a_sign_out()
    {
        var other = CreateBrowser();
        await VisitAsync(Wiki + Path, Ann, other);
        await VisitAsync(Wiki + Path);
        var forged = (await other.OpenAsync(await GetCallbackAsync(Wiki, Bob, other))).Location;

        await Browser.OpenAsync(forged);

        await AssertNeedsLoginAsync(Shop);
    }

    [Fact]
    public async Task Unfinished_sign_in_does_not_undo_a_sign_out()
    {
        await VisitAsync(Wiki + Path);

        await Browser.OpenAsync(await LogInAsync(Wiki));

        await AssertNeedsLoginAsync(Shop);
    }

    [Theory]
    [InlineData("same-site", true)]
    [InlineData("cross-site", false)]
    public async Task Call_without_a_session_confirms_only_if_the_browser_sends_cookies(string site, bool confirms)
    {
        var call = await Browser.SendAsync(HttpMethod.Post, Shop + Path, $"Origin: {Login}", $"Sec-Fetch-Site: {site}");

        Assert.Equal(confirms, call.Headers.ContainsKey("Access-Control-Allow-Origin"));
    }

    [Theory]
    [InlineData("https://wiki.corp.example")]
    [InlineData("https://tenant.corp.example")]
    [InlineData("null")]
    public async Task Call_of_a_sibling_or_of_the_redirect_host_of_another_provider_ends_no_session(string origin)
    {
        var tenant = await StartProviderAsync("tenant.test", "b");
        PutSite("b/blog", "anyUser");
        Cluster.PutPolicy("b/provider", "blog", Declare(tenant, "redirectURL: 'https://tenant.corp.example/back'"));
        await VisitAsync(Shop);

        await Browser.SendAsync(HttpMethod.Post, Shop + Path, $"Origin: {origin}", "Sec-Fetch-Site: same-site");

        Assert.True(await IsSignedInAsync(Shop));
    }

    [Theory]
    [InlineData(Wiki, true)]
    [InlineData("https://evil.corp.example/", false)]
    public async Task Redirect_host_asks_for_confirmation_unless_the_sealed_site_has_sent_the_browser(
        string referer, bool signsOut)
    {
        await VisitAsync(Shop);
        var url = (await CreateBrowser().OpenAsync(Wiki + Path)).Location;

        var page = await Browser.OpenAsync(url, "Sec-Fetch-Site: same-site", $"Referer: {referer}");

        Assert.Equal(signsOut, page.Body.Contains("shop.corp.example", StringComparison.Ordinal));
        Assert.Equal(signsOut, page.Headers.ContainsKey("Set-Cookie"));
    }

    [Fact]
    public async Task Client_cannot_obtain_a_sealed_site_of_its_choice()
    {
        PutDefaults(others: "signIn: {allow: [{anyUser: true}]}");

        Assert.Equal(200, (await Browser.OpenAsync($"https://evil.corp.example/{Path}")).Status);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData(-1, true)]
    [InlineData(1, false)]
    public async Task Site_that_was_never_opened_needs_a_login_after_the_sign_out(int? loginSecond, bool isRepeated)
    {
        await VisitAsync(Wiki);
        await VisitAsync(Wiki + Path);
        if (loginSecond is not null)
            Provider.TokenChanges = $$"""{"auth_time": {{Time.GetUtcNow().ToUnixTimeSeconds() + loginSecond}}}""";

        var next = (await Browser.OpenAsync(await GetCallbackAsync(Shop))).Location;

        Assert.Equal(isRepeated, !await IsSignedInAsync(Shop));
        Assert.Equal(isRepeated ? "login" : null, TestBrowser.GetParameters(next).GetValueOrDefault("prompt"));
        Assert.Equal(200, (await VisitAsync(next)).Status);

        // One login serves all sites again.
        PutSite("a/blog", "anyUser");
        const string Blog = "https://blog.corp.example/";
        Assert.Equal(Blog, (await Browser.OpenAsync(await GetCallbackAsync(Blog))).Location);
    }

    [Fact]
    public async Task Page_reports_the_sites_that_exceed_the_list()
    {
        await VisitAsync(Shop);
        var site = Browser.Cookies.Single(cookie => cookie.Host == "login.corp.example");
        for (var i = 1; i < RedirectHostCookies.MaxSites; i++)
            Browser.Cookies.Add(site with { Name = $"{site.Name}{i}", Value = $"site{i}.corp.example" });

        await VisitAsync(Wiki);

        AssertContains("more sites than this list", (await VisitAsync(Shop + Path)).Body);
    }

    [Theory]
    [InlineData("null")]
    [InlineData("\"javascript:alert(1)\"")]
    public async Task Page_without_a_redirect_URL_or_a_usable_endpoint_names_what_remains(string endpoint)
    {
        Provider.MetadataChanges = $$"""{"end_session_endpoint": {{endpoint}}}""";
        PutDefaults(provider: "");
        Assert.Equal(200, (await VisitAsync(Wiki)).Status);

        var page = await Browser.OpenAsync(Wiki + Path);

        Assert.Matches("(?s)other sites.*signed in at the identity provider", page.Body);
        Assert.DoesNotContain("Sign out at", page.Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Browser_stores_no_private_page_but_its_assets()
    {
        await StartServiceAsync("a/cached", handler: context =>
        {
            context.Response.Headers.CacheControl = "max-age=60";
            return Task.CompletedTask;
        });
        var rule = IngressCluster.Rule("wiki.corp.example", "Prefix /cached cached");
        Cluster.PutIngress("a/cached", $"rules: [{rule}]", "clarion-lb.dev/signin: anyUser");

        var page = await VisitAsync($"{Wiki}cached");
        var asset = await Browser.SendAsync(HttpMethod.Get, $"{Wiki}cached", "Sec-Fetch-Mode: no-cors");

        Assert.Equal(["no-store"], page.Headers["Cache-Control"]);
        Assert.Equal(["max-age=60"], asset.Headers["Cache-Control"]);
    }

    private async Task AssertNeedsLoginAsync(string site)
    {
        var next = (await Browser.OpenAsync(await GetCallbackAsync(site))).Location;
        Assert.Equal("login", TestBrowser.GetParameters(next).GetValueOrDefault("prompt"));
    }
}
