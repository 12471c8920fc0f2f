using System.Security.Cryptography;
using System.Text;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Validation;

/// <summary>Reads and validates the <c>sessionPersistence</c> settings of a rule.</summary>
internal static class SessionReader
{
    private const int KeyLengthBytes = 16;

    /// <param name="ruleIndex">The zero-based index of the rule in the route.</param>
    public static SessionRule Read(SessionPersistence settings, ObjectMeta route, int ruleIndex)
    {
        // Derive the key from the route's UID, which is random, stable, unknown outside the cluster and the same for
        // all proxies.
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{route.Uid}/{ruleIndex}"));
        var cookie = settings.Type == "Header" ? null : settings.Cookie ?? settings.CookieConfig ?? new SessionCookie();
        return new SessionRule(
            settings.Header?.Name ?? cookie?.Name ?? settings.SessionName
                ?? $"session-{Convert.ToHexStringLower(hash, KeyLengthBytes, 4)}",
            hash[..KeyLengthBytes], cookie is null ? null : cookie.Path ?? "/", cookie?.LifetimeType == "Permanent",
            RuleValidator.ParseDuration(settings.AbsoluteTimeout), RuleValidator.ParseDuration(settings.IdleTimeout));
    }

    /// <summary>Returns a violation if the session's name or cookie path is not valid in a header, or null.</summary>
    public static Diagnostic? Validate(SessionRule session)
    {
        if (session.Name.Length > 0 && !HttpToken.IsValid(session.Name))
        {
            return RuleDiagnostics.Create(
                $"has invalid name {UserText.Quote(session.Name)} in sessionPersistence",
                "Use an HTTP token, such as a name of letters, digits and hyphens.");
        }

        if (session.CookiePath is { } path && path.Any(character => character is < ' ' or > '~' or ';'))
        {
            return RuleDiagnostics.Create(
                $"has invalid cookie path {UserText.Quote(path)} in sessionPersistence",
                "Use only printable ASCII characters other than the semicolon.");
        }

        return null;
    }
}
