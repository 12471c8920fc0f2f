using Clarion.Api.Vocabulary;
using Clarion.Proxy.Telemetry;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Proxy.Telemetry;

/// <summary>Tests the limits of the table of recent failures.</summary>
public sealed class FailureLogTests : IDisposable
{
    private readonly ManualTime time = new();
    private readonly TestLogs logs = new();
    private readonly FailureLog failures;

    public FailureLogTests() => failures = new FailureLog(time);

    public void Dispose() => logs.Dispose();

    [Fact]
    public void Each_cause_is_logged_once_per_interval()
    {
        for (var i = 0; i < 50; i++)
        {
            Record("www", FailureCause.ConnectionRefused);
            Record("www", FailureCause.ConnectionReset);
        }

        Assert.Equal(2, logs.Warnings.Count());
        time.Advance(TimeSpan.FromSeconds(10));
        Record("www", FailureCause.ConnectionRefused);
        Assert.Contains("51 in total", logs.Warnings.Last(), StringComparison.Ordinal);
    }

    [Fact]
    public void Table_and_warnings_are_bounded_and_the_newest_failure_is_kept()
    {
        for (var i = 0; i <= FailureLog.MaxEntries; i++)
            Record($"{i}", FailureCause.ConnectionRefused);
        Assert.Equal(FailureLog.MaxEntries, failures.Measure().Count);
        Assert.Equal(FailureLog.MaxWarningsPerInterval, logs.Warnings.Count());
        Assert.Empty(failures.GetRecent(["HTTPRoute/a/0"]).Failures!);
        Assert.Single(failures.GetRecent([$"HTTPRoute/a/{FailureLog.MaxEntries}"]).Failures!);
    }

    [Fact]
    public void Recent_failures_have_a_short_printable_detail_and_expire()
    {
        Record("www", FailureCause.InvalidResponse, "\e[2J" + new string('x', 100_000));
        var detail = Assert.Single(failures.GetRecent(["HTTPRoute/a/www"]).Failures!).Detail;
        Assert.Equal("?[2J".PadRight(400, 'x'), detail);
        time.Advance(TimeSpan.FromHours(1));
        Assert.Empty(failures.GetRecent(["HTTPRoute/a/www"]).Failures!);
    }

    [Fact]
    public void Ingress_is_logged_with_its_kind_once_and_is_found_by_its_route_name()
    {
        failures.Record(logs, new FailureKey("Ingress", "shop/shop (Ingress)", "", FailureCause.NoEndpoints), null, "");
        Assert.Contains("for Ingress shop/shop failed", Assert.Single(logs.Warnings), StringComparison.Ordinal);
        Assert.Single(failures.GetRecent(["Ingress/shop/shop (Ingress)"]).Failures!);
    }

    private void Record(string route, string cause, string detail = "") =>
        failures.Record(logs, new FailureKey("HTTPRoute", $"a/{route}", "PodFailed", cause), null, detail);
}
