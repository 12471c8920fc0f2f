using System.Globalization;

namespace Clarion.Scenarios.Measuring;

/// <summary>Summarizes repeated measurements.</summary>
internal static class Quartiles
{
    /// <summary>Formats the median of some values, followed by their first and third quartiles.</summary>
    public static string Format(IEnumerable<double> values, string format, string unit)
    {
        var sorted = values.Order().ToList();
        return $"{FormatQuantile(0.5)} {unit} ({FormatQuantile(0.25)} to {FormatQuantile(0.75)})";

        string FormatQuantile(double quantile) => DurationSample.GetQuantile(sorted, quantile)
            .ToString(format, CultureInfo.InvariantCulture);
    }
}
