using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Kubernetes.Informers;
using Clarion.Placement.Cluster;

namespace Clarion.Inputs;

/// <summary>
/// Subscribes to the informers and converts their changes to placement inputs. It is owned by one loop.
/// </summary>
/// <param name="converter">Converts the changes and determines which Services and nodes are relevant.</param>
/// <param name="time">The clock used to compute the age of pod conditions.</param>
/// <param name="notify">Called when changes may be pending. It must not block.</param>
public sealed class PlacementSubscription(
    PlacementInformers informers, PlacementInputs converter, TimeProvider time, Action notify) : IDisposable
{
    private readonly Subscription<Service> services = informers.Services.Subscribe(notify);
    private readonly Subscription<EndpointSlice> slices = informers.EndpointSlices.Subscribe(notify);
    private readonly Subscription<Node> nodes = informers.Nodes.Subscribe(notify);
    private readonly Subscription<Pod> pods = informers.SpeakerPods.Subscribe(notify);

    /// <summary>
    /// Gets whether every informer has completed its initial sync and those changes have been drained.
    /// </summary>
    public bool IsSynced => services.IsSynced && slices.IsSynced && nodes.IsSynced && pods.IsSynced;

    public void Drain(List<PlacementInput> inputs)
    {
        while (nodes.TryTake(out var change))
            inputs.Add(converter.FromChange(change));
        while (pods.TryTake(out var change))
            inputs.Add(PlacementInputs.FromChange(change, time.GetUtcNow()));
        while (slices.TryTake(out var change))
            inputs.AddRange(PlacementInputs.FromChange(change));
        while (services.TryTake(out var change))
            inputs.Add(converter.FromChange(change));
    }

    public void Dispose()
    {
        services.Dispose();
        slices.Dispose();
        nodes.Dispose();
        pods.Dispose();
    }
}

/// <summary>The informers that placement depends on, in addition to the configuration.</summary>
public sealed record PlacementInformers(
    Informer<Service> Services,
    Informer<EndpointSlice> EndpointSlices,
    Informer<Node> Nodes,
    Informer<Pod> SpeakerPods);
