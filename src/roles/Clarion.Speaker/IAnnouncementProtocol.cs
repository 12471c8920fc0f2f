using System.Diagnostics.Metrics;
using Clarion.Api.Views;
using Clarion.Hosting.Lifecycle;
using Clarion.Hosting.Loops;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;

namespace Clarion.Speaker;

/// <summary>
/// A protocol by which this node makes addresses reachable. The speaker says what this node announces; the protocol
/// announces it, tells the API what became of it, and answers operators. It lives as long as the speaker.
/// </summary>
internal interface IAnnouncementProtocol : IPlanFollower
{
    /// <summary>As in MetalLB's metrics and events.</summary>
    string Name { get; }

    /// <summary>What this node is to announce now; from any thread.</summary>
    IEnumerable<(ServiceName Service, IpAddress Address)> Announced { get; }

    /// <summary>Why it could not announce now, as a sentence; null when it could.</summary>
    string? NotReadyBecause { get; }

    /// <summary>The path under which operators ask for <see cref="View"/>.</summary>
    string ViewPath { get; }

    /// <summary>What it does now; from any thread. What is the same for all protocols the speaker adds.</summary>
    SpeakerView View { get; }

    /// <summary>
    /// The speaker ends soon: its loops are cancelled when other nodes have taken over what they must.
    /// </summary>
    void PrepareStop(StopReason reason);
}

/// <summary>A part of the speaker that acts on its plans, and lives as long as it does.</summary>
internal interface IPlanFollower : IDisposable
{
    /// <summary>What the speaker runs for it, and starts again after a failure.</summary>
    IReadOnlyList<HostedLoop> Loops { get; }

    /// <summary>Adds the instruments that tell of its work, once.</summary>
    void AddMetrics(Meter meter);

    /// <summary>Says what there is to announce; the last call wins. Returns at once.</summary>
    void Announce(NodePlan plan);
}

/// <summary>What protocols announce, as one immutable snapshot.</summary>
/// <param name="Cluster">What there is, and who may announce it.</param>
/// <param name="Owned">
/// What this node alone announces; null: it does not know who announces what, so that it must announce nothing that
/// another node may have, and leaves what the API was told.
/// </param>
internal sealed record NodePlan(ClusterState Cluster, LocalAnnouncements? Owned);
