using System.Net;
using System.Security.Cryptography;
using System.Text;
using Clarion.Api.Authentication;
using Microsoft.AspNetCore.Http;

namespace Clarion.Hosting.Http;

/// <summary>
/// Authorizes requests by having the API server review their tokens. Results are cached and reviews are rate-limited to
/// protect the API server. This class is thread-safe.
/// </summary>
public abstract class TokenAuthorizer(TimeProvider time)
{
    /// <summary>
    /// The header that carries the CLI's token. The Authorization header cannot be used, because the API server's
    /// proxy strips it.
    /// </summary>
    public const string ViewerTokenHeader = "Clarion-Token";

    /// <summary>The maximum token length in characters. A ServiceAccount token has about 1,200.</summary>
    public const int MaxTokenLength = 8_192;

    /// <summary>
    /// The review rate limit. It applies per client address, so a client that guesses tokens cannot lock out other
    /// addresses. A legitimate client needs about one review per minute. A review counts in every second in which it
    /// is pending, so that reviews cannot pile up while the API server is slow.
    /// </summary>
    public const int MaxReviewsPerSecond = 5;

    /// <summary>
    /// The number of client addresses that can trigger reviews within one second. This is enough for the API server's
    /// addresses, where proxied requests come from, and a few more. The limit bounds memory use and the API server load
    /// when many clients guess tokens.
    /// </summary>
    public const int MaxSourcesPerSecond = 16;

    /// <summary>The timeout for one review request, which admission webhooks can delay like any other write.</summary>
    protected static readonly TimeSpan ReviewTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The maximum number of cached results.</summary>
    private const int MaxCachedResults = 64;

    private static readonly TimeSpan CacheDuration = TimeSpan.FromSeconds(30);

    private readonly Lock gate = new();
    private readonly Dictionary<string, (TokenAuthorization Verdict, Instant ExpiresAt)> cache =
        new(StringComparer.Ordinal);
    private readonly Dictionary<IPAddress, int> reviewsInWindow = [];
    private readonly Dictionary<string, (Task<TokenAuthorization> Review, IPAddress Source)> pending =
        new(StringComparer.Ordinal);
    private Instant windowEnd = new(long.MinValue);

    /// <summary>
    /// Gets a description of the required credentials for 401 and 403 responses, without a trailing period.
    /// </summary>
    public abstract string Requirement { get; }

    /// <summary>Returns the token of a request, or an empty string if it has none.</summary>
    public abstract string GetToken(IHeaderDictionary headers);

    /// <summary>Authorizes a token that a client presented. A null or empty token is rejected.</summary>
    public async Task<TokenAuthorization> AuthorizeAsync(
        string? token, IPAddress source, CancellationToken cancellationToken)
    {
        if (string.IsNullOrEmpty(token) || token.Length > MaxTokenLength)
            return TokenAuthorization.Unauthenticated;
        // Cache only a hash, so that tokens are not retained in memory.
        var key = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(token)));
        var now = Instant.Now(time);
        Task<TokenAuthorization> review;
        lock (gate)
        {
            if (cache.TryGetValue(key, out var cached) && now < cached.ExpiresAt)
                return cached.Verdict;
            if (!pending.TryGetValue(key, out var entry))
            {
                if (!TryCountReview(source, now))
                    return TokenAuthorization.RateLimited;
                entry = (Task.Run(() => ReviewAndCacheAsync(token, key), CancellationToken.None), source);
                pending[key] = entry;
            }

            review = entry.Review;
        }

        return await review.WaitAsync(cancellationToken);
    }

    /// <summary>
    /// Has the API server review a token. Returns <see cref="TokenAuthorization.ReviewFailed"/> if the review request
    /// fails.
    /// </summary>
    protected abstract Task<TokenAuthorization> ReviewAsync(string token, CancellationToken cancellationToken);

    /// <summary>The review continues if the client gives up, so that the client's next request succeeds.</summary>
    private async Task<TokenAuthorization> ReviewAndCacheAsync(string token, string key)
    {
        try
        {
            var result = await ReviewAsync(token, CancellationToken.None);
            if (result == TokenAuthorization.ReviewFailed)
                return result;
            lock (gate)
                AddToCache(key, result, Instant.Now(time));
            return result;
        }
        finally
        {
            lock (gate)
                pending.Remove(key);
        }
    }

    private bool TryCountReview(IPAddress source, Instant now)
    {
        if (now >= windowEnd)
        {
            windowEnd = now + TimeSpan.FromSeconds(1);
            reviewsInWindow.Clear();
            foreach (var (_, address) in pending.Values)
                reviewsInWindow[address] = reviewsInWindow.GetValueOrDefault(address) + 1;
        }

        if (!reviewsInWindow.TryGetValue(source, out var count) && reviewsInWindow.Count >= MaxSourcesPerSecond)
            return false;
        reviewsInWindow[source] = count + 1;
        return count < MaxReviewsPerSecond;
    }

    private void AddToCache(string key, TokenAuthorization result, Instant now)
    {
        var expiredKeys = cache.Where(entry => entry.Value.ExpiresAt <= now).Select(entry => entry.Key).ToList();
        foreach (var expiredKey in expiredKeys)
            cache.Remove(expiredKey);
        // Evict a rejected token, so that invalid tokens cannot keep valid ones out of the cache.
        if (result == TokenAuthorization.Granted && cache.Count >= MaxCachedResults
            && cache.FirstOrDefault(entry => entry.Value.Verdict != TokenAuthorization.Granted).Key is { } rejectedKey)
            cache.Remove(rejectedKey);
        if (cache.Count < MaxCachedResults)
            cache[key] = (result, now + CacheDuration);
    }
}
