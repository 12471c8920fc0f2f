namespace Clarion.Inspection.Logs;

/// <summary>Selects requests. A request must match every property that is set, and one item of each list.</summary>
internal sealed record LogFilter
{
    public SiteFilter? Site { get; init; }

    /// <summary>Inclusive ranges of status codes.</summary>
    public IReadOnlyList<(int First, int Last)>? Statuses { get; init; }

    public IReadOnlyList<Prefix>? Clients { get; init; }

    public string? User { get; init; }

    /// <summary>The text with which the target starts.</summary>
    public string? Path { get; init; }

    public TimeSpan? MinDuration { get; init; }

    public bool Matches(LoggedRequest request) =>
        (Statuses?.Any(range => HasStatus(request, range)) ?? true)
        && (MinDuration is null || request.Micros >= MinDuration.Value.TotalMicroseconds)
        && (User is null || User.Equals(request.User, StringComparison.OrdinalIgnoreCase))
        && (Path is null || request.Target?.StartsWith(Path, StringComparison.Ordinal) == true)
        && (Site?.Matches(request) ?? true)
        && MatchesClient(request);

    private static bool HasStatus(LoggedRequest request, (int First, int Last) range) =>
        (request.Status >= range.First && request.Status <= range.Last) || (range == (500, 599) && request.HasFailed);

    private bool MatchesClient(LoggedRequest request) => Clients is null
        || (IpAddress.TryParse(request.Client, out var address) && Clients.Any(range => range.Contains(address)));
}
