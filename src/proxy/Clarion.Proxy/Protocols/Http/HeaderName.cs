using System.Text;
using Clarion.Routing.Matching;

namespace Clarion.Proxy.Protocols.Http;

/// <summary>An immutable spelling of a request header's name, with its canonical form and its meaning.</summary>
internal sealed class HeaderName
{
    /// <summary>The number of names that each thread caches.</summary>
    private const int MaxCachedNames = 1_024;

    private const int MaxCachedLength = 64;

    /// <summary>
    /// The prefixes of the headers in which oauth2-proxy, Authentik and Authelia pass the user's identity.
    /// </summary>
    private static readonly string[] IdentityPrefixes = ["X-Auth-Request-", "X-Authentik-", "Remote-"];

    /// <summary>Recently used names. Nearly all requests have the same few names, so each is classified once.</summary>
    [ThreadStatic]
    private static Dictionary<string, HeaderName>? cache;

    private HeaderName(string text)
    {
        Text = text;
        Canonical = CanonicalHeaderName.Create(text);
        Hash = Canonical.GetHashCode(StringComparison.OrdinalIgnoreCase);
        IsValid = HttpToken.IsValid(text);
        IsHandledByProxy =
            HeaderRules.IsFramingHeader(Canonical) || Canonical.Equals("Expect", StringComparison.OrdinalIgnoreCase);
        IsAcceptedFromClients = IsValid && HeaderRules.IsEndToEnd(Canonical, HeaderRules.NoConnectionOptions)
            && !CanonicalHeaderName.IsReserved(Canonical);
        foreach (var prefix in IdentityPrefixes)
            IsIdentity |= Canonical.StartsWith(prefix, StringComparison.OrdinalIgnoreCase);
        IsSignInIdentity = Canonical.StartsWith("X-Auth-Request-", StringComparison.OrdinalIgnoreCase);
    }

    public static HeaderName Host { get; } = new("Host");

    public static HeaderName Cookie { get; } = new("Cookie");

    /// <summary>The spelling that the backend receives.</summary>
    public string Text { get; }

    /// <summary>The form that identifies the header, apart from its case (<see cref="CanonicalHeaderName"/>).</summary>
    public string Canonical { get; }

    /// <summary>The case-insensitive hash of <see cref="Canonical"/>. Its seed is random.</summary>
    public int Hash { get; }

    /// <summary>The start of an HTTP/1.1 header line: the name, a colon and a space. The name must be valid.</summary>
    public byte[] LineStart => field ??= Encoding.Latin1.GetBytes($"{Text}: ");

    /// <summary>Whether the spelling has only letters, digits and hyphens.</summary>
    public bool IsCanonical => ReferenceEquals(Text, Canonical);

    /// <summary>
    /// Whether the name is a token. An HTTP/2 name can contain characters that start a new line in HTTP/1.1, which
    /// would allow request smuggling (RFC 9113, section 10.3).
    /// </summary>
    public bool IsValid { get; }

    /// <summary>Whether the header is valid, end-to-end, and not reserved for proxies.</summary>
    public bool IsAcceptedFromClients { get; }

    /// <summary>
    /// Whether the header is never copied to an HTTP/1.1 backend, because the proxy derives the framing from the body
    /// and sends 100 Continue itself.
    /// </summary>
    public bool IsHandledByProxy { get; }

    /// <summary>Whether applications behind a login trust the header to describe the user.</summary>
    public bool IsIdentity { get; }

    /// <summary>Whether the header is one of those in which a sign-in describes its user, as in oauth2-proxy.</summary>
    public bool IsSignInIdentity { get; }

    public static HeaderName Get(string text)
    {
        if (text.Length > MaxCachedLength)
            return new HeaderName(text);
        var names = cache ??= [];
        if (names.TryGetValue(text, out var name))
            return name;
        if (names.Count == MaxCachedNames)
            names.Clear();
        name = new HeaderName(text);
        names.Add(text, name);
        return name;
    }

    /// <summary>Returns whether both spellings name the same header.</summary>
    public bool IsSameHeader(HeaderName other) => Canonical.Equals(other.Canonical, StringComparison.OrdinalIgnoreCase);

    /// <summary>Creates a header that is serialized only once, for all the requests that it is added to.</summary>
    /// <param name="value">A value that the proxy has generated. It is not checked for line breaks.</param>
    public RequestHeader Prepare(string value) => new(this, value, Encoding.Latin1.GetBytes($"{Text}: {value}\r\n"));
}
