namespace Clarion.Proxy.Tls;

/// <summary>The public key types of server certificates.</summary>
[Flags]
internal enum KeyTypes
{
    None = 0,
    Rsa = 1,
    EcdsaP256 = 2,
    EcdsaP384 = 4,
    EcdsaP521 = 8,
    Ed25519 = 16,
    Ecdsa = EcdsaP256 | EcdsaP384 | EcdsaP521,

    /// <summary>The key types of the ECDHE_ECDSA cipher suites (RFC 8422, section 2.1).</summary>
    EllipticCurve = Ecdsa | Ed25519,
    All = Rsa | EllipticCurve,
}
