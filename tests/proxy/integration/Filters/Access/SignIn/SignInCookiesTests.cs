using System.Text.Json.Nodes;
using Clarion.Proxy.Filters.Access.SignIn;

namespace Clarion.Tests.Integration.Proxy.Filters.Access.SignIn;

/// <summary>Tests the lifetime, the size and the integrity of sessions and of the cookies of flows.</summary>
public sealed class SignInCookiesTests : SignInTest
{
    private TestCookie Session =>
        Browser.Cookies.Single(cookie => cookie.Name.EndsWith("-0", StringComparison.Ordinal));

    [Fact]
    public async Task Changed_or_truncated_cookie_counts_as_no_session()
    {
        await VisitAsync(Wiki);
        var valid = Session;
        string[] values =
        [
            "", "1", "0", "9", "1!", $"{valid.Value}AAAA", valid.Value[..^4], valid.Value[..20],
            .. Enumerable.Range(1, valid.Value.Length - 2).Select(i =>
                $"{valid.Value[..i]}{(valid.Value[i] == 'A' ? 'B' : 'A')}{valid.Value[(i + 1)..]}"),
        ];

        using var client = await CreateClientAsync();
        foreach (var value in values.Append(valid.Value))
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, Wiki);
            request.Headers.Add("Cookie", $"{valid.Name}={value}");
            using var response = await client.SendAsync(request, Cancellation);
            Assert.Equal(value == valid.Value ? 200 : 401, (int)response.StatusCode);
        }
    }

    [Fact]
    public async Task Cookie_of_another_host_and_a_sealed_state_count_as_no_session()
    {
        await VisitAsync(Wiki);
        var session = Session;
        var state = TestBrowser.GetParameters((await Browser.OpenAsync(Shop)).Location)["state"];

        Browser.Cookies.Add(session with { Host = "shop.corp.example" });
        Assert.False(await IsSignedInAsync(Shop));

        Browser.Cookies.Clear();
        Browser.Cookies.Add(session with { Value = $"1{state.Split('.')[1]}" });
        Assert.False(await IsSignedInAsync(Wiki));
    }

    [Theory]
    [InlineData("", 8 * 60)]
    [InlineData("sessionDuration: 30m", 30)]
    public async Task Session_ends_after_its_duration_even_if_the_client_keeps_the_cookie(string fields, int minutes)
    {
        PutDefaults(fields);
        await VisitAsync(Wiki);
        Browser.Cookies[Browser.Cookies.IndexOf(Session)] = Session with { ExpiresAt = DateTimeOffset.MaxValue };

        Time.Advance(TimeSpan.FromMinutes(minutes) - TimeSpan.FromSeconds(1));
        Assert.True(await IsSignedInAsync(Wiki));
        Time.Advance(TimeSpan.FromSeconds(1));
        Assert.False(await IsSignedInAsync(Wiki));
    }

    [Fact]
    public async Task Session_and_flow_survive_a_restart_of_the_proxy()
    {
        await VisitAsync(Wiki);
        var response = await LogInAsync(Shop);

        await RestartProxyAsync();
        ResolveNames();

        Assert.True(await IsSignedInAsync(Wiki));
        Assert.Equal(200, (await VisitAsync(response)).Status);
    }

    [Fact]
    public async Task Session_survives_one_rotation_of_the_key_but_not_two()
    {
        await VisitAsync(Wiki);

        // Only the controller's clock advances, so the session itself does not expire.
        Cluster.Now += TimeSpan.FromDays(30);
        Assert.True(await IsSignedInAsync(Wiki));
        Cluster.Now += TimeSpan.FromDays(30);
        Assert.False(await IsSignedInAsync(Wiki));
        Assert.Equal(200, (await VisitAsync(Wiki)).Status);
    }

    [Fact]
    public async Task Proxy_whose_controller_has_not_rotated_yet_accepts_the_next_key()
    {
        Cluster.Now += TimeSpan.FromDays(60);
        await VisitAsync(Wiki);

        Cluster.Now -= TimeSpan.FromDays(60);
        Cluster.AllowsExternalNames = true;

        Assert.True(await IsSignedInAsync(Wiki));
    }

    [Fact]
    public async Task New_client_secret_ends_all_sessions_but_other_settings_end_none()
    {
        await VisitAsync(Wiki);

        PutDefaults("scopes: [groups], sessionDuration: 1h");
        Assert.True(await IsSignedInAsync(Wiki));
        PutClient("edge", "another secret");
        Assert.False(await IsSignedInAsync(Wiki));
    }

    [Fact]
    public async Task User_with_hundreds_of_groups_gets_several_cookies_which_a_smaller_session_replaces()
    {
        var page = await VisitAsync(Shop, CreateUser(groups: 300));

        var header = page.Lines.Single(line => line.Contains("admins", StringComparison.Ordinal));
        Assert.Equal(301, header.Split(',').Length);
        Assert.InRange(Browser.GetCookies("shop.corp.example").Split(';').Length, 4, SignInCookies.MaxSessionCookies);
        PutSite("a/shop", "claim:department=sales");
        Assert.Equal(200, (await VisitAsync(Shop, Ann)).Status);
        Assert.InRange(Browser.GetCookies("shop.corp.example").Length, 1, 400);
    }

    [Fact]
    public async Task User_with_too_many_groups_gets_an_error_that_says_so()
    {
        var page = await VisitAsync(Shop, CreateUser(groups: 1_000));

        Assert.Equal(400, page.Status);
        AssertContains("too many groups", page.Body);
        Assert.Empty(Browser.GetCookies("shop.corp.example"));
    }

    [Fact]
    public async Task Parallel_tabs_complete_their_own_flows_in_any_order()
    {
        var responses = new List<string>();
        foreach (var tab in Enumerable.Range(0, 10))
            responses.Add(await LogInAsync($"{Wiki}{tab}"));

        foreach (var (tab, response) in responses.Index().Reverse())
            Assert.Equal($"GET /{tab} HTTP/1.1", (await VisitAsync(response)).Lines[0]);
    }

    [Fact]
    public async Task Abandoned_flows_are_limited_and_expire()
    {
        for (var i = 0; i < 2 * SignInCookies.MaxFlows; i++)
            await Browser.OpenAsync(Wiki);
        Assert.Equal(SignInCookies.MaxFlows, Browser.Cookies.Count);
        Assert.Equal(200, (await VisitAsync(Wiki)).Status);

        Time.Advance(SignInFlow.Lifetime);

        Assert.DoesNotContain("flow", Browser.GetCookies("wiki.corp.example"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Browser_without_cookies_gets_a_page_instead_of_a_loop()
    {
        var callback = await GetCallbackAsync(Wiki);
        Browser.Cookies.Clear();

        AssertContains("needs cookies", (await VisitAsync(callback)).Body);
    }

    [Fact]
    public async Task Browser_that_loses_only_the_session_gets_a_page_instead_of_a_loop()
    {
        for (var i = 0; i < FlowStarter.MaxRounds; i++)
        {
            await Browser.OpenAsync(await GetCallbackAsync(Wiki));
            Browser.Cookies.Remove(Session);
        }

        AssertContains("does not send the session", (await Browser.OpenAsync(Wiki)).Body);
    }

    /// <summary>Entra ID names each group by a GUID, which has 36 characters.</summary>
    private static string CreateUser(int groups) => new JsonObject
    {
        ["sub"] = "u1",
        ["groups"] = new JsonArray([.. Enumerable.Range(0, groups).Select(i => $"{i:x36}"), "admins"]),
    }.ToJsonString();
}
