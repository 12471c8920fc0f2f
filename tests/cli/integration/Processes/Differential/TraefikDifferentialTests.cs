using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Processes.Differential;

/// <summary>
/// Sends the requests in the folder <c>Cases</c> to Clarion and to Traefik's ingress-nginx provider, which serve the
/// same Ingresses. Every difference must be explained in <c>differences.yaml</c>.
/// </summary>
[NeedsApiServer]
public sealed class TraefikDifferentialTests
{
    [Fact]
    public Task Clarion_and_Traefik_differ_only_as_explained() =>
        RigNamespaces.RunAsync(nameof(TraefikDifferentialTests), CompareAsync);

    private static async Task<string> CompareAsync(string folder)
    {
        var table = CaseTable.Load();
        var comparison = new Comparison(table.Differences);
        await using var rig = new DifferentialRig(folder);
        await rig.StartAsync(table);
        foreach (var probe in table.Probes)
        {
            var clarion = await rig.Clarion.ObserveAsync(probe);
            var traefik = await rig.Traefik.ObserveAsync(probe);
            comparison.Add(probe, clarion, traefik);
        }

        var problems = comparison.GetProblems();
        Assert.True(problems.Count == 0, $"{string.Join('\n', problems)}\n\n{rig.Logs}");
        return $"Compared {table.Probes.Count} requests for {table.Ingresses.Count} Ingresses, and found "
            + $"{table.Differences.Count} explained differences.";
    }
}
