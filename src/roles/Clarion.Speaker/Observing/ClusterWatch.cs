using Clarion.Inputs;
using Clarion.Model.Tracking;
using Clarion.Placement.Cluster;

namespace Clarion.Speaker.Observing;

/// <summary>
/// The informers' changes as inputs of placement. Gives nothing until all informers had their first complete view,
/// then all of it at once. One loop owns it.
/// </summary>
/// <remarks>The configuration outlives it: last good versions must not be forgotten when a loop starts again.</remarks>
internal sealed class ClusterWatch : IDisposable
{
    private readonly ConfigurationView configuration;
    private readonly PlacementWatch placement;
    private List<PlacementInput> inputs = [];
    private Configuration? lastConfiguration;

    /// <param name="informers">What is followed.</param>
    /// <param name="configuration">Pools and advertisements.</param>
    /// <param name="options">Which Services and nodes count.</param>
    /// <param name="time">Tells how old a pod's condition is.</param>
    /// <param name="notify">Called when there may be something to take; must not block.</param>
    public ClusterWatch(
        ClusterInformers informers,
        ConfigurationView configuration,
        SpeakerOptions options,
        TimeProvider time,
        Action notify)
    {
        this.configuration = configuration;
        placement = new(
            new(informers.Services, informers.EndpointSlices, informers.Nodes, informers.SpeakerPods),
            new(options.LoadBalancerClass, options.Eligibility), time, notify);
    }

    /// <summary>Whether the first complete view was given.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>Everything that changed since the last call; empty before the first complete view.</summary>
    public IReadOnlyCollection<PlacementInput> Drain()
    {
        placement.Drain(inputs);
        IsComplete = IsComplete || (configuration.IsComplete && placement.IsSynced);
        if (!IsComplete)
            return [];
        AddConfiguration();
        var taken = inputs;
        inputs = [];
        return taken;
    }

    public void Dispose() => placement.Dispose();

    private void AddConfiguration()
    {
        var present = configuration.Read();
        if (ReferenceEquals(present, lastConfiguration))
            return;
        lastConfiguration = present;
        inputs.Add(new PlacementInput.ConfigurationSeen(present));
    }
}
