using System.Collections.Concurrent;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Hosting.Loops;
using Clarion.Inputs;
using Clarion.Speaker.Observers;

namespace Clarion.Speaker.Layer2.Conflicts;

/// <summary>Provides <see cref="ClusterAddresses"/> from the informer caches.</summary>
internal sealed class ClusterAddressReader(ClusterInformers informers, NodeName self, TimeProvider time)
{
    /// <summary>
    /// How long an address remains in service after its ServiceL2Status was deleted. A node that loses its link deletes
    /// the object before another node takes over, and so does a node whose Service briefly has no endpoints.
    /// </summary>
    private static readonly TimeSpan RetentionTime = TimeSpan.FromMinutes(1);

    /// <summary>The last deleted object of each Service, by the Service's UID. The entries expire.</summary>
    private readonly ConcurrentDictionary<string, (ServiceL2Status Status, Instant ExpiresAt)> withdrawn = new();

    /// <summary>The functions for conflict detection. They read the caches each time they are called.</summary>
    public ClusterAddresses Addresses => new(
        GetOtherNodeIps,
        () => GetAnnouncedAddresses(node => node == self.Value),
        () => GetAnnouncedAddresses(node => node != self.Value))
    {
        GetRecentlyWithdrawn = GetRecentlyWithdrawn,
    };

    /// <summary>Records deleted ServiceL2Status objects until canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var signal = new LoopSignal(time);
        using var changes = informers.Layer2Statuses.Subscribe(signal.Set);
        while (true)
        {
            var now = Instant.Now(time);
            while (changes.TryTake(out var change))
            {
                if (change is { After: null, Before: { } deleted } && FindService(deleted)?.Metadata.Uid is { } uid)
                    withdrawn[uid] = (deleted, now + RetentionTime);
            }

            foreach (var (uid, entry) in withdrawn)
            {
                if (entry.ExpiresAt <= now)
                    withdrawn.TryRemove(uid, out _);
            }

            await signal.WaitAsync(null, cancellationToken);
        }
    }

    private ImmutableArray<IpAddress> GetOtherNodeIps() => IpAddress.ParseDistinct(
        from node in informers.Nodes.Store.Objects
        where node.Metadata.Name != self.Value
        from address in node.Status.Addresses ?? []
        where address.Type == NodeAddress.InternalIP
        select address.Address);

    private ImmutableHashSet<IpAddress> GetAnnouncedAddresses(Func<string, bool> nodeFilter) =>
    [
        .. informers.Layer2Statuses.Store.Objects
            .Where(status => status.Status?.Node is { } node && nodeFilter(node))
            .SelectMany(GetIpsInService),
    ];

    /// <summary>Skips a Service that was deleted and created again, because its IP was free in between.</summary>
    private ImmutableHashSet<IpAddress> GetRecentlyWithdrawn() =>
    [
        .. withdrawn.Where(entry => FindService(entry.Value.Status)?.Metadata.Uid == entry.Key)
            .SelectMany(entry => GetIpsInService(entry.Value.Status)),
    ];

    /// <summary>
    /// Returns the recorded IPs that the Service still has. MetalLB and older speakers record no IPs, so their objects
    /// stand for all IPs of the Service.
    /// </summary>
    private IEnumerable<IpAddress> GetIpsInService(ServiceL2Status status)
    {
        var ingress = FindService(status)?.Status.LoadBalancer.Ingress ?? [];
        var addresses = IpAddress.ParseDistinct(ingress.Select(entry => entry.Ip));
        if (status.Metadata.Annotations?.GetValueOrDefault(Annotations.IpsInService) is not { } recorded)
            return addresses;
        return addresses.Intersect(IpAddress.ParseDistinct(recorded.Split(',')));
    }

    private Service? FindService(ServiceL2Status status)
    {
        if (FactsReader.GetServiceName(status) is not { } name)
            return null;
        return informers.Services.Store.TryGet(new ObjectKey(name.Namespace, name.Name), out var found) ? found : null;
    }
}
