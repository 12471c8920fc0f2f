using Clarion.Tests.E2E.Faults.Catalog;

namespace Clarion.Tests.E2E.Faults;

/// <summary>Lists the faults, and samples pairs of them.</summary>
internal static class FaultCatalog
{
    public static IReadOnlyList<Fault> All { get; } =
    [
        .. ServiceFaults.All, .. AddressFaults.All, .. Layer2PathFaults.All, .. SecondLanFaults.All, .. NodeFaults.All,
        .. BgpRouteFaults.All, .. BgpSessionFaults.All, .. StableFlowFaults.All, .. DataFaults.All,
        .. ApiServerFaults.All,
    ];

    /// <summary>Returns a random sample of the pairs of faults that apply to the same kind of Service.</summary>
    public static IReadOnlyList<Fault[]> SamplePairs(int seed, int count)
    {
        var faults = All.Where(fault => fault.CanBeCombined).ToList();
        var pairs = faults
            .SelectMany((_, index) => faults.Skip(index + 1), (first, second) => new[] { first, second })
            .Where(pair => pair[0].Setup == pair[1].Setup)
            .ToArray();
        new Random(seed).Shuffle(pairs);
        return [.. pairs.Take(count)];
    }
}
