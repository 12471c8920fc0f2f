using Clarion.Model.Services;
using Clarion.Placement.Layer2;
using Clarion.Speaker.Layer2;

namespace Clarion.Speaker;

/// <summary>An immutable snapshot of the Services that this node announces on layer 2.</summary>
/// <param name="Placements">The placements of the Services that this node owns.</param>
internal sealed record LocalAnnouncements(ImmutableDictionary<ServiceName, ServicePlacement> Placements)
{
    public static readonly LocalAnnouncements None = new(ImmutableDictionary<ServiceName, ServicePlacement>.Empty);

    /// <summary>
    /// Returns the snapshot with the changed placements applied, or this instance if none of them involves this node.
    /// </summary>
    public LocalAnnouncements Apply(ReadOnlySpan<ServicePlacement> changes, NodeName self)
    {
        var builder = Placements.ToBuilder();
        foreach (var change in changes)
        {
            if (change.Owner == self)
                builder[change.Service] = change;
            else
                builder.Remove(change.Service);
        }

        var placements = builder.ToImmutable();
        return ReferenceEquals(placements, Placements) ? this : new LocalAnnouncements(placements);
    }

    /// <summary>
    /// Returns the distinct addresses in sorted order. Each address has the union of its Services' interfaces. If any
    /// of its Services uses all interfaces (an empty list), so does the address.
    /// </summary>
    public ImmutableArray<AnnouncedAddress> GetAddresses()
    {
        var interfaces = new SortedDictionary<IpAddress, ImmutableSortedSet<string>>();
        foreach (var placement in Placements.Values)
        {
            var names = placement.Interfaces.ToImmutableSortedSet(StringComparer.Ordinal);
            foreach (var address in placement.Addresses)
            {
                if (!interfaces.TryGetValue(address, out var existing))
                    interfaces[address] = names;
                else if (existing.IsEmpty || names.IsEmpty)
                    interfaces[address] = [];
                else
                    interfaces[address] = existing.Union(names);
            }
        }

        var inService = Placements.Values
            .SelectMany(placement => placement.Addresses.Except(placement.NewAddresses)).ToHashSet();
        return
        [
            .. interfaces.Select(entry => new AnnouncedAddress(entry.Key, [.. entry.Value])
            {
                IsNew = !inService.Contains(entry.Key),
            }),
        ];
    }
}
