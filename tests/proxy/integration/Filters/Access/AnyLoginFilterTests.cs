using System.Net.WebSockets;
using Clarion.Tests.Integration.Proxy.Filters.Access.SignIn;
using Microsoft.AspNetCore.Http;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

/// <summary>Tests <c>satisfy: Any</c>. The authorization server admits a request with the header X-Key.</summary>
public sealed class AnyLoginFilterTests : SignInTest
{
    private const string Notes = "https://notes.corp.example/";
    private const string Any = "satisfy: Any";
    private const string Admins = "signIn: {allow: [{group: admins}]}";
    private const string Passwords = "basicAuth: {secretRef: {name: users}}";

    private const string Tokens = $$$"""
        jwt: {issuer: '{{{TestIssuer.Name}}}', jwks: {configMapRef: {name: keys, key: jwks}},
          claimsToHeaders: [{claim: sub, header: X-Client}]}
        """;

    private const string Server = "externalAuth: {backendRef: {name: auth, port: 80}, requestHeaders: [X-Key], "
        + "responseHeaders: [X-Tenant], signInURL: 'https://sso.example/start'}";

    private static readonly string Password = AccessFilterTest.Basic("ann", "secret");
    private static readonly string WrongPassword = AccessFilterTest.Basic("ann", "guess");
    private static readonly string Token = TestIssuer.Ecdsa.Bearer("""{"sub": "ann"}""");

    private int queries;
    private bool isServerDown;

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        await StartServiceAsync("a/auth", handler: AuthorizeAsync);
        foreach (var ns in new[] { "a", "edge" })
        {
            Cluster.PutNamedSecret($"{ns}/users", ("auth", $"ann:{AnnotationTest.PasswordHash}"));
            Cluster.PutNamedConfigMap($"{ns}/keys", "jwks", TestIssuer.CreateJwks(TestIssuer.Ecdsa));
        }

