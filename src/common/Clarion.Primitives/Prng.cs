namespace Clarion.Primitives;

/// <summary>
/// A deterministic pseudorandom number generator (SplitMix64) for the I/O-free core. The same seed produces the same
/// sequence.
/// </summary>
/// <param name="seed">The seed. Pass a random value if the sequence must differ between instances.</param>
public sealed class Prng(ulong seed)
{
    private ulong state = seed;

    /// <summary>Returns a number that is at least 0 and less than 1.</summary>
    public double NextDouble()
    {
        state += 0x9e3779b97f4a7c15;
        var mixed = (state ^ (state >> 30)) * 0xbf58476d1ce4e5b9;
        mixed = (mixed ^ (mixed >> 27)) * 0x94d049bb133111eb;
        return ((mixed ^ (mixed >> 31)) >> 11) * Math.ScaleB(1, -53);
    }
}
