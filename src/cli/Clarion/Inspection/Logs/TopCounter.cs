namespace Clarion.Inspection.Logs;

/// <summary>
/// Counts requests by a value in bounded memory. When the table is full, it forgets the less frequent half (lossy
/// counting). A value that has more than <see cref="MaxError"/> requests is never missing.
/// </summary>
internal sealed class TopCounter(TopField field)
{
    public const int MaxValues = 20_000;

    /// <summary>The length to which a value is cut, because the client chooses it.</summary>
    public const int MaxValueLength = 300;

    private readonly Dictionary<string, TopEntry> entries = new(StringComparer.Ordinal);

    public long Total { get; private set; }

    /// <summary>The number of requests by which a count can be too low. It is 0 while all counts are exact.</summary>
    public long MaxError { get; private set; }

    /// <summary>The number of values in the table.</summary>
    public int Count => entries.Count;

    /// <summary>Counts a request. The peaks are correct if the requests are added in order.</summary>
    public void Add(LoggedRequest request)
    {
        var value = field.GetValue(request) ?? "";
        if (value.Length > MaxValueLength)
            value = $"{value[..(MaxValueLength - (char.IsLowSurrogate(value[MaxValueLength]) ? 1 : 0))]}…";
        if (!entries.TryGetValue(value, out var entry))
        {
            if (entries.Count == MaxValues)
                ForgetRareValues();
            entry = new TopEntry(value, MaxError);
            entries.Add(value, entry);
        }

        entry.Add(request);
        Total++;
    }

    /// <summary>Creates a table of the most frequent values. The value comes last, because it can be long.</summary>
    public TableSection CreateTable(int rows, DateTimeOffset now)
    {
        Column[] columns =
        [
            new("REQUESTS", "requests") { IsNumber = true },
            new("SHARE", "share") { IsNumber = true, IsOptional = true },
            new("4XX", "clientErrors") { IsNumber = true }, new("5XX", "serverErrors") { IsNumber = true },
            new("PEAK", "peakPerSecond") { IsNumber = true }, new("AT (UTC)", "peakTime") { IsOptional = true },
            new(field.Name.ToUpperInvariant(), field.Name),
        ];
        var top = entries.Values.OrderByDescending(entry => entry.Requests)
            .ThenBy(entry => entry.Value, StringComparer.Ordinal).Take(rows);
        return new TableSection("top", columns, [.. top.Select(entry => CreateRow(entry, now))]);
    }

    private Cell[] CreateRow(TopEntry entry, DateTimeOffset now)
    {
        var share = (double)entry.Requests / Total;
        return
        [
            entry.Requests,
            new Cell(share < 0.01 ? "<1%" : $"{Math.Round(100 * share)}%", Math.Round(share, 4)),
            ((Cell)entry.ClientErrors).WithTone(entry.ClientErrors > 0 ? Tone.Warning : Tone.Plain),
            ((Cell)entry.ServerErrors).WithTone(entry.ServerErrors > 0 ? Tone.Bad : Tone.Plain),
            new Cell($"{entry.Peak}/s", entry.Peak),
            RequestText.CreateTimeCell(entry.PeakTime, now),
            entry.Value.Length == 0 ? Cell.None : new Cell(TextWidth.Sanitize(entry.Value), entry.Value),
        ];
    }

    private void ForgetRareValues()
    {
        var bounds = entries.Values.Select(entry => entry.MaxRequests).ToArray();
        Array.Sort(bounds);
        MaxError = bounds[bounds.Length / 2];
        foreach (var entry in entries.Values.Where(entry => entry.MaxRequests <= MaxError))
            entries.Remove(entry.Value);
    }

    /// <param name="maxForgotten">The number of requests that the value can have had before this entry.</param>
    private sealed class TopEntry(string value, long maxForgotten)
    {
        private long second;
        private long requestsInSecond;

        public string Value => value;

        public long Requests { get; private set; }

        public long MaxRequests => Requests + maxForgotten;

        public long ClientErrors { get; private set; }

        public long ServerErrors { get; private set; }

        /// <summary>The number of requests in the busiest second.</summary>
        public long Peak { get; private set; }

        public DateTimeOffset PeakTime { get; private set; }

        public void Add(LoggedRequest request)
        {
            Requests++;
            if (request.HasFailed)
                ServerErrors++;
            else if (request.Status >= 400)
                ClientErrors++;

            var requestSecond = request.Time.ToUnixTimeSeconds();
            requestsInSecond = requestSecond == second ? requestsInSecond + 1 : 1;
            second = requestSecond;
            if (requestsInSecond >= Peak)
            {
                Peak = requestsInSecond;
                PeakTime = request.Time;
            }
        }
    }
}
