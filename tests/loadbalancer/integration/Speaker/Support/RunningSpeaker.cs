using System.Collections.Immutable;
using Clarion.Kubernetes.Client;
using Clarion.Speaker;
using Clarion.Testing.Logging;

namespace Clarion.Tests.Integration.Speaker.Support;

/// <summary>Runs a speaker on a fake network.</summary>
internal sealed class RunningSpeaker : IAsyncDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private readonly CancellationTokenSource stop = new();
    private readonly TaskCompletionSource<FakeAnnouncer> firstAnnouncer =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly Task runTask;
    private FakeAnnouncer? currentAnnouncer;

    public RunningSpeaker(KubernetesClient client, SpeakerOptions options, ImmutableArray<string> interfaces)
    {
        Component = SpeakerFactory.Create(
            options, client, Time, Log,
            _ => (exclusion, onOutcome) =>
            {
                currentAnnouncer = new FakeAnnouncer(exclusion, interfaces, onOutcome);
                firstAnnouncer.TrySetResult(currentAnnouncer);
                return currentAnnouncer;
            },
            (_, _) => Gossip);
        runTask = Component.RunAsync(stop.Token);
    }

    public Clarion.Speaker.Speaker Component { get; }

    public FreezableTime Time { get; } = new();

    public CapturingLogger Log { get; } = new();

    public FakeGossip Gossip { get; } = new();

    /// <summary>Whether the speaker has created an announcer.</summary>
    public bool HasAnnouncer => currentAnnouncer is not null;

    /// <summary>
    /// Waits until the speaker announces exactly the expected addresses, in the format of
    /// <see cref="FakeAnnouncer.WaitForAnnouncedAsync"/>.
    /// </summary>
    public async Task WaitForAnnouncedAsync(string expected, CancellationToken cancellationToken) =>
        await (await GetAnnouncerAsync()).WaitForAnnouncedAsync(expected, cancellationToken);

    /// <summary>Waits until the speaker has an announcer, and returns the current one.</summary>
    public async Task<FakeAnnouncer> GetAnnouncerAsync()
    {
        await firstAnnouncer.Task.WaitAsync(WaitTimeout, TimeProvider.System);
        return currentAnnouncer!;
    }

    /// <summary>Stops the speaker as SIGTERM does.</summary>
    /// <exception cref="TimeoutException">The speaker did not stop within 60 seconds.</exception>
    public async Task StopAsync()
    {
        await stop.CancelAsync();
        await runTask.WaitAsync(WaitTimeout, TimeProvider.System);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Component.Dispose();
        stop.Dispose();
    }
}
