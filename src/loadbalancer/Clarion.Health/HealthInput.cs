using Clarion.Api.Core;
using Clarion.Api.MetalLb;
using Clarion.Api.Reports;
using Clarion.Flows.Planning;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;

namespace Clarion.Health;

/// <summary>The Kubernetes objects and the speakers' reports from which health is evaluated.</summary>
/// <param name="Cluster">The configuration and the placement facts of the Services, endpoints and nodes.</param>
public sealed record HealthInput(ClusterState Cluster)
{
    /// <summary>The LoadBalancer Services that Clarion manages, including those without an IP.</summary>
    public IReadOnlyList<ManagedService> Services { get; init; } = [];

    public IReadOnlyList<Node> Nodes { get; init; } = [];

    public IReadOnlyList<Pod> SpeakerPods { get; init; } = [];

    public IReadOnlyList<SpeakerReport> Reports { get; init; } = [];

    /// <summary>The Services that request stable flows.</summary>
    public IReadOnlyList<FlowService> FlowServices { get; init; } = [];

    /// <summary>The Ready nodes, without their reports. It is empty if no Service requests stable flows.</summary>
    public IReadOnlyList<FlowNode> FlowNodes { get; init; } = [];

    /// <summary>The controller pods that run with dead endpoint removal.</summary>
    public IReadOnlyList<Pod> DeadEndpointRemovers { get; init; } = [];

    /// <summary>Why the controller has not satisfied each pending Service. It only explains a missing IP.</summary>
    public IReadOnlyDictionary<ServiceName, Diagnostic> AllocationFailures { get; init; } =
        ImmutableDictionary<ServiceName, Diagnostic>.Empty;

    /// <summary>Why the reports could not be read, or null if <see cref="Reports"/> is complete.</summary>
    public string? ReportsError { get; init; }

    /// <summary>The FRRConfigurations of all namespaces. Only the CLI reads them, as they can hold passwords.</summary>
    public IReadOnlyList<FrrConfiguration> FrrConfigurations { get; init; } = [];

    /// <summary>The names of the CiliumLoadBalancerIPPools. Only the CLI reads them.</summary>
    public IReadOnlyList<string> CiliumPools { get; init; } = [];

    /// <summary>Why the FRRConfigurations could not be read although their CRD is installed, or null.</summary>
    public string? FrrConfigurationsError { get; init; }

    /// <summary>
    /// Why the nodes, the speaker pods, the EndpointSlices or the configuration could not be read, or null if all are
    /// complete. Every IP is then Unknown, because an unreadable object cannot be distinguished from a missing one.
    /// </summary>
    public string? ObjectsError { get; init; }

    /// <summary>Returns a copy in which the Services whose IPs are new at the given time are marked.</summary>
    public HealthInput At(DateTimeOffset now) => this with { Services = [.. Services.Select(item => item.At(now))] };
}
