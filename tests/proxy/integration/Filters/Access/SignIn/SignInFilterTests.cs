using System.Net;
using System.Text.RegularExpressions;
using Clarion.Proxy.Filters.Access.SignIn;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Filters.Access.SignIn;

/// <summary>Tests who enters a site, and what its backend receives.</summary>
public sealed class SignInFilterTests : SignInTest
{
    [Theory]
    [InlineData($"redirectURL: '{RedirectUrl}'", RedirectUrl)]
    [InlineData("", $"{Wiki}.clarion/callback")]
    public async Task User_returns_to_the_requested_page_and_the_backend_receives_the_identity_but_no_token(
        string fields, string redirectUri)
    {
        Provider.RedirectUris = [redirectUri];
        PutDefaults(fields);

        var page = await VisitAsync($"{Wiki}a%2Fb?q=1&r=%20");

        Assert.Equal("GET /a%2Fb?q=1&r=%20 HTTP/1.1", page.Lines[0]);
        Assert.Equal(
            [
                "X-Auth-Request-Email: ann@corp.example", "X-Auth-Request-Groups: admins,staff",
                "X-Auth-Request-Preferred-Username: ann", "X-Auth-Request-User: u1",
            ],
            page.Lines.Where(line => line.StartsWith("X-Auth", StringComparison.Ordinal)).Order());
        Assert.DoesNotMatch("(?i)cookie|authorization|eyJ|access-", page.Body);
    }

    [Fact]
    public async Task One_redirect_URI_serves_all_sites_and_a_session_needs_no_request_to_the_provider()
    {
        Provider.RedirectUris = [RedirectUrl];
        Assert.Equal(200, (await VisitAsync(Wiki)).Status);
        Assert.Equal(200, (await VisitAsync(Shop)).Status);
        Provider.Requests.Clear();

        Assert.True(await IsSignedInAsync(Wiki));
        Assert.True(await IsSignedInAsync(Shop));
        Assert.Empty(Provider.Requests);
    }

    [Theory]
    [InlineData("group:admins", 200, 403)]
    [InlineData("group:Admins", 403, 403)]
    [InlineData("group:admin", 403, 403)]
    [InlineData("email:Bob@Partner.example", 403, 200)]
    [InlineData("emailDomain:corp.example", 200, 403)]
    [InlineData("emailDomain:example", 403, 403)]
    [InlineData("claim:department=sales", 200, 403)]
    [InlineData(" group:admins ,email:bob@partner.example, ", 200, 200)]
    [InlineData("anyUser", 200, 200)]
    [InlineData("group:\"admins\"", 200, 403)]
    [InlineData("group: ''admins''", 200, 403)]
    [InlineData("claim:department=\"sales\", email:\"bob@partner.example\"", 200, 200)]
    public async Task Any_entry_of_the_annotation_admits(string annotation, int ann, int bob)
    {
        PutSite("a/shop", annotation);

        Assert.Equal((ann, bob), (await GetStatusAsync(Shop, Ann), await GetStatusAsync(Shop, Bob)));
    }

