using System.Security.Cryptography;
using Clarion.Api.Gateways;
using Clarion.Proxy.Filters.Access;
using Clarion.Proxy.Filters.Access.Jwt;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

public sealed class JwtFilterTests : AccessFilterTest
{
    private const string Challenge = $"Bearer realm=\"{TestIssuer.Name}\"";

    private static readonly JwtRule Rule =
        new(TestIssuer.Name, ["shop", "admin"], TestIssuer.CreateJwks(TestIssuer.Rsa, TestIssuer.Ecdsa));

    [Theory]
    [InlineData("{}", "{}")]
    [InlineData("""{"aud":["other","admin"],"nbf":1767225630}""", "{}")]
    [InlineData("{}", """{"kid":null}""")]
    [InlineData("{}", """{"alg":"PS256"}""")]
    public async Task Valid_token_is_accepted(string claims, string header)
    {
        await ServeAsync(Rule);
        Assert.Equal(200, await GetStatusAsync(First, TestIssuer.Rsa.Bearer(claims, header)));
        Assert.Equal(200, await GetStatusAsync(First, TestIssuer.Rsa.Bearer("""{"sub":"other"}""")));
        Assert.Equal(200, await GetStatusAsync(First, TestIssuer.Ecdsa.Bearer(claims)));
    }

    [Theory]
    [InlineData("""{"iss":"https://other.example"}""", "{}", "The issuer is not accepted")]
    [InlineData("""{"aud":"other"}""", "{}", "The audience is not accepted")]
    [InlineData("""{"aud":null}""", "{}", "The audience is not accepted")]
    [InlineData("""{"exp":1767225000}""", "{}", "The token has expired")]
    [InlineData("""{"exp":null}""", "{}", "The token has no expiration time")]
    [InlineData("""{"exp":"soon"}""", "{}", "The token is malformed")]
    [InlineData("""{"nbf":1767229200}""", "{}", "The token is not valid yet")]
    [InlineData("{}", """{"alg":"none"}""", "No key matches the key ID and the algorithm")]
    [InlineData("{}", """{"alg":"HS256"}""", "No key matches the key ID and the algorithm")]
    [InlineData("{}", """{"alg":"ES256"}""", "No key matches the key ID and the algorithm")]
    [InlineData("{}", """{"alg":"RS512"}""", "The signature is invalid")]
    [InlineData("{}", """{"crit":["b64"]}""", "The token has an unsupported critical header")]
    public async Task Invalid_token_is_rejected_with_its_cause(string claims, string header, string cause)
    {
        await ServeAsync(Rule);
        AssertRejected(await SendAsync(First, TestIssuer.Rsa.Bearer(claims, header)), cause);
    }

    [Fact]
    public async Task Key_that_names_an_algorithm_accepts_no_other()
    {
        await ServeAsync(Rule with { Jwks = $$"""{"keys":[{{TestIssuer.Rsa.Jwk[..^1]}},"alg":"PS256"}]}""" });
        Assert.Equal(200, await GetStatusAsync(First, TestIssuer.Rsa.Bearer(header: """{"alg":"PS256"}""")));
        AssertRejected(await SendAsync(First, TestIssuer.Rsa.Bearer()), "No key matches the key ID and the algorithm");
    }

    [Theory]
    [InlineData("AA", false)]
    [InlineData("AQ", false)]
    [InlineData("AAE", false)]
    [InlineData("AQAAAQ", true)]
    [InlineData("AQAAAAE", false)]
    public void Rsa_key_is_ignored_if_its_exponent_is_below_2_or_longer_than_4_bytes(string exponent, bool isUsed)
    {
        var jwks = Rule.Jwks!.Replace("\"AQAB\"", $"\"{exponent}\"", StringComparison.Ordinal);
        Assert.Equal(isUsed, SigningKeySet.Parse(jwks).Keys.Any(key => key.Id == "rsa"));
    }

    [Fact]
    public async Task Missing_malformed_forged_and_oversized_tokens_are_rejected()
    {
        await ServeAsync(Rule);
        var missing = await SendAsync(First);
        Assert.Equal(401, missing.Status);
        Assert.Equal(Challenge, missing["WWW-Authenticate"]);
        AssertRejected(await SendAsync(First, "Authorization: Bearer a.b.c"), "The token is malformed");
        AssertRejected(await SendAsync(First, TestIssuer.CreateEcdsa("ec").Bearer()), "The signature is invalid");
        var signed = TestIssuer.Rsa.Bearer();
        AssertRejected(await SendAsync(First, signed[..(signed.LastIndexOf('.') + 1)]), "The signature is invalid");
        var oversized = TestIssuer.Rsa.Bearer($$"""{"sub":"{{new string('x', TokenVerifier.MaxTokenLength)}}"}""");
        AssertRejected(await SendAsync(First, oversized), "The token is too long");
    }

