using Clarion.Ipam.Pools;
using FsCheck.Fluent;

namespace Clarion.Tests.Unit.Ipam;

public sealed class IntervalSetTests
{
    [Fact]
    public void IntervalSet_behaves_like_a_sorted_set() =>
        Prop.ForAll(Arb.From(Gen.Choose(-300, 299).ArrayOf(2_000)), BehavesAsSortedSet).Verify(cases: 200);

    [Fact]
    public void IntervalSet_handles_both_ends_of_the_full_IPv6_range()
    {
        var set = new IntervalSet(0, UInt128.MaxValue);
        Assert.True(set.Remove(0));
        Assert.True(set.Remove(UInt128.MaxValue));
        Assert.False(set.Remove(UInt128.MaxValue));
        Assert.Equal(UInt128.One, set.FindAtOrAbove(0));
        Assert.True(set.Add(UInt128.MaxValue));
        Assert.True(set.Add(0));
        Assert.False(set.Add(0));
        Assert.Equal(UInt128.Zero, set.FindAtOrAbove(0));
    }

    private static bool BehavesAsSortedSet(int[] steps)
    {
        var set = new IntervalSet(0, 299);
        var model = new SortedSet<int>(Enumerable.Range(0, 300));
        foreach (var step in steps)
        {
            var value = step < 0 ? step + 300 : step;
            var hasSameResult = step < 0
                ? set.Remove((UInt128)value) == model.Remove(value)
                : set.Add((UInt128)value) == model.Add(value);
            if (!hasSameResult || set.IsEmpty != (model.Count == 0)
                || set.FindAtOrAbove(0) != (UInt128?)model.Cast<int?>().FirstOrDefault())
                return false;
        }

        foreach (var limit in Enumerable.Range(0, 300))
        {
            var above = model.Cast<int?>().FirstOrDefault(value => value >= limit);
            var below = model.Cast<int?>().LastOrDefault(value => value <= limit);
            if (set.FindAtOrAbove((UInt128)limit) != (UInt128?)above
                || set.FindAtOrBelow((UInt128)limit) != (UInt128?)below)
                return false;
        }

        return Enumerable.Range(0, 300).All(value => set.Remove((UInt128)value) == model.Contains(value));
    }
}
