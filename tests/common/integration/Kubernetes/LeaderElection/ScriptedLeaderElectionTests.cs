using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.LeaderElection;
using Clarion.Testing.Clocks;
using Clarion.Testing.Logging;

namespace Clarion.Tests.Integration.Kubernetes.LeaderElection;

/// <summary>
/// Verifies how failed Lease renewals affect a leader's term, using a scripted server and virtual time.
/// </summary>
public sealed class ScriptedLeaderElectionTests : IAsyncDisposable
{
    private const string NotFoundJson =
        """{"message":"none","reason":"NotFound","details":{"kind":"leases"},"code":404}""";

    private const string HeldLeaseJson = """
        {"metadata":{"namespace":"t","name":"lease","resourceVersion":"1"},"spec":{"holderIdentity":"us"}}
        """;

    /// <summary>All durations differ, so that a test can tell which timer is pending.</summary>
    private readonly LeaderElectionOptions options = new(new Api.Meta.ObjectKey("t", "lease"), "us")
    {
        RetryPeriod = TimeSpan.FromSeconds(1),
        TakeoverDelay = TimeSpan.FromSeconds(3),
    };

    private readonly ManualTime time = new();
    private readonly ScriptedServer server = new();
    private readonly CapturingLogger log = new();
    private readonly CancellationTokenSource stop = new();
    private readonly TaskCompletionSource workStarted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource workCanceled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource stopAllowed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly KubernetesClient client;
    private readonly LeaderElector elector;
    private Task electorTask = Task.CompletedTask;

    public ScriptedLeaderElectionTests()
    {
        client = server.CreateClient(time);
        elector = new LeaderElector(client, options, time, log);
    }

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Elector_rethrows_an_unexpected_renewal_exception_only_after_the_leader_has_stopped()
    {
        server.Then(404, NotFoundJson).Then(201, HeldLeaseJson).Then(
            _ => throw new NotSupportedException("unexpected failure"));
        electorTask = elector.RunAsync(LeadAsync, stop.Token);
        await WaitForLeadershipAsync();
        await RenewAsync();

        await Task.WhenAny(workCanceled.Task, electorTask).WaitAsync(Cancellation);
        Assert.True(workCanceled.Task.IsCompleted);
        Assert.False(electorTask.IsCompleted);
        Assert.False(elector.IsLeader);

        stopAllowed.SetResult();
        await Assert.ThrowsAsync<NotSupportedException>(() => electorTask);
    }

    [Fact]
    public async Task Leader_keeps_its_term_when_one_renewal_gets_a_proxy_error_page()
    {
        server.Then(404, NotFoundJson).Then(201, HeldLeaseJson).ThenInvalidGzip(502).Then(200, HeldLeaseJson);
        electorTask = elector.RunAsync(LeadAsync, stop.Token);
        await WaitForLeadershipAsync();
        await RenewAsync();
        await RenewAsync(options.RetryPeriod / 4);
        await WaitForRenewalTimerAsync(options.RetryPeriod);
        Assert.Equal(options.RenewDeadline, elector.RemainingTime);
        Assert.False(workCanceled.Task.IsCompleted);

        server.Then(200, HeldLeaseJson);
        stopAllowed.SetResult();
        await stop.CancelAsync();
        await electorTask;
    }

    [Fact]
    public async Task Leader_stops_exactly_at_the_renew_deadline_when_renewals_fail()
    {
        // Renewals are sent after 1 s and then every 250 ms until 9.75 s.
        const int RenewalCount = 36;
        var retryDelay = options.RetryPeriod / 4;
        server.Then(404, NotFoundJson).Then(201, HeldLeaseJson);
        for (var i = 0; i < RenewalCount; i++)
            server.ThenConnectionFailure();
        electorTask = elector.RunAsync(LeadAsync, stop.Token);
        await WaitForLeadershipAsync();
        await RenewAsync();
        for (var i = 1; i < RenewalCount; i++)
            await RenewAsync(retryDelay);
        await WaitForRenewalTimerAsync(retryDelay);
        Assert.Equal(retryDelay, elector.RemainingTime);
        Assert.False(workCanceled.Task.IsCompleted);

        time.Advance(retryDelay);
        Assert.False(elector.IsLeader);
        await workCanceled.Task.WaitAsync(TimeSpan.FromSeconds(60), Cancellation);
        Assert.Equal(options.RenewDeadline, time.GetElapsedTime(0));
        stopAllowed.SetResult();
        await stop.CancelAsync();
        await electorTask;
    }