        PutSite("a/notes", signIn: null);
    }

    [Fact]
    public async Task Browser_signs_in_and_a_script_enters_with_a_token_or_a_password()
    {
        Protect(Any, Admins, Tokens, Passwords);

        Assert.Equal((200, 200), (await CallAsync(Token), await CallAsync(Password)));
        Assert.Contains("X-Auth-Request-User: u1", (await VisitAsync(Notes)).Lines);
        Assert.Equal(403, await GetStatusAsync(Notes, Bob));
        Assert.Empty(Cluster.GetProblems("a/notes"));
    }

    [Fact]
    public async Task Client_without_credentials_gets_every_challenge_that_opens_no_dialog_in_a_page()
    {
        Protect(Any, Admins, Tokens, Passwords);

        Assert.Equal(["Basic", "Bearer"], GetSchemes(await Browser.SendAsync(HttpMethod.Get, Notes)));
        Assert.Equal(["Bearer"], GetSchemes(await Browser.SendAsync(HttpMethod.Get, Notes, "Sec-Fetch-Site: none")));
        Protect(Any, Tokens, Passwords);
        Assert.Equal(["Basic", "Bearer"], GetSchemes(await Browser.OpenAsync(Notes, "Sec-Fetch-Site: none")));
    }

    [Fact]
    public async Task Wrong_token_or_password_is_refused_despite_a_session()
    {
        Protect(Any, Admins, Tokens, Passwords);
        await VisitAsync(Notes);

        string[] wrong = [WrongPassword, TestIssuer.Rsa.Bearer(), "Authorization: bearer", "Authorization: Basic\t!"];
        foreach (var header in wrong)
            Assert.Equal(401, (await Browser.OpenAsync(Notes, header)).Status);
        Assert.Equal(200, (await Browser.OpenAsync(Notes, "Authorization: Token of-the-application")).Status);
    }

    [Fact]
    public async Task Expired_or_unreadable_session_counts_as_no_credential()
    {
        AllowsProxyErrors = true;
        PutDefaults("sessionDuration: 1m");
        Protect(Any, Admins, Tokens);
        await VisitAsync(Notes);
        var damaged = CreateBrowser();
        damaged.Cookies.AddRange(Browser.Cookies.Select(cookie => cookie with { Value = $"x{cookie.Value}" }));
        var expired = CreateBrowser();
        expired.Cookies.AddRange(Browser.Cookies.Select(cookie => cookie with { ExpiresAt = DateTimeOffset.MaxValue }));

        await AssertHasNoSessionAsync(damaged);
        Assert.StartsWith(Provider.Issuer, (await damaged.OpenAsync(Notes)).Location, StringComparison.Ordinal);
        Time.Advance(TimeSpan.FromMinutes(2));
        await AssertHasNoSessionAsync(expired);

        async Task AssertHasNoSessionAsync(TestBrowser browser)
        {
            Assert.Equal(200, (await browser.SendAsync(HttpMethod.Get, Notes, Token)).Status);
            Assert.False(await IsSignedInAsync(Notes, browser));
        }
    }

    [Fact]
    public async Task Backend_receives_only_the_identity_that_the_admitting_login_has_verified()
    {
        Protect(Any, Admins, Tokens, Passwords, Server);
        string[] forged =
            ["X-Client: forged", "X-Tenant: forged", "X-Auth-Request-User: forged", "Remote-User: forged"];
        await VisitAsync(Notes);

        await AssertReceivesAsync(Browser, "Accept: */*", "X-Auth-Request-User: u1");
        await AssertReceivesAsync(CreateBrowser(), Token, "X-Client: ann");
        await AssertReceivesAsync(CreateBrowser(), Password, Password);
        await AssertReceivesAsync(CreateBrowser(), "X-Key: 1", "X-Tenant: blue");

        async Task AssertReceivesAsync(TestBrowser browser, string credential, string identity)
        {
            var page = await browser.SendAsync(HttpMethod.Get, Notes, [credential, .. forged]);
            Assert.Contains(identity, page.Lines);
            Assert.DoesNotContain("forged", page.Body, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Server_of_the_class_receives_no_forged_header_that_a_later_login_sets()
    {
        var received = new List<string>();
        await StartServiceAsync("edge/auth", handler: context =>
        {
            received.Add(context.Request.Headers["X-Client"].ToString());
            return Task.CompletedTask;
        });
        PutDefaults(others: "externalAuth: {backendRef: {name: auth, port: 80}, requestHeaders: [X-Client]}");
        Protect(Any, Tokens, Passwords);

        Assert.Equal(200, await CallAsync(Token, "X-Client: forged"));
        Assert.DoesNotContain("forged", Assert.Single(received), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Server_is_queried_only_without_other_credentials_and_its_refusal_leads_to_the_other_logins()
    {
        Protect(Any, Admins, Passwords, Server);

        Assert.Equal((200, 401, 0), (await CallAsync(Password), await CallAsync(WrongPassword, "X-Key: 1"), queries));
        Assert.Equal(["Negotiate", "Basic"], GetSchemes(await Browser.SendAsync(HttpMethod.Get, Notes)));
        Assert.Equal(200, await GetStatusAsync(Notes));

        // The session of a user without access does not hide the server.
        Assert.Equal(403, (await VisitAsync(Notes, Bob)).Status);
        Assert.Equal(200, (await Browser.OpenAsync(Notes, "X-Key: 1")).Status);
        Protect(Any, Passwords, Server);
        AssertContains("https://sso.example/start", (await Browser.OpenAsync(Notes)).Location);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Other_logins_work_while_the_server_is_down(bool hasEndpoints)
    {
        Protect(Any, Admins, Passwords, Server);
        isServerDown = true;
        if (!hasEndpoints)
            Cluster.PutService("a/auth");

        Assert.Equal(
            (503, 200, 200), (await CallAsync("X-Key: 1"), await CallAsync(Password), await GetStatusAsync(Notes)));
    }

    [Fact]
    public async Task Skipped_range_of_one_login_is_enough_but_passes_no_unverified_credentials()
    {
        Protect(Any, Tokens, "basicAuth: {secretRef: {name: users}, skipSourceRanges: [127.1.0.0/16]}");
        Assert.Equal(401, await CallAsync());

        ClientAddress = "127.1.0.5";

        Assert.Equal((200, 401), (await CallAsync(), await CallAsync(TestIssuer.Rsa.Bearer())));
        var page = await Browser.OpenAsync(Notes, WrongPassword);
        Assert.Equal((200, false), (page.Status, page.Lines.Contains(WrongPassword)));
    }

    [Fact]
    public async Task Logins_of_the_class_and_of_other_policies_still_apply()
    {
        PutDefaults(others: Admins);
        Protect(Any, Tokens, Passwords);

        Assert.Equal((401, 401), (await CallAsync(Token), await GetStatusAsync(Notes)));
        await VisitAsync(Notes);
        Assert.Contains("X-Auth-Request-User: u1", (await Browser.OpenAsync(Notes, Password)).Lines);

        PutDefaults(others: $"{Any}, {Admins}, {Tokens}");
        Protect(Any, Passwords, Server);
        Assert.Equal((401, 0), (await CallAsync("X-Key: 1"), queries));
        Assert.Equal((302, 200), ((await Browser.OpenAsync(Notes)).Status, await CallAsync(Token, "X-Key: 1")));
    }

    [Fact]
    public async Task Server_of_a_tenant_receives_no_request_that_the_server_of_the_class_refuses()
    {
        await StartServiceAsync("edge/auth", handler: context => Results.StatusCode(403).ExecuteAsync(context));
        PutDefaults(others: Server);
        Protect(Any, Passwords, Server);

        Assert.Equal((403, 403, 0), (await CallAsync("X-Key: 1"), await CallAsync(Password), queries));
    }

    [Fact]
    public async Task Solver_that_is_exempt_from_the_sign_in_of_the_class_needs_no_token()
    {
        PutDefaults(others: $"{Any}, {Admins}, {Tokens}, ingressOverrides: {{acmeChallenges: true}}");
        await StartServiceAsync("a/cm-acme-http-solver-x");
        const string Path = "/.well-known/acme-challenge/token";
        Cluster.PutIngress(
            "a/solver", $"rules: [{Rule("notes.corp.example", $"Exact {Path} cm-acme-http-solver-x")}]");

        await AssertOutcomesAsync($"http://notes.corp.example{Path} -> a/cm-acme-http-solver-x", $"{Notes} -> 401");
    }

    [Fact]
    public async Task Limit_by_user_separates_the_logins_and_counts_refusals_by_address()
    {
        Protect(Any, Tokens, Passwords, Server, "rateLimit: {requests: 1, per: 1h, key: User}");

        Assert.Equal((200, 200), (await CallAsync(Token), await CallAsync(Password)));
        Assert.Equal((429, 429), (await CallAsync(Token), await CallAsync(Password)));
        Assert.Equal((401, 429, 429), (await CallAsync(), await CallAsync(), await CallAsync(WrongPassword)));
    }

    /// <param name="open">The logins whose WebSockets stay open.</param>
    [Theory]
    [InlineData($"{Any}, {Admins}, {Tokens}, {Passwords}, {Server}, compression: {{}}", "session token password key")]
    [InlineData($"{Any}, {Admins}, {Server}", "session key")]
    [InlineData($"{Any}, signIn: {{allow: [{{group: other}}]}}, {Tokens}, {Passwords}", "token password")]
    [InlineData(Passwords, "password")]
    [InlineData(Tokens, "token")]
    [InlineData(Server, "key")]
    [InlineData($"{Admins}, {Passwords}", "")]
    public async Task WebSocket_stays_open_only_while_its_own_login_is_enough(string change, string open)
    {
        Protect(Any, Admins, Tokens, Passwords, Server);
        await VisitAsync(Notes);
        using var session = await ConnectAsync($"Cookie: {Browser.GetCookies("notes.corp.example")}");
        using var token = await ConnectAsync(Token);
        using var password = await ConnectAsync(Password);
        using var key = await ConnectAsync("X-Key: 1");

        Protect(change);
        await UpdateProxyAsync();

        (string, WebSocket)[] sockets = [("session", session), ("token", token), ("password", password), ("key", key)];
        foreach (var (name, socket) in sockets)
            await AssertStateAsync(socket, open.Contains(name, StringComparison.Ordinal));
    }

    [Fact]
    public async Task WebSocket_survives_a_new_alternative_to_its_login()
    {
        Protect(Tokens);
        using var socket = await ConnectAsync(Token);

        Protect(Any, Admins, Tokens);
        await UpdateProxyAsync();

        await AssertStateAsync(socket, isOpen: true);
    }

    [Theory]
    [InlineData("auth-url=http://auth.a.svc/")]
    [InlineData("auth-url=https://sso.corp.example/")]
    public async Task Annotation_makes_all_annotated_logins_alternatives(string url)
    {
        Cluster.PutIngress("a/sso", $"rules: [{Rule("sso.corp.example", "Prefix / auth")}]");
        PutSite(
            "a/notes", "group:admins", annotations: Nginx("satisfy=any", "auth-type=basic", "auth-secret=users", url));

        Assert.Equal((200, 200, 401), (await CallAsync(Password), await CallAsync("X-Key: 1"), await CallAsync()));
        Assert.Equal(200, await GetStatusAsync(Notes));
        Assert.DoesNotContain(Password, (await Browser.OpenAsync(Notes, Password)).Lines);
        Assert.Empty(Cluster.GetProblems("a/notes"));
    }

    [Theory]
    [InlineData("all")]
    [InlineData("any")]
    public async Task Annotation_never_replaces_a_policy_and_the_Ingress_gets_the_fix(string satisfy)
    {
        PutSite("a/notes", "group:admins", annotations: Nginx($"satisfy={satisfy}"));
        Protect(Tokens);

        Assert.Equal((401, 401), (await CallAsync(Token), await GetStatusAsync(Notes)));
        var problem = Assert.Single(Cluster.GetProblems("a/notes"));
        AssertContains("both spec.jwt of TrafficPolicy a/logins and the annotated sign-in", problem);
    }

    [Theory]
    [InlineData(Tokens, Admins, "has no session")]
    [InlineData(Passwords, Tokens, "Authorization header")]
    [InlineData("", $"{Admins}, {Tokens}", "has no session")]
    [InlineData(Tokens, $"{Any}, {Admins}, {Passwords}", "Requests need both")]
    [InlineData("jwt: {issuer: other, jwks: {configMapRef: {name: keys, key: jwks}}}", Tokens, "only one issuer")]
    [InlineData(Tokens, Tokens, null)]
    [InlineData(Tokens, Server, null)]
    [InlineData(Admins, Passwords, null)]
    [InlineData(Tokens, $"{Any}, {Admins}, {Tokens}", null)]
    [InlineData("signIn: {allow: [{group: admins}], skipSourceRanges: [10.0.0.0/8]}", Tokens, null)]
    public void Logins_that_no_client_passes_together_get_a_warning(string ofClass, string ofIngress, string? warning)
    {
        PutDefaults(others: ofClass);
        Protect(ofIngress);

        var problems = Cluster.GetProblems("a/notes");

        Assert.Equal(warning is null ? 0 : 1, problems.Count);
        Assert.All(problems, problem => AssertContains(warning!, problem));
    }

    [Theory]
    [InlineData($"{Any}, {Tokens}")]
    [InlineData($"satisfy: any, {Tokens}, {Admins}")]
    [InlineData($"{Any}, {Tokens}, basicAuth: {{secretRef: {{name: missing}}}}")]
    [InlineData($"{Any}, {Tokens}, externalAuth: {{backendRef: {{name: auth, port: 80}}}}")]
    public async Task Invalid_choice_fails_closed(string spec)
    {
        Protect(spec);

        Assert.Equal(500, await CallAsync(Token));
    }

    [Theory]
    [InlineData("auth-type=basic|auth-secret=users", false)]
    [InlineData("satisfy=any|auth-type=basic|auth-secret=users|auth-url=http://auth.a.svc/", true)]
    public async Task Canary_that_requires_one_of_the_alternatives_gets_no_requests(string logins, bool isUsed)
    {
        await StartServiceAsync("a/next");
        PutSite(
            "a/notes", signIn: null,
            annotations: Nginx("satisfy=any", "auth-type=basic", "auth-secret=users", "auth-url=http://auth.a.svc/"));
        Cluster.PutIngress(
            "a/canary", $"rules: [{Rule("notes.corp.example", "Prefix / next")}]",
            Nginx(["canary=true", "canary-weight=100", .. logins.Split('|')]));

        var outcome = await GetOutcomeAsync(Notes, request => request.Headers.Add("X-Key", "1"));

        Assert.Equal(isUsed ? "a/next" : "a/web", outcome);
    }

    private static string[] GetSchemes(TestPage page)
    {
        Assert.Equal(401, page.Status);
        return [.. page.Headers["WWW-Authenticate"].Select(challenge => challenge.Split(' ')[0])];
    }

    private static async Task AssertStateAsync(WebSocket socket, bool isOpen)
    {
        if (isOpen)
        {
            await socket.SendAsync("x"u8.ToArray(), WebSocketMessageType.Text, true, Cancellation);
            Assert.Equal(1, (await socket.ReceiveAsync(new byte[1], Cancellation)).Count);
        }
        else
        {
            await Assert.ThrowsAsync<WebSocketException>(() => socket.ReceiveAsync(new byte[1], Cancellation));
        }
    }

    private void Protect(params string[] fields) => Cluster.PutPolicy("a/logins", "notes", string.Join(", ", fields));

    /// <summary>Returns the status for a script that has no cookies.</summary>
    private async Task<int> CallAsync(params string[] headers) =>
        (await CreateBrowser().SendAsync(HttpMethod.Get, Notes, headers)).Status;

    private async Task<WebSocket> ConnectAsync(string header)
    {
        var socket = new ClientWebSocket();
        var parts = header.Split(": ", 2);
        socket.Options.SetRequestHeader(parts[0], parts[1]);
        await socket.ConnectAsync(new Uri("wss://notes.corp.example/"), await CreateClientAsync(), Cancellation);
        return socket;
    }

    private Task AuthorizeAsync(HttpContext context)
    {
        Interlocked.Increment(ref queries);
        var response = context.Response;
        if (isServerDown)
        {
            response.StatusCode = StatusCodes.Status502BadGateway;
        }
        else if (context.Request.Headers.ContainsKey("X-Key"))
        {
            response.Headers["X-Tenant"] = "blue";
        }
        else
        {
            response.StatusCode = StatusCodes.Status401Unauthorized;
            response.Headers.WWWAuthenticate = "Negotiate";
        }

        return response.WriteAsync("The page of the server.", context.RequestAborted);
    }
}
