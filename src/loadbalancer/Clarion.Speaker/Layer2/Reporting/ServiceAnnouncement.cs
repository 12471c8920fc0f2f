using Clarion.Announcing.Layer2;
using Clarion.Announcing.Layer2.Conflicts;
using Clarion.Neighbors.Interfaces;
using Clarion.Placement.Layer2;

namespace Clarion.Speaker.Layer2.Reporting;

/// <summary>The announcement state of a Service that this node owns.</summary>
/// <param name="IsAnnounced">
/// Whether the Service is announced. If the L2Advertisements list interfaces, it is also <c>true</c> when the Service
/// will be announced as soon as one of them comes up.
/// </param>
/// <param name="Interfaces">
/// The sorted names of the listed interfaces that this node can use, including those that are down. It is empty if no
/// interfaces are listed or none can be used.
/// </param>
/// <param name="UnusableInterfaces">
/// Why each listed interface is unusable. It is empty if one of them can be used or none is listed.
/// </param>
/// <param name="Conflicts">
/// The Service's addresses that are also used by an external host, with the details of each conflict.
/// </param>
internal sealed record ServiceAnnouncement(
    bool IsAnnounced,
    ValueArray<string> Interfaces,
    ValueArray<UnusableInterface> UnusableInterfaces,
    ValueArray<(IpAddress Address, AddressConflict Conflict)> Conflicts)
{
    /// <summary>
    /// Combines a placement with the outcomes of its addresses. Returns <c>null</c> while an outcome is unknown or out
    /// of date.
    /// </summary>
    public static ServiceAnnouncement? Create(
        ServicePlacement placement, IReadOnlyDictionary<IpAddress, AnnouncementOutcome> outcomes)
    {
        if (!placement.Addresses.All(outcomes.ContainsKey))
            return null;
        var serviceOutcomes = placement.Addresses.Select(address => outcomes[address]).ToList();
        var activeInterfaces = serviceOutcomes.SelectMany(outcome => outcome.Interfaces).ToHashSet();
        ImmutableArray<(IpAddress Address, AddressConflict Conflict)> conflicts =
        [
            .. serviceOutcomes.SelectMany(
                outcome => outcome.Conflicts.Where(conflict => !conflict.IsNode),
                (outcome, conflict) => (outcome.Address, conflict)),
        ];
        if (placement.Interfaces.IsEmpty)
            return new ServiceAnnouncement(activeInterfaces.Count > 0, [], [], conflicts);

        var unusable = serviceOutcomes.SelectMany(outcome => outcome.UnusableInterfaces).DistinctBy(entry => entry.Name)
            .ToDictionary(entry => entry.Name);
        var conflictedInterfaces = conflicts.Select(entry => entry.Conflict.Interface).Except(activeInterfaces);
        var candidates = placement.Interfaces.Except(conflictedInterfaces).ToList();
        // If the outcomes do not mention a listed interface, they were computed for an earlier placement.
        if (candidates.Except(activeInterfaces).Except(unusable.Keys).Any())
            return null;
        ImmutableArray<string> names =
        [
            .. candidates
                .Where(name => !unusable.TryGetValue(name, out var unusableInterface)
                    || unusableInterface.Verdict is InterfaceVerdict.Down or InterfaceVerdict.NotRunning)
                .Order(StringComparer.Ordinal),
        ];
        var reasons = placement.Interfaces.Where(unusable.ContainsKey).Select(name => unusable[name]);
        return new ServiceAnnouncement(!names.IsEmpty, names, names.IsEmpty ? [.. reasons] : [], conflicts);
    }
}
