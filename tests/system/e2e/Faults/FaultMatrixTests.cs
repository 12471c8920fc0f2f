using System.Collections.Concurrent;
using System.Globalization;
using System.Text.RegularExpressions;
using Clarion.Testing.Clusters;
using Clarion.Testing.Processes;
using Clarion.Testing.Routers;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Faults;

/// <summary>
/// Runs the fault matrix (docs/development.md). If a real client fails, <c>clarion check</c> must not report success.
/// If the client succeeds, no verdict may be Down. After the repair, no warning may remain. All faults are one test,
/// so that a failure stops no other fault.
/// </summary>
[NeedsLabCluster]
[Trait("suite", "faults")]
public sealed class FaultMatrixTests(ClusterFixture fixture) : ClusterTest(fixture)
{
    private const int DefaultPairCount = 12;

    /// <summary>The number of faults with <see cref="FaultScope.Service"/> that run at the same time.</summary>
    private const int MaxConcurrentTrials = 5;

    /// <summary>The values of <c>$N</c> are 101 to 250. The two Services that always exist use 97 and 98.</summary>
    private const int FirstNumber = 101;

    private const int NumberCount = 150;
    private const string EchoImage = "udp-echo";

    private const string RouterConfiguration =
        """
        frr defaults datacenter
        ip prefix-list NODES seq 1000 permit any
        ipv6 prefix-list NODES seq 1000 permit any
        router bgp 64500
         bgp router-id 10.89.0.1
         no bgp default ipv4-unicast
         timers bgp 3 9
         neighbor NODES peer-group
         neighbor NODES remote-as 64512
         bgp listen range 10.89.0.0/24 peer-group NODES
         address-family ipv4 unicast
          neighbor NODES activate
          neighbor NODES soft-reconfiguration inbound
          neighbor NODES prefix-list NODES in
         exit-address-family
         address-family ipv6 unicast
          neighbor NODES activate
          neighbor NODES soft-reconfiguration inbound
          neighbor NODES prefix-list NODES in
         exit-address-family
        """;

    private readonly ClusterFixture fixture = fixture;
    private readonly ConcurrentQueue<string> failedTrials = new();
    private int trialCount;

    private FrrRouter Router { get; } = new($"{LabFolder.Prefix}router");

    private FaultyService Layer2Canary => new(Cluster, ServiceSetup.Layer2, 97);

    private FaultyService BgpCanary => new(Cluster, ServiceSetup.Bgp, 98);

    [Fact]
    public async Task Check_agrees_with_a_real_client_for_each_fault_and_for_a_sample_of_pairs()
    {
        RequestNewClusterAfterwards();
        var seed = ReadNumber("CLARION_FAULT_SEED") ?? Random.Shared.Next(100_000);
        var pattern = Environment.GetEnvironmentVariable("CLARION_FAULTS") ?? "";
        var trials = FaultCatalog.All.Select(fault => new[] { fault })
            .Concat(FaultCatalog.SamplePairs(seed, ReadNumber("CLARION_FAULT_PAIRS") ?? DefaultPairCount))
            .Where(faults => Regex.IsMatch(GetName(faults), pattern))
            .ToLookup(faults => faults.All(fault => fault.Scope == FaultScope.Service));
        Assert.NotEmpty(trials);
        await Console.Error.WriteLineAsync($"  CLARION_FAULT_SEED={seed}", TestContext.Current.CancellationToken);

        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = MaxConcurrentTrials,
            CancellationToken = Cancellation,
        };
        await Parallel.ForEachAsync(trials[true], options, async (faults, _) => await RunTrialAsync(faults));
        await EnsureWorkingClusterAsync();
        foreach (var faults in trials[false])
        {
            // A trial that passes has verified the recovery itself.
            if (!await RunTrialAsync(faults))
                await EnsureWorkingClusterAsync();
        }

