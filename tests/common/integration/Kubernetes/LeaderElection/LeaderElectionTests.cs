using Clarion.Api;
using Clarion.Api.Coordination;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Kubernetes.LeaderElection;
using Clarion.Testing.Clocks;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Network;

namespace Clarion.Tests.Integration.Kubernetes.LeaderElection;

/// <summary>Verifies leader election among several candidates for one Lease, including connection failures.</summary>
public abstract class LeaderElectionTests(ServerFixture api) : IAsyncLifetime
{
    private const int AcquiredLeaseEventId = 1031;

    private TestServer server = null!;
    private KubernetesClient admin = null!;
    private LeaderElectionOptions options = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        server = await api.GetServerAsync();
        admin = await api.CreateClientAsync();
        options = new LeaderElectionOptions(
            new ObjectKey(await api.CreateNamespaceAsync(Cancellation), "clarion-controller"), "")
        {
            // The Lease lasts longer than the test, so no candidate can become the leader by waiting for it to expire.
            LeaseDuration = TimeSpan.FromHours(1),
            RenewDeadline = TimeSpan.FromMinutes(30),
            RetryPeriod = TimeSpan.FromSeconds(0.4),
            RequestTimeout = TimeSpan.FromSeconds(30),
        };
    }

    public async ValueTask DisposeAsync()
    {
        await admin.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : LeaderElectionTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture api) : LeaderElectionTests(api);

    [Fact]
    public async Task First_candidate_leads_immediately_and_the_second_waits()
    {
        await using var first = StartCandidate("first");
        await first.WaitForLeadershipAsync(Cancellation);
        Assert.True(first.Elector.IsLeader);
        Assert.InRange(first.Elector.RemainingTime, TimeSpan.FromTicks(1), options.RenewDeadline);
        await using var second = StartCandidate("second");
        await second.WaitForHolderAsync("first", Cancellation);
        Assert.False(second.Elector.IsLeader);
        Assert.Equal(TimeSpan.Zero, second.Elector.RemainingTime);
        var lease = await GetLeaseAsync();
        Assert.Equal(
            ("first", 3600, 0),
            (lease.Spec.HolderIdentity, lease.Spec.LeaseDurationSeconds, lease.Spec.LeaseTransitions));
    }

    [Fact]
    public async Task Leader_hands_over_before_the_lease_expires_when_it_stops_gracefully()
    {
        await using var first = StartCandidate("first");
        await first.WaitForLeadershipAsync(Cancellation);
        await using var second = StartCandidate("second");
        await second.WaitForHolderAsync("first", Cancellation);
        await first.StopAsync();
        Assert.False(first.Elector.IsLeader);
        await second.WaitForLeadershipAsync(Cancellation);
        Assert.EndsWith(
            "in 0 s", Assert.Single(second.Log.GetMessages(AcquiredLeaseEventId)), StringComparison.Ordinal);
        Assert.Equal(1, (await GetLeaseAsync()).Spec.LeaseTransitions);
    }

    [Fact]
    [Slow]
    public async Task Leader_stops_before_another_starts_when_it_cannot_reach_the_server()
    {
        // These values tolerate a stall of five seconds, both before the outage and when the first leader stops.
        options = options with
        {
            LeaseDuration = TimeSpan.FromSeconds(9),
            RenewDeadline = TimeSpan.FromSeconds(6),
            RequestTimeout = TimeSpan.FromSeconds(2),
        };
        await using var proxy = TcpProxy.Start(server.Port);
        await using var first = StartCandidate("first", proxy.Port);
        await first.WaitForLeadershipAsync(Cancellation);
        await using var second = StartCandidate("second");
        await second.WaitForHolderAsync("first", Cancellation);
        proxy.Traffic.Pause();
        await second.WaitForLeadershipAsync(Cancellation);
        Assert.False(first.Elector.IsLeader);
        var stopped = Assert.Single(first.Terms).End!.Value;
        var started = Assert.Single(second.Terms).Begin;
        Assert.True(stopped < started, $"The terms overlap by {stopped - started}.");

        proxy.Traffic.Resume();
        await first.WaitForHolderAsync("second", Cancellation);
        Assert.False(first.Elector.IsLeader);
    }

    [Fact]
    public async Task Leader_replaces_a_half_open_connection_before_the_renew_deadline()
    {
        // Check the controller's renew deadline by calculation, so that the speed of the machine does not matter.
        // HttpClient checks the ping delay and the ping timeout once per second, which adds up to 2 s. A failed renewal
        // is retried after a quarter of the retry period.
        var controllerRenewDeadline = TimeSpan.FromSeconds(8);
        options = options with { RetryPeriod = TimeSpan.FromSeconds(2), RequestTimeout = TimeSpan.FromSeconds(5) };
        var detectionTime = ClientLimits.PingDelay + ClientLimits.PingTimeout + TimeSpan.FromSeconds(2);
        Assert.InRange(detectionTime + (options.RetryPeriod / 4), TimeSpan.Zero, controllerRenewDeadline);

        await using var proxy = TcpProxy.Start(server.Port);
        await using var leader = StartCandidate("leader", proxy.Port);
        await leader.WaitForLeadershipAsync(Cancellation);
        proxy.Freeze();
        await WaitForRenewalAsync();
        Assert.Equal(2, proxy.AcceptedCount);
        Assert.True(leader.Elector.IsLeader);
        Assert.Single(leader.Terms);
    }

    [Fact]
    public async Task Candidate_replaces_a_dead_leader_after_the_lease_duration_and_takeover_delay()
    {
        // The test asserts only a lower bound. ScriptedLeaderElectionTests checks the exact times.
        var time = new ManualTime();
        options = options with
        {
            RetryPeriod = TimeSpan.FromMinutes(5),
            RequestTimeout = TimeSpan.FromMinutes(30),
            TakeoverDelay = TimeSpan.FromMinutes(20),
        };
        await using var second = StartCandidate("second");
        await second.WaitForLeadershipAsync(Cancellation);
        await second.StopAsync();
        await SetHolderAsync("dead");
        await using var third = StartCandidate("third", time: time);
        await time.AdvanceUntilAsync(third.WaitForLeadershipAsync(Cancellation), options.RetryPeriod, Cancellation);
        var minTakeoverDelay = options.LeaseDuration + options.TakeoverDelay;
        Assert.InRange(Assert.Single(third.Terms).Begin, minTakeoverDelay, TimeSpan.MaxValue);
    }

    [Fact]
    public async Task Candidate_leads_immediately_when_the_lease_already_has_its_identity()
    {
        await SetHolderAsync("pod-1");
        await using var restarted = StartCandidate("pod-1");
        await restarted.WaitForLeadershipAsync(Cancellation);
        Assert.EndsWith(
            "in 0 s", Assert.Single(restarted.Log.GetMessages(AcquiredLeaseEventId)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Leader_stops_at_the_next_renewal_and_rejoins_the_election_when_its_lease_is_taken()
    {
        var time = new ManualTime();
        options = options with { RetryPeriod = TimeSpan.FromSeconds(10) };
        await using var first = StartCandidate("first", time: time);
        await first.WaitForLeadershipAsync(Cancellation);
        await SetHolderAsync("other-leader");
        await time.WaitForTimerAsync(due => due == options.RetryPeriod, Cancellation);
        time.Advance(options.RetryPeriod);
        await first.WaitForTermEndAsync(Cancellation);
        Assert.False(first.Elector.IsLeader);
        Assert.Contains(
            "now held by other-leader", Assert.Single(first.Log.GetMessages(1032)), StringComparison.Ordinal);

        await SetHolderAsync("other-leader", leaseDuration: TimeSpan.FromSeconds(1));
        await time.AdvanceUntilAsync(first.WaitForLeadershipAsync(Cancellation), options.RetryPeriod, Cancellation);
        Assert.Equal(2, first.Terms.Count);
    }

    [Fact]
    public async Task Leader_continues_when_its_lease_is_modified_or_deleted()
    {
        await using var first = StartCandidate("first");
        await first.WaitForLeadershipAsync(Cancellation);
        var label = Patch.Merge("""{"metadata":{"labels":{"a":"b"}}}"""u8.ToArray());
        Assert.True((await admin.PatchAsync(Kinds.Lease, options.Lease, label, Cancellation)).IsSuccess);
        await WaitForRenewalAsync();
        Assert.True((await admin.DeleteAsync(Kinds.Lease, options.Lease, null, Cancellation)).IsSuccess);
        await WaitForRenewalAsync();
        Assert.True(first.Elector.IsLeader);
        Assert.Single(first.Terms);
    }

    [Fact]
    public async Task Leader_keeps_renewing_its_lease_during_a_slow_shutdown()
    {
        await using var first = StartCandidate("first");
        first.DelaysStop = true;
        await first.WaitForLeadershipAsync(Cancellation);
        var stopTask = first.StopAsync();
        await WaitForRenewalAsync();
        await WaitForRenewalAsync();
        Assert.True(first.Elector.IsLeader);
        first.AllowStop();
        await stopTask;
        Assert.Equal("", (await GetLeaseAsync()).Spec.HolderIdentity);
    }

    [Fact]
    public async Task Elector_releases_the_lease_and_returns_when_the_work_completes()
    {
        await using var client = await api.CreateClientAsync();
        using var log = new Testing.Logging.CapturingLogger();
        var elector = new LeaderElector(client, options with { Identity = "once" }, TimeProvider.System, log);
        await elector.RunAsync(_ => Task.CompletedTask, Cancellation);
        Assert.Equal("", (await GetLeaseAsync()).Spec.HolderIdentity);
    }

    [Fact]
    public async Task Exactly_one_candidate_leads_when_two_start_at_the_same_time()
    {
        await using var first = StartCandidate("one");
        await using var second = StartCandidate("two");
        var winner =
            await Task.WhenAny(first.WaitForLeadershipAsync(Cancellation), second.WaitForLeadershipAsync(Cancellation));
        await winner;
        Assert.True(first.Elector.IsLeader ^ second.Elector.IsLeader);
    }

    private Candidate StartCandidate(string identity, int? port = null, TimeProvider? time = null) =>
        new(server.CreateConfiguration(port), options with { Identity = identity }, time ?? TimeProvider.System);

    private async Task<Lease> GetLeaseAsync() =>
        (await admin.GetAsync(Kinds.Lease, options.Lease, Cancellation)).ValueOrThrow;

    /// <summary>Waits until the current holder renews the Lease.</summary>
    private async Task WaitForRenewalAsync()
    {
        var scope = new InformerScope(options.Lease.Namespace, null, $"metadata.name={options.Lease.Name}");
        await using var watcher = new RunningInformer<Lease>(server.CreateConfiguration(), Kinds.Lease, scope);
        await watcher.Feed.WaitUntilAsync(feed => feed.IsSynced, Cancellation);
        DateTimeOffset? GetRenewTime() => watcher.Feed.View.GetValueOrDefault(options.Lease)?.Spec.RenewTime;
        var previousRenewTime = GetRenewTime();
        await watcher.Feed.WaitUntilAsync(
            _ => GetRenewTime() is { } renewed && renewed != previousRenewTime, Cancellation);
    }

    /// <summary>Assigns the Lease to a holder that never renews it.</summary>
    private async Task SetHolderAsync(string identity, TimeSpan? leaseDuration = null)
    {
        var seconds = (leaseDuration ?? options.LeaseDuration).TotalSeconds;
        var body = $$"""
            {"apiVersion":"coordination.k8s.io/v1","kind":"Lease",
             "metadata":{"name":"{{options.Lease.Name}}","namespace":"{{options.Lease.Namespace}}"},
             "spec":{"holderIdentity":"{{identity}}","leaseDurationSeconds":{{seconds}} } }
            """;
        await admin.CreateOrPatchAsync(Kinds.Lease, options.Lease, body, Cancellation);
    }
}
