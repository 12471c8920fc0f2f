using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>
/// Remembers recently opened sessions, so that most requests need no decryption. A new session replaces the one in its
/// slot. It is thread-safe.
/// </summary>
internal sealed class SessionCache
{
    private const int SlotCount = 512;

    /// <summary>The limit on a sealed text. It keeps the cache below about 10 MB.</summary>
    private const int MaxLength = 1_024;

    /// <summary>The start of a sealed text that has its random nonce, which no other client can guess.</summary>
    private const int SecretLength = 20;

    private readonly Entry?[] slots = new Entry[SlotCount];

    /// <summary>Returns the session, which can have expired, or null if the text was not sealed for the host.</summary>
    public UserSession? Open(Sealer sealer, ReadOnlySpan<char> host, ReadOnlySpan<char> text)
    {
        if (text.Length < SecretLength)
            return null;
        ref var slot = ref slots[string.GetHashCode(text[..SecretLength]) & (SlotCount - 1)];
        if (slot is { } entry && entry.Sealer == sealer && host.SequenceEqual(entry.Host) && IsSame(text, entry.Text))
            return entry.Session;
        using var reader = sealer.Open(host, text);
        var session = reader is null ? null : UserSession.Read(reader);
        if (session is not null && text.Length <= MaxLength)
            slot = new Entry(sealer, host.ToString(), text.ToString(), session);
        return session;
    }

    /// <summary>The time of the comparison must not reveal another user's cookie.</summary>
    private static bool IsSame(ReadOnlySpan<char> first, ReadOnlySpan<char> second) =>
        CryptographicOperations.FixedTimeEquals(
            MemoryMarshal.AsBytes(first[..SecretLength]), MemoryMarshal.AsBytes(second[..SecretLength]))
        && first.SequenceEqual(second);

    private sealed record Entry(Sealer Sealer, string Host, string Text, UserSession Session);
}
