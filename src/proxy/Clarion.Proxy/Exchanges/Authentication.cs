using Clarion.Api.Policies;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Exchanges;

/// <summary>The results of the authentication filters for one request.</summary>
internal sealed class Authentication
{
    /// <summary>The user of the first login that has named one, or null.</summary>
    public VerifiedUser? User { get; private set; }

    /// <summary>The user whose password all policies have accepted, or null.</summary>
    public string? BasicAuthUser { get; set; }

    /// <summary>The bearer token as each policy has verified it, or null until all policies have accepted it.</summary>
    public List<VerifiedToken>? VerifiedTokens { get; set; }

    /// <summary>The sessions that the sign-ins have accepted so far, one for each provider.</summary>
    public VerifiedSession[] Sessions { get; set; } = [];

    /// <summary>The login that has admitted the request, for each group of alternatives that it has passed.</summary>
    public BoundLogin[] AcceptedAlternatives { get; private set; } = [];

    /// <summary>The denials of an authorization server that the challenge of another login replaces.</summary>
    public ReplacedDenials ReplacedDenials { get; set; }

    /// <summary>Whether an authorization server has left the response to another login.</summary>
    public bool IsDenialReplaced { get; set; }

    /// <summary>The headers that authorization servers, sign-ins and token claims have set.</summary>
    public HashSet<string> TrustedHeaders => field ??= new HashSet<string>(CanonicalHeaderName.Comparer);

    /// <summary>Why the client had to log in although it is in a skipped range, as a clause, or null.</summary>
    public string? SkipObstacle { get; set; }

    /// <summary>The verified user whom an allow list has refused, or null.</summary>
    public DeniedUser? DeniedUser { get; set; }

    /// <summary>
    /// Counts a refused request against the rate limits that follow the logins, and returns whether it has rejected the
    /// request. It is null if there are no such limits, or if they have counted the request.
    /// </summary>
    public Func<Exchange, bool>? RejectionLimit { get; set; }

    /// <param name="policy">The key of the login's policy.</param>
    /// <param name="name">The name of the user. Null and an empty name identify no user.</param>
    public void AddUser(string policy, string? name) =>
        User ??= string.IsNullOrEmpty(name) ? null : new VerifiedUser(policy, name);

    /// <summary>Records the login of a group that has admitted the request.</summary>
    public void AcceptAlternative(BoundLogin login)
    {
        // The logins of one policy have different users.
        if (User is { } user && user.Policy == login.Name)
            User = user with { Policy = $"{login.Name} {login.Rule.Kind.Field}" };
        AcceptedAlternatives = [.. AcceptedAlternatives, login];
    }

    /// <summary>Returns whether a login belongs to a group in which another login has admitted the request.</summary>
    public bool HasBypassed(BoundLogin login) => AcceptedAlternatives.Any(
        accepted => accepted.Group == login.Group && accepted.Rule.Kind != login.Rule.Kind);

    /// <summary>Runs <see cref="RejectionLimit"/>. A login calls this method before it sends a response body.</summary>
    /// <returns>True if the reply of a rate limit replaces the refusal.</returns>
    public bool TryLimitRejection(Exchange exchange)
    {
        var limit = RejectionLimit;
        RejectionLimit = null;
        return limit?.Invoke(exchange) == true;
    }
}

/// <summary>The denials of an authorization server that a client does not receive.</summary>
internal enum ReplacedDenials
{
    None,

    /// <summary>401 and 403, unless the client is sent to the server's own login page.</summary>
    WithoutRedirect,

    /// <summary>401, 403 and redirects.</summary>
    All,
}

/// <summary>A user whom a login has verified.</summary>
/// <param name="Policy">The key of the login's policy. Equal names of different logins are different users.</param>
internal readonly record struct VerifiedUser(string Policy, string Name);

/// <summary>A verified user who matches no entry of an allow list.</summary>
/// <param name="Detail">The sentences for the operator, with the unmet list and any known cause.</param>
internal sealed record DeniedUser(string Name, string Detail)
{
    /// <summary>The limit on the entries that the detail names.</summary>
    private const int MaxEntries = 4;

    /// <param name="cause">A sentence that starts with a space, or an empty text.</param>
    public static DeniedUser Create(string user, IReadOnlyList<AllowedUser> allow, string cause = "")
    {
        var entries = string.Join(", ", allow.Take(MaxEntries));
        var more = allow.Count > MaxEntries ? $" and {allow.Count - MaxEntries} more" : "";
        return new DeniedUser(user, $"{UserText.Quote(user)} matches no entry of {entries}{more}.{cause}");
    }
}

/// <summary>The session of a user with an identity provider.</summary>
/// <param name="ProviderName">The key of the provider's policy.</param>
internal sealed record VerifiedSession(string ProviderName, IdentityProviderRule Provider, UserClaims Claims);
