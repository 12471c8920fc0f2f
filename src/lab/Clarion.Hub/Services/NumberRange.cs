namespace Clarion.Hub.Services;

/// <summary>Numbers of which each is given to one Service: addresses of a family, or ports of the nodes.</summary>
internal sealed class NumberRange(UInt128 first, int count, Random random)
{
    private readonly HashSet<UInt128> taken = [];

    public bool Contains(UInt128 number) => number >= first && number - first < (UInt128)count;

    /// <summary>Allocates one number; false where somebody has it.</summary>
    public bool TryAllocate(UInt128 number) => taken.Add(number);

    /// <summary>Allocates any number; null where none is left.</summary>
    public UInt128? AllocateAny()
    {
        var start = random.Next(count);
        for (var i = 0; i < count; i++)
        {
            var number = first + (UInt128)((start + i) % count);
            if (taken.Add(number))
                return number;
        }

        return null;
    }

    public void Free(UInt128 number) => taken.Remove(number);
}
