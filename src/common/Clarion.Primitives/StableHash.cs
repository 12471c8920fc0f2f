namespace Clarion.Primitives;

/// <summary>
/// Hash functions that return the same result on every node and in every release. Changing them would reassign all
/// stable-flow slots.
/// </summary>
public static class StableHash
{
    /// <summary>Hashes a string, one UTF-16 code unit at a time.</summary>
    public static ulong Compute(string text) => text.Aggregate(0UL, (hash, character) => Compute(hash, character));

    /// <summary>Mixes a value into a seed with the SplitMix64 output function.</summary>
    public static ulong Compute(ulong seed, ulong value)
    {
        unchecked
        {
            var mixed = seed + ((value + 1) * 0x9e3779b97f4a7c15);
            mixed = (mixed ^ (mixed >> 30)) * 0xbf58476d1ce4e5b9;
            mixed = (mixed ^ (mixed >> 27)) * 0x94d049bb133111eb;
            return mixed ^ (mixed >> 31);
        }
    }

    /// <summary>Returns a 16-digit hexadecimal digest that identifies the given content.</summary>
    public static string ComputeDigest(IEnumerable<string> parts) =>
        Compute(string.Join(' ', parts)).ToString("x16", null);
}
