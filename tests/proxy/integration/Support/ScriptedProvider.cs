using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.WebUtilities;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>
/// A strict OpenID Connect provider on loopback whose responses a test can change. It checks the client, the redirect
/// URI and PKCE, and redeems each code once. It shares no code with the proxy.
/// </summary>
internal sealed class ScriptedProvider(string host, TimeProvider time) : IAsyncDisposable
{
    public const string ClientId = "clarion";

    /// <summary>A secret with characters that Basic authentication must encode.</summary>
    public const string ClientSecret = "s3:cr+et/%41 é";

    private readonly ConcurrentDictionary<string, Grant> codes = [];
    private readonly ConcurrentDictionary<string, JsonObject> accessTokens = [];
    private TestBackend server = null!;
    private int lastId;

    public string Issuer { get => field ?? $"https://{host}:{IPEndPoint.Parse(server.Endpoint).Port}"; set; }

    /// <summary>The provider as the handler of a Service.</summary>
    public RequestDelegate Handler => RespondAsync;

    /// <summary>The path of each request so far.</summary>
    public ConcurrentQueue<string> Requests { get; } = [];

    /// <summary>The codes of <see cref="Authorize"/> that a client has presented.</summary>
    public ConcurrentQueue<string> PresentedCodes { get; } = [];

    /// <summary>The handlers that replace those of the provider, by path. The key * matches every path.</summary>
    public ConcurrentDictionary<string, RequestDelegate> Overrides { get; } = [];

    /// <summary>The registered redirect URIs, or null to accept all.</summary>
    public string[]? RedirectUris { get; set; }

    /// <summary>The task for which the token endpoint waits.</summary>
    public Task TokenDelay { get; set; } = Task.CompletedTask;

    public TestIssuer PublishedKey { get; set; } = TestIssuer.Rsa;

    /// <summary>The key that signs ID tokens, or null for <see cref="PublishedKey"/>.</summary>
    public TestIssuer? SigningKey { get; set; }

    /// <summary>The members that replace those of the discovery document. Null values remove a member.</summary>
    public string MetadataChanges { get; set; } = "{}";

    /// <summary>The claims that replace those of the ID token, in the same format.</summary>
    public string TokenChanges { get; set; } = "{}";

    /// <summary>The parameters that replace those of the ID token's header, in the same format.</summary>
    public string TokenHeaderChanges { get; set; } = "{}";

    /// <summary>The claims that replace those of the UserInfo response, in the same format.</summary>
    public string UserInfoChanges { get; set; } = "{}";

    public async Task StartAsync(TestCertificateAuthority authority)
    {
        var certificate = TestCertificateAuthority.LoadWithKey(authority.Issue(host));
        server = await TestBackend.StartAsync(
            RespondAsync,
            endpoint => endpoint.UseHttps(new HttpsConnectionAdapterOptions { ServerCertificate = certificate }));
    }

    /// <summary>Logs a user in, and returns the URL to which the provider then sends the browser.</summary>
    /// <param name="user">The claims as a JSON object.</param>
    public string Authorize(string url, string user)
    {
        Assert.StartsWith($"{Issuer}/authorize?", url, StringComparison.Ordinal);
        var query = TestBrowser.GetParameters(url);
        Assert.Equal(
            ("code", ClientId, "S256"), (query["response_type"], query["client_id"], query["code_challenge_method"]));
        Assert.Contains("openid", query["scope"].Split(' '));
        Assert.True(IsRegistered(query["redirect_uri"]), query["redirect_uri"]);
        var code = $"code-{Interlocked.Increment(ref lastId)}";
        codes[code] = new Grant(query, user);
        return QueryHelpers.AddQueryString(
            query["redirect_uri"],
            new Dictionary<string, string?> { ["code"] = code, ["state"] = query["state"], ["iss"] = Issuer });
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();

    private static JsonObject Change(JsonNode original, string changes)
    {
        var result = original.DeepClone().AsObject();
        foreach (var (name, value) in JsonNode.Parse(changes)!.AsObject())
        {
            if (value is null)
                result.Remove(name);
            else
                result[name] = value.DeepClone();
        }

        return result;
    }

    private static Task SendAsync(HttpContext context, int status, string body)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = "application/json";
        return context.Response.WriteAsync(body, context.RequestAborted);
    }

