using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Clarion.Kubernetes.Credentials;

/// <summary>Validates the API server's certificate. The CA certificates are reloaded for each connection.</summary>
internal sealed class ServerCertificateValidator(ClientConfiguration configuration)
{
    private static readonly Oid ServerAuthenticationOid = new("1.3.6.1.5.5.7.3.1");

    /// <summary>Gets the reason why the last certificate was rejected, or null if it was accepted.</summary>
    public string? LastError { get; private set; }

    /// <summary>Creates a policy that downloads nothing. A cluster CA publishes no revocation lists.</summary>
    public static X509ChainPolicy CreateOfflinePolicy() =>
        new() { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck };

    public bool Validate(X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        var error = configuration.InsecureSkipTlsVerify
            ? null : FindError(certificate as X509Certificate2, chain, errors);
        LastError = error;
        return error is null;
    }

    private string? FindError(X509Certificate2? certificate, X509Chain? presentedChain, SslPolicyErrors errors)
    {
        var server = configuration.Server.Authority;
        if (certificate is null)
            return $"{server} presented no certificate";
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
        {
            var actualName = certificate.GetNameInfo(X509NameType.DnsName, false);
            var expectedName = configuration.TlsServerName ?? configuration.Server.Host;
            return $"the certificate of {server} is for {actualName}, not for {expectedName}";
        }

        if (configuration.CertificateAuthority is not { } authority)
        {
            return errors == SslPolicyErrors.None ? null
                : $"the certificate of {server} is not signed by a certificate authority that this machine trusts";
        }

        X509Certificate2Collection authorities;
        try
        {
            authorities = authority.Load();
        }
        catch (Exception exception)
            when (exception is IOException or UnauthorizedAccessException or CryptographicException)
        {
            return $"cannot read the certificate authority for {server}: {exception.Message}";
        }

        var isSigned = IsSignedBy(authorities, certificate, presentedChain);
        foreach (var root in authorities)
            root.Dispose();
        return isSigned ? null
            : $"the certificate of {server} is not signed by the certificate authority in {authority}";
    }

    private static bool IsSignedBy(
        X509Certificate2Collection authorities, X509Certificate2 certificate, X509Chain? presentedChain)
    {
        using var chain = new X509Chain { ChainPolicy = CreateOfflinePolicy() };
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.AddRange(authorities);
        chain.ChainPolicy.ApplicationPolicy.Add(ServerAuthenticationOid);
        chain.ChainPolicy.ExtraStore.AddRange(authorities);
        foreach (var element in presentedChain?.ChainElements.Skip(1) ?? [])
            chain.ChainPolicy.ExtraStore.Add(element.Certificate);
        var isTrusted = chain.Build(certificate) || IsValidUpToAnchor(chain, authorities);
        foreach (var element in chain.ChainElements)
            element.Certificate.Dispose();
        return isTrusted;
    }

    /// <summary>
    /// Returns whether a chain is valid up to the first certificate that is in the CA file. Go trusts every certificate
    /// in that file, whereas .NET trusts only self-signed ones.
    /// </summary>
    private static bool IsValidUpToAnchor(X509Chain chain, X509Certificate2Collection authorities)
    {
        const X509ChainStatusFlags MissingRoot = X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot;
        var now = chain.ChainPolicy.VerificationTime.ToUniversalTime();
        foreach (var element in chain.ChainElements)
        {
            var current = element.Certificate;

            // OpenSSL does not check the validity period of the last certificate in a partial chain.
            var isCurrent = current.NotBefore.ToUniversalTime() <= now && now <= current.NotAfter.ToUniversalTime();
            if (!isCurrent || element.ChainElementStatus.Any(status => (status.Status & ~MissingRoot) != 0))
                return false;
            if (authorities.Any(authority => authority.RawDataMemory.Span.SequenceEqual(current.RawDataMemory.Span)))
                return true;
        }

        return false;
    }
}
