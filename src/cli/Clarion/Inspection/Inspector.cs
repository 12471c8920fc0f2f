namespace Clarion.Inspection;

/// <summary>Reads a cluster, and passes its <see cref="ClusterView"/> to the report function of a command.</summary>
internal static class Inspector
{
    public static async Task<CommandOutcome> InspectAsync(
        ClusterSession session, Func<ClusterView, Task<CommandOutcome>> createReport,
        CancellationToken cancellationToken)
    {
        var result = await new ClusterSnapshotReader(session).ReadAsync(cancellationToken);
        return result.TryGet(out var snapshot, out var error)
            ? await createReport(new ClusterView(snapshot))
            : CommandOutcome.Failed(error);
    }

    /// <summary>Runs a report function that makes no further requests.</summary>
    public static Task<CommandOutcome> InspectAsync(
        ClusterSession session, Func<ClusterView, CommandOutcome> createReport, CancellationToken cancellationToken) =>
        InspectAsync(session, cluster => Task.FromResult(createReport(cluster)), cancellationToken);
}
