namespace Clarion.Tests.Integration.Proxy.Comparison;

/// <summary>The signals with which the client and the backend of a trial wait for each other.</summary>
/// <param name="deadline">Ends all waits and transfers of the trial.</param>
internal sealed class TrialProgress(CancellationToken deadline)
{
    public CancellationToken Deadline => deadline;

    public Signal BackendHasRequest { get; } = new(deadline);

    public Signal ClientHasHeaders { get; } = new(deadline);

    public Signal ClientHasData { get; } = new(deadline);

    public Signal ClientFinished { get; } = new(deadline);

    internal sealed class Signal(CancellationToken deadline)
    {
        private readonly TaskCompletionSource source = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Set() => source.TrySetResult();

        public Task WaitAsync() => source.Task.WaitAsync(deadline);

        /// <summary>Waits for a signal that a proxy can withhold.</summary>
        /// <returns>True if the signal has arrived.</returns>
        public async Task<bool> TryWaitAsync()
        {
            await source.Task.WaitAsync(2 * Combination.ShortTimeout, TimeProvider.System, deadline)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return source.Task.IsCompleted;
        }
    }
}