    [Fact]
    public async Task Candidate_replaces_a_dead_leader_exactly_after_the_lease_duration_and_takeover_delay()
    {
        // The candidate reads the Lease once per second from 0 s to 15 s, and then writes it.
        const int ReadCount = 16;
        for (var i = 0; i < ReadCount; i++)
            server.Then(200, HeldLeaseJson.Replace("\"us\"", "\"dead\"", StringComparison.Ordinal));
        for (var i = 0; i < 10; i++)
            server.Then(200, HeldLeaseJson);
        electorTask = elector.RunAsync(LeadAsync, stop.Token);
        await server.WaitForRequestAsync(Cancellation);
        for (var i = 1; i < ReadCount; i++)
            await RenewAsync();
        await WaitForRenewalTimerAsync(options.RetryPeriod);
        Assert.Equal(options.LeaseDuration, time.GetElapsedTime(0));
        Assert.Equal(ReadCount + 1, server.Requests.Count);
        Assert.StartsWith("PUT ", server.Requests[^1], StringComparison.Ordinal);

        time.Advance(options.TakeoverDelay - TimeSpan.FromMilliseconds(1));
        Assert.False(elector.IsLeader);
        time.Advance(TimeSpan.FromMilliseconds(1));
        await workStarted.Task.WaitAsync(TimeSpan.FromSeconds(60), Cancellation);
        stopAllowed.SetResult();
        await stop.CancelAsync();
        await electorTask;
    }

    [Theory]
    [InlineData(10, 4.9)]
    [InlineData(8, 3.9)]
    public async Task Leader_keeps_its_term_while_each_write_takes_less_than_half_the_renew_deadline(
        int renewDeadlineSeconds, double writeSeconds)
    {
        const int WriteCount = 6;
        var defaults = new LeaderElectionOptions(options.Lease, options.Identity)
        {
            RenewDeadline = TimeSpan.FromSeconds(renewDeadlineSeconds),
        };
        var slowElector = new LeaderElector(client, defaults, time, log);
        server.Then(404, NotFoundJson);
        for (var i = 0; i < WriteCount; i++)
            server.ThenAfter(time, TimeSpan.FromSeconds(writeSeconds), 200, HeldLeaseJson);
        server.Then(200, HeldLeaseJson).Then(200, HeldLeaseJson);

        electorTask = slowElector.RunAsync(LeadAsync, stop.Token);
        await WaitForRenewalTimerAsync(defaults.RetryPeriod);

        Assert.True(slowElector.IsLeader);
        Assert.Equal(WriteCount + 2, server.Requests.Count);
        Assert.False(workCanceled.Task.IsCompleted);
        stopAllowed.SetResult();
        await stop.CancelAsync();
        await electorTask;
    }

    [Fact]
    public async Task Leader_renews_at_once_when_a_conflict_shows_that_a_lost_renewal_was_applied()
    {
        server.Then(404, NotFoundJson).Then(201, HeldLeaseJson).ThenConnectionFailure()
            .Then(409, """{"message":"modified","reason":"Conflict","code":409}""").Then(200, HeldLeaseJson)
            .Then(200, HeldLeaseJson).Then(200, HeldLeaseJson);
        electorTask = elector.RunAsync(LeadAsync, stop.Token);
        await WaitForLeadershipAsync();
        await RenewAsync();
        await RenewAsync(options.RetryPeriod / 4);
        await WaitForRenewalTimerAsync(options.RetryPeriod);

        Assert.Equal(options.RenewDeadline, elector.RemainingTime);
        stopAllowed.SetResult();
        await stop.CancelAsync();
        await electorTask;
    }

    public async ValueTask DisposeAsync()
    {
        stop.Dispose();
        await client.DisposeAsync();
        server.Dispose();
        log.Dispose();
    }

    /// <summary>Waits until the Lease has been read and acquired and the leader's work has started.</summary>
    private async Task WaitForLeadershipAsync()
    {
        await server.WaitForRequestAsync(Cancellation);
        await server.WaitForRequestAsync(Cancellation);
        await workStarted.Task.WaitAsync(Cancellation);
    }

    /// <summary>Advances the clock to the next renewal and waits until the request is sent.</summary>
    private async Task RenewAsync(TimeSpan? customDelay = null)
    {
        var delay = customDelay ?? options.RetryPeriod;
        await WaitForRenewalTimerAsync(delay);
        time.Advance(delay);
        await server.WaitForRequestAsync(Cancellation);
    }

    private async Task WaitForRenewalTimerAsync(TimeSpan delay)
    {
        await Task.WhenAny(time.WaitForTimerAsync(span => span == delay, Cancellation), electorTask);
        Assert.False(electorTask.IsCompleted);
    }

    private async Task LeadAsync(CancellationToken cancellationToken)
    {
        workStarted.SetResult();
        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        workCanceled.SetResult();
        await stopAllowed.Task;
    }
}
