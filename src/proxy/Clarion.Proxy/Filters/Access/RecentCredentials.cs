using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// Remembers what recently verified cookies or tokens contain, so that most requests need no cryptography and no
/// parsing. A new credential replaces the one in its slot. It is thread-safe.
/// </summary>
/// <param name="maxLength">The length of the longest credential that is remembered, which bounds the memory.</param>
/// <param name="secret">The part of a credential that no other client can guess, such as a nonce.</param>
internal sealed class RecentCredentials<TContent>(int maxLength, Range secret)
    where TContent : class
{
    private const int SlotCount = 512;

    private readonly Entry?[] slots = new Entry[SlotCount];

    /// <summary>The length of a text that just contains the secret, which is at the start or at the end.</summary>
    private readonly int minLength = Math.Max(secret.Start.Value, secret.End.Value);

    /// <summary>Returns the content of a credential, which can have expired, or null if it is not remembered.</summary>
    /// <param name="verifier">The object that must have verified the credential.</param>
    public TContent? Find(object verifier, ReadOnlySpan<char> text) =>
        CanRemember(text) && slots[GetSlot(verifier, text)] is { } entry && entry.Verifier == verifier
        && IsSame(text, entry.Text)
            ? entry.Content
            : null;

    /// <param name="verifier">An object that stays in memory with the entry, and must therefore be small.</param>
    public void Add(object verifier, ReadOnlySpan<char> text, TContent content)
    {
        if (CanRemember(text))
            slots[GetSlot(verifier, text)] = new Entry(verifier, text.ToString(), content);
    }

    private bool CanRemember(ReadOnlySpan<char> text) => text.Length >= minLength && text.Length <= maxLength;

    private int GetSlot(object verifier, ReadOnlySpan<char> text) =>
        HashCode.Combine(verifier, string.GetHashCode(text[secret])) & (SlotCount - 1);

    /// <summary>The time of the comparison must not reveal another user's credential.</summary>
    private bool IsSame(ReadOnlySpan<char> first, ReadOnlySpan<char> second) =>
        CryptographicOperations.FixedTimeEquals(
            MemoryMarshal.AsBytes(first[secret]), MemoryMarshal.AsBytes(second[secret]))
        && first.SequenceEqual(second);

    private sealed record Entry(object Verifier, string Text, TContent Content);
}
