namespace Clarion.Membership;

/// <summary>Tracks the challenge that one peer's speaker must pass. See <see cref="Challenger"/>.</summary>
internal sealed class PeerChallenge
{
    private ulong? pendingNonce;
    private Instant nextAllowedAt = new(long.MinValue);

    /// <summary>
    /// Issues a challenge, at most once per <paramref name="interval"/>. The nonce stays the same until the speaker
    /// echoes it, so that a slow response is still accepted.
    /// </summary>
    /// <returns>True if the caller must send a challenge with <paramref name="nonce"/>.</returns>
    public bool TryIssue(NonceSource nonces, TimeSpan interval, Instant now, out ulong nonce)
    {
        if (now < nextAllowedAt)
        {
            nonce = 0;
            return false;
        }

        nextAllowedAt = now + interval;
        pendingNonce ??= nonces.Next();
        nonce = pendingNonce.Value;
        return true;
    }

    /// <summary>Returns whether the nonce matches the pending challenge. Each nonce is accepted only once.</summary>
    public bool TryAccept(ulong nonce)
    {
        if (pendingNonce != nonce)
            return false;
        pendingNonce = null;
        return true;
    }
}
