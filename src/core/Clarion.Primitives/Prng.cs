namespace Clarion.Primitives;

/// <summary>Random numbers for core machines: the same seed gives the same numbers (SplitMix64).</summary>
/// <param name="seed">Drawn at random where the outcome must differ.</param>
public sealed class Prng(ulong seed)
{
    private ulong state = seed;

    /// <summary>From 0 up to 1, and never 1.</summary>
    public double Next()
    {
        state += 0x9e3779b97f4a7c15;
        var mixed = (state ^ (state >> 30)) * 0xbf58476d1ce4e5b9;
        mixed = (mixed ^ (mixed >> 27)) * 0x94d049bb133111eb;
        return ((mixed ^ (mixed >> 31)) >> 11) * Math.ScaleB(1, -53);
    }
}
