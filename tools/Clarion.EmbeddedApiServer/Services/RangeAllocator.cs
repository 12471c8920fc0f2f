namespace Clarion.EmbeddedApiServer.Services;

/// <summary>
/// Allocates unique numbers from a range. The numbers are the cluster IPs of one IP family, or node ports.
/// </summary>
internal sealed class RangeAllocator(UInt128 first, int count, Random random)
{
    private readonly HashSet<UInt128> allocated = [];

    public bool Contains(UInt128 number) => number >= first && number - first < (UInt128)count;

    /// <summary>Allocates a specific number. Returns <c>false</c> if it is already allocated.</summary>
    public bool TryAllocate(UInt128 number) => allocated.Add(number);

    /// <summary>Allocates a random free number. Returns <c>null</c> if the range is exhausted.</summary>
    public UInt128? AllocateAny()
    {
        var start = random.Next(count);
        for (var i = 0; i < count; i++)
        {
            var number = first + (UInt128)((start + i) % count);
            if (allocated.Add(number))
                return number;
        }

        return null;
    }

    public void Release(UInt128 number) => allocated.Remove(number);
}
