using Clarion.Proxy.Filters.Access.SignIn;
using static Clarion.Tests.Integration.Proxy.Support.TestBrowser;

namespace Clarion.Tests.Integration.Proxy.Filters.Access.SignIn;

/// <summary>Tests the callbacks with forged, expired and swapped states and codes.</summary>
public sealed class SignInStepFilterTests : SignInTest
{
    private const string Challenge = "login.corp.example/.well-known/acme-challenge/a";

    [Theory]
    [InlineData("state", null)]
    [InlineData("state", "forged")]
    [InlineData("code", null)]
    [InlineData("code", "forged")]
    [InlineData("iss", null)]
    [InlineData("iss", "https://evil.example")]
    public async Task Response_with_a_missing_or_forged_parameter_gives_no_session(string name, string? value)
    {
        foreach (var fields in new[] { $"redirectURL: '{RedirectUrl}'", "" })
        {
            PutDefaults(fields);

            await AssertRejectedAsync(SetParameter(await LogInAsync(Wiki), name, value));
        }
    }

    [Theory]
    [InlineData(null, 200)]
    [InlineData("https://evil.example", 400)]
    public async Task Provider_that_does_not_advertise_iss_can_omit_it(string? issuer, int status)
    {
        Provider.MetadataChanges = """{"authorization_response_iss_parameter_supported": null}""";

        Assert.Equal(status, (await VisitAsync(SetParameter(await LogInAsync(Wiki), "iss", issuer))).Status);
    }

    [Fact]
    public async Task Repeated_parameter_is_rejected() => await AssertRejectedAsync($"{await LogInAsync(Wiki)}&code=x");

    [Fact]
    public async Task Expired_state_is_rejected_even_if_the_client_keeps_the_cookie()
    {
        var response = await LogInAsync(Wiki);
        Browser.Cookies[0] = Browser.Cookies[0] with { ExpiresAt = DateTimeOffset.MaxValue };

        Time.Advance(SignInFlow.Lifetime);

        // The jump of the clock can also expire a check of the provider, so its errors are not examined.
        var page = await VisitAsync(response);
        Assert.Equal(400, page.Status);
        AssertContains($"href=\"{Wiki}\"", page.Body);
        Assert.Empty(Provider.PresentedCodes);
    }

    [Fact]
    public async Task Victim_cannot_be_signed_in_with_the_flow_of_another_browser()
    {
        var attacker = CreateBrowser();
        var response = await LogInAsync(Wiki, Bob, attacker);
        var ownState = GetParameters((await Browser.OpenAsync(Wiki)).Location)["state"];

        await AssertRejectedAsync(response);
        await AssertRejectedAsync(SetParameter(response, "state", ownState));
    }

    [Fact]
    public async Task Stolen_code_is_useless_in_another_flow()
    {
        var stolen = GetParameters(await LogInAsync(Wiki, Ann, CreateBrowser()))["code"];

        await AssertRejectedAsync(SetParameter(await LogInAsync(Wiki, Bob), "code", stolen));
    }

    [Fact]
    public async Task Sibling_site_never_sees_the_code_and_cannot_use_its_callback_at_another_site()
    {
        PutSite("b/evil", "anyUser");
        var victim = CreateBrowser();
        var response = await LogInAsync("https://evil.corp.example/", Ann, victim);
        var stolen = (await victim.OpenAsync(response)).Location;
        Assert.DoesNotContain(GetParameters(response)["code"], stolen, StringComparison.Ordinal);

        // The sibling can also have the victim's flow cookie, if it serves its host with its own server.
        Browser.Cookies.AddRange(victim.Cookies.Select(cookie => cookie with { Host = "wiki.corp.example" }));
        await AssertRejectedAsync(stolen.Replace("//evil.", "//wiki.", StringComparison.Ordinal));
        var own = await GetCallbackAsync(Wiki, Bob);
        await AssertRejectedAsync(SetParameter(own, "sealed_code", GetParameters(stolen)["sealed_code"]));
        Assert.Empty(Provider.PresentedCodes);
    }

    [Fact]
    public async Task Site_accepts_only_the_kind_of_callback_that_its_provider_uses()
    {
        var response = await LogInAsync(Wiki);
        await AssertRejectedAsync(response.Replace(RedirectUrl, $"{Wiki}.clarion/callback", StringComparison.Ordinal));

        var sealedCallback = await GetCallbackAsync(Wiki);
        PutDefaults(provider: "");
        await AssertRejectedAsync(sealedCallback);
    }

    [Fact]
    public async Task Redirect_URL_rejects_the_state_of_another_provider()
    {
        var hostile = await StartProviderAsync("evil.test", "b");
        PutSite("b/evil", "anyUser");
        Cluster.PutPolicy("b/provider", "evil", Declare(hostile));
        var hostileState = GetParameters((await Browser.OpenAsync("https://evil.corp.example/")).Location)["state"];

        var page = await Browser.OpenAsync(SetParameter(await LogInAsync(Wiki), "state", hostileState));

        Assert.Equal(400, page.Status);
        Assert.Empty(hostile.PresentedCodes);
    }

