using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Kubernetes.LeaderElection;
using Clarion.Testing.Logging;

namespace Clarion.Tests.Integration.Kubernetes.LeaderElection;

/// <summary>A leader election candidate that has a dedicated client and records its terms as leader.</summary>
internal sealed class Candidate : IAsyncDisposable
{
    private const int WaitingForLeaseEventId = 1030;

    private readonly KubernetesClient client;
    private readonly TimeProvider time;
    private readonly CancellationTokenSource stop = new();
    private readonly TaskCompletionSource stopAllowed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SemaphoreSlim termStarted = new(0);
    private readonly SemaphoreSlim termEnded = new(0);
    private readonly Task runTask;

    /// <param name="time">The clock of the election. Requests always time out in real time.</param>
    public Candidate(ClientConfiguration configuration, LeaderElectionOptions options, TimeProvider time)
    {
        this.time = time;
        client = KubernetesClient.Connect(configuration, TimeProvider.System, Log);
        Elector = new LeaderElector(client, options, time, Log);
        runTask = Elector.RunAsync(LeadAsync, stop.Token);
    }

    public CapturingLogger Log { get; } = new();

    public LeaderElector Elector { get; }

    /// <summary>The start and end of each term, measured from an arbitrary origin that all candidates share.</summary>
    public List<(TimeSpan Begin, TimeSpan? End)> Terms { get; } = [];

    /// <summary>
    /// Whether the leader's work continues after cancellation until <see cref="AllowStop"/> is called.
    /// </summary>
    public bool DelaysStop { get; set; }

    private TimeSpan Now => time.GetElapsedTime(0);

    public void AllowStop() => stopAllowed.SetResult();

    /// <summary>Waits until this candidate becomes the leader.</summary>
    public Task WaitForLeadershipAsync(CancellationToken cancellationToken) =>
        termStarted.WaitAsync(cancellationToken).WaitAsync(TimeSpan.FromSeconds(60), cancellationToken);

    /// <summary>Waits until a term of this candidate ends.</summary>
    public Task WaitForTermEndAsync(CancellationToken cancellationToken) => termEnded.WaitAsync(cancellationToken);

    /// <summary>Waits until this candidate observes that <c>holder</c> holds the Lease.</summary>
    public Task WaitForHolderAsync(string holder, CancellationToken cancellationToken) =>
        Log.WaitForMessageAsync(WaitingForLeaseEventId, $"is held by {holder};", cancellationToken);

    /// <summary>Stops the candidate gracefully, as pod termination does.</summary>
    public async Task StopAsync()
    {
        await stop.CancelAsync();
        await runTask;
    }

    public async ValueTask DisposeAsync()
    {
        stopAllowed.TrySetResult();
        await StopAsync();
        await client.DisposeAsync();
        stop.Dispose();
        termStarted.Dispose();
        termEnded.Dispose();
        Log.Dispose();
    }

    private async Task LeadAsync(CancellationToken cancellationToken)
    {
        Terms.Add((Now, null));
        termStarted.Release();
        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (DelaysStop)
            await stopAllowed.Task;
        Terms[^1] = (Terms[^1].Begin, Now);
        termEnded.Release();
    }
}
