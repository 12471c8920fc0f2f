using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Applications;

/// <summary>A minimal OpenID Connect provider that signs in every client as the same user.</summary>
internal sealed class OidcProvider : IDisposable
{
    public const string ClientId = "test-client";
    public const string Email = "ann@company-a.example";

    private readonly RSA key = RSA.Create(2048);

    public void Dispose() => key.Dispose();

    /// <summary>Serves discovery and the authorization code flow (OpenID Connect Core, section 3.1).</summary>
    public async Task HandleAsync(HttpContext context)
    {
        var issuer = $"http://{context.Request.Host}";
        if (context.Request.Path == "/authorize")
        {
            var query = context.Request.Query;
            context.Response.Redirect(
                $"{query["redirect_uri"]}?code=1&state={Uri.EscapeDataString(query["state"].ToString())}");
            return;
        }

        var document = context.Request.Path.Value switch
        {
            "/token" => new JsonObject
            {
                ["access_token"] = "access",
                ["token_type"] = "Bearer",
                ["expires_in"] = 3600,
                ["id_token"] = CreateIdToken(issuer),
            },
            "/keys" => CreateKeySet(),
            _ => new JsonObject
            {
                ["issuer"] = issuer,
                ["authorization_endpoint"] = $"{issuer}/authorize",
                ["token_endpoint"] = $"{issuer}/token",
                ["jwks_uri"] = $"{issuer}/keys",
            },
        };
        context.Response.ContentType = "application/json";
        await context.Response.WriteAsync(document.ToJsonString(), context.RequestAborted);
    }

    private static string Encode(JsonObject json) =>
        Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json.ToJsonString()));

    private JsonObject CreateKeySet()
    {
        var parameters = key.ExportParameters(includePrivateParameters: false);
        JsonNode publicKey = new JsonObject
        {
            ["kty"] = "RSA",
            ["n"] = Base64Url.EncodeToString(parameters.Modulus),
            ["e"] = Base64Url.EncodeToString(parameters.Exponent),
        };
        return new JsonObject { ["keys"] = new JsonArray(publicKey) };
    }

    private string CreateIdToken(string issuer)
    {
        var claims = new JsonObject
        {
            ["iss"] = issuer,
            ["aud"] = ClientId,
            ["sub"] = "ann",
            ["email"] = Email,
            ["exp"] = TimeProvider.System.GetUtcNow().AddHours(1).ToUnixTimeSeconds(),
        };
        var payload = $"{Encode(new JsonObject { ["alg"] = "RS256" })}.{Encode(claims)}";
        var signature = key.SignData(
            Encoding.ASCII.GetBytes(payload), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        return $"{payload}.{Base64Url.EncodeToString(signature)}";
    }
}
