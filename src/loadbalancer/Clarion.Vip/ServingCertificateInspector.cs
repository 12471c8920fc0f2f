using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Clarion.Membership.ControlPlane;

namespace Clarion.Vip;

/// <summary>Makes those checks of a client that are possible without the CA.</summary>
internal static class ServingCertificateInspector
{
    /// <param name="problem">The problem with the certificate's dates, or null.</param>
    public static ApiServerCertificate Inspect(
        X509Certificate2 certificate, ImmutableArray<IpAddress> addresses, DateTimeOffset now, out Diagnostic? problem)
    {
        var notBefore = certificate.NotBefore.ToUniversalTime();
        var notAfter = certificate.NotAfter.ToUniversalTime();
        var isCurrent = notBefore <= now && now <= notAfter;
        problem = isCurrent
            ? null
            : VipReason.VipCertificateInvalid.Describe(
                $"The API server's certificate on this node is valid only from {notBefore:u} to {notAfter:u}");
        var named = addresses.Where(
            address => certificate.MatchesHostname(address.ToString(), allowWildcards: false, allowCommonName: false));
        var authority = certificate.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().FirstOrDefault();
        var names = GetDnsNames(certificate);
        var areNamesComparable =
            names.Count <= ApiServerCertificate.MaxDnsNames && !names.Values.Any(name => name.StartsWith('*'));
        return new ApiServerCertificate(
            isCurrent, [.. named], Hash(certificate.IssuerName.RawData),
            authority?.KeyIdentifier is { } key ? Hash(key.Span) : 0)
        {
            DnsNames = areNamesComparable ? [.. names.Keys.Order()] : null,
        };
    }

    /// <summary>Returns the DNS names among the subject alternative names, by their hashes.</summary>
    public static Dictionary<uint, string> GetDnsNames(X509Certificate2 certificate)
    {
        var names = new Dictionary<uint, string>();
        foreach (var extension in certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>())
        {
            foreach (var name in extension.EnumerateDnsNames())
                names[(uint)Hash(Encoding.ASCII.GetBytes(name.ToLowerInvariant()))] = name;
        }

        return names;
    }

    private static ulong Hash(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(bytes));
}
