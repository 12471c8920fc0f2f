using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Microsoft.Extensions.Logging;

namespace Clarion.Kubernetes.LeaderElection;

/// <summary>
/// Elects one leader at a time using a Kubernetes Lease. All durations are measured on the monotonic clock. The
/// timestamps in the Lease are informational.
/// </summary>
/// <remarks>
/// The timing prevents split brain. A leader stops acting <see cref="LeaderElectionOptions.RenewDeadline"/> after it
/// sent its last successful renewal. A candidate starts counting only after it observes that renewal, and waits for the
/// longer <see cref="LeaderElectionOptions.LeaseDuration"/> before it acquires the Lease. It then waits another
/// <see cref="LeaderElectionOptions.TakeoverDelay"/> before it acts. A slow write of the previous leader can still
/// arrive after that, so a leader must correct what it observes.
/// </remarks>
public sealed class LeaderElector
{
    private readonly LeaderElectionOptions options;
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private readonly LeaseRenewer renewer;
    private LeadershipTerm? term;

    public LeaderElector(KubernetesClient client, LeaderElectionOptions options, TimeProvider time, ILogger logger)
    {
        Invariant.Check(
            options.RetryPeriod < options.RenewDeadline && options.RenewDeadline < options.LeaseDuration,
            "RetryPeriod must be less than RenewDeadline, which must be less than LeaseDuration");
        this.options = options;
        this.time = time;
        this.logger = logger;
        renewer = new LeaseRenewer(new LeaseLock(client, options, time), options, time, logger);
    }

    /// <summary>
    /// Gets whether this process is the leader right now, by the monotonic clock. Check it before every write.
    /// </summary>
    public bool IsLeader => RemainingTime > TimeSpan.Zero;

    /// <summary>
    /// Gets how long leadership lasts without another successful renewal, or zero if this process is not the leader.
    /// </summary>
    public TimeSpan RemainingTime
    {
        get
        {
            var remaining = Volatile.Read(ref term) is { IsActive: true } current
                ? current.EndsAt - Instant.Now(time) : TimeSpan.Zero;
            return remaining > TimeSpan.Zero ? remaining : TimeSpan.Zero;
        }
    }

    /// <summary>
    /// Takes part in the election until canceled, and runs <paramref name="runAsLeader"/> after each win. The
    /// callback's token is canceled when leadership may have been lost. On cancellation, this method waits for the
    /// callback and then releases the Lease, so that a successor can take over immediately. This method also returns if
    /// the callback completes on its own.
    /// </summary>
    public async Task RunAsync(Func<CancellationToken, Task> runAsLeader, CancellationToken cancellationToken)
    {
        try
        {
            while (!await LeadAsync(runAsLeader, await renewer.AcquireAsync(cancellationToken), cancellationToken))
            {
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
        }
    }

    /// <returns>True if the callback finished. False if leadership was lost and the election should continue.</returns>
    private async Task<bool> LeadAsync(
        Func<CancellationToken, Task> runAsLeader, LeadershipTerm newTerm, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Volatile.Write(ref term, newTerm);
        var leaderTask = RunLeaderAsync(runAsLeader, newTerm, stop.Token);
        string? lossReason = "renewal failed unexpectedly";
        try
        {
            lossReason = await renewer.RenewAsync(newTerm, leaderTask);
        }
        finally
        {
            // Clean up even if renewal throws, because the caller may start another term as soon as this method exits.
            Volatile.Write(ref term, null);
            if (lossReason is not null)
            {
                logger.LostLease(options.Lease, lossReason);
                var cancelTask = stop.CancelAsync();
                await leaderTask.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                await cancelTask;
            }
        }

        try
        {
            await leaderTask;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
        }
        finally
        {
            if (lossReason is null)
                await renewer.ReleaseAsync(newTerm);
        }

        cancellationToken.ThrowIfCancellationRequested();
        return lossReason is null;
    }

    /// <summary>Waits for the previous leader's last writes, then runs the leader's callback.</summary>
    private async Task RunLeaderAsync(
        Func<CancellationToken, Task> runAsLeader, LeadershipTerm newTerm, CancellationToken cancellationToken)
    {
        var delay = newTerm.ActiveFrom - Instant.Now(time);
        if (delay < TimeSpan.Zero)
            delay = TimeSpan.Zero;
        logger.AcquiredLease(options.Lease, options.Identity, delay.TotalSeconds);
        await Task.Delay(delay, time, cancellationToken);
        newTerm.IsActive = true;
        await runAsLeader(cancellationToken);
    }
}

/// <summary>
/// The settings of a leader election. The lease duration, renew deadline and retry period have the same defaults as in
/// client-go.
/// </summary>
/// <param name="Identity">
/// A name that is unique among the running candidates, such as the pod name. A restarted process that finds its
/// identity in the Lease resumes leadership without waiting for the Lease to expire.
/// </param>
public sealed record LeaderElectionOptions(ObjectKey Lease, string Identity)
{
    /// <summary>
    /// Gets how long candidates wait after the last renewal that they observed. After a leader crashes, there is no
    /// leader for this long. A shorter duration risks losing the Lease when the API server stalls.
    /// </summary>
    public TimeSpan LeaseDuration { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Gets how long after its last successful renewal the leader stops acting. The default leaves 5 s of the Lease for
    /// clock drift and slow shutdown.
    /// </summary>
    public TimeSpan RenewDeadline { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Gets how often the leader renews the Lease and candidates poll it. The default allows five attempts before the
    /// renew deadline.
    /// </summary>
    public TimeSpan RetryPeriod { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Gets the timeout of each request for the Lease. As in client-go, it is half of the default renew deadline, which
    /// outlasts an admission webhook that times out after 3 s.
    /// </summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Gets how long a new leader waits after the Lease expires before it acts. A normal write takes milliseconds, so
    /// those of the previous leader have ended by then. There is no delay if the Lease was released.
    /// </summary>
    public TimeSpan TakeoverDelay { get; init; } = TimeSpan.FromSeconds(2);
}
