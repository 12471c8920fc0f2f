using System.Text;
using Clarion.Api.Policies;

namespace Clarion.Proxy.Exchanges;

/// <summary>The values of some claims of a verified user. An email address is present only if it is verified.</summary>
/// <param name="Claims">The claims that were looked up. One that the user lacks has no values.</param>
internal sealed record UserClaims((string Name, string[] Values)[] Claims)
{
    public const string Subject = "sub";
    public const string Email = "email";
    public const string Groups = "groups";
    public const string PreferredUsername = "preferred_username";

    /// <summary>The name under which the user recognizes the account.</summary>
    public string DisplayName => FindFirst(Email) ?? FindFirst(PreferredUsername) ?? FindFirst(Subject) ?? "";

    /// <summary>Returns the names of the claims that an allow list reads.</summary>
    public static IEnumerable<string> GetNames(IEnumerable<AllowedUser> allow) => allow
        .Where(entry => entry.AnyUser is null)
        .Select(entry => entry.Claim ?? (entry.Group is null ? Email : Groups))
        .Distinct();

    /// <summary>Returns the values of a claim, or null if it was not looked up.</summary>
    public string[]? Find(string name)
    {
        foreach (var claim in Claims)
        {
            if (claim.Name == name)
                return claim.Values;
        }

        return null;
    }

    public string? FindFirst(string name) => Find(name) is [var value, ..] ? value : null;

    /// <summary>Returns whether all of some claims were looked up.</summary>
    public bool Covers(string[] names)
    {
        foreach (var name in names)
        {
            if (Find(name) is null)
                return false;
        }

        return true;
    }

    /// <summary>Returns whether the user matches at least one entry.</summary>
    public bool Matches(IReadOnlyList<AllowedUser> allow)
    {
        for (var i = 0; i < allow.Count; i++)
        {
            if (Matches(allow[i]))
                return true;
        }

        return false;
    }

    /// <summary>Only ASCII letters ignore case, because other characters can have the same uppercase form.</summary>
    private static bool IsSameAddress(ReadOnlySpan<char> actual, string expected) =>
        actual.SequenceEqual(expected) || Ascii.EqualsIgnoreCase(actual, expected);

    private bool Matches(AllowedUser entry) => entry switch
    {
        { Group: { } group } => Find(Groups).AsSpan().Contains(group),
        { Claim: { } claim, Value: { } value } => Find(claim).AsSpan().Contains(value),
        { Email: { } address } => IsSameAddress(FindFirst(Email), address),
        { EmailDomain: { } domain } =>
            FindFirst(Email)?.Split('@') is [_, var actual] && IsSameAddress(actual, domain),
        _ => entry.AnyUser == true,
    };
}
