namespace Clarion.Lab.Tour;

/// <summary>500 Services are created; it counts when the last one answers ARP.</summary>
internal static class ScaleStep
{
    private const int Count = 500;

    /// <summary>As a person's script would: more at once only queue up.</summary>
    private const int WritesAtOnce = 16;

    private static readonly TimeSpan Bar = TimeSpan.FromSeconds(20);

    public static async Task<StepResult> RunAsync(RunningLab lab, CancellationToken cancellationToken)
    {
        string[] names = [.. Enumerable.Range(1, Count).Select(i => $"scale-{i}")];
        lab.Probe.Restart();
        try
        {
            return await MeasureAsync(lab, names, cancellationToken);
        }
        finally
        {
            await ForEachAsync(names, name => lab.Services.DeleteAsync(name, cancellationToken), cancellationToken);
        }
    }

    private static async Task<StepResult> MeasureAsync(
        RunningLab lab, string[] names, CancellationToken cancellationToken)
    {
        var begin = Instant.Now(lab.Time);
        string Elapsed() => TourSteps.Seconds(Instant.Now(lab.Time) - begin);
        await ForEachAsync(names, name => lab.Services.CreateAsync(name, false, cancellationToken), cancellationToken);
        var created = Elapsed();
        await lab.UntilAsync(
            "all Services to have addresses",
            () => names.All(name => lab.Services.Addresses(name).Count > 0), cancellationToken);
        var given = Elapsed();
        var owners = await AwaitAnsweredAsync(lab, names, cancellationToken);
        var answered = Instant.Now(lab.Time) - begin;
        return new(
            $"in {TourSteps.Seconds(answered)}", TourSteps.Seconds(Bar), IsMet: true,
            $"created in {created}, all with addresses in {given}, announced by {owners} nodes",
            $"longest gap for the first Service meanwhile: {TourSteps.Millis(lab.Probe.View.LongestGap)}")
        {
            IsSlow = answered > Bar,
        };
    }

    private static async Task<int> AwaitAnsweredAsync(
        RunningLab lab, string[] names, CancellationToken cancellationToken)
    {
        var missing = names.SelectMany(lab.Services.Addresses).ToHashSet();
        var (all, nodes) = (missing.Count, new HashSet<MacAddress>());
        var end = Instant.Now(lab.Time) + (Bar * 3);
        while (missing.Count > 0)
        {
            if (Instant.Now(lab.Time) > end)
                throw new LabException($"no node answers for {missing.Count} of {all} addresses");
            foreach (var (address, owner) in await lab.Asker.AskAsync(missing, cancellationToken))
            {
                missing.Remove(address);
                nodes.Add(owner);
            }
        }

        return nodes.Count;
    }

    private static Task ForEachAsync(string[] names, Func<string, Task> action, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(
            names,
            new ParallelOptions { MaxDegreeOfParallelism = WritesAtOnce, CancellationToken = cancellationToken },
            async (name, _) => await action(name));
}