        await EnsureWorkingClusterAsync();
        var summary = $"{failedTrials.Count} of {trialCount} faults and pairs failed with CLARION_FAULT_SEED={seed}.";
        await Console.Error.WriteLineAsync($"  {summary}", TestContext.Current.CancellationToken);
        Assert.True(failedTrials.IsEmpty, $"{summary}\n{string.Join('\n', failedTrials)}");
    }

    protected override async Task PrepareAsync()
    {
        // The setup needs a cluster on which no other test has installed Clarion.
        if ((await RunShell("kubectl get crd -o name")).Length > 0)
        {
            fixture.RequestReplacement();
            await fixture.PrepareAsync(ClusterFixture.DefaultProxyMode, Cancellation);
        }

        await ScriptImage.PushAsync(
            EchoImage, Path.Combine(LabFolder.Repository, FaultyService.ScriptFolder, "udp-echo.pl"), Cancellation);
        await Router.StartAsync(RouterConfiguration, Cancellation);
        await Layer2Canary.RunAsync(
            $"WEB_IMAGE={WebServerImage.Name} ECHO_IMAGE={EchoImage}\n"
            + $"source {FaultyService.ScriptFolder}/set-up.sh\ncreate_service",
            Cancellation);
        await BgpCanary.RunAsync("create_service", Cancellation);
        await WaitForCanariesAsync();
    }

    protected override async Task CleanUpAsync() => await Router.DisposeAsync();

    private static int? ReadNumber(string variable) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text
            ? int.Parse(text, CultureInfo.InvariantCulture)
            : null;

    private static string GetName(Fault[] faults) => string.Join(" + ", faults.Select(fault => fault.Name));

    /// <summary>Runs one trial, restores the cluster and prints the result.</summary>
    /// <returns>Whether the trial has passed.</returns>
    private async Task<bool> RunTrialAsync(Fault[] faults)
    {
        var start = TimeProvider.System.GetTimestamp();
        var number = FirstNumber + (Interlocked.Increment(ref trialCount) % NumberCount);
        var service = new FaultyService(Cluster, faults[0].Setup, number);
        var (observation, problems) = await new FaultTrial(service, faults, Cancellation).RunAsync();
        try
        {
            await service.RunAsync("restore", Cancellation);
            await BgpCanary.RunAsync("retry has_next_hops 3", Cancellation);
        }
        catch (CommandFailedException exception)
        {
            problems = [.. problems, exception.Message];
        }

        var seconds = TimeProvider.System.GetElapsedTime(start).TotalSeconds;
        var line = $"{(problems.Count == 0 ? "ok  " : "FAIL")} {seconds,3:0} s  {GetName(faults),-48}  "
            + observation?.Summarize();
        if (problems.Count > 0)
        {
            failedTrials.Enqueue($"{GetName(faults)}: {problems[0]}");
            line += $"\n  Service fault-{number}\n  {string.Join("\n  ", problems)}\n  {observation}";
        }

        await Console.Error.WriteLineAsync($"  {line}");
        return problems.Count == 0;
    }

    /// <summary>Replaces the cluster if it does not recover from the previous fault, which is a failure.</summary>
    private async Task EnsureWorkingClusterAsync()
    {
        try
        {
            await WaitForCanariesAsync();
        }
        catch (TimeoutException exception)
        {
            failedTrials.Enqueue($"The cluster did not recover after trial {trialCount}.");
            await Console.Error.WriteLineAsync($"  FAIL The cluster did not recover. {exception.Message}");
            await PrepareAsync();
        }
    }

    /// <summary>Waits until all nodes, all BGP sessions and the two permanent Services work.</summary>
    private Task<string> WaitForCanariesAsync() => Eventually.WaitUntilAsync(
        "the cluster passes clarion check", TimeSpan.FromSeconds(120),
        token => BgpCanary.RunAsync("retry has_next_hops 3\non far clarion check", token), _ => true, Cancellation);
}
