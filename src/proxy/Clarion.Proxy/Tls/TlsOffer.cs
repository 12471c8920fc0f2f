using System.Buffers.Binary;
using System.Net.Security;

namespace Clarion.Proxy.Tls;

/// <summary>
/// The algorithms that a ClientHello offers. Each list consists of 16-bit codes from the IANA TLS registries, and is
/// empty if the client omitted the extension.
/// </summary>
internal ref struct TlsOffer
{
    private const ushort Tls13 = 0x0304;

    public ReadOnlySpan<byte> CipherSuites { get; set; }

    public ReadOnlySpan<byte> Versions { get; set; }

    public ReadOnlySpan<byte> Groups { get; set; }

    public ReadOnlySpan<byte> SignatureAlgorithms { get; set; }

    public readonly bool SupportsTls13 =>
        Collect(Versions, version => version == Tls13 ? KeyTypes.All : KeyTypes.None) != KeyTypes.None;

    /// <summary>Returns the key types of the certificates with which a handshake can succeed.</summary>
    public readonly KeyTypes GetKeyTypes()
    {
        // In TLS 1.3, only the signature algorithms restrict the certificate (RFC 8446, section 4.4.2.2).
        if (SupportsTls13)
            return Collect(SignatureAlgorithms, FromTls13Signature);

        // In TLS 1.2, the cipher suites and the curves also restrict it (RFC 8422, section 5.3).
        var keyTypes = Collect(CipherSuites, FromCipherSuite);
        keyTypes &= SignatureAlgorithms.IsEmpty ? ~KeyTypes.Ed25519 : Collect(SignatureAlgorithms, FromTls12Signature);
        if (!Groups.IsEmpty)
            keyTypes &= Collect(Groups, FromGroup) | KeyTypes.Rsa | KeyTypes.Ed25519;
        return keyTypes;
    }

    private static KeyTypes Collect(ReadOnlySpan<byte> codes, Func<ushort, KeyTypes> getKeyTypes)
    {
        var keyTypes = KeyTypes.None;
        for (; codes.Length >= 2; codes = codes[2..])
            keyTypes |= getKeyTypes(BinaryPrimitives.ReadUInt16BigEndian(codes));
        return keyTypes;
    }

    /// <summary>Maps a signature scheme (RFC 8446, section 4.2.3). RSA keys must sign with RSASSA-PSS.</summary>
    private static KeyTypes FromTls13Signature(ushort scheme) => scheme switch
    {
        0x0403 => KeyTypes.EcdsaP256,
        0x0503 => KeyTypes.EcdsaP384,
        0x0603 => KeyTypes.EcdsaP521,
        0x0804 or 0x0805 or 0x0806 => KeyTypes.Rsa,
        0x0807 => KeyTypes.Ed25519,
        _ => KeyTypes.None,
    };

    /// <summary>Maps a pair of a SHA-2 hash and a signature algorithm (RFC 5246, section 7.4.1.4.1).</summary>
    private static KeyTypes FromTls12Signature(ushort pair) => pair switch
    {
        0x0403 or 0x0503 or 0x0603 => KeyTypes.Ecdsa,
        0x0401 or 0x0501 or 0x0601 or 0x0804 or 0x0805 or 0x0806 => KeyTypes.Rsa,
        0x0807 => KeyTypes.Ed25519,
        _ => KeyTypes.None,
    };

    /// <summary>Maps a named curve (RFC 8422, section 5.1.1).</summary>
    private static KeyTypes FromGroup(ushort group) => group switch
    {
        23 => KeyTypes.EcdsaP256,
        24 => KeyTypes.EcdsaP384,
        25 => KeyTypes.EcdsaP521,
        _ => KeyTypes.None,
    };

    /// <summary>Maps the TLS 1.2 cipher suites that the proxy enables by default.</summary>
    private static KeyTypes FromCipherSuite(ushort suite) => (TlsCipherSuite)suite switch
    {
        TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256
            or TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384
            or TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256
            or TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256
            or TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384 => KeyTypes.EllipticCurve,
        TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256
            or TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384
            or TlsCipherSuite.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256
            or TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256
            or TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384 => KeyTypes.Rsa,
        _ => KeyTypes.None,
    };
}
