using System.Security.Cryptography;

namespace Clarion.EmbeddedApiServer.Access;

/// <summary>The user, audiences and expiration time of a bearer token.</summary>
internal sealed record IssuedToken(ApiUser User, IReadOnlyList<string> Audiences, DateTimeOffset ExpiresAt);

/// <summary>
/// Maps bearer tokens to users. It holds the persistent tokens from the state directory and the tokens issued to
/// service accounts.
/// </summary>
internal sealed class TokenTable(TimeProvider time)
{
    public const string ApiServerAudience = "https://kubernetes.default.svc";

    private const int TokenBytes = 32;

    private readonly Lock gate = new();
    private readonly Dictionary<string, IssuedToken> tokens = [];
    private readonly Queue<string> issueOrder = new();

    public static string GenerateToken() => Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(TokenBytes));

    /// <summary>Adds a token that never expires.</summary>
    public void AddPermanent(string token, ApiUser user) =>
        tokens.Add(token, new IssuedToken(user, [ApiServerAudience], DateTimeOffset.MaxValue));

    /// <summary>
    /// Issues a token. The oldest issued token is revoked when there are more than
    /// <see cref="ApiServerLimits.MaxIssuedTokens"/>.
    /// </summary>
    public (string Token, DateTimeOffset ExpiresAt) Issue(
        ApiUser user, IReadOnlyList<string> audiences, TimeSpan lifetime)
    {
        var token = GenerateToken();
        var expiresAt = time.GetUtcNow() + lifetime;
        lock (gate)
        {
            tokens.Add(token, new IssuedToken(user, audiences, expiresAt));
            issueOrder.Enqueue(token);
            if (issueOrder.Count > ApiServerLimits.MaxIssuedTokens)
                tokens.Remove(issueOrder.Dequeue());
        }

        return (token, expiresAt);
    }

    /// <summary>
    /// Returns the token's user and the requested audiences that the token is valid for. Returns <c>null</c> if the
    /// token is unknown, has expired or matches no audience.
    /// </summary>
    public (ApiUser User, IReadOnlyList<string> Audiences)? Find(string token, IReadOnlyList<string> audiences)
    {
        lock (gate)
        {
            if (!tokens.TryGetValue(token, out var issuedToken) || issuedToken.ExpiresAt <= time.GetUtcNow())
                return null;
            string[] matchingAudiences = [.. issuedToken.Audiences.Intersect(audiences)];
            return matchingAudiences.Length > 0 ? (issuedToken.User, matchingAudiences) : null;
        }
    }
}
