using Clarion.Testing.Fuzzing;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Tenants;

/// <summary>Searches for objects with which a tenant can slow down, crash or misroute another tenant.</summary>
[NeedsTools]
public sealed class HostileTenantFuzzTests(ITestOutputHelper output)
{
    /// <summary>The seeds of a default run, whose searches are short.</summary>
    private const int DefaultSeeds = 3;

    [Fact]
    public void Hostile_tenant_causes_bounded_work_in_a_proxy_and_does_not_affect_the_victim()
    {
        var findings = new List<Exception>();
        foreach (var seed in FuzzSeeds.Enumerate("The hostile-tenant fuzzer", DefaultSeeds))
        {
            var search = new TenantSearch(seed);
            var steps = seed <= DefaultSeeds ? 30 : 300;
            if (Record.Exception(() => output.WriteLine(search.Run(steps))) is not { } finding)
                continue;
            output.WriteLine(finding.ToString());
            findings.Add(finding);
        }

        Assert.True(findings.Count == 0, string.Join('\n', findings));
    }
}
