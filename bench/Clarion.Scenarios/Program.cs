using Clarion.Scenarios;
using Clarion.Scenarios.Failover;
using Clarion.Scenarios.GarbageCollection;
using Clarion.Scenarios.Gateways;
using Clarion.Scenarios.Measuring;
using Clarion.Scenarios.Scenarios;
using Clarion.Testing.Sources;

// Runs benchmark scenarios against the real executables and prints one table. Start it with bench/scenarios, which
// prepares the prerequisites.
var options = ScenarioOptions.Parse(args);
var scenarios = new Dictionary<string, Func<CancellationToken, Task<IEnumerable<BenchmarkResult>>>>
{
    ["cluster"] = async cancellation => await ClusterScenarios.MeasureAsync(cancellation),
    ["helm"] = InstallScenario.MeasureHelmAsync,
    ["failover"] = cancellation => FailoverScenario.MeasureAsync(options.Rounds, cancellation),
    ["soak"] = cancellation => SoakScenario.RunAsync(options.Duration, options.Seed, cancellation),
    ["layer2"] = Layer2Scenario.MeasureAsync,
    ["bgp"] = BgpScenario.MeasureAsync,
    ["bgp-memory"] = BgpSpeakerScenarios.MeasureMemoryAsync,
    ["bgp-sessions"] = BgpSpeakerScenarios.MeasureSessionsAsync,
    ["bfd"] = BgpSpeakerScenarios.MeasureBfdAsync,
    ["flows"] = cancellation => FlowScenarios.MeasureAsync("nftables", cancellation),
    ["flows-iptables"] = cancellation => FlowScenarios.MeasureAsync("iptables", cancellation),
    ["flows-cost"] = FlowScenarios.MeasureCostAsync,
    ["spread"] = FlowScenarios.MeasureSpreadAsync,
    ["gateway"] = ProxyCostScenario.MeasureAsync,
    ["gateway-small"] = cancellation => ProxyCostScenario.MeasureSmallAsync(options.BaselineExecutable, cancellation),
    ["gateway-scale"] = GatewayScaleScenario.MeasureAsync,
    ["gateway-filters"] = cancellation => FilterCostScenario.MeasureAsync(options.BaselineExecutable, cancellation),
    ["ingress-scale"] = IngressScaleScenario.MeasureAsync,
    ["gateway-hostile"] = HostileClientsScenario.MeasureAsync,
    ["gc-lab"] = LabGcScenario.MeasureAsync,
    ["gc-gateway"] = GatewayGcScenario.MeasureAsync,
    ["takeover"] = MassFailoverScenario.MeasureAsync,
    ["membership"] = MembershipCostScenario.MeasureAsync,
    ["standby"] = ControllerScenarios.MeasureStandbyAsync,
    ["webhook"] = ControllerScenarios.MeasureWebhookAsync,
    ["starved"] = CpuStarvationScenario.MeasureAsync,
    ["api"] = async cancellation => await BurstScenario.MeasureAsync(SourceTree.Program, cancellation),
    ["dashboard"] = DashboardScenario.MeasureAsync,
    ["api-server-memory"] = async cancellation => await EmbeddedApiServerMemoryScenario.MeasureAsync(cancellation),
    ["api-server-watch"] = async cancellation => await WatchLatencyScenario.MeasureAsync(cancellation),
    ["jit"] = JitScenario.MeasureAsync,
    ["simulation"] = _ => Task.FromResult(SimulationScenario.MeasureSmallClusters()),
    ["simulated-loss"] = _ => Task.FromResult(SimulationScenario.MeasureLoss()),
    ["simulated-size"] = _ => Task.FromResult(SimulationScenario.MeasureLargeClusters()),
    ["simulated-1000"] = _ => Task.FromResult(SimulationScenario.MeasureThousandNodes()),
};
if (options.Names.Except(scenarios.Keys).Any())
{
    await Console.Error.WriteLineAsync(
        "usage: bench/scenarios [--rounds=COUNT] [--minutes=COUNT] [--seed=NUMBER] [--baseline=EXECUTABLE] "
        + string.Join(' ', scenarios.Keys.Select(name => $"[{name}]")));
    return 2;
}

var results = new List<BenchmarkResult>();
foreach (var (name, measure) in scenarios)
{
    // The soak run takes an hour, so it runs only on request.
    if (options.Names.Contains(name) || (options.Names.Count == 0 && name != "soak"))
        results.AddRange(await measure(CancellationToken.None));
}

ResultTable.Print(results);
return results.Exists(result => result.IsViolation) ? 1 : 0;
