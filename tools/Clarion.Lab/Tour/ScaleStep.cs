namespace Clarion.Lab.Tour;

/// <summary>
/// The tour step that creates 500 Services and measures the time until all of them reply to ARP requests.
/// </summary>
internal static class ScaleStep
{
    private const int ServiceCount = 500;

    /// <summary>The maximum number of concurrent writes. More would only queue up in the API server.</summary>
    private const int MaxConcurrentWrites = 16;

    private static readonly TimeSpan Target = TimeSpan.FromSeconds(20);

    public static async Task<TourStepResult> RunAsync(RunningLab lab, CancellationToken cancellationToken)
    {
        string[] names = [.. Enumerable.Range(1, ServiceCount).Select(i => $"scale-{i}")];
        lab.Probe.ResetLongestGap();
        try
        {
            return await MeasureAsync(lab, names, cancellationToken);
        }
        finally
        {
            await ForEachAsync(names, name => lab.Services.DeleteAsync(name, cancellationToken), cancellationToken);
        }
    }

    private static async Task<TourStepResult> MeasureAsync(
        RunningLab lab, string[] names, CancellationToken cancellationToken)
    {
        var startedAt = Instant.Now(lab.Time);
        string FormatElapsed() => TourSteps.FormatSeconds(Instant.Now(lab.Time) - startedAt);
        await ForEachAsync(names, name => lab.Services.CreateAsync(name, false, cancellationToken), cancellationToken);
        var creationTime = FormatElapsed();
        await lab.WaitUntilAsync(
            "all Services to have IPs",
            () => names.All(name => lab.Services.GetAddresses(name).Count > 0), cancellationToken);
        var allocationTime = FormatElapsed();
        var ownerCount = await WaitForArpRepliesAsync(lab, names, cancellationToken);
        var announcementTime = Instant.Now(lab.Time) - startedAt;
        return new TourStepResult(
            $"all reply to ARP after {TourSteps.FormatSeconds(announcementTime)}", TourSteps.FormatSeconds(Target),
            HasPassed: true,
            $"created in {creationTime}, all IPs allocated in {allocationTime}, announced by {ownerCount} nodes",
            $"longest gap for the first Service during this step: "
                + $"{TourSteps.FormatMilliseconds(lab.Probe.View.LongestGap)}")
        {
            IsSlow = announcementTime > Target,
        };
    }

    private static async Task<int> WaitForArpRepliesAsync(
        RunningLab lab, string[] names, CancellationToken cancellationToken)
    {
        var pendingAddresses = names.SelectMany(lab.Services.GetAddresses).ToHashSet();
        var totalCount = pendingAddresses.Count;
        var ownerMacs = new HashSet<MacAddress>();
        var deadline = Instant.Now(lab.Time) + (Target * 3);
        while (pendingAddresses.Count > 0)
        {
            if (Instant.Now(lab.Time) > deadline)
                throw new LabException(
                    $"{pendingAddresses.Count} of {totalCount} load balancer IPs do not reply to ARP requests");
            foreach (var (address, owner) in await lab.ArpScanner.ResolveAsync(pendingAddresses, cancellationToken))
            {
                pendingAddresses.Remove(address);
                ownerMacs.Add(owner);
            }
        }

        return ownerMacs.Count;
    }

    private static Task ForEachAsync(string[] names, Func<string, Task> action, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(
            names,
            new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentWrites, CancellationToken = cancellationToken },
            async (name, _) => await action(name));
}
