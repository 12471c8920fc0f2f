using System.Buffers.Text;
using System.Numerics;
using System.Security.Cryptography;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using static Clarion.Routing.Snapshots.JwksLimits;

namespace Clarion.Proxy.Filters.Access.Jwt;

/// <summary>
/// An RSA or elliptic curve public key (RFC 7518, section 6). The key determines the accepted algorithms, so a token
/// cannot choose <c>none</c> or have the public key used as an HMAC secret (RFC 8725, section 2.1).
/// </summary>
internal sealed class SigningKey
{
    private static readonly string[] RsaAlgorithms = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"];

    private static readonly JsonWebTokenHandler Handler = new();

    /// <summary>The library's default factory caches providers for the whole process, across tenants.</summary>
    private static readonly CryptoProviderFactory Providers = new() { CacheSignatureProviders = false };

    private readonly string[] algorithms;
    private readonly Lazy<SecurityKey?> securityKey;
    private string? importError;

    private SigningKey(JsonWebKey key, string[] typeAlgorithms, Func<SecurityKey> import)
    {
        Id = string.IsNullOrEmpty(key.Kid) ? null : key.Kid;
        algorithms = [.. typeAlgorithms.Where(algorithm => string.IsNullOrEmpty(key.Alg) || key.Alg == algorithm)];
        Digest = KeyedDigest.Compute($"{string.Join(',', algorithms)} {key.N} {key.E} {key.X} {key.Y}");
        securityKey = new Lazy<SecurityKey?>(() => TryImport(import));
    }

    /// <summary>The <c>kid</c> parameter, or null if the key has none.</summary>
    public string? Id { get; }

    /// <summary>Identifies the key material and its algorithms across key sets.</summary>
    public UInt128 Digest { get; }

    /// <returns>The key, or null if it is not a supported key for verifying signatures.</returns>
    public static SigningKey? Create(JsonWebKey key)
    {
        var isForSignatures = key.Use is null or "" or "sig"
            && (key.KeyOps.Count == 0 || key.KeyOps.Contains("verify"));
        if (!isForSignatures || key.Kid?.Length > MaxIdLength)
            return null;
        var signingKey = (key.Kty, key.Crv) switch
        {
            ("RSA", _) => CreateRsa(key),
            ("EC", "P-256") => CreateEcdsa(key, ECCurve.NamedCurves.nistP256, "ES256"),
            ("EC", "P-384") => CreateEcdsa(key, ECCurve.NamedCurves.nistP384, "ES384"),
            ("EC", "P-521") => CreateEcdsa(key, ECCurve.NamedCurves.nistP521, "ES512"),
            _ => null,
        };
        return signingKey?.algorithms.Length > 0 ? signingKey : null;
    }

    public bool Supports(string algorithm) => algorithms.Contains(algorithm);

    /// <summary>Returns the cause of a failed import to one caller. The first verification imports the key.</summary>
    public string? TakeImportError() => Interlocked.Exchange(ref importError, null);

    /// <summary>Verifies only the signature of a token. <see cref="TokenClaims"/> checks the claims.</summary>
    public async ValueTask<bool> HasSignedAsync(JsonWebToken token)
    {
        if (securityKey.Value is not { } key)
            return false;
        var result = await Handler.ValidateTokenAsync(token, new TokenValidationParameters
        {
            IssuerSigningKey = key,
            ValidAlgorithms = algorithms,
            RequireSignedTokens = true,
            CryptoProviderFactory = Providers,
            ValidateIssuer = false,
            ValidateAudience = false,
            ValidateLifetime = false,
        });
        return result.IsValid;
    }

    private static SigningKey? CreateRsa(JsonWebKey key)
    {
        // Some issuers encode the modulus as a signed number, with a leading zero.
        var modulus = Decode(key.N).AsSpan().TrimStart((byte)0).ToArray();
        var exponent = Decode(key.E).AsSpan().TrimStart((byte)0).ToArray();
        var bits = new BigInteger(modulus, isUnsigned: true, isBigEndian: true).GetBitLength();
        if (bits is < MinRsaBits or > MaxRsaBits || exponent is [] or [1] or { Length: > MaxRsaExponentBytes })
            return null;
        var parameters = new RSAParameters { Modulus = modulus, Exponent = exponent };
        return new SigningKey(key, RsaAlgorithms, () => new RsaSecurityKey(RSA.Create(parameters)));
    }

    private static SigningKey? CreateEcdsa(JsonWebKey key, ECCurve curve, string algorithm)
    {
        var point = new ECPoint { X = Decode(key.X), Y = Decode(key.Y) };
        if (point.X.Length is 0 or > MaxCoordinateBytes || point.Y.Length != point.X.Length)
            return null;
        var parameters = new ECParameters { Curve = curve, Q = point };
        return new SigningKey(key, [algorithm], () => new ECDsaSecurityKey(ECDsa.Create(parameters)));
    }

    private static byte[] Decode(string? text) =>
        text is not null && Base64Url.IsValid(text) ? Base64Url.DecodeFromChars(text) : [];

    private SecurityKey? TryImport(Func<SecurityKey> import)
    {
        try
        {
            return import();
        }
        catch (CryptographicException exception)
        {
            // The numbers do not form a key, for example a point that is not on its curve, so no signature matches.
            importError = exception.Message;
            return null;
        }
    }
}
