namespace Clarion.Tests.Integration.Proxy.Filters.Access.SignIn;

/// <summary>Tests the session that the sites of a domain share.</summary>
public sealed class SessionDomainTests : SignInTest
{
    private const string Domain = "sessionDomain: Corp.example";
    private const string DomainWithRedirect = $"{Domain}, redirectURL: '{RedirectUrl}'";

    [Theory]
    [InlineData(Domain)]
    [InlineData(DomainWithRedirect)]
    public async Task One_sign_in_and_one_sign_out_serve_all_sites_and_each_keeps_its_list(string fields)
    {
        PutDefaults(fields);
        PutSite("a/owners", "group:owners");
        PutSite("a/shop", "claim:department=sales");

        await VisitAsync(Wiki);
        Assert.True(await IsSignedInAsync(Shop));
        Assert.Equal(403, (await Browser.OpenAsync("https://owners.corp.example/")).Status);

        await VisitAsync($"{Shop}.clarion/signout");
        Assert.False(await IsSignedInAsync(Wiki));
        Assert.Equal("login", TestBrowser.GetParameters((await Browser.OpenAsync(Wiki)).Location)["prompt"]);
    }

    [Fact]
    public async Task Redirect_host_completes_the_flow_only_in_the_browser_that_started_it()
    {
        PutDefaults(DomainWithRedirect);
        var response = await LogInAsync($"{Wiki}page");

        Assert.Equal(400, (await CreateBrowser().OpenAsync(response)).Status);
        Assert.Empty(Provider.PresentedCodes);
        Assert.Equal($"{Wiki}page", (await Browser.OpenAsync(response)).Location);
        Assert.True(await IsSignedInAsync(Wiki));
    }

    [Fact]
    public async Task No_backend_in_the_domain_receives_the_cookie()
    {
        PutDefaults(DomainWithRedirect);
        PutSite("b/blog", null);

        var pages = new[] { await VisitAsync(Wiki), await VisitAsync("https://blog.corp.example/") };

        Assert.NotEmpty(Browser.GetCookies("blog.corp.example"));
        Assert.All(pages, page => Assert.DoesNotContain("Cookie", page.Body, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("clarion", 200)]
    [InlineData("theme=dark", 403)]
    public async Task No_condition_of_a_snippet_can_test_the_cookie(string pattern, int status)
    {
        const string Blog = "https://blog.corp.example/";
        PutDefaults(DomainWithRedirect);
        var snippet = $"if ($http_cookie ~ \"{pattern}\") {{ return 403; }}";
        PutSite("b/blog", null, annotations: $"nginx.ingress.kubernetes.io/configuration-snippet: '{snippet}'");
        await VisitAsync(Wiki);
        Browser.Cookies.Add(Browser.Cookies.First(cookie => cookie.Host[0] == '.') with
        {
            Name = "theme",
            Value = "dark",
        });

        Assert.Equal(status, (await Browser.OpenAsync(Blog)).Status);
    }

    [Fact]
    public async Task Host_that_only_resembles_the_domain_keeps_its_own_session()
    {
        const string Other = "https://mywiki.corp.example/";
        PutDefaults($"sessionDomain: wiki.corp.example, redirectURL: '{RedirectUrl}'");
        PutSite("a/mywiki", "anyUser");
        await VisitAsync(Wiki);
        var session = Browser.Cookies.Single(cookie => cookie.Name.EndsWith("-0", StringComparison.Ordinal));
        Assert.Equal(".wiki.corp.example", session.Host);

        var copy = session with { Host = "mywiki.corp.example" };
        var renamed = copy with { Name = copy.Name.Replace("__Secure", "__Host", StringComparison.Ordinal) };
        Browser.Cookies.AddRange(copy, renamed);

        Assert.False(await IsSignedInAsync(Other));
        Assert.Equal(200, (await VisitAsync(Other)).Status);
    }

    [Fact]
    public async Task Shared_session_ends_with_the_setting()
    {
        PutDefaults(Domain);
        await VisitAsync(Wiki);

        PutDefaults(provider: "");

        Assert.False(await IsSignedInAsync(Wiki));
    }

    [Theory]
    [InlineData("*.corp.example=edge+a", 401)]
    [InlineData("*.example=edge+a", 401)]
    [InlineData("*.corp.example=edge+a evilcorp.example=b", 401)]
    [InlineData("*.corp.example=a", 500)]
    [InlineData("wiki.corp.example=edge+a", 500)]
    [InlineData("*.corp.example=edge+a blog.corp.example=b", 500)]
    [InlineData("*.corp.example=edge+a *.b.corp.example=b", 500)]
    [InlineData("*.corp.example=edge+a corp.example=b", 500)]
    public async Task Whole_domain_must_be_assigned_to_the_namespace_of_the_policy(string domains, int status)
    {
        PutDefaults(Domain);

        Cluster.AssignDomains(domains.Split(' '));

        await AssertOutcomesAsync($"{Wiki} -> {status}");
    }
}
