using Clarion.Proxy.Filters.Access.RateLimits;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>Limits the failing token requests that one network can cause. It is thread-safe.</summary>
/// <remarks>
/// A provider such as Authelia counts the failures of the proxy's address, and then rejects the codes of all users.
/// Whether a code is invalid is known only afterward, so a network has no more requests in flight than it has invalid
/// codes left. Its further codes wait for their turn.
/// </remarks>
internal sealed class CodeLimits(string ns, AccessState state) : IDisposable
{
    /// <summary>The limit on the codes that the provider rejects, at once and in each hour.</summary>
    internal const int MaxRejections = 10;

    /// <summary>The limit on the requests that fail for other reasons, at once and in each minute.</summary>
    internal const int MaxErrors = 60;

    /// <summary>The limit on the waiting codes of one network.</summary>
    private const int MaxWaiting = 1_024;

    internal static readonly TimeSpan RejectionInterval = TimeSpan.FromHours(1) / MaxRejections;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    private readonly TokenBuckets rejections =
        new(1, RejectionInterval, MaxRejections, ns, state.LimitKeys, state.Time);

    private readonly TokenBuckets errors =
        new(MaxErrors, TimeSpan.FromMinutes(1), MaxErrors, ns, state.LimitKeys, state.Time);

    private readonly Lock gate = new();

    /// <summary>The networks with a request in flight. The limit on admitted requests bounds the table.</summary>
    private readonly Dictionary<UInt128, Turns> networks = [];

    /// <summary>Waits for a turn. If the result is true, the caller must call <see cref="Exit"/>.</summary>
    public async Task<bool> TryEnterAsync(LimitedClient client)
    {
        var turn = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (gate)
        {
            var turns = networks.GetValueOrDefault(client.Network) ?? (networks[client.Network] = new Turns());
            if (turns.Waiting.Count == MaxWaiting)
                return false;
            turns.Waiting.Enqueue(turn);
            GrantTurns(client, turns);
        }

        using var timer =
            state.Time.CreateTimer(_ => turn.TrySetResult(false), null, MaxWait, Timeout.InfiniteTimeSpan);
        return await turn.Task;
    }

    public void Exit(LimitedClient client, CodeOutcome outcome)
    {
        lock (gate)
        {
            if (outcome != CodeOutcome.Accepted)
                (outcome == CodeOutcome.Rejected ? rejections : errors).TryTake(GetNetwork(client), out _);
            var turns = networks[client.Network];
            turns.InFlight--;
            GrantTurns(client, turns);
        }
    }

    /// <summary>Returns the time until a network can present a code, or zero if it has invalid codes left.</summary>
    public TimeSpan GetPenalty(LimitedClient client)
    {
        var wait = rejections.GetRefillTime(GetNetwork(client)) - ((MaxRejections - 1) * RejectionInterval);
        return wait > TimeSpan.Zero ? wait : TimeSpan.Zero;
    }

    public void Sweep()
    {
        rejections.Sweep();
        errors.Sweep();
    }

    public void Dispose()
    {
        rejections.Dispose();
        errors.Dispose();
    }

    private static LimitedClient GetNetwork(LimitedClient client) => client with { Key = client.Network };

    private void GrantTurns(LimitedClient client, Turns turns)
    {
        var used = Math.Ceiling(rejections.GetRefillTime(GetNetwork(client)) / RejectionInterval);
        var allowed = errors.HasToken(GetNetwork(client)) ? MaxRejections - used : 0;
        while (turns.InFlight < allowed && turns.Waiting.TryDequeue(out var turn))
        {
            if (turn.TrySetResult(true))
                turns.InFlight++;
        }

        if (turns.InFlight > 0)
            return;
        foreach (var turn in turns.Waiting)
            turn.TrySetResult(false);
        networks.Remove(client.Network);
    }

    private sealed class Turns
    {
        public int InFlight { get; set; }

        public Queue<TaskCompletionSource<bool>> Waiting { get; } = [];
    }
}

/// <summary>The result of a token request.</summary>
internal enum CodeOutcome
{
    Accepted,

    /// <summary>The provider has rejected the code or the client, or the code belongs to another flow.</summary>
    Rejected,

    /// <summary>The provider is unavailable, or its response is unusable.</summary>
    Error,
}
