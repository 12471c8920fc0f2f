using System.Security.Cryptography;
using System.Text;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Inputs;

/// <summary>
/// Derives the keys of an identity provider from the controllers' secret, which no proxy receives. The keys depend only
/// on the time, so the replicas rotate them without coordination.
/// </summary>
internal static class SessionKeys
{
    /// <summary>How long a key encrypts. It decrypts for another period, which covers the longest session.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromDays(30);

    private const int KeyBytes = 32;

    public static DateTimeOffset GetPeriodStart(DateTimeOffset now) =>
        new(Math.Max(now.UtcTicks - (now.UtcTicks % Period.Ticks), Period.Ticks), TimeSpan.Zero);

    /// <summary>Returns the value of <see cref="IdentityProviderRule.Keys"/>.</summary>
    /// <param name="owner">The texts to which the keys are bound. A change of one ends all sessions.</param>
    public static List<SessionKey> Derive(byte[] secret, DateTimeOffset periodStart, params string[] owner)
    {
        var label = string.Concat(owner.Select(text => $"{text.Length}:{text}"));
        return [DeriveKey(periodStart - Period), DeriveKey(periodStart), DeriveKey(periodStart + Period)];

        SessionKey DeriveKey(DateTimeOffset start)
        {
            var info = SHA256.HashData(Encoding.UTF8.GetBytes($"{start.UtcTicks} {label}"));
            var key = HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, KeyBytes, info: info);
            return new SessionKey(start, Convert.ToBase64String(key));
        }
    }
}
