namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>Opens sessions, and remembers the recent ones in at most about 10 MB. It is thread-safe.</summary>
internal sealed class SessionCache
{
    /// <summary>A sealed text starts with its random nonce.</summary>
    private readonly RecentCredentials<HostSession> recent = new(maxLength: 1_024, secret: ..20);

    /// <summary>Returns the session, which can have expired, or null if the text was not sealed for the host.</summary>
    public UserSession? Open(Sealer sealer, ReadOnlySpan<char> host, ReadOnlySpan<char> text)
    {
        if (text.IsEmpty)
            return null;
        if (recent.Find(sealer, text) is { } entry && host.SequenceEqual(entry.Host))
            return entry.Session;
        using var reader = sealer.Open(host, text);
        var session = reader is null ? null : UserSession.Read(reader);
        if (session is not null)
            recent.Add(sealer, text, new HostSession(host.ToString(), session));
        return session;
    }

    private sealed record HostSession(string Host, UserSession Session);
}