    private static (string?, string?) ReadClient(HttpRequest request, IFormCollection form) =>
        request.Headers.Authorization.ToString().Split(' ') is ["Basic", var text]
        && Encoding.ASCII.GetString(Convert.FromBase64String(text)).Split(':') is [var id, var secret]
            ? (WebUtility.UrlDecode(id), WebUtility.UrlDecode(secret))
            : (form["client_id"], form["client_secret"]);

    private bool IsRegistered(string? redirectUri) => RedirectUris?.Contains(redirectUri) != false;

    private Task RespondAsync(HttpContext context)
    {
        var request = context.Request;
        Requests.Enqueue(request.Path);
        if (Overrides.TryGetValue(request.Path, out var handler) || Overrides.TryGetValue("*", out handler))
            return handler(context);
        return request.Path.Value switch
        {
            "/.well-known/openid-configuration" => SendAsync(context, 200, CreateMetadata().ToJsonString()),
            "/keys" => SendAsync(context, 200, TestIssuer.CreateJwks(PublishedKey)),
            "/authorize" when IsRegistered(request.Query["redirect_uri"]) => SendAsync(context, 303, ""),
            "/authorize" => SendAsync(context, 400, "Invalid parameter: redirect_uri"),
            "/token" => RedeemAsync(context),
            "/userinfo" when accessTokens.TryGetValue(request.Headers.Authorization.ToString(), out var user) =>
                SendAsync(context, 200, Change(user, UserInfoChanges).ToJsonString()),
            _ => SendAsync(context, 404, ""),
        };
    }

    private JsonObject CreateMetadata() => Change(
        new JsonObject
        {
            ["issuer"] = Issuer,
            ["authorization_endpoint"] = $"{Issuer}/authorize",
            ["token_endpoint"] = $"{Issuer}/token",
            ["userinfo_endpoint"] = $"{Issuer}/userinfo",
            ["end_session_endpoint"] = $"{Issuer}/logout",
            ["jwks_uri"] = $"{Issuer}/keys",
            ["authorization_response_iss_parameter_supported"] = true,
        },
        MetadataChanges);

    private async Task RedeemAsync(HttpContext context)
    {
        await TokenDelay;
        var form = await context.Request.ReadFormAsync(context.RequestAborted);
        if (form["code"].ToString() is var code && code.StartsWith("code-", StringComparison.Ordinal))
            PresentedCodes.Enqueue(code);
        var challenge = Base64Url.EncodeToString(SHA256.HashData(Encoding.ASCII.GetBytes($"{form["code_verifier"]}")));
        if (ReadClient(context.Request, form) != (ClientId, ClientSecret))
        {
            await SendAsync(context, 401, """{"error":"invalid_client"}""");
        }
        else if (!codes.TryRemove(code, out var grant) || form["grant_type"] != "authorization_code"
            || form["redirect_uri"] != grant.Query["redirect_uri"] || challenge != grant.Query["code_challenge"])
        {
            await SendAsync(context, 400, """{"error":"invalid_grant"}""");
        }
        else
        {
            await SendAsync(context, 200, CreateTokens(grant).ToJsonString());
        }
    }

    private JsonObject CreateTokens(Grant grant)
    {
        var user = JsonNode.Parse(grant.User)!.AsObject();
        var accessToken = $"access-{Interlocked.Increment(ref lastId)}";
        accessTokens[$"Bearer {accessToken}"] = user;
        var claims = Change(user, "{}");
        claims["iss"] = Issuer;
        claims["aud"] = ClientId;
        claims["nonce"] = grant.Query["nonce"];
        claims["iat"] = time.GetUtcNow().ToUnixTimeSeconds();
        claims["exp"] = time.GetUtcNow().AddMinutes(5).ToUnixTimeSeconds();

        // TestIssuer has its own defaults, and removes those that are null.
        foreach (var (name, value) in JsonNode.Parse(TokenChanges)!.AsObject())
            claims[name] = value?.DeepClone();
        var idToken = (SigningKey ?? PublishedKey).Sign(claims.ToJsonString(), TokenHeaderChanges);
        return new JsonObject { ["token_type"] = "Bearer", ["access_token"] = accessToken, ["id_token"] = idToken };
    }

    /// <param name="Query">The parameters of the authentication request.</param>
    private sealed record Grant(Dictionary<string, string> Query, string User);
}
