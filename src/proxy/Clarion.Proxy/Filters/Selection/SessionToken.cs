using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Clarion.Proxy.Filters.Selection;

/// <summary>
/// The session persistence token that a client stores. It is encrypted and authenticated with AES-GCM, so it reveals
/// nothing about the endpoints and only a proxy can create one.
/// </summary>
/// <param name="EndpointAddress">The address of the session's endpoint.</param>
/// <param name="StartedAt">The start of the session, in Unix milliseconds.</param>
/// <param name="IssuedAt">The time when the token was issued, in Unix milliseconds.</param>
internal sealed record SessionToken(string EndpointAddress, long StartedAt, long IssuedAt)
{
    private const int NonceLength = 12;

    private const int TagLength = Ciphers.TagLength;

    private const int TimestampsLength = 16;

    /// <summary>
    /// The fixed plaintext length. It fits both timestamps and the longest address, which is an IPv6 address with a
    /// port (47 characters).
    /// </summary>
    private const int PlaintextLength = 64;

    private const int Length = NonceLength + PlaintextLength + TagLength;

    public string Encrypt(byte[] key)
    {
        Span<byte> plaintext = stackalloc byte[PlaintextLength];
        BinaryPrimitives.WriteInt64BigEndian(plaintext, StartedAt);
        BinaryPrimitives.WriteInt64BigEndian(plaintext[(TimestampsLength / 2)..], IssuedAt);
        Encoding.ASCII.GetBytes(EndpointAddress, plaintext[TimestampsLength..]);
        Span<byte> token = stackalloc byte[Length];
        RandomNumberGenerator.Fill(token[..NonceLength]);
        var cipher = Ciphers.Get(key);
        cipher.Encrypt(token[..NonceLength], plaintext, token[NonceLength..^TagLength], token[^TagLength..]);
        return Base64Url.EncodeToString(token);
    }

    /// <returns>The token, or null if the text is invalid or was encrypted with another rule's key.</returns>
    public static SessionToken? Decrypt(string text, byte[] key)
    {
        Span<byte> token = stackalloc byte[Length];
        if (Base64Url.DecodeFromChars(text, token, out _, out var bytesWritten) != OperationStatus.Done
            || bytesWritten != Length)
            return null;
        Span<byte> plaintext = stackalloc byte[PlaintextLength];
        try
        {
            var cipher = Ciphers.Get(key);
            cipher.Decrypt(token[..NonceLength], token[NonceLength..^TagLength], token[^TagLength..], plaintext);
        }
        catch (CryptographicException)
        {
            return null;
        }

        return new SessionToken(
            Encoding.ASCII.GetString(plaintext[TimestampsLength..]).TrimEnd('\0'),
            BinaryPrimitives.ReadInt64BigEndian(plaintext),
            BinaryPrimitives.ReadInt64BigEndian(plaintext[(TimestampsLength / 2)..]));
    }
}
