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

    private static List<ApiWrite> CreateWrites(int count, Func<int, ObjectKey> getKey) =>
    [
        .. Enumerable.Range(0, count)
            .Select(i => new ApiWrite("HTTPRoute", getKey(i), _ => throw new NotSupportedException())),
    ];

    private Task<WritePassResult> RunPassAsync(List<ApiWrite> writes) =>
        scheduler.RunPassAsync(writes, TestContext.Current.CancellationToken);

    private Task<bool> SendAsync(ApiWrite write, CancellationToken cancellationToken)
    {
        sent.Enqueue(write.Key.ToString());
        lock (gate)
            time.Advance(WriteScheduler.MaxPassDuration / WritesPerPass);
        return Task.FromResult(!doWritesFail);
    }
}
