using Clarion.Api.Discovery;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Hosts;
using Clarion.Model.Tracking;

namespace Clarion.Inputs;

/// <summary>
/// Provides the active configuration to the controller or a speaker. It is owned by one loop and must last for the
/// lifetime of the process, because it remembers the last valid version of every object.
/// </summary>
public sealed class ConfigurationView : IDisposable
{
    private readonly ConfigurationInformers informers;
    private readonly ConfigurationTracker tracker = new();
    private readonly ChangeDetector changes;
    private ImmutableArray<IpAddress> vips = [];
    private bool isStale = true;

    /// <param name="notify">Called when an object changes. It must not block.</param>
    public ConfigurationView(ConfigurationInformers informers, Action notify)
    {
        this.informers = informers;
        changes = new ChangeDetector(notify);
        // Every new Service changes the counters in a pool's status.
        changes.Watch(informers.Pools, change => !change.IsStatusOnly);
        changes.Watch(informers.L2Advertisements);
        changes.Watch(informers.BgpAdvertisements);
        changes.Watch(informers.BgpPeers);
        changes.Watch(informers.Communities);
        changes.Watch(informers.BfdProfiles);
        changes.Watch(informers.LegacyConfig);
        // Nodes are updated constantly, but their addresses rarely change.
        changes.Watch(informers.Hosts.Nodes, change => !HostAddressReader.Read(change.Before)
            .SequenceEqual(HostAddressReader.Read(change.After)));
        changes.Watch(informers.Hosts.EndpointSlices, change => change.Key == EndpointSlice.ApiServerSliceKey);
    }

    /// <summary>Gets whether every informer has completed its initial sync.</summary>
    public bool IsSynced => informers.Hosts.Nodes.IsSynced && informers.Hosts.EndpointSlices.IsSynced
        && informers.All.All(informer => informer.IsSynced);

    /// <summary>Sets the addresses of <c>clarion vip</c> for the next <see cref="Read"/>.</summary>
    public void SetVips(ImmutableArray<IpAddress> addresses)
    {
        isStale |= !addresses.SequenceEqual(vips);
        vips = addresses;
    }

    /// <summary>
    /// Returns the active configuration, which is the same instance until something changes. Call this only after
    /// <see cref="IsSynced"/> is true.
    /// </summary>
    public Configuration Read()
    {
        isStale |= changes.ConsumeChanges();
        if (!isStale)
            return Current;
        var input = informers.ReadInput();
        Current = tracker.Update(input with { HostAddresses = HostAddressReader.AddVips(input.HostAddresses, vips) });
        // Clear the flag last, so that the next call recomputes the configuration if this one throws.
        isStale = false;
        return Current;
    }

    /// <summary>Gets the most recent result of <see cref="Read"/>.</summary>
    public Configuration Current { get; private set; } = Configuration.Empty;

    public void Dispose() => changes.Dispose();
}
