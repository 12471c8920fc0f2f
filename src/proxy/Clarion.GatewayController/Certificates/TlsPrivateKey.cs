using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Tls;
using Clarion.Translation.Inputs;

namespace Clarion.GatewayController.Certificates;

/// <summary>The first private key in <c>tls.key</c>.</summary>
internal sealed class TlsPrivateKey
{
    private static readonly PemProblem Encrypted =
        new("tls.key is encrypted", "Remove the passphrase with 'openssl pkey'.");

    private static readonly PemProblem Damaged = new(
        "tls.key has a damaged private key, or one in an unsupported format",
        "Copy the key again from the original file, in the format of 'openssl pkey'.");

    private readonly string algorithm;

    /// <summary>The SubjectPublicKeyInfo, or null for Ed25519, from which .NET cannot derive it.</summary>
    private readonly byte[]? publicKey;

    private TlsPrivateKey(string pem, string algorithm)
    {
        Pem = pem;
        this.algorithm = algorithm;
        if (algorithm == KeyAlgorithms.Ed25519)
            return;
        using AsymmetricAlgorithm key = algorithm == KeyAlgorithms.Rsa ? RSA.Create() : ECDsa.Create();
        key.ImportFromPem(pem);
        publicKey = key.ExportSubjectPublicKeyInfo();
    }

    /// <summary>The key without other text, which can be six times as long in a snapshot.</summary>
    public string Pem { get; }

    /// <returns>Either the key or the problem.</returns>
    public static (TlsPrivateKey? Key, PemProblem? Problem) Read(string text)
    {
        if (CertificateLimits.CheckKeyText(text) is { } tooLong)
            return (null, tooLong);
        var file = new PemFile("tls.key", text);
        if (file.Blocks.Find(block => block.IsPrivateKey) is not { } first)
        {
            // The traditional format marks an encrypted key with a header (RFC 1421, section 4.6.1.1).
            var isEncrypted = text.Contains("4,ENCRYPTED", StringComparison.Ordinal);
            return (null, isEncrypted ? Encrypted : file.Damage ?? file.DescribeAbsence("private key"));
        }

        if (first.Label == "ENCRYPTED PRIVATE KEY")
            return (null, Encrypted);
        if (CertificateLimits.CheckPrivateKeys(file) is { } tooLarge)
            return (null, tooLarge);
        try
        {
            var (label, algorithm) = Identify(first.Data);
            return algorithm is KeyAlgorithms.Rsa or KeyAlgorithms.EllipticCurve or KeyAlgorithms.Ed25519
                ? (new TlsPrivateKey(PemEncoding.WriteString(label, first.Data), algorithm), null)
                : (null, new PemProblem("tls.key has an unsupported key type", CertificateLimits.KeyFix));
        }
        catch (Exception exception) when (
            exception is AsnContentException or CryptographicException or NotSupportedException)
        {
            return (null, Damaged);
        }
    }

    /// <summary>Returns whether a certificate is for this key. For Ed25519, only the type is compared.</summary>
    public bool Matches(X509Certificate2 certificate)
    {
        if (certificate.GetKeyAlgorithm() != algorithm)
            return false;
        if (publicKey is null)
            return true;
        using var key = (AsymmetricAlgorithm?)certificate.GetRSAPublicKey() ?? certificate.GetECDsaPublicKey();
        return key is not null && key.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(publicKey);
    }

    /// <summary>
    /// Tells PKCS #8, PKCS #1 and SEC 1 apart by the field after the version. Like ingress-nginx, it ignores the label.
    /// </summary>
    private static (string Label, string Algorithm) Identify(byte[] key)
    {
        var fields = new AsnReader(key, AsnEncodingRules.BER).ReadSequence();
        fields.ReadIntegerBytes();
        return (UniversalTagNumber)fields.PeekTag().TagValue switch
        {
            UniversalTagNumber.Integer => ("RSA PRIVATE KEY", KeyAlgorithms.Rsa),
            UniversalTagNumber.OctetString => ("EC PRIVATE KEY", KeyAlgorithms.EllipticCurve),
            _ => ("PRIVATE KEY", fields.ReadSequence().ReadObjectIdentifier()),
        };
    }
}
