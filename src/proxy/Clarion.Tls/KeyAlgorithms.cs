namespace Clarion.Tls;

/// <summary>The object identifiers of the key types that the proxies can sign with.</summary>
public static class KeyAlgorithms
{
    /// <summary><c>rsaEncryption</c> (RFC 8017, appendix A.1).</summary>
    public const string Rsa = "1.2.840.113549.1.1.1";

    /// <summary><c>id-ecPublicKey</c> (RFC 5480, section 2.1.1).</summary>
    public const string EllipticCurve = "1.2.840.10045.2.1";

    /// <summary><c>id-Ed25519</c> (RFC 8410, section 3).</summary>
    public const string Ed25519 = "1.3.101.112";
}
