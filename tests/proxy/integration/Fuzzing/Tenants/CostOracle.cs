using System.Text.Json.Nodes;
using Clarion.Translation.Inputs;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Tenants;

/// <summary>
/// Compares what a tenant costs a proxy with the cost of ordinary Ingresses and HTTPRoutes of the same size. It uses
/// the kernel's and the runtime's counters, and none of Clarion's.
/// </summary>
/// <param name="limitDivisor">
/// The factor by which the limits are below the defaults. With low limits, work that is not counted stands out sooner,
/// and small tenants have rejected objects and guards.
/// </param>
internal sealed class CostOracle(int limitDivisor)
{
    private const int MaxRatio = 25;

    /// <summary>The size of the ordinary objects from which the cost of other sizes is extrapolated.</summary>
    private const int SampleBytes = 128 * 1024;

    /// <summary>The approximate size of one ordinary Ingress and one ordinary HTTPRoute.</summary>
    private const int SiteBytes = 800;

    /// <summary>
    /// The number of consecutive measurements that must exceed the limit. Garbage collection and JIT compilation run on
    /// the measured thread, so one measurement can be far too high.
    /// </summary>
    private const int Confirmations = 3;

    private static readonly Lazy<Cost> SampleCost = new(() =>
        Enumerable.Range(0, Confirmations).Select(_ => MeasureNormal(SampleBytes)).MinBy(cost => cost.CpuSeconds));

    /// <summary>
    /// A smaller tenant is compared with ordinary objects of this size, because a namespace may use its whole limit
    /// with few objects.
    /// </summary>
    private readonly int minBytes = Math.Max(512 * 1024 / limitDivisor, SampleBytes);

    private readonly NamespaceLimits limits = new(
        NamespaceLimits.FromMebibytes().Bytes / limitDivisor, NamespaceLimits.DefaultPorts / limitDivisor);

    /// <summary>Runs a trial, and asserts that the tenant neither affects the victim nor costs too much.</summary>
    public TenantTrial Check(JsonNode tenant)
    {
        var trial = new TenantTrial(tenant, limits);
        trial.AssertIsolation();
        if (EstimateRatio(trial) > MaxRatio)
            AssertOneMeasurementIsWithinLimit(tenant);
        return trial;
    }

    /// <summary>Returns the cost relative to an extrapolated normal cost.</summary>
    public double EstimateRatio(TenantTrial trial) =>
        trial.ProxyCost.DivideBy(SampleCost.Value) * SampleBytes / Math.Max(trial.Bytes, minBytes);

    private void AssertOneMeasurementIsWithinLimit(JsonNode tenant)
    {
        var measurements = new List<string>();
        for (var i = 0; i < Confirmations; i++)
        {
            var trial = new TenantTrial(tenant, limits);
            var normal = MeasureNormal(Math.Max(trial.Bytes, minBytes));
            if (trial.ProxyCost.DivideBy(normal) <= MaxRatio)
                return;
            measurements.Add($"{trial.Bytes} bytes took {trial.ProxyCost}, against {normal}.");
        }

        Assert.Fail($"The proxy exceeds {MaxRatio} times the normal cost. {string.Join(' ', measurements)}");
    }

    private static Cost MeasureNormal(long bytes)
    {
        var sites = Enumerable.Range(0, (int)(bytes / SiteBytes)).ToList();
        var ingresses = sites.Select(i => $$"""
            {"metadata": {"namespace": "normal", "name": "site-{{i}}"},
             "spec": {"ingressClassName": "clarion", "rules": [{"host": "h{{i}}.normal.example", "http": {"paths": [
              {"path": "/", "pathType": "Prefix", "backend": {"service": {"name": "app-0", "port": {"number": 80} } } }
             ]} }]} }
            """);
        var routes = sites.Select(i => $$"""
            {"metadata": {"namespace": "normal", "name": "site-{{i}}"},
             "spec": {"parentRefs": [{"namespace": "victim", "name": "app-0"}], "hostnames": ["h{{i}}.normal.example"],
              "rules": [{"matches": [{"path": {"value": "/"} }], "backendRefs": [{"name": "app-0", "port": 80}]}]} }
            """);
        var json = $$"""{"Ingress": [{{string.Join(',', ingresses)}}], "HTTPRoute": [{{string.Join(',', routes)}}]}""";
        var trial = new TenantTrial(JsonNode.Parse(json)!, NamespaceLimits.None);
        Assert.InRange(trial.Bytes, 0.9 * bytes, 1.1 * bytes);
        Assert.Empty(trial.Result.Ingresses.WithProblems);
        Cost[] costs = [trial.TranslationCost, trial.ProxyCost];
        return new Cost(costs.Sum(cost => cost.CpuSeconds), costs.Sum(cost => cost.AllocatedBytes));
    }
}
