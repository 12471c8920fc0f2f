using System.Net;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace Clarion.Hosting.Http;

/// <summary>
/// Answers only to who shows a token that the API server vouches for, and asks the API server seldom. Safe to use from
/// any thread.
/// </summary>
public abstract class TokenGate(TimeProvider time)
{
    /// <summary>A token of a ServiceAccount has about 1,200 characters.</summary>
    public const int TokenLengthMax = 8_192;

    /// <summary>For each address that asks: people ask once a minute, and who guesses locks out nobody else.</summary>
    public const int ReviewsPerSecondMax = 5;

    /// <summary>
    /// Addresses that are reviewed for within a second: as many as the API server has, whose proxy people come through,
    /// and a few more. It bounds the memory, and what guessing from many addresses costs the API server.
    /// </summary>
    public const int SourcesPerSecondMax = 16;

    /// <summary>How long the API server may take for one question.</summary>
    protected static readonly TimeSpan ReviewTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Verdicts that are remembered.</summary>
    private const int RememberedMax = 64;

    private static readonly TimeSpan RememberFor = TimeSpan.FromSeconds(30);

    private readonly Lock gate = new();
    private readonly Dictionary<string, (Admission Verdict, Instant Until)> remembered = new(StringComparer.Ordinal);
    private readonly Dictionary<IPAddress, int> reviewsInWindow = [];
    private Instant windowEnd = new(long.MinValue);

    /// <summary>What must be shown, as a sentence without its end, for those who are refused.</summary>
    public abstract string Requirement { get; }

    /// <summary>The token that a request shows; empty without.</summary>
    public abstract string TokenIn(IHeaderDictionary headers);

    /// <summary>Decides about the token that an address shows; null without.</summary>
    public async Task<Admission> AdmitAsync(string? token, IPAddress source, CancellationToken cancellationToken)
    {
        if (string.IsNullOrEmpty(token) || token.Length > TokenLengthMax)
            return Admission.Refused;
        // Tokens themselves are not kept.
        var key = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(token)));
        var now = Instant.Now(time);
        lock (gate)
        {
            if (remembered.TryGetValue(key, out var known) && now < known.Until)
                return known.Verdict;
            if (!TryCountReview(source, now))
                return Admission.Busy;
        }

        var verdict = await ReviewAsync(token, cancellationToken);
        if (verdict == Admission.Unknown)
            return verdict;
        lock (gate)
            Remember(key, verdict, now);
        return verdict;
    }

    /// <summary>Asks the API server; <see cref="Admission.Unknown"/> where it does not say.</summary>
    protected abstract Task<Admission> ReviewAsync(string token, CancellationToken cancellationToken);

    private bool TryCountReview(IPAddress source, Instant now)
    {
        if (now >= windowEnd)
        {
            windowEnd = now + TimeSpan.FromSeconds(1);
            reviewsInWindow.Clear();
        }

        if (!reviewsInWindow.TryGetValue(source, out var count) && reviewsInWindow.Count >= SourcesPerSecondMax)
            return false;
        reviewsInWindow[source] = count + 1;
        return count < ReviewsPerSecondMax;
    }

    private void Remember(string key, Admission verdict, Instant now)
    {
        foreach (var old in remembered.Where(entry => entry.Value.Until <= now).Select(entry => entry.Key).ToList())
            remembered.Remove(old);
        // Whoever shows wrong tokens does not keep those who show good ones from being remembered.
        if (verdict == Admission.Granted && remembered.Count >= RememberedMax
            && remembered.FirstOrDefault(entry => entry.Value.Verdict != Admission.Granted).Key is { } wrong)
            remembered.Remove(wrong);
        if (remembered.Count < RememberedMax)
            remembered[key] = (verdict, now + RememberFor);
    }
}

public enum Admission
{
    Granted,

    /// <summary>It shows no token, or not one for this.</summary>
    Refused,

    /// <summary>It is known who asks, and that one may not.</summary>
    Forbidden,

    /// <summary>Too many tokens were shown in a short time; later it may be.</summary>
    Busy,

    /// <summary>The API server, which knows whose a token is, does not say.</summary>
    Unknown,
}
