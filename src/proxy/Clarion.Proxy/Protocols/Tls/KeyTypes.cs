namespace Clarion.Proxy.Protocols.Tls;

/// <summary>The public key types of server certificates.</summary>
[Flags]
internal enum KeyTypes
{
    None = 0,
    Rsa = 1,
    EcdsaP256 = 2,
    EcdsaP384 = 4,
    EcdsaP521 = 8,
    Ecdsa = EcdsaP256 | EcdsaP384 | EcdsaP521,
    All = Rsa | Ecdsa,
}
