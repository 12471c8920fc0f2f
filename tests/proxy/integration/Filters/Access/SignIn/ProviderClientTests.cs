using System.Net;
using Clarion.Proxy.Filters.Access;
using Clarion.Proxy.Filters.Access.Jwt;
using Clarion.Proxy.Filters.Access.SignIn;
using Clarion.Routing.Addresses;
using Clarion.Testing.Waiting;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Filters.Access.SignIn;

/// <summary>Tests the proxy against a provider that is misconfigured, hostile, slow or down.</summary>
public sealed class ProviderClientTests : SignInTest
{
    private const string DiscoveryPath = "/.well-known/openid-configuration";

    public ProviderClientTests() => AllowsProxyErrors = true;

    [Theory]
    [InlineData("""{"iss": "https://evil.example"}""", "{}")]
    [InlineData("""{"aud": "other"}""", "{}")]
    [InlineData("""{"aud": null}""", "{}")]
    [InlineData("""{"aud": ["clarion", "other"]}""", "{}")]
    [InlineData("""{"aud": ["clarion", "other"], "azp": "other"}""", "{}")]
    [InlineData("""{"exp": 1700000000}""", "{}")]
    [InlineData("""{"exp": null}""", "{}")]
    [InlineData("""{"nbf": 4000000000}""", "{}")]
    [InlineData("""{"sub": null}""", "{}")]
    [InlineData("""{"sub": ""}""", "{}")]
    [InlineData("""{"nonce": null}""", "{}")]
    [InlineData("{}", """{"alg": "none"}""")]
    [InlineData("{}", """{"alg": "HS256"}""")]
    [InlineData("{}", """{"kid": "other"}""")]
    public async Task Invalid_ID_token_gives_no_session(string claims, string header)
    {
        Provider.TokenChanges = claims;
        Provider.TokenHeaderChanges = header;

        await AssertFailsAsync("ID token");
    }

    [Fact]
    public async Task ID_token_with_the_signature_of_another_key_gives_no_session()
    {
        Provider.PublishedKey = TestIssuer.Ecdsa;
        Provider.SigningKey = TestIssuer.CreateEcdsa("ec");

        await AssertFailsAsync("ID token is invalid");
    }

    [Fact]
    public async Task ID_token_of_another_flow_gives_no_session()
    {
        Provider.TokenChanges = """{"nonce": "other"}""";

        Assert.Equal(400, (await VisitAsync(Wiki)).Status);
        Assert.False(await IsSignedInAsync(Wiki));
    }

    [Fact]
    public async Task ID_token_can_have_further_audiences_if_it_was_issued_to_the_client()
    {
        Provider.TokenChanges = """{"aud": ["clarion", "other"], "azp": "clarion"}""";

        Assert.Equal(200, await GetStatusAsync(Wiki));
    }

    [Fact]
    public async Task New_signing_key_of_the_provider_is_loaded()
    {
        await VisitAsync(Wiki);
        Provider.PublishedKey = TestIssuer.Ecdsa;
        Time.Advance(JwksSource.MinDownloadInterval);

        Assert.Equal(200, await GetStatusAsync(Wiki));
        Assert.True(await IsSignedInAsync(Wiki));
    }

    [Fact]
    public async Task UserInfo_supplies_only_the_claims_that_the_ID_token_lacks()
    {
        Assert.Equal(200, await GetStatusAsync(Shop));
        Assert.DoesNotContain("/userinfo", Provider.Requests);
        Provider.TokenChanges = """{"groups": null, "email": null, "email_verified": null}""";
        Provider.UserInfoChanges = """{"preferred_username": "other"}""";

        var page = await VisitAsync(Shop);

        Assert.Contains("X-Auth-Request-Email: ann@corp.example", page.Lines);
        Assert.Contains("X-Auth-Request-Preferred-Username: ann", page.Lines);
    }

