using Clarion.Inspection.Logs;

namespace Clarion.Tests.Integration.Inspection.Logs;

public sealed class TopCounterTests
{
    [Fact]
    public void Frequent_values_are_found_among_a_million_others_in_a_bounded_table()
    {
        var counter = new TopCounter(TopField.Client);
        var largest = 0;
        for (var i = 0; i < 1_000_000; i++)
        {
            counter.Add(new LoggedRequest { Client = $"{i}" });
            if (i % 1_000 == 0)
                counter.Add(new LoggedRequest { Client = "steady" });
            if (i >= 999_500)
                counter.Add(new LoggedRequest { Client = "late" });
            largest = Math.Max(largest, counter.Count);
        }

        var rows = counter.CreateTable(2, default).Rows;
        Assert.Equal(TopCounter.MaxValues, largest);
        Assert.InRange(counter.MaxError, 1, 2 * counter.Total / TopCounter.MaxValues);
        Assert.Equal(["steady", "late"], rows.Select(row => row[^1].Text));
        Assert.InRange((long)rows[0][0].Value!, 1_000 - counter.MaxError, 1_000);
        Assert.InRange((long)rows[1][0].Value!, 500 - counter.MaxError, 500);
    }

    [Fact]
    public void Long_value_is_cut_between_characters()
    {
        var counter = new TopCounter(TopField.Client);
        var start = new string('a', TopCounter.MaxValueLength - 1);
        counter.Add(new LoggedRequest { Client = $"{start}😀b" });
        Assert.Equal($"{start}…", Assert.Single(counter.CreateTable(1, default).Rows)[^1].Text);
    }
}
