using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Gateway.Proxy.Endpoints;
using Clarion.Routing.Snapshots;

namespace Clarion.Gateway.Proxy.Access;

/// <summary>The server name and the client certificate of an HTTPS connection.</summary>
/// <param name="validation">The listener's settings during the handshake, or null if it had none.</param>
internal sealed class HttpsHandshake(string serverName, ClientValidation? validation)
{
    /// <summary>The extended key usage <c>id-kp-clientAuth</c> (RFC 5280, section 4.2.1.12).</summary>
    private const string ClientAuthenticationOid = "1.3.6.1.5.5.7.3.2";

    private ClientValidation? satisfiedValidation = validation;
    private byte[][] certificates = [];
    private bool wasVerified;

    public string ServerName => serverName;

    /// <summary>Records the certificates that the client sent.</summary>
    /// <returns>The size of the recorded certificates, in bytes.</returns>
    public int Record(X509Certificate? certificate, X509Chain? chain, bool isVerified)
    {
        if (certificate is null)
            return 0;
        var intermediates = chain?.ChainPolicy.ExtraStore.Select(intermediate => intermediate.RawData) ?? [];
        certificates = [certificate.GetRawCertData(), .. intermediates];
        wasVerified = isVerified;
        return certificates.Sum(encoded => encoded.Length);
    }

    /// <summary>Returns whether the handshake also meets a listener's current settings.</summary>
    public bool Satisfies(ClientValidation? current)
    {
        if (current is null || current == satisfiedValidation)
            return true;
        // A verified certificate identifies the client to backends, so it must stay trusted even with the fallback.
        var needsCertificate = wasVerified || !current.AllowsInsecureFallback;
        if (needsCertificate && !IsIssuedBy(current.CaCertificates))
            return false;
        satisfiedValidation = current;
        return true;
    }

    private bool IsIssuedBy(string caCertificates)
    {
        var loaded = new List<X509Certificate2>();
        try
        {
            loaded.AddRange(certificates.Select(encoded => X509CertificateLoader.LoadCertificate(encoded)));
            using var chain = new X509Chain { ChainPolicy = TrustedCas.CreateChainPolicy(caCertificates) };
            chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ClientAuthenticationOid));
            chain.ChainPolicy.ExtraStore.AddRange(loaded.Skip(1).ToArray());
            return loaded.Count > 0 && chain.Build(loaded[0]);
        }
        catch (CryptographicException)
        {
            // A new handshake would fail in the same way, and Kestrel reports that failure.
            return false;
        }
        finally
        {
            loaded.ForEach(certificate => certificate.Dispose());
        }
    }
}
