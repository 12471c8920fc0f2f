using System.Net.Sockets;

namespace Clarion.Tests.E2E.Faults;

/// <summary>
/// A fault, a misconfiguration or a harmless condition. Its scripts are Bash, and use the variables and functions of
/// functions.sh. Each function registers the command that restores what it changed.
/// </summary>
/// <param name="Name">The name in the output, which <c>CLARION_FAULTS</c> matches.</param>
/// <param name="Outage">The IP families for which the client must fail. It must succeed for the others.</param>
/// <param name="Diagnosis">
/// A regular expression that must match a step or a finding of <c>clarion check</c>, in the format of
/// <see cref="CheckedAddress.Lines"/>. If it is null, the check must pass.
/// </param>
public sealed record Fault(string Name, Outage Outage, string? Diagnosis)
{
    /// <summary>The Service that is created for this fault, and its client.</summary>
    public ServiceSetup Setup { get; init; } = ServiceSetup.Layer2;

    /// <summary>The script that runs before the Service is created.</summary>
    public string? Prepare { get; init; }

    /// <summary>The script that runs once the Service works. It is null if the fault exists from the start.</summary>
    public string? Inject { get; init; }

    /// <summary>
    /// The script that repairs a fault that exists from the start, and keeps the Service. If such a fault causes an
    /// outage and has no script, the repair is to delete the Service and its pool.
    /// </summary>
    public string? Repair { get; init; }

    public FaultScope Scope { get; init; }

    /// <summary>
    /// Whether the fault leaves every path between the nodes intact, because it is on the client's side or in the
    /// application. Only step 5 can find such a fault, so the check with <c>--no-connect</c> is replaced with
    /// an ordinary check from a machine without a route to the IP.
    /// </summary>
    public bool AffectsOnlyClients { get; init; }

    /// <summary>Whether the fault can be part of a pair.</summary>
    public bool CanBeCombined => Prepare is null && Inject is not null && Scope != FaultScope.ClusterAlone;

    public bool ShouldFail(AddressFamily family) =>
        Outage.HasFlag(family == AddressFamily.InterNetwork ? Outage.IPv4 : Outage.IPv6);
}

/// <summary>The IP families for which at least some of the client's requests fail.</summary>
[Flags]
public enum Outage
{
    None = 0,
    IPv4 = 1,
    IPv6 = 2,
    Both = IPv4 | IPv6,
}

/// <summary>The part of the cluster that a fault affects.</summary>
public enum FaultScope
{
    /// <summary>The fault affects only its own Service, so it runs at the same time as other such faults.</summary>
    Service,

    /// <summary>The fault affects a node, the router or a shared object.</summary>
    Cluster,

    /// <summary>Like <see cref="Cluster"/>, but the scripts need a working cluster, so it is never in a pair.</summary>
    ClusterAlone,
}
