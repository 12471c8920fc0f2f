using System.Collections.ObjectModel;
using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using Clarion.Proxy.Protocols.Tls;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Configuration;

/// <summary>
/// Caches parsed TLS certificates across snapshots, because parsing is expensive. Only the loop that receives snapshots
/// uses this class.
/// </summary>
internal sealed class CertificateCache
{
    private Dictionary<TlsCertificate, (ServedCertificate? Certificate, string? Error)> parsed = [];
    private IReadOnlyDictionary<string, TlsCertificate>? lastCertificates;
    private Dictionary<string, ServedCertificate?> byName = [];

    /// <summary>
    /// Returns the snapshot's certificates by name, and evicts all other certificates from the cache. An unusable
    /// certificate maps to null.
    /// </summary>
    public IReadOnlyDictionary<string, ServedCertificate?> Update(RoutingSnapshot snapshot)
    {
        if (ReferenceEquals(snapshot.Certificates, lastCertificates))
            return byName;
        parsed = snapshot.Certificates.Values.Distinct().ToDictionary(
            certificate => certificate,
            certificate => parsed.TryGetValue(certificate, out var cached) ? cached : Parse(certificate));
        byName = snapshot.Certificates.ToDictionary(entry => entry.Key, entry => parsed[entry.Value].Certificate);
        lastCertificates = snapshot.Certificates;
        return byName;
    }

    /// <summary>Returns why a certificate of the last snapshot is unusable, or null if it is usable.</summary>
    public string? FindError(TlsCertificate certificate) => parsed[certificate].Error;

    /// <summary>
    /// Calls a constructor that .NET does not expose. The public factory builds its own chain, which omits a
    /// cross-signed root if the proxy's CA bundle has that root. Older clients need the omitted certificate.
    /// </summary>
    [UnsafeAccessor(UnsafeAccessorKind.Constructor)]
    private static extern SslStreamCertificateContext CreateContext(
        X509Certificate2 target, ReadOnlyCollection<X509Certificate2> intermediates, SslCertificateTrust? trust);

    private static (ServedCertificate? Certificate, string? Error) Parse(TlsCertificate certificate)
    {
        try
        {
            var chain = new X509Certificate2Collection();
            chain.ImportFromPem(certificate.Chain);
            // The certificate is left to the garbage collector, because handshakes in progress may still use it.
            var leaf = X509Certificate2.CreateFromPem(certificate.Chain, certificate.Key);
            return (new ServedCertificate(CreateContext(leaf, [.. chain.Skip(1)], trust: null)), null);
        }
        catch (Exception exception)
        {
            // The controller has already validated the certificate, so this happens only if the proxy's OpenSSL does
            // not support it.
            return (null, exception.Message);
        }
    }
}
