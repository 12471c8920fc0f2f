namespace Clarion.Primitives;

/// <summary>Maps each member of a reason enum to its code, description, remedy and documentation link.</summary>
/// <param name="describe">Returns the description and the remedy of a reason.</param>
public sealed class ReasonCatalog<TReason>(Func<TReason, (string Sentence, string Remedy)> describe)
    where TReason : struct, Enum
{
    private readonly Dictionary<TReason, ReasonText> entries = Enum.GetValues<TReason>().ToDictionary(
        reason => reason,
        reason =>
        {
            var (sentence, remedy) = describe(reason);
            var link = $"https://clarion-lb.dev/reference/reasons/#{ToLowercase($"{reason}")}";
            return new ReasonText($"{reason}", sentence, remedy, link);
        });

    /// <summary>All entries, in enum order.</summary>
    public IReadOnlyCollection<ReasonText> All => entries.Values;

    public ReasonText this[TReason reason] => entries[reason];

    private static string ToLowercase(string code) =>
        string.Create(code.Length, code, static (target, source) => source.AsSpan().ToLowerInvariant(target));
}

/// <summary>The user-facing text for one reason. The catalog is the single source of this text.</summary>
/// <param name="Code">The stable CamelCase reason code. Conditions, metrics and scripts depend on it.</param>
/// <param name="Sentence">A generic description of the reason, used when no specific detail is available.</param>
/// <param name="Remedy">The action that fixes the problem.</param>
/// <param name="Link">The URL of the reason's section on the documentation site.</param>
public sealed record ReasonText(string Code, string Sentence, string Remedy, string Link)
{
    /// <summary>
    /// Returns the specific detail formatted as a sentence, or the generic <see cref="Sentence"/> if there is no
    /// detail. The two are never combined.
    /// </summary>
    /// <param name="detail">
    /// A self-contained sentence that names the object and the offending value, or null or empty if there is none.
    /// </param>
    /// <param name="capitalize">False if the detail continues a line, for example after a field path.</param>
    public string FormatMessage(string? detail, bool capitalize = true) =>
        string.IsNullOrEmpty(detail) ? Sentence : ToSentence(detail, capitalize);

    /// <summary>
    /// Capitalizes the first word and adds a final period if it is missing. A first word that is not all lowercase
    /// letters, such as an address or a field path, is left unchanged.
    /// </summary>
    private static string ToSentence(string detail, bool capitalize)
    {
        var firstSpace = detail.IndexOf(' ', StringComparison.Ordinal);
        var firstWord = detail.AsSpan(0, Math.Max(0, firstSpace));
        var isPlainWord = !firstWord.IsEmpty && !firstWord.ContainsAnyExceptInRange('a', 'z');
        var sentence = capitalize && isPlainWord ? char.ToUpperInvariant(detail[0]) + detail[1..] : detail;
        return detail[^1] is '.' or '?' ? sentence : sentence + ".";
    }
}