    [Theory]
    [InlineData("""{"sub": "e", "email": "eve@corp.example"}""")]
    [InlineData("""{"sub": "e", "email": "eve@corp.example", "email_verified": false}""")]
    [InlineData("""{"sub": "e", "email": "eve@corp.example", "email_verified": "false"}""")]
    public async Task Unverified_address_is_neither_matched_nor_forwarded(string user)
    {
        PutSite("a/shop", "emailDomain:corp.example, email:eve@corp.example, claim:email=eve@corp.example");

        Assert.Equal(403, await GetStatusAsync(Shop, user));
        var page = await VisitAsync(Wiki, user);
        Assert.Equal(200, page.Status);
        Assert.DoesNotContain("eve@", page.Body, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData(""", "email_verified": false""")]
    public async Task Unverified_address_is_explained_and_admitted_only_while_the_provider_is_trusted(string claim)
    {
        var user = $$"""{"sub": "e", "preferred_username": "eve", "email": "eve@corp.example"{{claim}}}""";
        PutSite("a/shop", "emailDomain:corp.example");
        AssertContains("not verified", (await VisitAsync(Shop, user)).Body);

        PutDefaults("trustEmail: true");
        Assert.Contains("X-Auth-Request-Email: eve@corp.example", (await VisitAsync(Shop, user)).Lines);

        PutDefaults(provider: "");
        Assert.False(await IsSignedInAsync(Shop));
        var refusal = Assert.Single(Statistics.RefusedUsers.GetRecent(["Ingress/a/shop (Ingress)"]).Failures!);
        Assert.Matches("eve.* no entry of emailDomain:corp.example.*not verified.*trustEmail", refusal.Detail);
        Assert.Contains(Logs.Lines, line => Regex.IsMatch(line, " 403 .*reason UserNotAllowed.* user eve,"));
    }

    [Theory]
    [InlineData("""{"editor": {"1": "corp.example"}}""", 200)]
    [InlineData("""[{"editor": {"1": "corp.example"}}]""", 200)]
    [InlineData("""{"editor": true}""", 200)]
    [InlineData("""{"editor": false}""", 403)]
    [InlineData("""{"viewer": {"editor": {}}}""", 403)]
    public async Task Key_of_an_object_is_a_role(string roles, int status)
    {
        const string Claim = "urn:zitadel:iam:org:project:roles";
        PutSite("a/shop", $"claim:{Claim}=editor");

        Assert.Equal(status, await GetStatusAsync(Shop, $$"""{"sub": "u", "{{Claim}}": {{roles}} }"""));
    }

    [Theory]
    [InlineData("group:staff group:owners", true)]
    [InlineData("group:staff;group:owners", true)]
    [InlineData("group:staff or email:bob@partner.example", true)]
    [InlineData("group:staff # all", true)]
    [InlineData("group:\"staff", true)]
    [InlineData("group:\"staff\" \"owners\"", true)]
    [InlineData("claim:groups=[staff]", true)]
    [InlineData("group:Domain Users", false)]
    [InlineData("group:C# and R&D (EU)", false)]
    [InlineData("claim:sub=auth0|123", false)]
    [InlineData("group:\"Team #1\"", false)]
    public async Task Name_that_resembles_syntax_is_reported_and_changes_no_access(string entry, bool isReported)
    {
        PutSite("a/shop", $"group:admins, {entry}");

        Assert.Equal((200, 403), (await GetStatusAsync(Shop, Ann), await GetStatusAsync(Shop, Bob)));
        var problems = string.Join('\n', Cluster.GetProblems("a/shop"));
        Assert.Equal(isReported, problems.Contains("is read as one name", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("eve@corp.example.evil.example")]
    [InlineData("eve@evilcorp.example")]
    [InlineData("eve@evil.example@corp.example")]
    [InlineData("eve@sub.corp.example")]
    public async Task Address_that_only_resembles_the_domain_is_refused(string email)
    {
        PutSite("a/shop", "emailDomain:corp.example");

        Assert.Equal(403, await GetStatusAsync(Shop, $$"""{"sub":"e","email":"{{email}}","email_verified":true}"""));
    }

    [Fact]
    public async Task Claims_stay_text_in_headers_and_pages()
    {
        const string User = """
            {"sub": "e", "preferred_username": "<script>\r\nX-Admin: 1", "groups": ["a,admins", " admins", "Zürich"]}
            """;

        var refusal = await VisitAsync(Shop, User);
        Assert.Equal(403, refusal.Status);
        AssertContains("&lt;script&gt;", refusal.Body);
        var page = await VisitAsync(Wiki, User);
        Assert.Contains("X-Auth-Request-Groups: a%2Cadmins,Zürich", page.Lines);
        Assert.DoesNotContain("X-Admin", page.Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Refused_user_sees_the_account_and_can_sign_out_and_in_as_another_user()
    {
        var refusal = await VisitAsync($"{Shop}cart?id=7", Bob);
        Assert.Equal(403, refusal.Status);
        AssertContains("signed in as bob@partner.example", refusal.Body);

        var signIn = (await VisitAsync(refusal.GetLink("Sign out"))).GetLink("Sign in");

        Assert.Equal("login", TestBrowser.GetParameters((await Browser.OpenAsync(signIn)).Location)["prompt"]);
        Assert.Equal("GET /cart?id=7 HTTP/1.1", (await VisitAsync(signIn, Ann)).Lines[0]);
    }

    [Fact]
    public async Task Custom_page_replaces_other_errors_but_not_the_refusal_that_a_browser_shows()
    {
        PutDefaults(others: "compression: {}, errorPages: [{statusCodes: [403, 404], body: {inline: Sorry}}]");
        await VisitAsync(Shop, Bob);

        AssertContains("Sign out", (await Browser.OpenAsync(Shop)).Body);
        Assert.Equal("Sorry", (await Browser.SendAsync(HttpMethod.Get, Shop)).Body);
        Assert.Equal("Sorry", (await Browser.OpenAsync("https://unknown.corp.example/")).Body);
    }

    [Theory]
    [InlineData("GET", "Sec-Fetch-Mode: navigate", 302)]
    [InlineData("GET", "Accept: text/html,*/*", 302)]
    [InlineData("GET", "Accept: */*", 401)]
    [InlineData("GET", "Sec-Fetch-Mode: cors|Accept: text/html", 401)]
    [InlineData("GET", "Sec-Fetch-Mode: no-cors|Accept: image/*", 401)]
    [InlineData("GET", "Sec-Fetch-Mode: navigate|Sec-Purpose: prefetch", 401)]
    [InlineData("POST", "Sec-Fetch-Mode: navigate", 401)]
    public async Task Only_a_navigation_starts_a_flow(string method, string headers, int status)
    {
        var page = await Browser.SendAsync(new HttpMethod(method), Wiki, headers.Split('|'));

        Assert.Equal((status, status == 302), (page.Status, Browser.Cookies.Count > 0));
    }

    [Fact]
    public async Task Valid_ID_token_of_the_provider_is_not_accepted_as_a_bearer_token()
    {
        var bearer = TestIssuer.Rsa.Bearer($$"""{"iss": "{{Provider.Issuer}}", "aud": "clarion", "sub": "u1"}""");

        Assert.Equal(401, (await Browser.SendAsync(HttpMethod.Get, Wiki, bearer)).Status);
    }

    [Fact]
    public async Task Cleartext_request_is_redirected_to_HTTPS_and_never_uses_a_session()
    {
        PutSite("a/wiki", "anyUser", annotations: Nginx("ssl-redirect=false"));
        await VisitAsync(Wiki);
        var cookie = $"Cookie: {Browser.GetCookies("wiki.corp.example")}";

        Assert.Equal(Wiki, (await Browser.OpenAsync("http://wiki.corp.example/", cookie)).Location);
        Assert.Equal(401, (await Browser.SendAsync(HttpMethod.Get, "http://wiki.corp.example/", cookie)).Status);
    }

    [Theory]
    [InlineData("")]
    [InlineData("public")]
    public async Task Every_rule_of_the_host_loses_forged_identity_headers_and_only_the_cookies_of_Clarion(string path)
    {
        PutSite("a/public", null, "/public", "wiki.corp.example", Nginx("auth-url=http://auth.a.svc/"));
        var seenByAuthServer = "";
        await StartServiceAsync("a/auth", handler: context =>
        {
            seenByAuthServer = string.Join('\n', context.Request.Headers);
            return Task.CompletedTask;
        });
        await VisitAsync(Wiki, Bob);
        var cookie = new TestCookie("wiki.corp.example", "theme", "dark", DateTimeOffset.MaxValue);
        Browser.Cookies.Insert(0, cookie);
        Browser.Cookies.Add(cookie with { Name = "long", Value = new string('x', 1_000) });

        var page = await Browser.OpenAsync(
            Wiki + path, "X-Auth-Request-User: root", "x_auth_request_groups: root", "X-Auth-Request_Email: root",
            "X-Auth-Request-Preferred-Username: root", "X-Auth-Request-Access-Token: root", "Remote-User: root",
            "remote_groups: root", "X-authentik-username: root");

        Assert.Contains($"Cookie: theme=dark; long={new string('x', 1_000)}", page.Lines);
        Assert.Equal(path == "public", seenByAuthServer.Length > 0);
        Assert.DoesNotMatch("root|__Host", page.Body + seenByAuthServer);
    }

    [Fact]
    public async Task Claims_reach_further_headers_which_no_rule_of_the_host_accepts_from_a_client()
    {
        Cluster.PutPolicy("a/headers", "wiki", """
            signIn: {allow: [{anyUser: true}], claimsToHeaders: [{claim: preferred_username, header: X-User},
              {claim: groups, header: X-Groups}, {claim: roles, header: X-Roles}, {claim: name, header: X-Name}]}
            """.ReplaceLineEndings(" "));
        PutSite("a/public", null, "/public", "wiki.corp.example");
        PutSite("a/blog", null);
        string[] forged = ["X-User: root", "x_groups: root", "X-Name: root"];
        await VisitAsync(Wiki, """{"sub": "u", "preferred_username": "ann", "roles": ["a,b", "c"]}""");

        var page = await Browser.OpenAsync(Wiki, forged);

        Assert.Contains("X-User: ann", page.Lines);
        Assert.Contains("X-Roles: a%2Cb,c", page.Lines);
        Assert.DoesNotMatch("root", page.Body + (await Browser.OpenAsync($"{Wiki}public", forged)).Body);
        Assert.Contains("X-User: root", (await Browser.OpenAsync("https://blog.corp.example/", forged)).Lines);
    }

    [Fact]
    public async Task Public_rule_receives_no_session_while_the_provider_is_invalid()
    {
        PutSite("a/public", null, "/public", "wiki.corp.example");
        await VisitAsync(Wiki);
        PutClient("edge", "");

        var page = await Browser.OpenAsync($"{Wiki}public");

        Assert.Equal(200, page.Status);
        Assert.DoesNotContain("__Host", page.Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Host_without_a_sign_in_keeps_its_headers_and_paths()
    {
        PutSite("a/blog", null);

        var page = await Browser.OpenAsync(
            "https://blog.corp.example/.clarion/callback", "X-Auth-Request-User: app", "Remote-User: app");

        Assert.Contains("Remote-User: app", page.Lines);
        Assert.Contains("X-Auth-Request-User: app", page.Lines);
    }

    [Theory]
    [InlineData("public/../admin")]
    [InlineData("public/%2e%2e/admin")]
    [InlineData("ADMIN")]
    [InlineData("admin;x")]
    [InlineData("admin?/public")]
    public async Task Disguised_path_does_not_avoid_a_stricter_allow_list(string path)
    {
        PutSite("a/admin", "group:admins", "/admin", "wiki.corp.example");
        PutSite("a/public", null, "/public", "wiki.corp.example");
        await VisitAsync(Wiki, Bob);
        var options = new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true };

        using var response = await SendAsync(Wiki, request =>
        {
            request.RequestUri = new Uri(Wiki + path, options);
            request.Headers.Add("Cookie", Browser.GetCookies("wiki.corp.example"));
            request.Headers.Add("X-Forwarded-Uri", "/public");
        });

        Assert.Contains(response.StatusCode, new[] { HttpStatusCode.BadRequest, HttpStatusCode.Forbidden });
    }

    [Fact]
    public async Task Sign_in_works_if_only_a_path_of_the_host_is_routed()
    {
        PutSite("a/shop", "group:admins", "/admin");

        Assert.Equal(200, (await VisitAsync($"{Shop}admin")).Status);
        Assert.Equal(200, (await VisitAsync($"{Shop}.clarion/signout")).Status);
        Assert.False(await IsSignedInAsync($"{Shop}admin"));
    }

    [Fact]
    public async Task Stricter_list_applies_at_once_and_a_newly_named_claim_renews_the_session()
    {
        await VisitAsync(Wiki);
        PutSite("a/wiki", "group:owners");
        Assert.Equal(403, (await Browser.OpenAsync(Wiki)).Status);

        PutSite("a/wiki", "claim:department=sales");
        Assert.False(await IsSignedInAsync(Wiki));
        Assert.Equal(200, (await VisitAsync(Wiki)).Status);
    }

    [Fact]
    public async Task Rules_with_different_claims_share_one_session()
    {
        PutSite("a/sales", "claim:department=sales", "/sales", "wiki.corp.example");
        PutSite("a/north", "claim:region=north", "/north", "wiki.corp.example");
        const string User = """{"sub": "u", "department": "sales", "region": "north"}""";

        foreach (var path in new[] { "", "sales", "north" })
            Assert.Equal(200, (await VisitAsync(Wiki + path, User)).Status);

        foreach (var path in new[] { "", "sales", "north" })
            Assert.True(await IsSignedInAsync(Wiki + path));
    }

    [Theory]
    [InlineData("1.1", null, true)]
    [InlineData("1.1", "https://wiki.corp.example", true)]
    [InlineData("2.0", "https://wiki.corp.example", true)]
    [InlineData("1.1", "https://partner.corp.example", true)]
    [InlineData("1.1", "https://evil.corp.example", false)]
    [InlineData("2.0", "https://evil.corp.example", false)]
    [InlineData("1.1", "http://wiki.corp.example", false)]
    [InlineData("1.1", "null", false)]
    public async Task WebSocket_needs_the_origin_of_the_site_or_one_that_CORS_allows(
        string version, string? origin, bool opens)
    {
        var cors = Nginx("enable-cors=true", "cors-allow-origin=https://partner.corp.example");
        PutSite("a/wiki", "anyUser", annotations: cors);
        await VisitAsync(Wiki);

        using var socket = await OpenWebSocketAsync(Wiki, origin, version: new Version(version));

        Assert.Equal(!opens, socket.HttpStatusCode == HttpStatusCode.Forbidden);
        Assert.True(!opens || await TestBackend.EchoesAsync(socket));
    }

    [Fact]
    public async Task CORS_for_all_origins_does_not_admit_the_WebSocket_of_a_sibling()
    {
        PutSite("a/wiki", "anyUser", annotations: Nginx("enable-cors=true"));
        await VisitAsync(Wiki);

        using var socket = await OpenWebSocketAsync(Wiki, "https://evil.corp.example");

        Assert.Equal(HttpStatusCode.Forbidden, socket.HttpStatusCode);
    }

    [Fact]
    public async Task Stricter_list_closes_only_the_WebSockets_that_it_refuses_and_a_new_secret_closes_all()
    {
        var other = CreateBrowser();
        await VisitAsync(Wiki, Ann);
        await VisitAsync(Wiki, Bob, other);
        using var ann = await OpenWebSocketAsync(Wiki);
        using var bob = await OpenWebSocketAsync(Wiki, browser: other);
        Assert.True(await TestBackend.EchoesAsync(bob));

        PutSite("a/wiki", "group:admins");
        await UpdateProxyAsync();
        Assert.True(await TestBackend.EchoesAsync(ann));
        Assert.False(await TestBackend.EchoesAsync(bob));

        PutClient("edge", "another secret");
        await UpdateProxyAsync();
        Assert.False(await TestBackend.EchoesAsync(ann));
    }

    [Fact]
    public async Task New_sign_in_closes_an_anonymous_WebSocket()
    {
        PutSite("a/wiki", null);
        using var socket = await OpenWebSocketAsync(Wiki);
        Assert.True(await TestBackend.EchoesAsync(socket));

        PutSite("a/wiki", "anyUser");
        await UpdateProxyAsync();

        Assert.False(await TestBackend.EchoesAsync(socket));
    }

    [Fact]
    public async Task Long_target_loses_its_query_instead_of_failing_at_the_provider()
    {
        var page = await VisitAsync($"{Wiki}page?{new string('x', SignInLinks.MaxTargetLength)}");

        Assert.Equal("GET /page HTTP/1.1", page.Lines[0]);
    }
}
