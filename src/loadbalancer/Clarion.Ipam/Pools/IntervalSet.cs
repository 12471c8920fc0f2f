namespace Clarion.Ipam.Pools;

/// <summary>
/// Stores a set of integers as sorted intervals that neither overlap nor touch. Each operation is a binary search
/// followed by a shift of the later intervals, which takes microseconds for 10,000 intervals. It does not allocate in
/// the steady state.
/// </summary>
internal sealed class IntervalSet(UInt128 first, UInt128 last)
{
    private readonly List<(UInt128 First, UInt128 Last)> intervals = [(first, last)];

    public bool IsEmpty => intervals.Count == 0;

    public bool Contains(UInt128 value) => Find(value) >= 0;

    /// <summary>Returns the lowest value that is not below the limit, or null if there is none.</summary>
    public UInt128? FindAtOrAbove(UInt128 limit)
    {
        var index = Find(limit);
        if (index >= 0)
            return limit;
        return ~index < intervals.Count ? intervals[~index].First : null;
    }

    /// <summary>Returns the highest value that is not above the limit, or null if there is none.</summary>
    public UInt128? FindAtOrBelow(UInt128 limit)
    {
        var index = Find(limit);
        if (index >= 0)
            return limit;
        return ~index > 0 ? intervals[~index - 1].Last : null;
    }

    /// <summary>Removes a value. Returns false if the value is not in the set.</summary>
    public bool Remove(UInt128 value)
    {
        var index = Find(value);
        if (index < 0)
            return false;
        var (first, last) = intervals[index];
        if (first == last)
            intervals.RemoveAt(index);
        else if (first == value)
            intervals[index] = (value + 1, last);
        else
            intervals[index] = (first, value - 1);
        if (first < value && value < last)
            intervals.Insert(index + 1, (value + 1, last));
        return true;
    }

    /// <summary>Adds a value. Returns false if the value is already in the set.</summary>
    public bool Add(UInt128 value)
    {
        var nextIndex = ~Find(value);
        if (nextIndex < 0)
            return false;
        var touchesPrevious = nextIndex > 0 && intervals[nextIndex - 1].Last + 1 == value;
        var touchesNext = nextIndex < intervals.Count && intervals[nextIndex].First - 1 == value;
        if (touchesPrevious)
            intervals[nextIndex - 1] = (intervals[nextIndex - 1].First,
                touchesNext ? intervals[nextIndex].Last : value);
        else if (touchesNext)
            intervals[nextIndex] = (value, intervals[nextIndex].Last);
        else
            intervals.Insert(nextIndex, (value, value));
        if (touchesPrevious && touchesNext)
            intervals.RemoveAt(nextIndex);
        return true;
    }

    /// <summary>
    /// Returns the index of the interval that contains the value or, if there is none, the bitwise complement of the
    /// insertion index.
    /// </summary>
    private int Find(UInt128 value)
    {
        var low = 0;
        var high = intervals.Count - 1;
        while (low <= high)
        {
            var middle = (low + high) / 2;
            if (intervals[middle].Last < value)
                low = middle + 1;
            else if (intervals[middle].First > value)
                high = middle - 1;
            else
                return middle;
        }

        return ~low;
    }
}
