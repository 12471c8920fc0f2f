namespace Clarion.Routing.Snapshots;

/// <summary>The attributes of a session cookie (RFC 6265, section 4.1.2). A null attribute is omitted.</summary>
/// <param name="SameSite"><c>Strict</c>, <c>Lax</c> or <c>None</c>.</param>
/// <param name="IsAlwaysSecure">Whether the cookie has <c>Secure</c> even in a response to cleartext HTTP.</param>
/// <param name="MaxAge">How long the browser keeps the cookie. The proxy does not enforce this time.</param>
public sealed record CookieAttributes(
    string? SameSite = null, bool IsAlwaysSecure = false, string? Domain = null, TimeSpan? MaxAge = null);
