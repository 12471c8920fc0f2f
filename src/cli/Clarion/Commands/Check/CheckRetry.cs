namespace Clarion.Commands.Check;

/// <summary>
/// Repeats the check of a new Service that has failed or whose verdict is unknown. The controller, the speakers and
/// kube-proxy need a few seconds until a new IP works.
/// </summary>
internal static class CheckRetry
{
    /// <summary>
    /// How long a Service, its IP or its announcement counts as new. The last attempt starts at least this long after
    /// the first.
    /// </summary>
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    /// <param name="createRunner">Creates the runner for one attempt.</param>
    /// <param name="run">Runs one attempt.</param>
    public static async Task<CommandOutcome> RunAsync(
        ClusterSession session, Func<ClusterView, CheckRunner> createRunner,
        Func<CheckRunner, Task<CommandOutcome>> run, CancellationToken cancellationToken)
    {
        var start = session.Time.GetTimestamp();
        var newSince = session.Time.GetUtcNow() - GracePeriod;
        while (true)
        {
            // The start of an attempt decides, because a slow attempt can fail on what it has read at its start.
            var isLastAttempt = session.Time.GetElapsedTime(start) >= GracePeriod;
            CheckRunner? runner = null;
            var outcome = await Inspector.InspectAsync(
                session, cluster => run(runner = createRunner(cluster)), cancellationToken);
            var failed = runner?.FailedServices ?? [];
            var awaited = failed.Concat(runner?.UnknownServices ?? []).FirstOrDefault(item => IsNew(item, newSince));
            if (isLastAttempt || awaited is null || !failed.TrueForAll(service => IsNew(service, newSince)))
                return outcome;
            session.Progress.Report($"waiting for the new IP of {awaited.Name}");
            await Task.Delay(RetryDelay, session.Time, cancellationToken);
        }
    }

    /// <summary>A Service that the controller has rejected does not start to work by waiting.</summary>
    private static bool IsNew(ServiceView service, DateTimeOffset since) => service.AllocationFailure is null
        && (service.Object.Metadata.CreationTimestamp > since || service.AllocatedSince > since
            || service.Statuses.Any(status => status.Metadata.CreationTimestamp > since));
}
