using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Clarion.Tls;

namespace Clarion.Distribution.Server;

/// <summary>
/// Holds a gateway controller's server certificate and the CAs whose client certificates it accepts. The server's
/// private key exists only in this process. One loop calls <see cref="Update"/>, and any thread can use the other
/// members.
/// </summary>
public sealed class ServerCredentials(TimeProvider time)
{
    /// <summary>How often the certificate of an established connection is verified again.</summary>
    public static readonly TimeSpan VerifyInterval = TimeSpan.FromSeconds(30);

    private readonly TaskCompletionSource loaded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private State? state;

    /// <summary>A task that completes after the first <see cref="Update"/>.</summary>
    public Task Loaded => loaded.Task;

    /// <summary>Replaces the trusted CAs, and renews the server certificate if necessary.</summary>
    /// <param name="issuer">The CA that issues certificates now, with its private key.</param>
    public void Update(X509Certificate2 issuer, X509Certificate2Collection cas)
    {
        var now = time.GetUtcNow();
        var context = state?.Context;
        // The previous certificate is not disposed, because a TLS handshake may still be using it.
        if (context is null || !ProxyTrust.IsCurrent(context.TargetCertificate, CertificateUsage.Server, cas, now))
        {
            var certificate = ProxyTrust.IssueCertificate(issuer, CertificateUsage.Server, now);
            context = SslStreamCertificateContext.Create(certificate, null, offline: true);
        }

        Volatile.Write(ref state, new State(context, cas));
        loaded.TrySetResult();
    }

    /// <summary>Creates the TLS options for one connection. <see cref="Loaded"/> must have completed.</summary>
    public SslServerAuthenticationOptions CreateOptions()
    {
        var current = Volatile.Read(ref state)!;
        return new SslServerAuthenticationOptions
        {
            ServerCertificateContext = current.Context,
            ClientCertificateRequired = true,
            CertificateChainPolicy = ChainPolicies.Create(current.Cas),
            EnabledSslProtocols = SslProtocols.Tls13,
            AllowTlsResume = false,
            ApplicationProtocols = [SnapshotMessages.AlpnProtocol],
            RemoteCertificateValidationCallback = (_, certificate, _, _) => IsTrustedClient(certificate),
        };
    }

    /// <summary>
    /// Closes an authenticated connection once its client certificate has expired or its CA was removed. Otherwise, a
    /// stolen certificate would be useful for as long as its connection stays open.
    /// </summary>
    /// <returns>A timer that the caller disposes when the connection ends.</returns>
    public ITimer CloseWhenUntrusted(SslStream connection, Action close)
    {
        var certificateBytes = connection.RemoteCertificate!.GetRawCertData();
        return time.CreateTimer(_ => Verify(), null, VerifyInterval, VerifyInterval);

        void Verify()
        {
            using var certificate = X509CertificateLoader.LoadCertificate(certificateBytes);
            if (!IsTrustedClient(certificate))
                close();
        }
    }

    private bool IsTrustedClient(X509Certificate? certificate) =>
        ProxyTrust.IsTrusted(certificate, CertificateUsage.Client, Volatile.Read(ref state)!.Cas, time.GetUtcNow());

    private sealed record State(SslStreamCertificateContext Context, X509Certificate2Collection Cas);
}
