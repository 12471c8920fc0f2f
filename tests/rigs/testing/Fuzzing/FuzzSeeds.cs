using System.Globalization;

namespace Clarion.Testing.Fuzzing;

/// <summary>Selects the seeds that a fuzzer runs. By default, every run uses the same seeds.</summary>
public static class FuzzSeeds
{
    private const string SeedVariable = "CLARION_FUZZ_SEED";
    private const string SecondsVariable = "CLARION_FUZZ_SECONDS";

    /// <summary>
    /// Returns consecutive seeds, starting at <c>CLARION_FUZZ_SEED</c> or 1. If <c>CLARION_FUZZ_SECONDS</c> is set, the
    /// sequence continues until that time has passed, and then prints how many seeds ran.
    /// </summary>
    /// <param name="fuzzer">The name of the fuzzer in the printed line.</param>
    /// <param name="count">The number of seeds in a default run, which is also the minimum for a timed run.</param>
    public static IEnumerable<int> Enumerate(string fuzzer, int count)
    {
        var first = ReadVariable(SeedVariable) ?? 1;
        var duration = TimeSpan.FromSeconds(ReadVariable(SecondsVariable) ?? 0);
        var started = TimeProvider.System.GetTimestamp();
        var completed = 0;
        while (completed < count || TimeProvider.System.GetElapsedTime(started) < duration)
        {
            yield return first + completed;
            completed++;
        }

        if (duration > TimeSpan.Zero)
        {
            Console.WriteLine($"{fuzzer} ran {completed} inputs, with the seeds {first} to {first + completed - 1}.");
        }
    }

    /// <summary>Returns the sentence that explains how to reproduce a finding.</summary>
    public static string DescribeReproduction(int seed) => $"To reproduce the finding, set {SeedVariable}={seed}.";

    private static int? ReadVariable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value
        ? int.Parse(value, CultureInfo.InvariantCulture)
        : null;
}
