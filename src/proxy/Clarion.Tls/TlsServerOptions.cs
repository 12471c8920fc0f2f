using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Clarion.Tls;

/// <summary>The settings for one TLS handshake with a client.</summary>
/// <param name="Chain">The certificate and its intermediate certificates, which are sent as they are.</param>
/// <param name="Key">The certificate's private key.</param>
/// <param name="CipherSuites">The suites of all versions in order of preference, or null for the defaults.</param>
public sealed record TlsServerOptions(
    IReadOnlyList<X509Certificate2> Chain,
    SafeEvpPKeyHandle Key,
    bool RequiresTls13,
    IReadOnlyList<TlsCipherSuite>? CipherSuites)
{
    /// <summary>
    /// Identifies the listener and the server name. A session resumes only in the same scope, and with the same
    /// certificate, versions and cipher suites.
    /// </summary>
    public string SessionScope { get; init; } = "";

    /// <summary>Whether ALPN selects a version of HTTP. Otherwise the client's offer is ignored.</summary>
    public bool IsHttp { get; init; }

    /// <summary>
    /// Decides whether a client's chain is accepted, or is null if no certificate is requested. It receives OpenSSL's
    /// <c>STACK_OF(X509)</c>, which starts with the client's own certificate and is valid only during the call. The
    /// client has proved that it owns the key only when the handshake is complete. Such a session never resumes.
    /// </summary>
    public Func<nint, bool>? AcceptsClientChain { get; init; }

    /// <summary>The CAs that the request for a certificate names, or null for none.</summary>
    public ClientCaNames? ClientCaNames { get; init; }

    /// <summary>Whether a client can decline the request for a certificate.</summary>
    public bool AllowsAnonymousClient { get; init; }
}
