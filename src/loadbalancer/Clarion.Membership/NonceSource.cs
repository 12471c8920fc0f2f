namespace Clarion.Membership;

/// <summary>Generates the nonces that match responses to requests.</summary>
/// <param name="seed">A random starting value, which makes it unlikely that nonces repeat after a restart.</param>
internal sealed class NonceSource(ulong seed)
{
    private ulong lastNonce = seed;

    /// <summary>Returns the next nonce. It is never 0, because 0 marks an unsolicited message.</summary>
    public ulong Next()
    {
        lastNonce++;
        if (lastNonce == 0)
            lastNonce++;
        return lastNonce;
    }
}
