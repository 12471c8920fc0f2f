namespace Clarion.Inspection;

/// <summary>
/// Reads a cluster snapshot, computes a <see cref="DryRun"/> from it and passes that to a command's report function.
/// </summary>
internal static class Inspector
{
    public static async Task<CommandOutcome> InspectAsync(
        ClusterSession session, Func<DryRun, Task<CommandOutcome>> createReport, CancellationToken cancellationToken)
    {
        var result = await new ClusterSnapshotReader(session).ReadAsync(cancellationToken);
        return result.TryGet(out var snapshot, out var error)
            ? await createReport(new DryRun(snapshot))
            : CommandOutcome.Failed(error);
    }

    /// <summary>Runs a report function that makes no further requests.</summary>
    public static Task<CommandOutcome> InspectAsync(
        ClusterSession session, Func<DryRun, CommandOutcome> createReport, CancellationToken cancellationToken) =>
        InspectAsync(session, dryRun => Task.FromResult(createReport(dryRun)), cancellationToken);
}
