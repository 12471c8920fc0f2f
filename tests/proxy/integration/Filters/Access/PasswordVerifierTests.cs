using System.Text;
using Clarion.Proxy.Backends.Dns;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Filters.Access;
using Clarion.Proxy.Filters.Access.BasicAuth;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

/// <summary>Tests the queue for password hashing. The scheduler has no threads, so each test runs the turns.</summary>
public sealed class PasswordVerifierTests : IDisposable
{
    private const string Site = "a/site";
    private const string Hash = "{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=";

    private static readonly BasicAuthRule Rule =
        new("Site", new Dictionary<string, string> { ["ann"] = Hash, ["bob"] = Hash });

    private readonly FairScheduler scheduler = new();
    private readonly AccessState state;

    public PasswordVerifierTests() => state = new AccessState(
        new AccessOptions { PasswordScheduler = scheduler },
        new DnsBackends(TimeProvider.System, NullLogger.Instance), new ManualTime(), NullLogger.Instance);

    public void Dispose() => state.Dispose();

    [Fact]
    public async Task Password_flood_blocks_neither_logged_in_users_nor_other_sites()
    {
        var login = VerifyAsync(Site, 1, "password");
        scheduler.Dequeue(out _).Invoke();
        Assert.Equal(PasswordOutcome.Valid, (await login).Outcome);

        var flood = Enumerable.Range(100, 1_000).Select(client => VerifyAsync(Site, client, "guess")).ToList();
        Assert.Equal(PasswordVerifier.MaxPending, flood.Count(result => !result.IsCompleted));
        Assert.Equal(PasswordOutcome.QueueFull, (await flood[^1]).Outcome);
        Assert.Equal(PasswordOutcome.Valid, GetOutcome(VerifyAsync(Site, 1, "password")));
        Assert.Equal(PasswordOutcome.Valid, GetOutcome(VerifyAsync(Site, 2, "password")));

        var otherSite = VerifyAsync("b/site", 3, "password");
        scheduler.Dequeue(out _).Invoke();
        scheduler.Dequeue(out _).Invoke();
        Assert.Equal(PasswordOutcome.Valid, GetOutcome(otherSite));
    }

    [Fact]
    public void One_client_neither_fills_the_queue_nor_delays_another_client_by_more_than_one_turn()
    {
        var flood = Enumerable.Range(0, 100).Select(i => VerifyAsync(Site, 1, $"guess {i}")).ToList();
        Assert.Equal(PasswordVerifier.MaxPendingPerNetwork, flood.Count(result => !result.IsCompleted));
        var login = VerifyAsync(Site, 2, "password");
        scheduler.Dequeue(out _).Invoke();
        scheduler.Dequeue(out _).Invoke();
        Assert.Equal(PasswordOutcome.Valid, GetOutcome(login));
    }

    [Fact]
    public async Task Parallel_requests_of_a_browser_share_one_verification()
    {
        var requests = Enumerable.Range(0, 100).Select(_ => VerifyAsync(Site, 1, "password")).ToList();
        scheduler.Dequeue(out _).Invoke();
        await Task.WhenAll(requests).WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
        Assert.All(requests, request => Assert.Equal(PasswordOutcome.Valid, GetOutcome(request)));
        Assert.Equal(0, state.PendingPasswords.Used);
    }

    [Fact]
    public void Guesses_cannot_be_tested_against_a_pending_verification_without_limit()
    {
        var login = VerifyAsync(Site, 1, "password");
        for (var i = 0; i < 2 * PasswordVerifier.MaxFailuresPerMinute; i++)
            _ = VerifyAsync(Site, 1, $"guess {i}");

        Assert.Null(GetOutcome(login));
        Assert.Equal(PasswordOutcome.TooManyFailures, GetOutcome(VerifyAsync(Site, 1, "password")));
    }

    [Theory]
    [InlineData("ann")]
    [InlineData("unknown")]
    public void Parallel_guesses_are_limited_even_against_the_cache_and_affect_only_that_name_and_client(string user)
    {
        Assert.Equal(PasswordOutcome.Valid, Verify(1, "password", "ann").Outcome);

        var guesses = Enumerable.Range(0, 1_000).Select(i => Verify(1, $"guess {i}", user)).ToList();

        var tested = guesses.FindAll(guess => guess.Outcome != PasswordOutcome.TooManyFailures);
        Assert.Equal(
            Enumerable.Repeat(0, 20).Concat(Enumerable.Range(1, 20).Select(position => 3 * position)),
            tested.Select(guess => (int)guess.Delay.TotalSeconds));
        Assert.Equal(guesses[^1], Verify(1, "password", user));
        Assert.Equal(new PasswordResult(PasswordOutcome.Valid), Verify(1, "password", "bob"));
        Assert.Equal(new PasswordResult(PasswordOutcome.Valid), Verify(2, "password", "ann"));
    }

    [Fact]
    public void Guesses_for_many_names_are_limited_and_do_not_affect_a_logged_in_user()
    {
        Verify(1, "password", "ann");
        Verify(2, "password", "bob");

        var guesses = Enumerable.Range(0, 1_000).Select(i => Verify(1, "guess", $"user{i}")).ToList();

        Assert.Equal(
            2 * PasswordVerifier.MaxTotalFailuresPerMinute,
            guesses.Count(guess => guess.Outcome == PasswordOutcome.Invalid));
        Assert.Equal(PasswordOutcome.Valid, Verify(1, "password", "ann").Outcome);
        Assert.Equal(PasswordOutcome.TooManyFailures, Verify(1, "password", "bob").Outcome);
        Assert.InRange(state.LimitKeys.Used, 1, 200);
        // Guesses against the cache must still count after the client has reached its total.
        for (var i = 0; i < 2 * PasswordVerifier.MaxFailuresPerMinute; i++)
            Verify(1, $"guess {i}", "ann");
        Assert.Equal(PasswordOutcome.TooManyFailures, Verify(1, "password", "ann").Outcome);
    }

    [Fact]
    public void Unknown_user_is_queued_and_hashed_like_an_existing_user()
    {
        var unknown = VerifyAsync(Site, 1, "password", user: "eve");
        Assert.Null(GetOutcome(unknown));
        scheduler.Dequeue(out _).Invoke();
        Assert.Equal(PasswordOutcome.Invalid, GetOutcome(unknown));

        var rule = new BasicAuthRule("Site", new Dictionary<string, string> { ["ann"] = "fast", ["bob"] = "slow" });
        var names = Enumerable.Range(0, 50).Select(i => $"user{i}").ToList();
        var hashes = names.ConvertAll(name => PasswordVerifier.SelectHash(rule, name));
        Assert.Equal(["fast", "slow"], hashes.Distinct().Order());
        Assert.Equal(hashes, names.ConvertAll(name => PasswordVerifier.SelectHash(rule, name)));
    }

    private static PasswordOutcome? GetOutcome(Task<PasswordResult> result) =>
        result.IsCompleted ? result.Result.Outcome : null;

    /// <summary>Verifies a password without waiting for the delay of a rejection.</summary>
    private PasswordResult Verify(int client, string password, string user)
    {
        var result = VerifyAsync(Site, client, password, user);
        if (!result.IsCompleted)
            scheduler.Dequeue(out _).Invoke();
        return result.Result;
    }

    private Task<PasswordResult> VerifyAsync(string policy, int client, string password, string user = "ann")
    {
        var credentials = new BasicCredentials { User = user, Password = Encoding.UTF8.GetBytes(password) };
        return state.GetPasswordVerifier(policy)
            .VerifyAsync(Rule, credentials, new LimitedClient((uint)client, (uint)client)).AsTask();
    }
}
