using Clarion.Model.Pools;
using Clarion.Model.Validation;

namespace Clarion.Model.Tracking;

/// <summary>
/// Selects a set of non-overlapping pools. Pools must be admitted in order of precedence, oldest first.
/// </summary>
internal sealed class PoolSelection
{
    public List<AddressPool> Admitted { get; } = [];

    public List<FrozenPool> Frozen { get; } = [];

    public List<Diagnostic> Errors { get; } = [];

    /// <summary>
    /// Admits a pool if it is valid and overlaps no earlier pool. Otherwise, admits its last valid version. If that
    /// version is missing or also overlaps, freezes the pool.
    /// </summary>
    /// <param name="field">The path of the pool's addresses field.</param>
    /// <returns>The admitted version, or null if the pool was frozen.</returns>
    public AddressPool? Admit(
        Parsed<AddressPool> parsed, AddressPool? lastValid, ObjectId source, string field)
    {
        Errors.AddRange(parsed.Errors);
        if (parsed.IsValid && FindOverlap(parsed.Value, source, field) is { } overlap)
            Errors.Add(overlap);
        else if (parsed.IsValid)
            return Add(parsed.Value);

        if (lastValid is not null && FindOverlap(lastValid, source, field) is null)
            return Add(lastValid);
        var bestKnownVersion = lastValid ?? parsed.Value;
        var isUnknown = bestKnownVersion.Name.Value.Length == 0 && bestKnownVersion.Ranges.IsEmpty;
        Frozen.Add(
            new FrozenPool(
                bestKnownVersion.Name, bestKnownVersion.Ranges, parsed.Value.Labels, MatchesAnyAddress: isUnknown));
        return null;
    }

    private AddressPool Add(AddressPool pool)
    {
        Admitted.Add(pool);
        return pool;
    }

    private Diagnostic? FindOverlap(AddressPool pool, ObjectId source, string field)
    {
        for (var i = 0; i < pool.Ranges.Length; i++)
        {
            foreach (var admittedPool in Admitted)
            {
                foreach (var range in admittedPool.Ranges)
                {
                    if (range.Overlaps(pool.Ranges[i]))
                    {
                        var error = ValidationReason.OverlappingAddresses.ToError(source, $"{field}[{i}]",
                            $"{pool.Ranges[i]} overlaps {range} in pool \"{admittedPool.Name}\", which is older",
                            "Remove the addresses from one of them.");
                        return error with { Related = new ObjectId("IPAddressPool", admittedPool.Name.Value) };
                    }
                }
            }
        }

        return null;
    }
}
