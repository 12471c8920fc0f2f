namespace Clarion.Tests.Integration.Proxy.Filters.Access.SignIn;

/// <summary>Tests the path that starts a sign-in, and the links that lead to it.</summary>
public sealed class SignInLinksTests : SignInTest
{
    private const string SignIn = $"{Shop}.clarion/signin";

    [Theory]
    [InlineData($"redirectURL: '{RedirectUrl}'")]
    [InlineData("")]
    public async Task Path_signs_in_for_all_rules_of_the_host_and_returns_to_a_public_page(string fields)
    {
        PutDefaults(fields);
        PutSite("a/shop", "claim:department=sales", "/api");
        PutSite("a/public", null, "/", "shop.corp.example");

        var page = await VisitAsync($"{SignIn}?rd=%2Fcart%3Fitem%3D%C3%A9");

        Assert.Equal("GET /cart?item=%C3%A9 HTTP/1.1", page.Lines[0]);
        Assert.True(await IsSignedInAsync($"{Shop}api"));
        Assert.Equal(Shop, (await Browser.OpenAsync(SignIn)).Location);

        PutSite("a/shop", "group:admins, claim:region=north", "/api");
        await VisitAsync(SignIn);
        Assert.True(await IsSignedInAsync($"{Shop}api"));
    }

    [Theory]
    [InlineData("https://evil.example/")]
    [InlineData("//evil.example/")]
    [InlineData("/%5Cevil.example/")]
    [InlineData("@evil.example")]
    [InlineData(".evil.example")]
    [InlineData("/a%0D%0AX-Evil:%201")]
    [InlineData("/.clarion/signout")]
    [InlineData("/a&rd=/b")]
    public async Task Target_that_is_no_page_of_the_site_is_rejected(string target)
    {
        var page = await Browser.OpenAsync($"{SignIn}?rd={target}");

        Assert.Equal(400, page.Status);
        Assert.DoesNotContain("evil", page.Body, StringComparison.OrdinalIgnoreCase);
        Assert.Empty(Browser.Cookies);
    }

    [Fact]
    public async Task Client_cannot_choose_the_host_that_receives_a_sealed_code()
    {
        PutDefaults(others: "signIn: {allow: [{anyUser: true}]}");

        Assert.Equal(404, (await Browser.OpenAsync("https://unknown.corp.example/.clarion/signin")).Status);
        Assert.Equal(200, (await VisitAsync(SignIn)).Status);
    }

    [Fact]
    public async Task Target_chooses_among_the_providers_of_a_host()
    {
        var other = await StartProviderAsync("other.test", "b");
        PutSite("b/blog", "anyUser", "/blog", "shop.corp.example");
        Cluster.PutPolicy("b/provider", "blog", Declare(other));

        Assert.Equal(200, (await VisitAsync($"{SignIn}?rd=/blog")).Status);

        Assert.Equal((0, 1), (Provider.PresentedCodes.Count, other.PresentedCodes.Count));
    }

    [Theory]
    [InlineData($"{Shop}tool/edit?id=7", "/tool/edit?id=7")]
    [InlineData("https://shop.corp.example.evil.example/tool/edit", "/tool/save")]
    public async Task Link_after_a_form_without_a_session_returns_to_the_form(string referer, string target)
    {
        PutSite("a/shop", "group:admins", "/tool");

        var page = await Browser.SendAsync(
            HttpMethod.Post, $"{Shop}tool/save?x=1", "Sec-Fetch-Mode: navigate", $"Referer: {referer}");

        Assert.Equal($"GET {target} HTTP/1.1", (await VisitAsync(page.GetLink("Sign in"))).Lines[0]);
    }

    [Theory]
    [InlineData("same-origin", true)]
    [InlineData("cross-site", false)]
    public async Task Only_a_form_of_the_site_can_be_sent_again_after_a_sign_in_with_a_new_tab(string site, bool isKept)
    {
        using var response = await SendAsync(Shop, request =>
        {
            request.Method = HttpMethod.Post;
            request.Content = new StringContent("note=draft");
            request.Headers.Add("Sec-Fetch-Mode", "navigate");
            request.Headers.Add("Sec-Fetch-Site", site);
        });

        var firstLink = (await response.Content.ReadAsStringAsync(Cancellation)).Split("<a ")[1];
        Assert.Equal(isKept, firstLink.Contains("target=\"_blank\"", StringComparison.Ordinal));
    }
}
