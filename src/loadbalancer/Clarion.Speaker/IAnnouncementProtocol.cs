using System.Diagnostics.Metrics;
using Clarion.Api.Views;
using Clarion.Hosting.Loops;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;
using Clarion.Speaker.Lifecycle;

namespace Clarion.Speaker;

/// <summary>
/// A protocol that makes addresses reachable through this node (layer 2 or BGP). Given a plan, the protocol announces
/// the addresses, reports the result to the API server and provides a diagnostic view. It has the same lifetime as the
/// speaker.
/// </summary>
internal interface IAnnouncementProtocol : IPlanConsumer
{
    /// <summary>The protocol name, as used in MetalLB's metrics and Events.</summary>
    string Name { get; }

    /// <summary>The addresses that this node should currently announce. Safe to read from any thread.</summary>
    IEnumerable<(ServiceName Service, IpAddress Address)> Announced { get; }

    /// <summary>A sentence that explains why the protocol cannot announce, or null if it is ready.</summary>
    string? NotReadyReason { get; }

    /// <summary>The HTTP path at which <see cref="View"/> is served.</summary>
    string ViewPath { get; }

    /// <summary>
    /// A diagnostic snapshot of the protocol. The speaker fills in the fields that all protocols share. Safe to read
    /// from any thread.
    /// </summary>
    SpeakerView View { get; }

    /// <summary>
    /// Signals that the speaker is about to stop. The protocol's loops are canceled after the handover to other nodes.
    /// </summary>
    void PrepareStop(StopReason reason);
}

/// <summary>
/// A part of the speaker that acts on each new <see cref="NodePlan"/>. It has the same lifetime as the speaker.
/// </summary>
internal interface IPlanConsumer : IDisposable
{
    /// <summary>The loops that the speaker runs for this consumer and restarts after a failure.</summary>
    IReadOnlyList<HostedLoop> Loops { get; }

    /// <summary>Registers the consumer's metrics. Called once.</summary>
    void AddMetrics(Meter meter);

    /// <summary>Sets the plan to apply, replacing any earlier plan. Does not block.</summary>
    void ApplyPlan(NodePlan plan);
}

/// <summary>An immutable snapshot of what this node should announce.</summary>
/// <param name="Cluster">The cluster state, including the ready nodes.</param>
/// <param name="Owned">
/// The Services that this node owns exclusively. Null while ownership is unknown: the node must then announce no
/// address that another node might own, and must leave its status objects unchanged.
/// </param>
internal sealed record NodePlan(ClusterState Cluster, LocalAnnouncements? Owned);
