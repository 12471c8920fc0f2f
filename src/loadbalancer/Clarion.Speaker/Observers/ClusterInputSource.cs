using Clarion.Inputs;
using Clarion.Model.Tracking;
using Clarion.Placement.Cluster;

namespace Clarion.Speaker.Observers;

/// <summary>
/// Converts informer changes to placement inputs. It returns nothing until all informers have synced, and then returns
/// the whole initial state in one batch. Only the speaker loop may call this type.
/// </summary>
/// <remarks>
/// The configuration view outlives this object, so that the last valid versions survive a restart of the loop.
/// </remarks>
internal sealed class ClusterInputSource : IDisposable
{
    private readonly ConfigurationView configuration;
    private readonly PlacementSubscription placement;
    private List<PlacementInput> inputs = [];
    private Configuration? lastConfiguration;

    /// <summary>Subscribes to the informers.</summary>
    /// <param name="informers">The informers to read from.</param>
    /// <param name="configuration">The parsed pools and advertisements.</param>
    /// <param name="options">The options that select the relevant Services and nodes.</param>
    /// <param name="time">The clock for computing the age of pod conditions.</param>
    /// <param name="notify">Called when new inputs may be available. Must not block.</param>
    public ClusterInputSource(
        ClusterInformers informers,
        ConfigurationView configuration,
        SpeakerOptions options,
        TimeProvider time,
        Action notify)
    {
        this.configuration = configuration;
        placement = new PlacementSubscription(
            new PlacementInformers(
                informers.Services, informers.EndpointSlices, informers.Nodes, informers.SpeakerPods),
            new PlacementInputs(options.LoadBalancerClass, options.Eligibility), time, notify);
    }

    /// <summary>Whether the initial sync is complete and its inputs have been returned.</summary>
    public bool IsSynced { get; private set; }

    /// <summary>Returns all inputs since the last call, or no inputs before the initial sync is complete.</summary>
    public IReadOnlyCollection<PlacementInput> Drain()
    {
        placement.Drain(inputs);
        IsSynced = IsSynced || (configuration.IsSynced && placement.IsSynced);
        if (!IsSynced)
            return [];
        AddConfigurationIfChanged();
        var batch = inputs;
        inputs = [];
        return batch;
    }

    public void Dispose() => placement.Dispose();

    private void AddConfigurationIfChanged()
    {
        var current = configuration.Read();
        if (ReferenceEquals(current, lastConfiguration))
            return;
        lastConfiguration = current;
        inputs.Add(new PlacementInput.ConfigurationUpdated(current));
    }
}
