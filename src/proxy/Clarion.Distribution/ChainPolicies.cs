using System.Security.Cryptography.X509Certificates;

namespace Clarion.Distribution;

/// <summary>Creates the policies with which proxies and gateway controllers verify the certificate of a peer.</summary>
public static class ChainPolicies
{
    /// <summary>Creates a policy that causes no network requests.</summary>
    /// <param name="certificates">The trusted CA certificates, or null to use the system trust store.</param>
    public static X509ChainPolicy Create(X509Certificate2Collection? certificates)
    {
        var policy = new X509ChainPolicy
        {
            RevocationMode = X509RevocationMode.NoCheck,
            // An untrusted certificate must not make the proxy fetch URLs that it contains.
            DisableCertificateDownloads = true,
        };
        if (certificates is null)
            return policy;
        policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        policy.CustomTrustStore.AddRange(certificates);
        return policy;
    }
}