    [Fact]
    public async Task Cached_token_is_rejected_when_it_expires_or_the_policy_changes()
    {
        var bearer = TestIssuer.Rsa.Bearer("""{"exp":1767225660}""");
        await ServeAsync(Rule);
        await FillCachesAsync(bearer);
        await ServeAsync(Rule with { Audiences = ["admin"] });
        Assert.Equal(401, await GetStatusAsync(First, bearer));
        await ServeAsync(Rule with { Audiences = null });
        Assert.Equal(200, await GetStatusAsync(First, bearer));
        Time.Advance(TimeSpan.FromMinutes(3));
        AssertRejected(await SendAsync(First, bearer), "The token has expired");
    }

    [Theory]
    [InlineData(10)]
    [InlineData(4_000)]
    public async Task Signature_of_a_cached_token_is_accepted_only_with_its_claims(int subjectLength)
    {
        await ServeAsync(Rule);
        var valid = TestIssuer.Rsa.Bearer($$"""{"sub":"{{new string('a', subjectLength)}}"}""");
        var other = TestIssuer.Rsa.Bearer($$"""{"sub":"{{new string('b', subjectLength)}}"}""");
        var forged = other[..other.LastIndexOf('.')] + valid[valid.LastIndexOf('.')..];

        await FillCachesAsync(valid);

        AssertRejected(await SendAsync(First, forged), "The signature is invalid");
        Assert.Equal(200, await GetStatusAsync(First, valid));
    }

    [Fact]
    public async Task Gateway_and_route_must_both_accept_the_token()
    {
        await ServeBothAsync(
            new ProxyPolicy { Jwt = Rule with { Jwks = TestIssuer.CreateJwks(TestIssuer.Rsa) } },
            new ProxyPolicy { Jwt = Rule with { Audiences = ["shop"] } });
        Assert.Equal(200, await GetStatusAsync(First, TestIssuer.Rsa.Bearer()));
        Assert.Equal(401, await GetStatusAsync(First, TestIssuer.Ecdsa.Bearer()));
        Assert.Equal(401, await GetStatusAsync(First, TestIssuer.Rsa.Bearer("""{"aud":"admin"}""")));
    }

    [Fact]
    public async Task Claims_replace_every_spelling_of_the_clients_headers()
    {
        JwtClaimHeader[] claims =
            [new("sub", "Remote-User"), new("email", "X-Email"), new("realm.roles", "X-Roles"), new("age", "X-Age")];
        // External authorization removes a client's Remote-User, and must keep the claim.
        var server = new AuthServer("pod", new HttpExternalAuth("HTTP", new BackendReference("")));
        await ServeAsync(new ProxyPolicy { Jwt = Rule with { ClaimsToHeaders = claims }, ExternalAuth = server });
        var reply = await SendAsync(
            First, TestIssuer.Rsa.Bearer("""{"sub":"Zoë","realm":{"roles":["a","b"]},"age":7}"""),
            "remote-user: forged", "X-Email: forged", "X_Email: forged", "x.roles: forged");
        Assert.DoesNotContain("forged", reply.Body, StringComparison.Ordinal);
        foreach (var line in new[] { "Remote-User: Zoë", "X-Roles: a,b", "X-Age: 7" })
            Assert.Contains($"\n{line}\n", reply.Body, StringComparison.Ordinal);
        AssertRejected(
            await SendAsync(First, TestIssuer.Rsa.Bearer("""{"sub":"a\r\nX-Admin: 1"}""")),
            "A claim is not a valid header value");
    }

