using System.Globalization;

namespace Clarion.Soak;

/// <summary>Samples the usage of a resource during the soak run, and checks that it does not grow.</summary>
/// <param name="name">The resource and its unit.</param>
internal sealed class ResourceTrend(string name)
{
    private const double MaxGrowth = 1.2;

    private readonly List<double> samples = [];

    public void Add(double value) => samples.Add(value);

    /// <summary>Compares the last quarter of the run with the second. The first quarter is the warm-up.</summary>
    public SoakResult GetResult()
    {
        var title = $"{name}: median of the second quarter; of the last quarter";
        const string Target = "growth <= 20%";
        var quarter = samples.Count / 4;
        if (quarter == 0)
            return new SoakResult(title, "too few samples", Target);
        var early = GetMedian(samples.GetRange(quarter, quarter));
        var late = GetMedian(samples[^quarter..]);
        var value = string.Create(CultureInfo.InvariantCulture, $"{early:0.#}; {late:0.#}");
        return new SoakResult(title, value, Target) { IsViolation = late > early * MaxGrowth };
    }

    private static double GetMedian(List<double> values) => values.Order().ElementAt(values.Count / 2);
}
