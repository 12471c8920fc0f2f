using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>
/// Encrypts and authenticates the values of one provider that travel through browsers. It is thread-safe.
/// </summary>
/// <remarks>
/// A sealed value is Base64url of the key's ID, a random nonce, the tag and the ciphertext of AES-256-GCM. Each purpose
/// has a separate key, so no value can pass for another kind, and anonymous clients never use the key for sessions.
/// </remarks>
internal sealed class Sealer(IReadOnlyList<SessionKey> keys, string purpose)
{
    private const int IdLength = sizeof(ushort);
    private const int NonceLength = 12;
    private const int TagLength = Ciphers.TagLength;
    private const int HeaderLength = IdLength + NonceLength + TagLength;

    private readonly CipherKey[] derivedKeys = [.. keys.Select(key => new CipherKey(key, purpose))];

    /// <param name="context">A text that is not included, and that <see cref="Open"/> must receive again.</param>
    public string Seal(ReadOnlySpan<char> context, DateTimeOffset now, Action<BinaryWriter> write)
    {
        using var content = new MemoryStream();
        using (var writer = new BinaryWriter(content, Encoding.UTF8, leaveOpen: true))
            write(writer);
        var key = derivedKeys.LastOrDefault(candidate => candidate.NotBefore <= now) ?? derivedKeys[0];
        var value = new byte[HeaderLength + content.Length];
        BinaryPrimitives.WriteUInt16BigEndian(value, key.Id);
        RandomNumberGenerator.Fill(GetNonce(value));
        key.Cipher.Encrypt(
            GetNonce(value), content.ToArray(), value.AsSpan(HeaderLength), GetTag(value),
            MemoryMarshal.AsBytes(context));
        return Base64Url.EncodeToString(value);
    }

    /// <summary>Returns a reader for the content, or null if the value was not sealed for this context.</summary>
    public BinaryReader? Open(ReadOnlySpan<char> context, ReadOnlySpan<char> text)
    {
        var buffer = new byte[Base64Url.GetMaxDecodedLength(text.Length)];
        if (Base64Url.DecodeFromChars(text, buffer, out _, out var length) != OperationStatus.Done
            || length < HeaderLength || FindKey(BinaryPrimitives.ReadUInt16BigEndian(buffer)) is not { } key)
            return null;
        var content = buffer.AsSpan(HeaderLength..length);
        try
        {
            key.Cipher.Decrypt(GetNonce(buffer), content, GetTag(buffer), content, MemoryMarshal.AsBytes(context));
        }
        catch (AuthenticationTagMismatchException)
        {
            // The cause is always the same: the value is forged, or belongs to another context or key.
            return null;
        }

        return new BinaryReader(new MemoryStream(buffer, HeaderLength, content.Length, false, publiclyVisible: true));
    }

    private static Span<byte> GetNonce(byte[] value) => value.AsSpan(IdLength, NonceLength);

    private static Span<byte> GetTag(byte[] value) => value.AsSpan(IdLength + NonceLength, TagLength);

    private CipherKey? FindKey(ushort id)
    {
        foreach (var key in derivedKeys)
        {
            if (key.Id == id)
                return key;
        }

        return null;
    }

    private sealed class CipherKey(SessionKey source, string purpose)
    {
        private readonly byte[] secret = HKDF.DeriveKey(
            HashAlgorithmName.SHA256, Convert.FromBase64String(source.Secret), SHA256.HashSizeInBytes,
            info: Encoding.UTF8.GetBytes(purpose));

        public DateTimeOffset NotBefore => source.NotBefore;

        /// <summary>The low bits of the number of the key's first day.</summary>
        public ushort Id { get; } = unchecked((ushort)(source.NotBefore.UtcTicks / TimeSpan.TicksPerDay));

        public AesGcm Cipher => Ciphers.Get(secret);
    }
}
