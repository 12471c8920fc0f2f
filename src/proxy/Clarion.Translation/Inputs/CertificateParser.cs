using System.Buffers.Text;
using System.Text;
using Clarion.Api.Core;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Inputs;

/// <summary>Parses certificates with functions from outside the core, which cannot use X.509 classes.</summary>
/// <param name="ParseKeyPair">Parses a PEM chain and its key. It returns null if the proxies cannot use them.</param>
/// <param name="ParseCaBundle">Returns the CA certificates in PEM text, or null if the text is invalid.</param>
public sealed record CertificateParser(
    Func<string, string, TlsCertificate?> ParseKeyPair, Func<string, string?> ParseCaBundle)
{
    /// <summary>Returns a Secret's chain and key, or null if either is missing or unusable.</summary>
    public TlsCertificate? Parse(Secret secret)
    {
        var (chain, key) = GetEncoded(secret);
        return Base64.IsValid(chain) && Base64.IsValid(key) ? ParseKeyPair(Decode(chain), Decode(key)) : null;
    }

    /// <summary>Parses the entries of a Secret that was read by name.</summary>
    internal TlsCertificate? Parse(ObjectContent secret) => ParseKeyPair(
        secret.Entries!.GetValueOrDefault("tls.crt", ""), secret.Entries!.GetValueOrDefault("tls.key", ""));

    /// <summary>Returns the approximate size of a Secret's chain and key in bytes, without decoding them.</summary>
    internal static int GetSize(Secret secret)
    {
        var (chain, key) = GetEncoded(secret);
        return (chain.Length + key.Length) / 4 * 3;
    }

    private static (string Chain, string Key) GetEncoded(Secret secret) =>
        (secret.Data?.GetValueOrDefault("tls.crt") ?? "", secret.Data?.GetValueOrDefault("tls.key") ?? "");

    private static string Decode(string encoded) => Encoding.ASCII.GetString(Convert.FromBase64String(encoded));
}
