using System.Collections.Concurrent;
using Clarion.Api.Meta;
using Clarion.GatewayController;
using Clarion.Kubernetes.Client;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Proxy.GatewayController;

/// <summary>Tests that one namespace's writes to the API server cannot starve those of another.</summary>
public sealed class WriteSchedulerTests
{
    private const int WritesPerPass = 100;

    private readonly ManualTime time = new();
    private readonly Lock gate = new();
    private readonly ConcurrentQueue<string> sent = [];
    private readonly ConcurrentDictionary<(string Kind, ObjectKey Key), ApiError> errors = [];
    private readonly TaskCompletionSource<bool> slowResult = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly WriteScheduler scheduler;
    private bool doWritesFail;

    public WriteSchedulerTests() => scheduler = new WriteScheduler(SendAsync, errors, time);

    [Fact]
    public async Task Flood_of_writes_delays_another_namespace_by_at_most_one_short_pass()
    {
        var flood = CreateWrites(5_000, i => new ObjectKey("hostile", $"{i}"));

        Assert.Equal(WritePassResult.Interrupted, await RunPassAsync(flood));
        Assert.InRange(sent.Count, WritesPerPass, WritesPerPass + WriteScheduler.MaxConcurrentWrites);
        await RunPassAsync([.. flood, .. CreateWrites(3, i => new ObjectKey("victim", $"{i}"))]);

        Assert.Equal(3, sent.Count(name => name.StartsWith("victim/", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Every_namespace_gets_a_turn_in_a_pass_that_takes_too_long()
    {
        var writes = CreateWrites(500, i => new ObjectKey($"n{i}", "route"));

        Assert.Equal(WritePassResult.Complete, await RunPassAsync(writes));
        Assert.Equal(500, sent.Count);
    }

    [Fact]
    public async Task Failing_writes_do_not_starve_later_writes_and_are_retried_with_a_backoff()
    {
        doWritesFail = true;
        var writes = CreateWrites(WritesPerPass * 5 / 2, i => new ObjectKey("a", $"{i}"));

        Assert.Equal(WritePassResult.Interrupted, await RunPassAsync(writes));
        Assert.Equal(WritePassResult.Interrupted, await RunPassAsync(writes));
        Assert.Equal(WritePassResult.NeedsRetry, await RunPassAsync(writes));
        Assert.Equal(writes.Count, sent.Distinct().Count());
    }

    [Fact]
    public async Task Error_is_forgotten_when_its_write_is_no_longer_needed()
    {
        doWritesFail = true;
        errors[("HTTPRoute", new ObjectKey("a", "deleted"))] =
            new ApiError(ApiErrorReason.Forbidden, 403, "Forbidden.");
        errors[("HTTPRoute", new ObjectKey("a", "failing"))] =
            new ApiError(ApiErrorReason.Forbidden, 403, "Forbidden.");

        await RunPassAsync(CreateWrites(1, _ => new ObjectKey("a", "failing")));

        Assert.Equal(new ObjectKey("a", "failing"), Assert.Single(errors.Keys).Key);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    public async Task Slow_writes_are_sent_once_and_do_not_delay_another_namespace(int count)
    {
        var slow = CreateWrites(count, i => new ObjectKey("slow", $"{i}"));
        while (await RunSlowPassAsync(slow) == WritePassResult.Interrupted)
            Assert.InRange(sent.Count, 0, WriteScheduler.MaxSlowWrites);

        var result = await RunPassAsync([.. slow, .. CreateWrites(1, _ => new ObjectKey("victim", "a"))]);

        Assert.Equal(WritePassResult.Pending, result);
        Assert.Equal("victim/a", sent.Last());
        Assert.Equal(Math.Min(count, WriteScheduler.MaxSlowWrites) + 1, sent.Count);
        Assert.Distinct(sent);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Object_is_written_again_after_its_slow_write_with_a_backoff_only_after_a_failure(bool succeeds)
    {
        var writes = CreateWrites(1, _ => new ObjectKey("slow", "a"));
        Assert.Equal(WritePassResult.Pending, await RunSlowPassAsync(writes));
        Assert.Null(await scheduler.CollectSlowWritesAsync());

        slowResult.SetResult(succeeds);

        var expected = succeeds ? WritePassResult.Interrupted : WritePassResult.NeedsRetry;
        Assert.Equal(expected, await scheduler.CollectSlowWritesAsync());
        await RunPassAsync(writes);
        Assert.Equal(2, sent.Count);
    }

    [Fact]
    public async Task Slow_writes_in_many_namespaces_are_limited()
    {
        const int Limit = WriteScheduler.MaxSlowWrites + WriteScheduler.MaxConcurrentWrites;
        var pass = RunPassAsync(CreateWrites(100, i => new ObjectKey($"slow{i}", "a")));
        while (sent.Count < Limit)
        {
            await time.WaitForTimerAsync(_ => true, TestContext.Current.CancellationToken);
            time.Advance(WriteScheduler.MaxPassDuration);
        }

        time.Advance(WriteScheduler.MaxPassDuration);

        Assert.Equal(Limit, sent.Count);
        Assert.False(pass.IsCompleted);
        slowResult.SetResult(true);
        await pass;
        Assert.Equal(100, sent.Count);
    }

    private static List<ApiWrite> CreateWrites(int count, Func<int, ObjectKey> getKey) =>
    [
        .. Enumerable.Range(0, count)
            .Select(i => new ApiWrite("HTTPRoute", getKey(i), _ => throw new NotSupportedException())),
    ];

    private Task<WritePassResult> RunPassAsync(List<ApiWrite> writes) =>
        scheduler.RunPassAsync(writes, TestContext.Current.CancellationToken);

    private async Task<WritePassResult> RunSlowPassAsync(List<ApiWrite> writes)
    {
        var pass = RunPassAsync(writes);
        await time.AdvanceUntilAsync(pass, WriteScheduler.MaxPassDuration, TestContext.Current.CancellationToken);
        return await pass;
    }

    private Task<bool> SendAsync(ApiWrite write, CancellationToken cancellationToken)
    {
        sent.Enqueue(write.Key.ToString());
        if (write.Key.Namespace.StartsWith("slow", StringComparison.Ordinal))
            return slowResult.Task;
        lock (gate)
            time.Advance(WriteScheduler.MaxPassDuration / WritesPerPass);
        return Task.FromResult(!doWritesFail);
    }
}
