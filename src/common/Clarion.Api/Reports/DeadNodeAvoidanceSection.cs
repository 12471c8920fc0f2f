namespace Clarion.Api.Reports;

/// <summary>The ability of a node to send new connections past the pods of a dead node.</summary>
public sealed record DeadNodeAvoidanceSection
{
    /// <summary>Available, Disabled, NoPermission, KernelUnsupported, Ipvs or NoKubeProxy.</summary>
    public string State { get; init => field = value ?? ""; } = "";

    /// <summary>The error, interface or data plane that the state refers to, if any.</summary>
    public string? Detail { get; init; }

    /// <summary>The IP families in which the feature is available: IPv4 and IPv6.</summary>
    public IReadOnlyList<string> Families { get; init => field = value ?? []; } = [];

    /// <summary>The dead nodes whose pods the node's rules avoid at present, sorted. At most 100 are listed.</summary>
    public IReadOnlyList<string> AvoidedNodes { get; init => field = value ?? []; } = [];
}