    [Fact]
    public async Task Verification_in_one_response_does_not_vouch_for_the_address_in_another()
    {
        Provider.TokenChanges = """{"email": null}""";
        Provider.UserInfoChanges = """{"email_verified": null}""";

        Assert.DoesNotContain("ann@", (await VisitAsync(Wiki)).Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task UserInfo_of_another_subject_gives_no_session()
    {
        Provider.TokenChanges = """{"groups": null}""";
        Provider.UserInfoChanges = """{"sub": "u2"}""";

        await AssertFailsAsync("another subject");
    }

    [Theory]
    [InlineData(500, "")]
    [InlineData(200, "a.signed.response")]
    public async Task Failing_UserInfo_fails_only_the_rules_that_need_it_until_it_works_again(int status, string body)
    {
        Provider.TokenChanges = """{"email": null}""";
        Provider.Overrides["/userinfo"] = context => Respond(context, status, body);
        PutSite("a/wiki", "email:ann@corp.example");
        PutSite("a/shop", "email:other@corp.example, group:admins");
        PutSite("a/blog", "group:owners");

        Assert.Equal((200, 403), (await GetStatusAsync(Shop), await GetStatusAsync("https://blog.corp.example/")));
        Assert.Equal("", ProxyErrors);
        await AssertFailsAsync("UserInfo endpoint", keepsSession: true);

        Provider.Overrides.Clear();
        Time.Advance(FlowStarter.RepeatInterval);
        Assert.Equal(200, (await VisitAsync(Wiki)).Status);
    }

    [Theory]
    [InlineData(429)]
    [InlineData(500)]
    [InlineData(503)]
    public async Task Outage_of_the_token_endpoint_gives_503_and_a_reload_completes_the_sign_in(int status)
    {
        var callback = await GetCallbackAsync(Wiki);
        Provider.Overrides["/token"] = context => Respond(context, status, "");

        for (var i = 0; i <= CodeLimits.MaxRejections; i++)
        {
            var page = await VisitAsync(callback);
            Assert.Equal((503, "5"), (page.Status, Assert.Single(page.Headers["Retry-After"])));
        }

        Provider.Overrides.Clear();
        Assert.Equal(200, (await VisitAsync(callback)).Status);
    }

    [Fact]
    public async Task Reload_does_not_present_a_code_that_the_provider_has_redeemed()
    {
        var callback = await GetCallbackAsync(Wiki);
        Provider.Overrides["/keys"] = context => Respond(context, 503, "");
        AllowsProxyErrors = true;
        Assert.Equal(503, (await Browser.OpenAsync(callback)).Status);
        Provider.Requests.Clear();

        await Browser.OpenAsync(callback);

        Assert.DoesNotContain("/token", Provider.Requests);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Parallel_codes_of_one_address_are_limited_only_if_they_are_invalid(bool areValid)
    {
        PutDefaults(provider: "");
        var visits = new List<(TestBrowser Browser, string Url)>();
        for (var i = 0; i < 7 * CodeLimits.MaxRejections; i++)
        {
            var browser = CreateBrowser();
            var url = await LogInAsync(Wiki, Ann, browser);
            visits.Add((browser, areValid ? url : TestBrowser.SetParameter(url, "code", "invalid")));
        }

        Provider.Requests.Clear();
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Provider.TokenDelay = release.Task;
        var pages = Task.WhenAll(visits.Select(visit => visit.Browser.OpenAsync(visit.Url)));
        await Eventually.WaitUntilAsync(
            "the first codes arrive", TimeSpan.FromMinutes(1), _ => Task.FromResult(Provider.Requests.Count),
            count => count >= CodeLimits.MaxRejections, Cancellation);
        release.SetResult();

        var statuses = (await pages).Select(page => page.Status).Distinct().Order();
        Assert.Equal(areValid ? [302] : [400, 429], statuses);
        Assert.Equal(
            areValid ? visits.Count : CodeLimits.MaxRejections, Provider.Requests.Count(path => path == "/token"));
    }

    [Fact]
    public async Task Test_of_a_wrong_secret_serves_all_sites_and_backs_off_and_429_is_no_success()
    {
        PutDefaults(provider: "");
        PutClient("edge", "wrong");
        Assert.Equal((503, 503), ((await Browser.OpenAsync(Wiki)).Status, (await Browser.OpenAsync(Shop)).Status));
        Provider.Overrides["/token"] = context => Respond(context, 429, "");

        for (var i = 0; i < 10; i++)
        {
            Time.Advance(ProviderDiscovery.RetryInterval);
            Assert.Equal(503, (await Browser.OpenAsync(Wiki)).Status);
        }

        // The tests are at 0, 5, 15 and 35 seconds.
        Assert.Equal(4, Provider.Requests.Count(path => path == "/token"));
        AssertContains("status 429", ProxyErrors);
    }

    [Fact]
    public async Task Secret_is_sent_in_the_body_if_the_provider_supports_nothing_else()
    {
        Provider.MetadataChanges = """{"token_endpoint_auth_methods_supported": ["client_secret_post"]}""";

        Assert.Equal(200, await GetStatusAsync(Wiki));
    }

    [Fact]
    public async Task Wrong_secret_is_reported_until_it_is_corrected_even_in_a_file_from_an_editor()
    {
        PutClient("edge", "wrong");
        Assert.Equal(503, (await Browser.OpenAsync(Wiki)).Status);
        await AssertFailsAsync("Correct client-id and client-secret");

        PutClient("edge", $"\uFEFF{ScriptedProvider.ClientSecret}\r\n");

        Assert.Equal(200, await GetStatusAsync(Wiki));
        Assert.Equal("", ProxyErrors);
    }

    [Fact]
    public async Task Secret_that_the_provider_revokes_later_is_reported_by_the_next_sign_in()
    {
        Assert.Equal(200, await GetStatusAsync(Wiki));

        Provider.Overrides["/token"] = context => Respond(context, 401, """{"error": "invalid_client"}""");

        await AssertFailsAsync("Correct client-id and client-secret");
    }

    [Theory]
    [InlineData($"redirectURL: '{RedirectUrl}'", RedirectUrl)]
    [InlineData("", $"{Wiki}.clarion/callback")]
    public async Task Unregistered_redirect_URI_is_reported_until_it_is_registered(string fields, string uri)
    {
        Provider.RedirectUris = [];
        PutDefaults(fields);
        await AssertFailsAsync($"It rejects the redirect URI {uri}.");

        Provider.RedirectUris = [uri];
        Time.Advance(ProviderDiscovery.RetryInterval);

        Assert.Equal(200, await GetStatusAsync(Wiki));
        Assert.Equal("", ProxyErrors);
    }

    [Theory]
    [InlineData("""{"issuer": "https://other.example"}""", "has the issuer \"https://other.example\"")]
    [InlineData("""{"token_endpoint": "http://id.test/token"}""", "not an HTTPS URL")]
    [InlineData("""{"authorization_endpoint": "javascript:alert(1)"}""", "not an HTTPS URL")]
    [InlineData("""{"jwks_uri": null}""", "jwks_uri")]
    [InlineData("""{"jwks_uri": 7}""", "jwks_uri")]
    public async Task Invalid_discovery_document_is_reported(string changes, string problem)
    {
        Provider.MetadataChanges = changes;

        await AssertFailsAsync(problem);
    }

    [Theory]
    [InlineData(DiscoveryPath, 404, "", "discovery document responded with status 404")]
    [InlineData(DiscoveryPath, 302, "", "discovery document responded with status 302")]
    [InlineData(DiscoveryPath, 200, "<html>", "did not return a JSON object")]
    [InlineData(DiscoveryPath, 200, """{"issuer": "\ud800"}""", "does not work")]
    [InlineData("/token", 200, "[]", "did not return a JSON object")]
    [InlineData("/token", 200, """{"id_token": "a.b.c.d.e"}""", "no signed ID token")]
    [InlineData("/token", 200, """{"id_token": "a.b.c"}""", "ID token is invalid")]
    [InlineData("/token", 429, "", "status 429. Raise the provider's rate limit")]
    [InlineData("/token", 503, "", "token endpoint responded with status 503")]
    [InlineData("/keys", 503, "", "status 503")]
    public async Task Unusable_response_is_reported(string path, int status, string body, string problem)
    {
        Provider.Overrides[path] = context => Respond(context, status, body);

        await AssertFailsAsync(problem);
    }

    [Theory]
    [InlineData(Wiki, 400, "invalid_request")]
    [InlineData(Wiki, 500, "unknown")]
    [InlineData("https://wiki.corp.example:1234/", 400, "invalid_client")]
    public async Task Error_that_a_client_can_provoke_is_logged_without_an_alarm(string url, int status, string error)
    {
        PutDefaults(provider: "");
        Provider.Overrides["/token"] = context => Respond(context, status, $$"""{"error": "{{error}}"}""");
        var start = await Browser.OpenAsync(Wiki, $"Host: {new Uri(url).Authority}");
        var response = Provider.Authorize(start.Location, Ann);

        var page = await VisitAsync(response.Replace(url, Wiki, StringComparison.Ordinal));

        AssertContains("provider cannot sign you in", page.Body);
        Assert.Equal("", ProxyErrors);
        await Eventually.WaitUntilAsync(
            "the cause is logged", TimeSpan.FromMinutes(1), _ => Task.FromResult(string.Join('\n', Logs.Lines)),
            log => log.Contains($"status {status} and the error {error}.", StringComparison.Ordinal), Cancellation);
    }

    [Fact]
    public async Task User_can_overrule_a_wrong_result_of_the_test_of_the_redirect_URI()
    {
        Provider.Overrides["/authorize"] = context => Respond(context, 400, "No session for this redirect_uri.");
        var warning = await Browser.OpenAsync(Wiki);
        Assert.Equal(503, warning.Status);

        var link = WebUtility.HtmlDecode(warning.Body.Split("href=\"")[1].Split('"')[0]);

        Assert.Equal(200, (await VisitAsync(link)).Status);
        Assert.Equal("", ProxyErrors);
        Assert.Equal(200, await GetStatusAsync(Wiki));
    }

    [Fact]
    public async Task Untrusted_certificate_is_reported_with_the_field_for_a_private_CA()
    {
        using var other = new TestCertificateAuthority("other");
        Cluster.PutNamedConfigMap("edge/ca", "ca.crt", other.CertificatePem);

        await AssertFailsAsync("identityProvider.caCertificateRef");
    }

    [Fact]
    public async Task Sessions_keep_working_while_the_provider_is_down_and_sign_ins_resume_afterward()
    {
        var signedIn = CreateBrowser();
        await VisitAsync(Wiki, Ann, signedIn);
        Provider.Overrides["*"] = context => Respond(context, 503, "");
        Time.Advance(ProviderDiscovery.MaxAge);

        await AssertFailsAsync("status 503");
        Assert.True(await IsSignedInAsync(Wiki, signedIn));

        Provider.Overrides.Clear();
        Time.Advance(ProviderDiscovery.RetryInterval);
        Assert.Equal(200, await GetStatusAsync(Wiki));
        Assert.Equal("", ProxyErrors);
    }

    [Theory]
    [InlineData(DiscoveryPath)]
    [InlineData("/token")]
    public async Task Silent_provider_gives_a_page_after_the_timeout_and_delays_no_session(string path)
    {
        var signedIn = CreateBrowser();
        await VisitAsync(Wiki, Ann, signedIn);
        var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Provider.Overrides[path] = context =>
        {
            arrived.TrySetResult();
            return Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted);
        };
        Time.Advance(ProviderDiscovery.MaxAge);

        var visit = VisitAsync(Wiki);
        await arrived.Task.WaitAsync(Cancellation);
        Assert.True(await IsSignedInAsync(Wiki, signedIn));
        Time.Advance(GuardedHttpClients.Timeout);

        Assert.Equal(503, (await visit).Status);
        AssertContains("No response arrived within 10s", ProxyErrors);
    }

    [Theory]
    [InlineData($"redirectURL: '{RedirectUrl}'", null)]
    [InlineData("", "wiki.corp.example")]
    public async Task Problem_for_the_CLI_names_the_site_only_if_its_own_URI_is_rejected(string fields, string? site)
    {
        Provider.RedirectUris = [];
        PutDefaults(fields);
        await AssertFailsAsync("It rejects the redirect URI");

        var problem = Assert.Single(Proxy.FindProviderProblems());
        Assert.Equal(("edge/defaults", site, ProxyErrors), (problem.Policy, problem.Site, problem.Detail));

        Provider.RedirectUris = null;
        Time.Advance(ProviderDiscovery.RetryInterval);
        Assert.Equal(200, await GetStatusAsync(Wiki));
        Assert.Empty(Proxy.FindProviderProblems());
    }

    [Fact]
    public async Task Provider_that_is_unreachable_only_while_the_proxy_starts_fails_no_sign_in()
    {
        Provider.Overrides["*"] = context => Respond(context, 503, "");
        PutSite("a/blog", null);
        await AssertOutcomesAsync("https://blog.corp.example/ -> a/web");

        Provider.Overrides.Clear();

        Assert.Equal(200, await GetStatusAsync(Wiki));
    }

    [Theory]
    [InlineData("/authorize", false)]
    [InlineData("/token", true)]
    public async Task Test_of_the_client_needs_only_the_token_endpoint_and_is_repeated(string path, bool isProblem)
    {
        Provider.Overrides[path] = context =>
        {
            context.Abort();
            return Task.CompletedTask;
        };
        Assert.Equal(isProblem ? 503 : 302, (await Browser.OpenAsync(Wiki)).Status);
        Assert.Equal(isProblem, ProxyErrors.Contains("token endpoint is unreachable", StringComparison.Ordinal));

        Provider.Overrides.Clear();
        Time.Advance(ProviderDiscovery.RetryInterval);

        Assert.Equal(302, (await Browser.OpenAsync(Wiki)).Status);
        Assert.Equal("", ProxyErrors);
    }

    [Fact]
    public async Task Provider_counts_as_contacted_only_after_it_has_responded()
    {
        await UpdateProxyAsync();
        Assert.Empty(Proxy.FindContactedProviders());

        await Browser.OpenAsync(Wiki);

        Assert.Equal(["edge/defaults"], Proxy.FindContactedProviders());
    }

    [Fact]
    public async Task Unknown_client_is_reported()
    {
        Provider.Overrides["/authorize"] = context => Respond(context, 401, """{"error": "invalid_client"}""");

        await AssertFailsAsync("It does not know the client.");
    }

    [Fact]
    public async Task Broken_provider_is_reported_without_any_visitor()
    {
        Provider.Overrides["*"] = context => Respond(context, 503, "");

        await UpdateProxyAsync();
        Time.Advance(TimeSpan.FromSeconds(10));

        await Eventually.WaitUntilAsync(
            "the problem is reported", TimeSpan.FromMinutes(1), _ => Task.FromResult(ProxyErrors),
            errors => errors.Contains("TrafficPolicy edge/defaults", StringComparison.Ordinal), Cancellation);
    }

    [Fact]
    public async Task Anonymous_clients_cause_a_limited_number_of_requests_to_the_provider()
    {
        PutDefaults(provider: "");
        var response = TestBrowser.SetParameter(await LogInAsync(Wiki), "code", "forged");
        var flow = Assert.Single(Browser.Cookies);
        Provider.Requests.Clear();

        var statuses = new List<int>();
        for (var i = 0; i < CodeLimits.MaxRejections + 2; i++)
        {
            Browser.Cookies.Clear();
            Browser.Cookies.Add(flow);
            statuses.Add((await Browser.OpenAsync(response)).Status);
            await CreateBrowser().OpenAsync(Wiki);
        }

        Assert.Equal([400, 429], statuses.Distinct());
        Assert.Equal(Enumerable.Repeat("/token", CodeLimits.MaxRejections), Provider.Requests);
        Assert.Equal(["360"], (await Browser.OpenAsync(response)).Headers["Retry-After"]);
        ClientAddress = "127.0.0.2";
        Assert.Equal(200, await GetStatusAsync(Wiki));
    }

    [Fact]
    public async Task Provider_at_a_private_address_needs_consent_only_with_multi_tenancy()
    {
        ResolveNames(DestinationKind.Private);
        Assert.Equal(200, await GetStatusAsync(Wiki));

        Cluster.AssignDomains("login.corp.example=edge", "wiki.corp.example=a");
        await AssertFailsAsync("127.0.0.1 is a private address");
    }

    [Theory]
    [InlineData("token_endpoint")]
    [InlineData("userinfo_endpoint")]
    [InlineData("jwks_uri")]
    public async Task Discovered_endpoint_cannot_lead_to_a_forbidden_address(string endpoint)
    {
        AddAddress("internal.test", "127.0.0.9");
        Provider.MetadataChanges = $$"""{"{{endpoint}}": "https://internal.test:{{new Uri(Provider.Issuer).Port}}/"}""";
        Provider.TokenChanges = """{"groups": null}""";
        PutSite("a/wiki", "group:admins");

        await AssertFailsAsync("has only loopback, link-local or metadata addresses", keepsSession: true);
    }

    [Fact]
    public async Task Provider_behind_its_own_sign_in_is_reported()
    {
        AddAddress("id.corp.example");
        PutSite("a/id", "anyUser");
        Cluster.PutPolicy(
            "edge/defaults", null,
            Declare(Provider).Replace(
                Provider.Issuer, $"https://id.corp.example:{await GetHttpsPortAsync()}", StringComparison.Ordinal));

        await AssertFailsAsync("is itself behind a login");
    }

    [Fact]
    public async Task Login_page_behind_its_own_sign_in_gives_a_page_instead_of_a_loop()
    {
        Provider.MetadataChanges = """{"authorization_endpoint": "https://id.corp.example/authorize"}""";
        PutSite("a/id", "anyUser");

        AssertContains("behind its own sign-in", (await VisitAsync(Wiki)).Body);
    }

    private static Task Respond(HttpContext context, int status, string body)
    {
        context.Response.StatusCode = status;
        return context.Response.WriteAsync(body, context.RequestAborted);
    }

    /// <summary>The visitor gets the request ID, and only the operator gets the cause.</summary>
    private async Task AssertFailsAsync(string problem, bool keepsSession = false)
    {
        var page = await VisitAsync(Wiki);
        Assert.Equal(503, page.Status);
        Assert.Matches("SignInFailed, request ID [0-9a-f]{8}", page.Body);
        Assert.DoesNotContain("TrafficPolicy", page.Body, StringComparison.Ordinal);
        AssertContains(problem, ProxyErrors);
        var status = (await Browser.SendAsync(HttpMethod.Get, Wiki)).Status;
        Assert.True(status == 401 || (keepsSession && status == 503), $"The status is {status}.");
    }
}
