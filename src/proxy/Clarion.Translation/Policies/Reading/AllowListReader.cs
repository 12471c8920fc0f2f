using System.Text.RegularExpressions;
using Clarion.Api.Policies;

namespace Clarion.Translation.Policies.Reading;

/// <summary>Validates the entries of <c>signIn.allow</c> and <c>jwt.allow</c>, and parses their short form.</summary>
internal static partial class AllowListReader
{
    /// <summary>The limit on the claims that one list names. A session cookie has the values of each.</summary>
    public const int MaxClaims = 16;

    private const int MaxClaimLength = 256;

    public static IReadOnlyList<AllowedUser> Read(PolicyContext context, IReadOnlyList<AllowedUser>? list, string field)
    {
        if (list is not { Count: > 0 and <= AllowedUser.MaxEntries } || HasTooManyClaims(list))
        {
            context.Reject(
                field, $"has {list?.Count ?? 0} entries",
                $"Use 1 to {AllowedUser.MaxEntries} entries, with at most {MaxClaims} different claims.");
        }

        foreach (var entry in list ?? [])
        {
            if (FindFix(entry) is { } fix)
                context.RejectValue(field, entry.ToString(), fix);
        }

        return list ?? [];
    }

    public static bool HasTooManyClaims(IEnumerable<AllowedUser> list) =>
        list.Select(entry => entry.Claim).OfType<string>().Distinct().Count() > MaxClaims;

    /// <summary>Parses the result of <see cref="AllowedUser.ToString"/>. Returns null if it is invalid.</summary>
    public static AllowedUser? Parse(string text)
    {
        var entry = text.Split(':', 2, StringSplitOptions.TrimEntries) switch
        {
            ["anyUser"] => new AllowedUser(AnyUser: true),
            ["group", var group] => new AllowedUser(Group: Unquote(group)),
            ["email", var email] => new AllowedUser(Email: Unquote(email)),
            ["emailDomain", var domain] => new AllowedUser(EmailDomain: Unquote(domain)),
            ["claim", var pair] when pair.Split('=', 2, StringSplitOptions.TrimEntries) is [var claim, var value] =>
                new AllowedUser(Claim: Unquote(claim), Value: Unquote(value)),
            _ => null,
        };
        return entry is not null && FindFix(entry) is null ? entry : null;
    }

    /// <summary>
    /// Returns whether the name in a valid entry looks like syntax, such as a second entry or a comment. Its meaning
    /// cannot be guessed: <c>group:a group:b</c> could require either group or both. Quotes confirm the name.
    /// </summary>
    public static bool HasSuspiciousName(string text, AllowedUser entry) =>
        (entry.Group ?? entry.Value) is { } name && text.EndsWith(name, StringComparison.Ordinal)
        && ResemblesSyntax().IsMatch(name);

    [GeneratedRegex(
        """^['\[{]|'$|["“”‘;]|\s[#|]|&&|[\s&+|](groups?|email|emailDomain|claim):|\sanyUser$""",
        RegexOptions.IgnoreCase, Timeout.Infinite)]
    private static partial Regex ResemblesSyntax();

    private static string Unquote(string text) =>
        text is [var first and ('"' or '\''), .. var name, var last] && last == first && !name.Contains(first)
            ? name
            : text;

    /// <summary>Returns how to correct an entry that is ambiguous or can match no user, or null.</summary>
    private static string? FindFix(AllowedUser entry)
    {
        object?[] conditions = [entry.Group, entry.Email, entry.EmailDomain, entry.Claim, entry.AnyUser];
        if (conditions.Count(condition => condition is not null) != 1 || entry.AnyUser == false)
            return "Give each entry exactly one of group, email, emailDomain, claim and anyUser: true.";
        return entry switch
        {
            { Group: "" } => "Name a group.",
            { Email: { } email } when email.Split('@') is not [{ Length: > 0 }, var domain] || !IsDomain(domain)
                || email.AsSpan().ContainsAny('*', ' ') =>
                "Use one address such as ann@example.com, or emailDomain for a whole domain.",
            { EmailDomain: { } domain } when !IsDomain(domain) => "Use a domain such as example.com, without @ or *.",
            { Claim: null, Value: not null } or { Claim: not null, Value: null or "" }
                or { Claim.Length: 0 or > MaxClaimLength } => "Set both claim and value.",
            _ => null,
        };
    }

    private static bool IsDomain(string text) => DnsName.IsSubdomain(text.ToLowerInvariant());
}
