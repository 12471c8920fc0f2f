using Clarion.Api.Views;
using Clarion.Commands.Dashboard;
using Clarion.Inspection;
using Clarion.Output;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Commands.Dashboard;

/// <summary>Tests the order, the filters and the traffic measurements of the dashboard's tables.</summary>
public sealed class TableTests
{
    private static readonly TableSection Table = new(
        "t", [new Column("", "name"), new Column("", "count"), new Column("", "age"), new Column("", "object")],
        [
            ["n10", 9, CreateAge(TimeSpan.FromSeconds(90)), ObjectCells.CreateLink(new("Service", "shop", "web"))],
            ["n2", Cell.None, CreateAge(TimeSpan.FromDays(2)), ObjectCells.CreateLink(new("Ingress", "blog", "www"))],
            ["n1", 10, CreateAge(TimeSpan.FromHours(5)), ObjectCells.CreateLink(new("IngressClass", "clarion"))],
        ]);

    [Theory]
    [InlineData("t.name", "", "n1 n2 n10")]
    [InlineData("-t.name", "", "n10 n2 n1")]
    [InlineData("t.count", "", "n10 n1 n2")]
    [InlineData("-t.count", "", "n1 n10 n2")]
    [InlineData("t.age", "", "n10 n1 n2")]
    [InlineData("other.name", "", "n10 n2 n1")]
    [InlineData("", "shop", "n10 n1")]
    [InlineData("", "blog", "n2 n1")]
    public void Rows_are_sorted_by_value_and_a_namespace_hides_only_other_namespaces(
        string sort, string ns, string expected)
    {
        var rows = RowSelector.Select(Table, new PageQuery { Sort = sort, Namespace = ns });

        Assert.Equal(expected, string.Join(' ', rows.Select(row => row[0].Text)));
    }

    [Fact]
    public void Traffic_of_several_proxies_is_added_up_and_the_latency_is_a_percentile_of_all_requests()
    {
        var idle = Enumerable.Repeat(TrafficInterval.Empty, 5);
        var old = new TrafficInterval([0, 0, 0, 0, 0, 500], [500]);
        var traffic = TrafficCells.Create(
        [
            new SiteTrafficView("a", [new TrafficInterval([0, 0, 90], [0, 90]), .. idle, old], []),
            new SiteTrafficView("a", [new TrafficInterval([6, 0, 0, 0, 21, 3], [0, 18, 0, 0, 0, 0, 0, 12])], []),
        ]);

        Assert.Equal(
            ["2/s", "2.5%", "64-128 ms", "2xx 75%, 4xx 18%, none 5%, 5xx 2.5%"],
            traffic.ToFacts().Select(fact => fact.Value.Text.Replace('\u00a0', ' ')));
        Assert.Equal(Tone.Warning, traffic.Errors.Tone);
        Assert.Equal([500, 0, 0, 0, 0, 0, 120], traffic.Requests.History!.TakeLast(7));
    }

    [Theory]
    [InlineData(0.4, "<1 ms")]
    [InlineData(3, "2-4 ms")]
    [InlineData(700, "0.5-1 s")]
    [InlineData(1_050, "1-2 s")]
    [InlineData(9_000, "8-16 s")]
    [InlineData(90_000, ">16 s")]
    public void Latency_is_the_range_that_contains_the_duration(double milliseconds, string expected)
    {
        var bucket = TrafficInterval.GetLatencyBucket(TimeSpan.FromMilliseconds(milliseconds));
        var report = new SiteTrafficView("a", [new TrafficInterval([0, 0, 9], [.. new int[bucket], 9])], []);

        Assert.Equal(expected, TrafficCells.Create([report]).Latency.Text);
    }

    [Fact]
    public void Traffic_that_no_proxy_reports_is_unknown_rather_than_zero()
    {
        Assert.Equal(Cell.None, TrafficCells.Create([]).Requests);
        Assert.Equal("0/s", TrafficCells.Create([new SiteTrafficView("a", [], [])]).Requests.Text);
    }

    private static Cell CreateAge(TimeSpan age) => Cell.FromAge(ManualTime.Start - age, ManualTime.Start);
}
