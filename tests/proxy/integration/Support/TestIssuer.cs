using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>Signs JSON Web Tokens with one key, without the library that the proxy uses.</summary>
internal sealed class TestIssuer(string keyId, AsymmetricAlgorithm key)
{
    public const string Name = "https://issuer.example";

    public static TestIssuer Rsa { get; } = new("rsa", RSA.Create(2_048));

    public static TestIssuer Ecdsa { get; } = CreateEcdsa("ec");

    /// <summary>The public key as a JSON Web Key.</summary>
    public string Jwk
    {
        get
        {
            if (key is RSA rsa)
            {
                var modulus = Base64Url.EncodeToString(rsa.ExportParameters(false).Modulus);
                return $$"""{"kty":"RSA","kid":"{{keyId}}","n":"{{modulus}}","e":"AQAB"}""";
            }

            var point = ((ECDsa)key).ExportParameters(false).Q;
            var x = Base64Url.EncodeToString(point.X);
            var y = Base64Url.EncodeToString(point.Y);
            return $$"""{"kty":"EC","crv":"P-256","kid":"{{keyId}}","x":"{{x}}","y":"{{y}}"}""";
        }
    }

    public static TestIssuer CreateEcdsa(string keyId) => new(keyId, ECDsa.Create(ECCurve.NamedCurves.nistP256));

    public static string CreateJwks(params TestIssuer[] issuers) =>
        $$"""{"keys":[{{string.Join(',', issuers.Select(issuer => issuer.Jwk))}}]}""";

    /// <summary>Returns an <c>Authorization</c> line with a token.</summary>
    public string Bearer(string claims = "{}", string header = "{}") => $"Authorization: Bearer {Sign(claims, header)}";

    /// <summary>Creates a token that is valid for one day from <see cref="ManualTime.Start"/>.</summary>
    /// <param name="claims">A JSON object with the claims to replace. Null values remove a claim.</param>
    /// <param name="header">The header parameters to replace, in the same format.</param>
    public string Sign(string claims = "{}", string header = "{}")
    {
        var headerObject = new JsonObject { ["alg"] = key is RSA ? "RS256" : "ES256", ["kid"] = keyId };
        var payload = new JsonObject
        {
            ["iss"] = Name,
            ["aud"] = "shop",
            ["exp"] = ManualTime.Start.AddDays(1).ToUnixTimeSeconds(),
        };
        var content = $"{Encode(headerObject, header)}.{Encode(payload, claims)}";
        var bytes = Encoding.ASCII.GetBytes(content);
        var signature = ((string?)headerObject["alg"], key) switch
        {
            ("none", _) => [],
            ("HS256", _) => HMACSHA256.HashData(Encoding.ASCII.GetBytes(key.ExportSubjectPublicKeyInfoPem()), bytes),
            ("PS256", RSA rsa) => rsa.SignData(bytes, HashAlgorithmName.SHA256, RSASignaturePadding.Pss),
            (_, RSA rsa) => rsa.SignData(bytes, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1),
            _ => ((ECDsa)key).SignData(bytes, HashAlgorithmName.SHA256),
        };
        return $"{content}.{Base64Url.EncodeToString(signature)}";
    }

    private static string Encode(JsonObject defaults, string changes)
    {
        foreach (var (name, value) in JsonNode.Parse(changes)!.AsObject())
        {
            if (value is null)
                defaults.Remove(name);
            else
                defaults[name] = value.DeepClone();
        }

        return Base64Url.EncodeToString(Encoding.UTF8.GetBytes(defaults.ToJsonString()));
    }
}
