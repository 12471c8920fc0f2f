using System.Text.Json;
using System.Text.RegularExpressions;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Testing.Clusters;

/// <summary>Evaluates the Helm chart's alerts with promtool.</summary>
/// <param name="Rules">The content of a Prometheus rule file.</param>
public sealed partial record ChartAlerts(string Rules)
{
    /// <summary>Renders the alerts from the chart.</summary>
    public static async Task<ChartAlerts> RenderAsync(CancellationToken cancellation)
    {
        var rule = await new Command(
            TestTools.GetPath("helm"), "template", Path.Combine(SourceTree.Root, "deploy/chart"),
            "--show-only=templates/monitoring.yaml", "--set=prometheus.prometheusRule.enabled=true")
            .RunOrThrowAsync(cancellation);
        // The spec of the PrometheusRule object is a valid Prometheus rule file.
        return new ChartAlerts(rule.Split("\nspec:\n")[1]);
    }

    /// <summary>Runs a rule unit test and returns the output.</summary>
    /// <param name="test">The test file for <c>promtool test rules</c>. The rules are available as rules.yaml.</param>
    /// <exception cref="CommandFailedException">The test failed.</exception>
    public async Task<string> TestAsync(string test, CancellationToken cancellation)
    {
        var folder = Directory.CreateTempSubdirectory("clarion-alerts-");
        try
        {
            await File.WriteAllTextAsync($"{folder}/rules.yaml", Rules, cancellation);
            await File.WriteAllTextAsync($"{folder}/test.yaml", test, cancellation);
            return await new Command("promtool", "test", "rules", $"{folder}/test.yaml").RunOrThrowAsync(cancellation);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>
    /// Asserts that exactly the given alerts fire if the scraped values stay constant for ten minutes.
    /// ClarionSpeakerLate is ignored, because it depends on the load of the test machine.
    /// </summary>
    /// <param name="scrapes">The metrics of each pod, in the Prometheus text format.</param>
    public Task<string> AssertFiringAsync(
        IReadOnlyDictionary<string, string> scrapes, IEnumerable<string> alerts, CancellationToken cancellation)
    {
        var series =
            from scrape in scrapes
            from sample in SampleRegex().Matches(scrape.Value)
            where Rules.Contains(sample.Groups[1].Value, StringComparison.Ordinal)
            select new
            {
                series = $"{sample.Groups[1]}{{pod=\"{scrape.Key}\",{sample.Groups[2]}}}",
                values = $"{sample.Groups[3]}x10",
            };
        var expected = alerts.Select(name => new { value = 1, labels = $"{{alertname=\"{name}\"}}" });
        return TestAsync(
            $$"""
            rule_files: [rules.yaml]
            tests:
              - interval: 1m
                input_series: {{JsonSerializer.Serialize(series)}}
                promql_expr_test:
                  - expr: group by (alertname) (ALERTS{alertstate="firing", alertname!="ClarionSpeakerLate"})
                    eval_time: 10m
                    exp_samples: {{JsonSerializer.Serialize(expected)}}
            """,
            cancellation);
    }

    [GeneratedRegex(@"^(\w+)(?:\{(.*)\})? (\S+)$", RegexOptions.Multiline)]
    private static partial Regex SampleRegex();
}
