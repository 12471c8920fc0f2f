namespace Clarion.Soak;

/// <summary>Prints results as a Markdown table.</summary>
internal static class ResultTable
{
    public static void Print(IReadOnlyList<SoakResult> results)
    {
        SoakResult[] rows = [new("Measurement", "Result", "Target"), .. results];
        var widths = (Name: rows.Max(row => row.Name.Length), Value: rows.Max(row => row.Value.Length));
        for (var i = 0; i < rows.Length; i++)
        {
            var row = rows[i];
            var name = row.Name.PadRight(widths.Name);
            var measured = row.Value.PadRight(widths.Value);
            Console.WriteLine($"| {name} | {measured} | {row.Target} |");
            if (i == 0)
                Console.WriteLine("|---|---|---|");
        }
    }
}
