namespace Clarion.Translation.Reasons;

/// <summary>A validation or resolution error that is reported in a status condition.</summary>
/// <param name="Reason">The condition's reason code.</param>
/// <param name="Detail">A complete sentence that names the object and the offending value.</param>
/// <param name="Remedy">One fix for this error, or null if the catalog's remedy for the reason fits.</param>
internal sealed record RoutingError(RoutingReason Reason, string Detail, string? Remedy = null)
{
    /// <summary>
    /// The number of characters after which a combined message omits further errors. A condition's message is limited
    /// to 32 KiB, and an error with names of the maximum length needs up to 1 KiB.
    /// </summary>
    private const int MaxCombinedLength = 16 * 1024;

    /// <summary>The condition's message: the detail, followed by exactly one remedy.</summary>
    public string Message { get; private init; } = $"{Detail} {GetRemedy(Reason, Remedy)}";

    /// <summary>The errors that this error combines, or null if it is a single error.</summary>
    private List<RoutingError>? Parts { get; init; }

    /// <summary>
    /// Combines errors into one message, with the reason of the first error. A remedy that applies to several errors
    /// appears once, after their details. If the message gets too long, it ends with the number of omitted errors.
    /// </summary>
    /// <param name="errors">The errors, which can be combined errors. Null entries are skipped.</param>
    /// <returns>The combined error, or null if there are no errors.</returns>
    public static RoutingError? Combine(IEnumerable<RoutingError?> errors)
    {
        var parts = errors.OfType<RoutingError>().SelectMany(error => error.Parts ?? [error]).Distinct().ToList();
        if (parts.Count <= 1)
            return parts.FirstOrDefault();

        var shownCount = 0;
        for (var length = 0; shownCount < parts.Count && length < MaxCombinedLength; shownCount++)
            length += parts[shownCount].Message.Length;
        var messages = parts
            .Take(shownCount)
            .GroupBy(error => GetRemedy(error.Reason, error.Remedy), error => error.Detail)
            .Select(details => $"{string.Join(' ', details)} {details.Key}");
        if (shownCount < parts.Count)
            messages = messages.Append($"Errors that are not shown: {parts.Count - shownCount}.");
        return parts[0] with { Message = string.Join(' ', messages), Parts = parts };
    }

    /// <summary>Returns a copy whose message ends with a further sentence.</summary>
    public RoutingError Append(string sentence) => this with { Message = $"{Message} {sentence}" };

    private static string GetRemedy(RoutingReason reason, string? remedy) =>
        remedy ?? RoutingReasons.Catalog[reason].Remedy;
}
