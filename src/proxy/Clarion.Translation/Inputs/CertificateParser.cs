using System.Buffers.Text;
using System.Text;
using Clarion.Api.Core;

namespace Clarion.Translation.Inputs;

/// <summary>Parses certificates with functions from outside the core, which cannot use X.509 classes.</summary>
/// <param name="ParseKeyPair">Parses a PEM chain and its key.</param>
/// <param name="ParseCaBundle">Parses CA certificates, from the name of a file and its text.</param>
public sealed record CertificateParser(
    Func<string, string, TlsSecret> ParseKeyPair, Func<string, string, CaBundle> ParseCaBundle)
{
    /// <summary>The encoded length up to which <c>ca.crt</c> is searched for a missing intermediate.</summary>
    private const int MaxSearchedBundleLength = 16 * 1024;

    /// <summary>Returns a Secret's chain and key, or the reason why they are unusable.</summary>
    public TlsSecret Parse(Secret secret)
    {
        var (chain, key) = GetEncoded(secret);
        return Base64.IsValid(chain) && Base64.IsValid(key)
            ? AddStoredIntermediates(ParseKeyPair(Decode(chain), Decode(key)), secret)
            : new TlsSecret(null, new PemProblem("tls.crt or tls.key is not base64", "Use stringData for PEM text."));
    }

    /// <summary>Parses the entries of a Secret that was read by name.</summary>
    internal TlsSecret Parse(ObjectContent secret) => ParseKeyPair(
        secret.Entries!.GetValueOrDefault("tls.crt", ""), secret.Entries!.GetValueOrDefault("tls.key", ""));

    /// <summary>Returns the approximate size of a Secret's chain and key in bytes, without decoding them.</summary>
    internal static int GetSize(Secret secret)
    {
        var (chain, key) = GetEncoded(secret);
        return (chain.Length + key.Length) / 4 * 3;
    }

    private static (string Chain, string Key) GetEncoded(Secret secret) =>
        (secret.Data?.GetValueOrDefault("tls.crt") ?? "", secret.Data?.GetValueOrDefault("tls.key") ?? "");

    private static string Decode(string encoded) => Encoding.UTF8.GetString(Convert.FromBase64String(encoded));

    /// <summary>An intermediate certificate in <c>ca.crt</c> is not sent to clients.</summary>
    private TlsSecret AddStoredIntermediates(TlsSecret parsed, Secret secret)
    {
        if (parsed.Certificate is not { Issuers: { Unsent: not null } issuers } certificate
            || secret.Data?.GetValueOrDefault("ca.crt") is not { Length: <= MaxSearchedBundleLength } bundle
            || !Base64.IsValid(bundle))
            return parsed;
        var stored = ParseCaBundle("ca.crt", Decode(bundle)).Intermediates;
        issuers = issuers with { Intermediates = [.. issuers.Intermediates, .. stored] };
        return parsed with { Certificate = certificate with { Issuers = issuers } };
    }
}
