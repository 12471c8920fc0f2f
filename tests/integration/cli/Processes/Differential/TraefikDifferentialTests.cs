using Clarion.Output;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Processes.Differential;

/// <summary>
/// Sends the requests in the folder <c>Cases</c> to Clarion and to Traefik's ingress-nginx provider, which serve the
/// same Ingresses. Every difference must be explained in <c>differences.yaml</c>.
/// </summary>
/// <remarks>
/// The test runs itself again in new network and mount namespaces. There, endpoints can have other addresses than
/// loopback, which EndpointSlices require, the proxies' fixed ports are free, and /etc/hosts can be replaced.
/// </remarks>
[NeedsApiServer]
public sealed class TraefikDifferentialTests
{
    /// <summary>The variable that passes the work folder to the process in the namespaces.</summary>
    private const string FolderVariable = "CLARION_DIFFERENTIAL_FOLDER";

    private const string SummaryFile = "summary";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Clarion_and_Traefik_differ_only_as_explained()
    {
        if (!TestTools.TryFindKubernetes(out _))
            Assert.Skip(TestTools.KubernetesSkipReason);
        if (TestTools.Find("traefik") is null)
            Assert.Skip("Traefik is missing. Put micromamba on the PATH and run tests/tools/install.");
        if (!TestTools.IsOnPath("ip"))
            Assert.Skip(TestTools.PackageSkipReason);

        if (Environment.GetEnvironmentVariable(FolderVariable) is { } folder)
            await CompareAsync(folder);
        else
            await RunInNamespacesAsync();
    }

    private static async Task CompareAsync(string folder)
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
        await File.WriteAllTextAsync(
            Path.Combine(folder, SummaryFile),
            $"Compared {table.Probes.Count} requests for {table.Ingresses.Count} Ingresses, and found "
                + $"{table.Differences.Count} explained differences.",
            Cancellation);
    }

    private static async Task RunInNamespacesAsync()
    {
        string[] options = Environment.IsPrivilegedProcess
            ? ["--net", "--mount"]
            : ["--net", "--mount", "--map-root-user"];
        var attempt = await new Command("unshare", [.. options, "ip", "link", "set", "lo", "up"])
            .RunAsync(Cancellation);
        if (!attempt.Succeeded)
            Assert.Skip($"The test needs root or unprivileged user namespaces: {attempt.Error}");

        var folder = Directory.CreateTempSubdirectory("clarion-differential-");
        try
        {
            var hosts = Path.Combine(folder.FullName, "hosts");
            await File.WriteAllTextAsync(hosts, ClusterObjects.HostsFile, Cancellation);
            // All addresses in a subnet of the loopback interface are local.
            const string Script = "ip link set lo up && ip address add 192.0.2.1/24 dev lo "
                + "&& mount --bind \"$0\" /etc/hosts && exec \"$@\"";
            var executable = Path.Combine(AppContext.BaseDirectory, "Clarion.Tests.Cli");
            var command = new Command(
                "unshare",
                [.. options, "sh", "-c", Script, hosts, executable, "-class", $"*.{nameof(TraefikDifferentialTests)}"])
            {
                Environment = new Dictionary<string, string> { [FolderVariable] = folder.FullName },
                TimeLimit = TimeSpan.FromMinutes(8),
            };
            var result = await command.RunAsync(Cancellation);
            Assert.True(result.Succeeded, result.Output + result.Error);
            TestContext.Current.TestOutputHelper?.WriteLine(
                await File.ReadAllTextAsync(Path.Combine(folder.FullName, SummaryFile), Cancellation));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
