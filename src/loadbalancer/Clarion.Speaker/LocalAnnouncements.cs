using Clarion.Announcing.Layer2;
using Clarion.Model.Services;
using Clarion.Placement.Layer2;

namespace Clarion.Speaker;

/// <summary>An immutable snapshot of the Services that this node announces on layer 2.</summary>
internal sealed record LocalAnnouncements
{
    public static readonly LocalAnnouncements None = new();

    /// <summary>The placements of the Services that this node owns.</summary>
    public SnapshotDictionary<ServiceName, ServicePlacement> Placements { get; private init; } =
        SnapshotDictionary<ServiceName, ServicePlacement>.Empty;

    /// <summary>
    /// The addresses of those Services. Each address has the union of its Services' interfaces. If any of its Services
    /// uses all interfaces (an empty list), so does the address.
    /// </summary>
    public SnapshotDictionary<IpAddress, AnnouncedAddress> Addresses { get; private init; } =
        SnapshotDictionary<IpAddress, AnnouncedAddress>.Empty;

    private SnapshotDictionary<IpAddress, ServicePlacement[]> PlacementsByAddress { get; init; } =
        SnapshotDictionary<IpAddress, ServicePlacement[]>.Empty;

    /// <summary>Returns the Services of this node that use an address.</summary>
    public IEnumerable<ServiceName> GetServices(IpAddress address) =>
        PlacementsByAddress.GetValueOrDefault(address, []).Select(placement => placement.Service);

    /// <summary>
    /// Returns the snapshot with the changed placements applied, or this instance if none of them involves this node.
    /// </summary>
    public LocalAnnouncements Apply(ReadOnlySpan<ServicePlacement> changes, NodeName self)
    {
        var result = this;
        foreach (var change in changes)
            result = result.WithPlacement(change.Service, change.Owner == self ? change : null);
        return result;
    }

    /// <summary>Returns the snapshot with <see cref="AnnouncedAddress.HasMoved"/> set for some addresses.</summary>
    public LocalAnnouncements MarkMoved(IEnumerable<AnnouncedAddress> moved)
    {
        var marked = Addresses.SetItems(
            moved.Select(item => KeyValuePair.Create(item.Address, item with { HasMoved = true })));
        return marked == Addresses ? this : this with { Addresses = marked };
    }

    private LocalAnnouncements WithPlacement(ServiceName service, ServicePlacement? placement)
    {
        var previous = Placements.GetValueOrDefault(service);
        if (previous == placement)
            return this;

        var placements = placement is null ? Placements.Remove(service) : Placements.SetItem(service, placement);
        var result = this with { Placements = placements };
        foreach (var address in (previous?.Addresses ?? []).Union(placement?.Addresses ?? []))
        {
            var users = PlacementsByAddress.GetValueOrDefault(address, []).Where(user => user.Service != service);
            if (placement?.Addresses.Contains(address) == true)
                users = users.Append(placement);
            result = result.WithAddress(address, [.. users]);
        }

        return result;
    }

    private LocalAnnouncements WithAddress(IpAddress address, ServicePlacement[] users)
    {
        if (users.Length == 0)
        {
            return this with
            {
                Addresses = Addresses.Remove(address),
                PlacementsByAddress = PlacementsByAddress.Remove(address),
            };
        }

        var interfaces = users.Any(user => user.Interfaces.IsEmpty) ? [] : users.SelectMany(user => user.Interfaces);
        var announced = new AnnouncedAddress(address, [.. interfaces.Distinct().Order(StringComparer.Ordinal)])
        {
            IsNew = users.All(user => user.NewAddresses.Contains(address)),
            HasMoved = Addresses.GetValueOrDefault(address)?.HasMoved == true,
        };
        return this with
        {
            Addresses = Addresses.SetItem(address, announced),
            PlacementsByAddress = PlacementsByAddress.SetItem(address, users),
        };
    }
}
