using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Tls;

/// <summary>
/// The server name and the client certificate of an HTTPS connection. A connection is never verified as such: each
/// caller of <see cref="GetIdentity"/> names the settings that it enforces, and gets the result for those settings.
/// </summary>
/// <param name="validation">The listener's settings during the handshake, or null if it had none.</param>
internal sealed class HttpsHandshake(string serverName, ClientValidation? validation)
{
    /// <summary>The extended key usage <c>id-kp-clientAuth</c> (RFC 5280, section 4.2.1.12).</summary>
    private const string ClientAuthenticationOid = "1.3.6.1.5.5.7.3.2";

    /// <summary>The certificates are also kept by OpenSSL and in the Client-Cert header.</summary>
    private const int CertificateCopies = 4;

    private List<byte[]> certificates = [];
    private volatile ClientIdentity? lastIdentity;
    private volatile bool hasBeenVerified;

    public string ServerName => serverName;

    public bool HasClientCertificate => lastIdentity is not null;

    /// <summary>Records and verifies the certificates that the client has sent in the handshake.</summary>
    /// <param name="chain">The certificates in DER format, starting with the client's own.</param>
    /// <returns>The memory that the certificates occupy, in bytes.</returns>
    /// <exception cref="CryptographicException">No chain could be built.</exception>
    public long Record(List<byte[]> chain)
    {
        certificates = chain;
        var identity = Store(Verify(validation!));
        return (CertificateCopies * certificates.Sum(encoded => (long)encoded.Length)) + identity.GetSize();
    }

    /// <summary>Returns the client's identity. Changed settings cause a new verification, which is expensive.</summary>
    /// <returns>Null if the client sent no certificate or there are no settings.</returns>
    public ClientIdentity? GetIdentity(ClientValidation? settings)
    {
        if (settings is null || lastIdentity is not { } identity)
            return null;
        return ReferenceEquals(identity.Validation, settings)
            ? identity
            : Store(identity.ReuseFor(settings) ?? Verify(settings));
    }

    /// <summary>Returns whether the connection can stay open under a listener's current settings.</summary>
    public bool Satisfies(ClientValidation? current)
    {
        if (current is null)
            return true;
        var identity = GetIdentity(current);
        // A verified certificate identifies the client to backends, so it must stay trusted even with the fallback.
        if (hasBeenVerified && identity is not { IsVerified: true })
            return false;
        // The handshake also admits the clients whose requests get status 403 or an error page.
        return ClientIdentity.IsAllowed(identity, current) || current == validation;
    }

    private ClientIdentity Store(ClientIdentity identity)
    {
        if (identity.IsVerified)
            hasBeenVerified = true;
        lastIdentity = identity;
        return identity;
    }

    private ClientIdentity Verify(ClientValidation settings)
    {
        var loaded = new List<X509Certificate2>();
        try
        {
            loaded.AddRange(certificates.Select(encoded => X509CertificateLoader.LoadCertificate(encoded)));
            using var chain = new X509Chain { ChainPolicy = TrustedCas.CreateChainPolicy(settings.CaCertificates) };
            chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ClientAuthenticationOid));
            chain.ChainPolicy.ExtraStore.AddRange(loaded.Skip(1).ToArray());
            return new ClientIdentity(settings, loaded[0], chain, chain.Build(loaded[0]));
        }
        catch (CryptographicException exception) when (lastIdentity is not null)
        {
            // A new handshake would fail in the same way, and would report that failure.
            return lastIdentity.ToUntrusted(settings, exception);
        }
        finally
        {
            loaded.ForEach(certificate => certificate.Dispose());
        }
    }
}
