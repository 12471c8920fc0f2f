using System.Security.Cryptography;

namespace Clarion.Kubernetes.Client;

/// <summary>A thread-safe source of random numbers for backoff jitter.</summary>
internal sealed class Jitter(int seed)
{
    private readonly Lock gate = new();

    // CA5394: Jitter does not need cryptographic randomness.
#pragma warning disable CA5394
    private readonly Random random = new(seed);

    /// <summary>Creates an instance with a random seed, so that processes do not retry in lockstep.</summary>
    public static Jitter CreateWithRandomSeed() => new(RandomNumberGenerator.GetInt32(int.MaxValue));

    /// <summary>Returns a random number in the range [0, 1).</summary>
    public double Next()
    {
        lock (gate)
            return random.NextDouble();
    }
#pragma warning restore CA5394
}