    [Fact]
    public async Task Rule_that_a_forged_claim_header_selects_still_checks_the_token_and_replaces_the_header()
    {
        var policy = new ProxyPolicy { Jwt = Rule with { ClaimsToHeaders = [new("role", "X-Role")] } };
        var match = new HttpRouteMatch(Headers: [new(Name: "X-Role", Value: "admin")]);
        await ServeAsync(CreateRule() with { Matches = [match], Policies = AddPolicy(policy) });

        Assert.Equal(404, await GetStatusAsync(First, TestIssuer.Rsa.Bearer("""{"role":"admin"}""")));
        Assert.Equal(401, await GetStatusAsync(First, "X-Role: admin"));
        var reply = await SendAsync(First, TestIssuer.Rsa.Bearer("""{"role":"guest"}"""), "X-Role: admin");
        Assert.Contains("\nX-Role: guest\n", reply.Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task WebSocket_stays_open_after_its_token_has_expired()
    {
        var bearer = TestIssuer.Rsa.Bearer("""{"exp":1767225660}""");
        await ServeAsync(Rule);
        using var socket = await OpenWebSocketAsync(First, bearer);

        Time.Advance(TimeSpan.FromMinutes(3));

        Assert.Equal(401, await GetStatusAsync(First, bearer));
        Assert.True(await EchoesAsync(socket));
    }

    [Theory]
    [InlineData("not JSON")]
    [InlineData("")]
    [InlineData("""{"keys":[null]}""")]
    [InlineData("""{"keys":[{"kty":"RSA","n":5}]}""")]
    [InlineData("""{"keys":[{"kty":"oct","k":"c2VjcmV0"}]}""")]
    public async Task Unusable_key_set_fails_closed_and_is_logged(string jwks)
    {
        await ServeAsync(Rule with { Jwks = jwks });
        Assert.Equal(503, await GetStatusAsync(First, TestIssuer.Rsa.Bearer()));
        Assert.Contains(Logs.Warnings, line => line.Contains("JWKS of policy a/policy", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Key_that_cannot_be_imported_is_logged_once()
    {
        // The point (1, 1) is not on the curve.
        var coordinate = new string('A', 42) + "E";
        var key = $$"""{"kty":"EC","crv":"P-256","kid":"ec","x":"{{coordinate}}","y":"{{coordinate}}"}""";
        await ServeAsync(Rule with { Jwks = $$"""{"keys":[{{key}}]}""" });
        Assert.Equal(401, await GetStatusAsync(First, TestIssuer.Ecdsa.Bearer()));
        Assert.Equal(401, await GetStatusAsync(First, TestIssuer.Ecdsa.Bearer()));
        Assert.Contains("Cannot import key \"ec\"", Assert.Single(Logs.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void Weak_expensive_and_encryption_keys_are_skipped()
    {
        using var weakKey = RSA.Create(1_024);
        string[] keys =
        [
            new TestIssuer("weak", weakKey).Jwk,
            TestIssuer.Rsa.Jwk.Replace("\"AQAB\"", "\"AQABAQABAQAB\"", StringComparison.Ordinal),
            TestIssuer.Rsa.Jwk.Replace("{", "{\"use\":\"enc\",", StringComparison.Ordinal),
            TestIssuer.Ecdsa.Jwk,
        ];
        Assert.Equal("ec", Assert.Single(SigningKeySet.Parse($$"""{"keys":[{{string.Join(',', keys)}}]}""").Keys).Id);
    }

    [Fact]
    public async Task Token_without_a_key_ID_is_tried_against_a_limited_number_of_keys()
    {
        var issuers = Enumerable.Range(0, TokenVerifier.MaxKeysPerToken + 1)
            .Select(i => TestIssuer.CreateEcdsa($"key{i}")).ToArray();
        await ServeAsync(Rule with { Jwks = TestIssuer.CreateJwks(issuers) });
        Assert.Equal(200, await GetStatusAsync(First, issuers[^2].Bearer(header: """{"kid":null}""")));
        Assert.Equal(401, await GetStatusAsync(First, issuers[^1].Bearer(header: """{"kid":null}""")));
        Assert.Equal(200, await GetStatusAsync(First, issuers[^1].Bearer()));
    }

    [Fact]
    public async Task Only_a_verified_token_skips_the_scheduler()
    {
        using var state = new AccessState(new AccessOptions(), Proxy.DnsBackends, Time, NullLogger.Instance);
        var verifier = state.GetTokenVerifier("a/policy", Rule);
        var valid = TestIssuer.Ecdsa.Sign();
        var forged = TestIssuer.CreateEcdsa("ec").Sign();
        Assert.Null(verifier.TryVerifyFromCache(Rule, valid));
        await verifier.VerifyAsync(Rule, valid, new LimitedClient(1, 1));
        await verifier.VerifyAsync(Rule, forged, new LimitedClient(1, 1));
        Assert.NotNull(verifier.TryVerifyFromCache(Rule, valid)?.Token);
        Assert.Null(verifier.TryVerifyFromCache(Rule, forged));
    }

    [Fact]
    public async Task Token_stays_verified_only_while_it_is_in_use()
    {
        using var state = new AccessState(new AccessOptions(), Proxy.DnsBackends, Time, NullLogger.Instance);
        var verifier = state.GetTokenVerifier("a/policy", Rule);
        var token = TestIssuer.Ecdsa.Sign();
        await verifier.VerifyAsync(Rule, token, new LimitedClient(1, 1));

        for (var i = 0; i < 4; i++)
        {
            Time.Advance(TimeSpan.FromMinutes(4));
            Assert.NotNull(verifier.TryVerifyFromCache(Rule, token)?.Token);
        }

        Time.Advance(TimeSpan.FromMinutes(6));
        Assert.Null(verifier.TryVerifyFromCache(Rule, token));
    }

    private static void AssertRejected(Reply reply, string cause)
    {
        Assert.Equal(401, reply.Status);
        Assert.Equal(
            $"{Challenge}, error=\"invalid_token\", error_description=\"{cause}\"", reply["WWW-Authenticate"]);
    }

    /// <summary>The first request caches the signature, and the second one the claims.</summary>
    private async Task FillCachesAsync(string bearer)
    {
        Assert.Equal(200, await GetStatusAsync(First, bearer));
        Assert.Equal(200, await GetStatusAsync(First, bearer));
    }

    private Task ServeAsync(JwtRule rule) => ServeAsync(new ProxyPolicy { Jwt = rule });
}