    [Fact]
    public async Task Repeated_callback_returns_a_signed_in_user_to_the_page_and_gives_others_no_session()
    {
        var callback = await GetCallbackAsync($"{Wiki}page");
        var flowCookies = Browser.Cookies.ToList();
        await VisitAsync(callback);

        Assert.Equal($"{Wiki}page", (await Browser.OpenAsync(callback)).Location);

        Browser.Cookies.Clear();
        Browser.Cookies.AddRange(flowCookies);
        await AssertRejectedAsync(callback);
    }

    [Theory]
    [InlineData("/evil.example/")]
    [InlineData("%5Cevil.example/")]
    [InlineData("?rd=https://evil.example/")]
    public async Task User_returns_only_to_the_same_site(string target)
    {
        var page = await Browser.OpenAsync(await GetCallbackAsync(Wiki + target));

        Assert.Equal(Wiki + target, page.Location);
    }

    [Fact]
    public async Task Client_cannot_choose_the_host_that_receives_a_sealed_code()
    {
        PutDefaults(others: "signIn: {allow: [{anyUser: true}]}");

        var page = await Browser.OpenAsync("https://unknown.corp.example/");

        Assert.Equal(404, page.Status);
    }

    [Theory]
    [InlineData("access_denied", "access_denied")]
    [InlineData("<script>alert(1)</script>", "unknown")]
    public async Task Error_of_the_provider_gives_a_page_and_no_alarm(string error, string shown)
    {
        var response = SetParameter(SetParameter(await LogInAsync(Wiki), "code", null), "error", error);

        var page = await AssertRejectedAsync(SetParameter(response, "error_description", "Call 555-0100"));

        AssertContains($"with the error {shown}.", page.Body);
        Assert.DoesNotMatch("alert|555-0100", page.Body);
    }

    [Fact]
    public async Task Host_of_the_redirect_URL_serves_no_application()
    {
        PutSite("b/wildcard", null, host: "*.corp.example");

        Assert.Equal(200, (await Browser.OpenAsync("https://other.corp.example/")).Status);
        Assert.Equal(404, (await Browser.OpenAsync("https://login.corp.example/")).Status);
        Assert.Equal(404, (await Browser.OpenAsync($"https://{Challenge}")).Status);
        Assert.Equal(200, (await VisitAsync(Wiki)).Status);
    }

    [Fact]
    public async Task Host_of_the_redirect_URL_can_pass_an_ACME_challenge()
    {
        var rule = IngressCluster.Rule("login.corp.example", "Exact /.well-known/acme-challenge/a web");
        Cluster.PutIngress("a/solver", $"rules: [{rule}]");

        await AssertOutcomesAsync($"http://{Challenge} -> a/web");
        Assert.Equal(200, await GetStatusAsync(Wiki));
    }

    [Fact]
    public async Task Site_that_replaces_the_allow_list_of_the_class_can_complete_a_sign_in()
    {
        const string LanOnly = "sourceRanges: {allow: [10.0.0.0/8]}";
        PutSite("a/wiki", "anyUser", annotations: IngressCluster.Nginx("allowlist-source-range=0.0.0.0/0"));
        PutDefaults(others: $"{LanOnly}, ingressOverrides: {{allowList: true}}");
        Assert.Equal((200, 403), (await GetStatusAsync(Wiki), await GetStatusAsync(Shop)));

        PutDefaults(others: LanOnly);

        await AssertOutcomesAsync($"{RedirectUrl} -> 403");
    }

    [Fact]
    public async Task Application_on_the_host_of_the_redirect_URL_loses_only_its_path_and_stops_all_sign_ins()
    {
        var response = await LogInAsync(Wiki);
        AllowsProxyErrors = true;
        PutSite("b/login", null);

        Assert.Equal(200, (await Browser.OpenAsync("https://login.corp.example/other")).Status);
        Assert.Equal(400, (await Browser.OpenAsync(SetParameter(response, "state", "other"))).Status);
        Assert.Equal(503, (await Browser.OpenAsync(response)).Status);
        Assert.Equal(503, (await Browser.OpenAsync(Wiki)).Status);
        AssertContains("b/login", ProxyErrors);
    }

    [Theory]
    [InlineData($"redirectURL: '{RedirectUrl}'")]
    [InlineData("")]
    public async Task Log_has_neither_the_code_nor_the_state(string fields)
    {
        PutDefaults(fields);
        var response = await LogInAsync($"{Wiki}?logged=yes");

        await VisitAsync(response);
        await Browser.OpenAsync(response.Replace("https:", "http:", StringComparison.Ordinal));

        var log = string.Join('\n', Logs.Lines);
        AssertContains("logged=yes", log);
        AssertContains("/.clarion/callback", log);
        Assert.DoesNotMatch("code|state", log);
    }

    /// <summary>Any client can cause a rejection, so it must not raise an alarm.</summary>
    private async Task<TestPage> AssertRejectedAsync(string url)
    {
        var page = await VisitAsync(url);
        Assert.Equal(400, page.Status);
        AssertContains("SignInRejected, request ID", page.Body);
        Assert.False(await IsSignedInAsync(Wiki));
        Assert.Equal("", ProxyErrors);
        return page;
    }
}
