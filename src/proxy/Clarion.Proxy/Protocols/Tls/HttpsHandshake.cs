using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Protocols.Tls;

/// <summary>The server name and the client certificate of an HTTPS connection.</summary>
/// <param name="validation">The listener's settings during the handshake, or null if it had none.</param>
internal sealed class HttpsHandshake(string serverName, ClientValidation? validation)
{
    /// <summary>The extended key usage <c>id-kp-clientAuth</c> (RFC 5280, section 4.2.1.12).</summary>
    private const string ClientAuthenticationOid = "1.3.6.1.5.5.7.3.2";

    /// <summary>The certificates are also kept by OpenSSL, by SslStream and in the Client-Cert header.</summary>
    private const int CertificateCopies = 4;

    private readonly ClientValidation? handshakeValidation = validation;
    private ClientValidation? satisfiedValidation = validation;
    private byte[][] certificates = [];

    public string ServerName => serverName;

    /// <summary>The client's certificate, or null if it sent none.</summary>
    public ClientIdentity? Identity { get; private set; }

    /// <summary>Records the certificates that the client sent.</summary>
    /// <returns>The memory that the certificates occupy, in bytes.</returns>
    public long Record(X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (certificate is null)
            return 0;
        var intermediates = chain?.ChainPolicy.ExtraStore.Select(intermediate => intermediate.RawData) ?? [];
        certificates = [certificate.GetRawCertData(), .. intermediates];
        var options = handshakeValidation?.Options;
        Identity = new ClientIdentity(certificate, ClientIdentity.FindError(chain, errors, options?.MaxIntermediates));
        // A review during the handshake has not seen this certificate.
        satisfiedValidation = handshakeValidation;
        return (CertificateCopies * certificates.Sum(encoded => (long)encoded.Length)) + Identity.GetSize(options);
    }

    /// <summary>Returns whether the settings accept the result of the certificate's verification.</summary>
    public bool IsAcceptedBy(ClientValidation settings) => Identity is { IsVerified: true }
        || settings.AllowsInsecureFallback
        || (Identity is null && settings.Options is { AllowsMissingCertificate: true });

    /// <summary>Returns whether the handshake also meets a listener's current settings.</summary>
    public bool Satisfies(ClientValidation? current)
    {
        if (current is null || current == satisfiedValidation)
            return true;
        // A verified certificate identifies the client to backends, so it must stay trusted even with the fallback.
        var needsCertificate = Identity is { IsVerified: true } || !IsAcceptedBy(current);
        if (needsCertificate && !IsIssuedBy(current))
            return false;
        if (current.Options is { SubjectPattern: not null } options && Identity?.IsAllowedBy(options) != true)
            return false;
        satisfiedValidation = current;
        return true;
    }

    private bool IsIssuedBy(ClientValidation settings)
    {
        var loaded = new List<X509Certificate2>();
        try
        {
            loaded.AddRange(certificates.Select(encoded => X509CertificateLoader.LoadCertificate(encoded)));
            using var chain = new X509Chain { ChainPolicy = TrustedCas.CreateChainPolicy(settings.CaCertificates) };
            chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ClientAuthenticationOid));
            chain.ChainPolicy.ExtraStore.AddRange(loaded.Skip(1).ToArray());
            return loaded.Count > 0 && chain.Build(loaded[0])
                && !TrustedCas.ExceedsDepth(chain, settings.Options?.MaxIntermediates);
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
