using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Kubernetes.Informers;
using Clarion.Placement.Cluster;

namespace Clarion.Inputs;

/// <summary>The informers' changes as inputs of placement. One loop owns it.</summary>
/// <param name="read">Which Services and nodes count.</param>
/// <param name="time">Tells how old a pod's condition is.</param>
/// <param name="notify">Called when there may be something to take; must not block.</param>
public sealed class PlacementWatch(
    PlacementInformers informers, PlacementInputs read, TimeProvider time, Action notify) : IDisposable
{
    private readonly Subscription<Service> services = informers.Services.Subscribe(notify);
    private readonly Subscription<EndpointSlice> slices = informers.EndpointSlices.Subscribe(notify);
    private readonly Subscription<Node> nodes = informers.Nodes.Subscribe(notify);
    private readonly Subscription<Pod> pods = informers.SpeakerPods.Subscribe(notify);

    /// <summary>Whether all informers had their first complete view, and it was taken.</summary>
    public bool IsSynced => services.IsSynced && slices.IsSynced && nodes.IsSynced && pods.IsSynced;

    public void Drain(List<PlacementInput> inputs)
    {
        while (nodes.TryTake(out var change))
            inputs.Add(read.Of(change));
        while (pods.TryTake(out var change))
            inputs.Add(PlacementInputs.Of(change, time.GetUtcNow()));
        while (slices.TryTake(out var change))
            inputs.AddRange(PlacementInputs.Of(change));
        while (services.TryTake(out var change))
            inputs.Add(read.Of(change));
    }

    public void Dispose()
    {
        services.Dispose();
        slices.Dispose();
        nodes.Dispose();
        pods.Dispose();
    }
}

/// <summary>What placement is decided on, besides the configuration.</summary>
public sealed record PlacementInformers(
    Informer<Service> Services,
    Informer<EndpointSlice> EndpointSlices,
    Informer<Node> Nodes,
    Informer<Pod> SpeakerPods);
