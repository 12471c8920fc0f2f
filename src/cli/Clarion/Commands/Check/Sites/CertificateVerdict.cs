using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Clarion.Api.Core;
using Clarion.GatewayController.Certificates;

namespace Clarion.Commands.Check.Sites;

/// <summary>The result of verifying the certificates that a server has sent, without downloading any.</summary>
/// <param name="Issuer">The issuer of the last certificate in the chain.</param>
internal sealed record CertificateVerdict(ChainState State, string Issuer)
{
    /// <param name="chain">The chain that <c>SslStream</c> has built. Its extra store is what the server sent.</param>
    public static CertificateVerdict Inspect(string host, X509Chain chain)
    {
        var built = chain.ChainElements.Select(element => element.Certificate).ToList();
        var leaf = built[0];
        var errors = chain.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, (all, entry) => all | entry.Status);
        var isPartial = errors.HasFlag(X509ChainStatusFlags.PartialChain);
        var result = new CertificateVerdict(ChainState.Trusted, built[^1].Issuer);
        if (!leaf.MatchesHostname(host, allowWildcards: true, allowCommonName: false))
            return result with { State = ChainState.WrongName };
        if (errors.HasFlag(X509ChainStatusFlags.NotTimeValid))
            return result with { State = ChainState.NotTimeValid };

        // This machine can know an intermediate certificate that other clients lack.
        var intermediates = built.Skip(1).Where(certificate => certificate.Subject != certificate.Issuer);
        if (intermediates.FirstOrDefault(item => !chain.ChainPolicy.ExtraStore.Contains(item)) is { } unsent)
            return new CertificateVerdict(ChainState.MissingIntermediate, unsent.Subject);
        if (errors == X509ChainStatusFlags.NoError)
            return result;
        if (leaf.Issuer.Contains("(STAGING)", StringComparison.Ordinal))
            return result with { State = ChainState.StagingCa };
        if ((errors & ~(X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot)) != 0)
            return result with { State = ChainState.Invalid };
        if (isPartial && IssuerReader.IsFromPublicCa(leaf))
            return result with { State = ChainState.MissingIntermediate };
        return result with { State = isPartial && built.Count == 1 ? ChainState.UnknownIssuer : ChainState.PrivateCa };
    }

    /// <summary>Decides an <see cref="ChainState.UnknownIssuer"/> if one of some Secrets contains the issuer.</summary>
    public CertificateVerdict FindIssuer(IEnumerable<Secret> secrets)
    {
        var issuer = secrets.SelectMany(secret => secret.Data?.Where(entry => entry.Key is "tls.crt" or "ca.crt") ?? [])
            .SelectMany(entry => Parse(entry.Value)).FirstOrDefault(certificate => certificate.Subject == Issuer);
        if (issuer is null)
            return this;
        return this with { State = issuer.Issuer == Issuer ? ChainState.PrivateCa : ChainState.MissingIntermediate };
    }

    private static X509Certificate2Collection Parse(string base64)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            // The parser would skip a certificate that follows a byte order mark.
            var text = Encoding.UTF8.GetString(Convert.FromBase64String(base64));
            certificates.ImportFromPem(text.Replace('\uFEFF', ' '));
        }
        catch (CryptographicException)
        {
            // The gateway controller reports an invalid Secret if a site uses it.
        }

        return certificates;
    }
}

/// <summary>The state of a certificate chain for a client.</summary>
internal enum ChainState
{
    Trusted,

    /// <summary>The chain is complete, and this machine does not trust its root.</summary>
    PrivateCa,

    /// <summary>The server has sent one certificate, whose issuer is a private root or an intermediate.</summary>
    UnknownIssuer,
    MissingIntermediate,

    /// <summary>The issuer is the test environment of Let's Encrypt.</summary>
    StagingCa,
    WrongName,
    NotTimeValid,

    /// <summary>The chain has another error, such as a wrong signature.</summary>
    Invalid,
}
