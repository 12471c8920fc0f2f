using System.Globalization;
using FsCheck;

namespace Clarion.Tests.Unit;

/// <summary>
/// Runs property tests. By default, every run checks the same cases, so the result depends only on the code. To search
/// for new counterexamples, set <c>CLARION_PROPERTY_SEED</c> to another number, and <c>CLARION_PROPERTY_FACTOR</c> to
/// multiply the number of cases.
/// </summary>
internal static class PropertyChecks
{
    /// <summary>The increment of FsCheck's SplitMix generator. It must be odd.</summary>
    private const ulong Gamma = 0x9E3779B97F4A7C15;

    /// <summary>Checks a property, and throws an exception with the smallest counterexample if it fails.</summary>
    /// <param name="cases">The number of generated cases.</param>
    /// <param name="maxSize">The size parameter that the generators receive for the last case.</param>
    public static void Verify(this Property property, int cases = 100, int maxSize = 100)
    {
        var seed = (ulong)ReadNumber("CLARION_PROPERTY_SEED");
        property.Check(Config.QuickThrowOnFailure
            .WithQuietOnSuccess(true)
            .WithReplay(seed, Gamma)
            .WithMaxTest(cases * ReadNumber("CLARION_PROPERTY_FACTOR"))
            .WithEndSize(maxSize));
    }

    private static int ReadNumber(string variable) =>
        int.Parse(Environment.GetEnvironmentVariable(variable) ?? "1", CultureInfo.InvariantCulture);
}
