using System.Security.Cryptography;

namespace Clarion.Announcing.Gossip;

/// <summary>
/// Encrypts and authenticates gossip messages with AES-256-GCM. A datagram consists of an algorithm byte, a random
/// nonce, the ciphertext and the authentication tag. The cipher is not thread-safe and does not allocate per datagram.
/// </summary>
internal sealed class GossipCipher : IDisposable
{
    /// <summary>The number of bytes that encryption adds to a message.</summary>
    public const int OverheadBytes = HeaderLength + NonceLength + TagLength;

    private const byte Aes256Gcm = 1;
    private const int HeaderLength = 1;
    private const int NonceLength = 12;
    private const int TagLength = 16;
    private const int KeyLength = 32;

    private readonly ImmutableArray<AesGcm> keys;
    private byte[] scratch = [];

    /// <param name="secrets">
    /// The key material. The first key encrypts and all keys decrypt, which allows key rotation without downtime.
    /// </param>
    public GossipCipher(ImmutableArray<byte[]> secrets) =>
        keys = [.. secrets.Select(secret => new AesGcm(DeriveKey(secret), TagLength))];

    public bool HasKey => !keys.IsEmpty;

    /// <summary>Returns whether a datagram has the format of Clarion's gossip, regardless of its key.</summary>
    public static bool IsGossip(ReadOnlySpan<byte> datagram) =>
        datagram.Length > OverheadBytes && datagram[0] == Aes256Gcm;

    /// <summary>Encrypts a message with the first key. <see cref="HasKey"/> must be true.</summary>
    /// <returns>The length of the datagram in bytes.</returns>
    public int Encrypt(ReadOnlySpan<byte> plaintext, Span<byte> datagram)
    {
        datagram[0] = Aes256Gcm;
        var header = datagram[..HeaderLength];
        var nonce = datagram.Slice(HeaderLength, NonceLength);
        var ciphertext = datagram.Slice(HeaderLength + NonceLength, plaintext.Length);
        var tag = datagram.Slice(HeaderLength + NonceLength + plaintext.Length, TagLength);
        RandomNumberGenerator.Fill(nonce);
        keys[0].Encrypt(nonce, plaintext, ciphertext, tag, associatedData: header);
        return plaintext.Length + OverheadBytes;
    }

    /// <summary>Decrypts a datagram by trying each key in order.</summary>
    /// <returns>False if the datagram has the wrong format, is too long or fails authentication.</returns>
    public bool TryDecrypt(ReadOnlySpan<byte> datagram, Span<byte> plaintext, out int length)
    {
        length = datagram.Length - OverheadBytes;
        if (!IsGossip(datagram) || length > plaintext.Length)
            return false;

        foreach (var key in keys)
        {
            if (TryDecryptWithKey(key, datagram, plaintext[..length]))
                return true;
        }

        return false;
    }

    public void Dispose()
    {
        foreach (var key in keys)
            key.Dispose();
    }

    /// <summary>
    /// Decrypts without AesGcm.Decrypt, which throws for every forged datagram and would let an attacker slow down the
    /// gossip thread. GCM uses counter mode, so encrypting the ciphertext yields the plaintext. Encrypting that
    /// plaintext again yields the expected tag.
    /// </summary>
    private bool TryDecryptWithKey(AesGcm key, ReadOnlySpan<byte> datagram, Span<byte> plaintext)
    {
        if (scratch.Length < plaintext.Length)
            scratch = new byte[plaintext.Length];

        var header = datagram[..HeaderLength];
        var nonce = datagram.Slice(HeaderLength, NonceLength);
        var ciphertext = datagram.Slice(HeaderLength + NonceLength, plaintext.Length);
        var receivedTag = datagram[^TagLength..];
        Span<byte> computedTag = stackalloc byte[TagLength];
        key.Encrypt(nonce, ciphertext, plaintext, computedTag, associatedData: header);
        key.Encrypt(nonce, plaintext, scratch.AsSpan(0, plaintext.Length), computedTag, associatedData: header);
        return CryptographicOperations.FixedTimeEquals(computedTag, receivedTag);
    }

    private static byte[] DeriveKey(byte[] secret) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, KeyLength, info: "clarion gossip"u8.ToArray());
}
