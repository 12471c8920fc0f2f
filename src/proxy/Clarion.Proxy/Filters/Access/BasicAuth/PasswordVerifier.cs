using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Filters.Access.RateLimits;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.Filters.Access.BasicAuth;

/// <summary>Verifies the passwords of one policy with a bounded cost. It is thread-safe.</summary>
/// <remarks>
/// <list type="number">
/// <item>Credentials that have been verified before are accepted, and equal requests share one verification.</item>
/// <item>Any other attempt counts as a failure until it succeeds, both for its user name and for all names.</item>
/// <item>The password is hashed on a dedicated thread, where namespaces and networks take turns.</item>
/// </list>
/// One address can be a tunnel with many users, so the verifier slows guesses down before it blocks them. Each failure
/// takes a token from two buckets. Once a bucket is half empty, the response to a failure waits for its refill, so an
/// attacker who waits for each response never empties it, and other users still log in. If a bucket does become empty,
/// attempts are rejected without a cache lookup, because the cache would test any number of guesses for free.
/// </remarks>
internal sealed partial class PasswordVerifier : IPolicyState
{
    /// <summary>The failures that a client can have for one user name in each minute.</summary>
    internal const int MaxFailuresPerMinute = 20;

    /// <summary>The failures that a client can have for all user names in each minute.</summary>
    internal const int MaxTotalFailuresPerMinute = 60;

    /// <summary>The limit on the passwords from one network that wait for verification.</summary>
    internal const int MaxPendingPerNetwork = 8;

    /// <summary>The limit on all passwords of the policy that wait for verification.</summary>
    internal const int MaxPending = 64;

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan CacheIdleTimeout = TimeSpan.FromHours(1);

    /// <summary>
    /// The threads that hash passwords. They use at most half of the cores, and are separate from
    /// <see cref="FairScheduler.Shared"/>, where a slow hash would delay TLS handshakes.
    /// </summary>
    private static readonly Lazy<FairScheduler> DefaultScheduler =
        new(() => FairScheduler.Start(Math.Max(1, Environment.ProcessorCount / 2)));

    private readonly Lock gate = new();
    private readonly Dictionary<UInt128, (UInt128 Network, Task<PasswordResult> Result)> pending = [];
    private readonly string policy;
    private readonly string ns;
    private readonly AccessState state;
    private readonly TokenBuckets failures;
    private readonly TokenBuckets failuresPerUser;
    private readonly DigestCache verifiedPasswords;

    /// <summary>The pairs of a user and a client with a login. Failures for other names do not affect them.</summary>
    private readonly DigestCache logins;

    /// <summary>Whether an unsupported hash has been logged since the last sweep.</summary>
    private bool hasLoggedHash;

    /// <param name="policy">The key in <see cref="RoutingSnapshot.Policies"/>.</param>
    public PasswordVerifier(string policy, AccessState state)
    {
        this.policy = policy;
        this.state = state;
        ns = AccessState.GetNamespace(policy);
        failures = CreateBuckets(MaxTotalFailuresPerMinute);
        failuresPerUser = CreateBuckets(MaxFailuresPerMinute);
        verifiedPasswords = new DigestCache(CacheIdleTimeout, ns, state.CachedCredentials, state.Time);
        logins = new DigestCache(CacheIdleTimeout, ns, state.CachedCredentials, state.Time);

        TokenBuckets CreateBuckets(int perMinute) =>
            new TokenBuckets(perMinute, Minute, burst: 2 * perMinute, ns, state.LimitKeys, state.Time);
    }

    /// <returns>A completed task, unless the password must be hashed.</returns>
    public ValueTask<PasswordResult> VerifyAsync(BasicAuthRule rule, BasicCredentials credentials, LimitedClient client)
    {
        // The digest includes the stored hash, so a changed or removed user matches no cached entry.
        var hash = rule.Users.GetValueOrDefault(credentials.User);
        var digest = KeyedDigest.Compute($"{credentials.User}:{Convert.ToHexString(credentials.Password)}:{hash}");
        var login = digest ^ client.Key;
        var userAtClient = client with { Key = KeyedDigest.Compute(credentials.User) ^ client.Key };
        lock (gate)
        {
            if (!failures.HasToken(client) && !logins.TryRenew(userAtClient.Key))
                return ValueTask.FromResult(new PasswordResult(PasswordOutcome.TooManyFailures));
            var hasToken = failuresPerUser.HasToken(userAtClient);
            if (hasToken && verifiedPasswords.TryRenew(digest))
                return ValueTask.FromResult(Accept(userAtClient));
            if (hasToken && pending.TryGetValue(login, out var shared))
                return JoinAsync(shared.Result);
            if (!failuresPerUser.TryTake(userAtClient, out _) || !failures.TryTake(client, out _))
                return ValueTask.FromResult(new PasswordResult(PasswordOutcome.TooManyFailures));
            if (!TryReserveQueueSlot(client))
                return ValueTask.FromResult(Reject(PasswordOutcome.QueueFull, client, userAtClient));
            // The continuations must not run on the threads that hash passwords.
            var result = new TaskCompletionSource<PasswordResult>(TaskCreationOptions.RunContinuationsAsynchronously);
            pending[login] = (client.Network, result.Task);
            var scheduler = state.Options.PasswordScheduler ?? DefaultScheduler.Value;
            scheduler.Enqueue(policy, client.GetNetworkAddress(), () =>
            {
                try
                {
                    result.SetResult(Complete(Verify(rule, credentials), digest, client, userAtClient));
                }
                catch (Exception exception)
                {
                    // An exception on a scheduler's thread would end the process, so fail only the requests.
                    Complete(isValid: false, digest, client, userAtClient);
                    result.SetException(exception);
                }
            });
            return new ValueTask<PasswordResult>(result.Task);
        }
    }

