using System.Security.Cryptography.X509Certificates;

namespace Clarion.Hosting.Http;

/// <summary>Stops .NET from downloading a missing issuer from a URL in a server's certificate.</summary>
public static class OfflineChainPolicy
{
    /// <summary>Creates a policy that causes no network requests.</summary>
    public static X509ChainPolicy Create() =>
        new() { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck };
}
