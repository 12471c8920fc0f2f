namespace Clarion.Tests.E2E.Faults.Catalog;

/// <summary>An API server whose writes are slow or unreliable.</summary>
internal static class ApiServerFaults
{
    public static IReadOnlyList<Fault> All { get; } =
    [
        CreateHarmless("writes take 3 s", "delay_writes 3; outlast_lease"),
        CreateHarmless("writes other than Leases take 12 s", "delay_writes 12 leases"),
        CreateHarmless("writes get 429 with Retry-After", "throttle_writes; outlast_lease"),
        CreateHarmless("writes are applied but their responses are lost", "lose_responses"),
        new Fault("writes are too slow for the Lease", Outage.None, "Neighbor passed : Only the owner n1 ")
        {
            // Without the preference, an IP that has moved does not return.
            Inject = "advertise ''; delay_writes 6; expect_explanation_of_slow_writes",
            Scope = FaultScope.ClusterAlone,
        },
    ];

    /// <summary>Creates a condition under which a new Service must get its IPs and pass the check.</summary>
    private static Fault CreateHarmless(string name, string script) => new(name, Outage.None, null)
    {
        Prepare = script,
        Repair = "was_disturbed services/status; revert prepare",
        Scope = FaultScope.ClusterAlone,
    };
}
