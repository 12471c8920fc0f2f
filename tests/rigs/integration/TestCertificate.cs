using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Clarion.Tests.Integration;

/// <summary>Describes a certificate for 127.0.0.1, or that of a CA.</summary>
internal sealed record TestCertificate(string Name)
{
    public bool IsCa { get; init; }

    public int? MaxIntermediates { get; init; }

    public bool IsExpired { get; init; }

    public IReadOnlyList<X509Extension> Extensions { get; init; } = [];

    /// <param name="issuer">The issuer with its key, or null for a self-signed certificate.</param>
    public X509Certificate2 Create(X509Certificate2? issuer = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var issuerKey = issuer?.GetECDsaPrivateKey();
        var request = new CertificateRequest($"CN={Name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        var constraints = new X509BasicConstraintsExtension(
            IsCa, MaxIntermediates is not null, MaxIntermediates ?? 0, critical: true);
        foreach (var extension in Extensions.Append(constraints).Append(names.Build()))
            request.CertificateExtensions.Add(extension);
        using var certificate = request.Create(
            issuer?.SubjectName ?? request.SubjectName, X509SignatureGenerator.CreateForECDsa(issuerKey ?? key),
            DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(IsExpired ? 1 : 200),
            RandomNumberGenerator.GetBytes(8));
        return certificate.CopyWithPrivateKey(key);
    }
}
