using Clarion.Api.Discovery;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Hosts;
using Clarion.Model.Tracking;

namespace Clarion.Inputs;

/// <summary>
/// What is in force, as controller and speakers alike read it. One loop owns it, and it lives as long as the process:
/// it remembers the last good version of every object.
/// </summary>
public sealed class ConfigurationView : IDisposable
{
    private readonly ConfigurationInformers informers;
    private readonly ConfigurationTracker tracker = new();
    private readonly AnyChange changes;
    private bool isStale = true;

    /// <param name="notify">Called when something changed; must not block.</param>
    public ConfigurationView(ConfigurationInformers informers, Action notify)
    {
        this.informers = informers;
        changes = new(notify);
        changes.Watch(informers.Pools);
        changes.Watch(informers.L2Advertisements);
        changes.Watch(informers.BgpAdvertisements);
        changes.Watch(informers.BgpPeers);
        changes.Watch(informers.Communities);
        changes.Watch(informers.BfdProfiles);
        changes.Watch(informers.Legacy);
        // Nodes are written all the time, and seldom have another address.
        changes.Watch(informers.Hosts.Nodes, change => !HostAddressReader.AddressesOf(change.Before)
            .SequenceEqual(HostAddressReader.AddressesOf(change.After)));
        changes.Watch(informers.Hosts.EndpointSlices, change => change.Key == EndpointSlice.OfApiServer);
    }

    /// <summary>Whether every kind had its first complete view.</summary>
    public bool IsComplete => informers.Hosts.Nodes.IsSynced && informers.Hosts.EndpointSlices.IsSynced
        && informers.All.All(informer => informer.IsSynced);

    /// <summary>What is in force now; the same instance while nothing changes. Only when complete.</summary>
    public Configuration Read()
    {
        isStale |= changes.Take();
        if (!isStale)
            return Current;
        Current = tracker.Update(informers.ReadInput());
        // Only now: after a failure, what was there before must not pass for the present.
        isStale = false;
        return Current;
    }

    /// <summary>What <see cref="Read"/> gave last.</summary>
    public Configuration Current { get; private set; } = Configuration.Empty;

    public void Dispose() => changes.Dispose();
}
