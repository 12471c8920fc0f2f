using Clarion.Api.Meta;
using Clarion.Hosting.Loops;
using Clarion.Linux.Links;
using Clarion.Membership;
using Clarion.Model.Tracking;
using Clarion.Primitives.Selectors;
using Clarion.Speaker.Observers;

namespace Clarion.Speaker.Gossip;

/// <summary>Keeps the gossip thread informed of this node's served interfaces.</summary>
/// <param name="gossip">The gossip thread.</param>
/// <param name="informers">The informers, which provide this node's IP through its speaker pod.</param>
/// <param name="getInterfaces">Returns the names of the interfaces that the announcer uses.</param>
/// <param name="getConfiguration">Returns the configuration, or null before the initial sync.</param>
/// <param name="self">This node.</param>
/// <param name="time">The clock.</param>
internal sealed class ServedInterfaceMonitor(
    IGossip gossip,
    ClusterInformers informers,
    Func<ImmutableArray<string>> getInterfaces,
    Func<Configuration?> getConfiguration,
    NodeName self,
    TimeProvider time)
{
    /// <summary>The poll interval while the speaker syncs, which may depend on the served networks.</summary>
    private static readonly TimeSpan SyncingPollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>How often the addresses and routes are read if nothing else changes.</summary>
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(30);

    private Configuration? lastConfiguration;
    private ImmutableArray<string> lastInterfaces = [];
    private LabelSet lastLabels = LabelSet.Empty;
    private Instant refreshAt;
    private MembershipInput.ServedInterfacesChanged? posted;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Update(Instant.Now(time));
            var interval = gossip.State.MustNotAnnounce ? SyncingPollInterval : LoopSignal.GetTimeUntilTick(time);
            await Task.Delay(interval, time, cancellationToken);
        }
    }

    private void Update(Instant now)
    {
        var interfaces = getInterfaces();
        if (getConfiguration() is not { } configuration)
            return;
        informers.Nodes.Store.TryGet(new ObjectKey("", self.Value), out var node);
        var labels = LabelSet.From(node?.Metadata.Labels);
        var isUnchanged = ReferenceEquals(configuration, lastConfiguration) && interfaces.SequenceEqual(lastInterfaces)
            && labels.Equals(lastLabels);
        if ((isUnchanged && now < refreshAt) || FindNodeAddress() is not { } nodeAddress)
            return;

        lastConfiguration = configuration;
        lastInterfaces = interfaces;
        lastLabels = labels;
        refreshAt = now + RefreshInterval;
        var subnets = configuration.L2Rules.IsEmpty ? [] : KernelAddressTable.Read();
        var served = new ServedInterfaceSelector(interfaces, subnets, name => DefaultGateway.Find(name) is not null)
            .Select(configuration, nodeAddress, labels);
        if (posted?.NodeAddress == nodeAddress && posted.Interfaces.SequenceEqual(served))
            return;

        posted = new MembershipInput.ServedInterfacesChanged(nodeAddress, served);
        gossip.Post(posted);
    }

    private IpAddress? FindNodeAddress()
    {
        foreach (var pod in informers.SpeakerPods.Store.Objects)
        {
            if (pod.Spec.NodeName == self.Value && IpAddress.TryParse(pod.Status.PodIP, out var address))
                return address;
        }

        return null;
    }
}