    public void Sweep()
    {
        failures.Sweep();
        failuresPerUser.Sweep();
        verifiedPasswords.Sweep();
        logins.Sweep();
        Volatile.Write(ref hasLoggedHash, false);
    }

    public void Dispose()
    {
        failures.Dispose();
        failuresPerUser.Dispose();
        verifiedPasswords.Dispose();
        logins.Dispose();
    }

    /// <summary>
    /// Returns the hash that a user's password is verified against, or null if there are no users. An unknown user gets
    /// the hash of an existing user, so that the response takes as long as for a wrong password. The choice depends
    /// only on the name and on secret data, so it is the same for each attempt and in each proxy.
    /// </summary>
    internal static string? SelectHash(BasicAuthRule rule, string user)
    {
        if (rule.Users.Count == 0)
            return null;
        var digest = HMACSHA256.HashData(
            Encoding.UTF8.GetBytes(rule.Users.Values.First()), Encoding.UTF8.GetBytes(user));
        var index = BinaryPrimitives.ReadUInt32BigEndian(digest) % rule.Users.Count;
        var decoy = rule.Users.Values.ElementAt((int)index);
        return rule.Users.GetValueOrDefault(user, decoy);
    }

    [LoggerMessage(1531, LogLevel.Warning,
        "Policy {Policy} rejects user {User}, because the password hash is unsupported or too expensive. Create the "
        + "hash again with htpasswd -B")]
    private static partial void LogUnsupportedHash(ILogger logger, string policy, string user);

    /// <summary>A request that repeats a guess takes no token, so nothing would limit how many are delayed.</summary>
    private static async ValueTask<PasswordResult> JoinAsync(Task<PasswordResult> verification) =>
        new PasswordResult((await verification).Outcome);

    private bool TryReserveQueueSlot(LimitedClient client) => pending.Count < MaxPending
        && pending.Values.Count(other => other.Network == client.Network) < MaxPendingPerNetwork
        && state.PendingPasswords.TryAcquireSlot(ns);

    private bool Verify(BasicAuthRule rule, BasicCredentials credentials)
    {
        if (SelectHash(rule, credentials.User) is not { } hash)
            return false;
        var isKnownUser = rule.Users.ContainsKey(credentials.User);
        if (HtpasswdHash.Parse(hash) is { IsTooExpensive: false } parsed)
            return PasswordHashes.Verify(credentials.Password, parsed) && isKnownUser;
        if (isKnownUser && !Interlocked.Exchange(ref hasLoggedHash, true))
            LogUnsupportedHash(state.Logger, policy, credentials.User);
        return false;
    }

    private PasswordResult Complete(bool isValid, UInt128 digest, LimitedClient client, LimitedClient userAtClient)
    {
        lock (gate)
        {
            pending.Remove(digest ^ client.Key);
            state.PendingPasswords.ReleaseSlots(ns);
            if (!isValid)
                return Reject(PasswordOutcome.Invalid, client, userAtClient);
            failures.Refund(client);
            failuresPerUser.Refund(userAtClient);
            verifiedPasswords.Add(digest);
            return Accept(userAtClient);
        }
    }

    private PasswordResult Accept(LimitedClient userAtClient)
    {
        logins.Add(userAtClient.Key);
        return new PasswordResult(PasswordOutcome.Valid);
    }

    private PasswordResult Reject(PasswordOutcome outcome, LimitedClient client, LimitedClient userAtClient)
    {
        TimeSpan[] refillTimes = [failures.GetRefillTime(client), failuresPerUser.GetRefillTime(userAtClient), Minute];
        return new PasswordResult(outcome, Delay: refillTimes.Max() - Minute);
    }
}

/// <summary>The result of <see cref="PasswordVerifier.VerifyAsync"/>.</summary>
/// <param name="Delay">The time to wait before the rejection is sent. It is at most one minute.</param>
internal readonly record struct PasswordResult(PasswordOutcome Outcome, TimeSpan Delay = default);

internal enum PasswordOutcome
{
    Invalid,
    Valid,
    TooManyFailures,
    QueueFull,
}
