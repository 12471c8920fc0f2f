using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Reads the values of nginx's <c>proxy_next_upstream</c> and <c>proxy_next_upstream_tries</c>.</summary>
public static class NextUpstreamSyntax
{
    public const string Fix = "Use off, or error and timeout separated by a space.";

    public const string UnsupportedFix =
        "Keep only error and timeout. To repeat a request after a response, or a POST, use retry in an HTTPRoute.";

    private static readonly string[] UnsupportedWords =
    [
        "invalid_header", "non_idempotent", "http_403", "http_404", "http_429", "http_500", "http_502", "http_503",
        "http_504",
    ];

    public static bool IsValid(string text) =>
        Split(text).All(word => word is "off" or "error" or "timeout" || UnsupportedWords.Contains(word));

    /// <summary>Returns the first word that has an effect only in nginx, or null.</summary>
    public static string? FindUnsupported(string text) =>
        Split(text).Contains("off") ? null : Split(text).FirstOrDefault(UnsupportedWords.Contains);

    /// <summary>Applies the words that Clarion supports. Returns null if there are none.</summary>
    public static FailoverCondition? ToCondition(string text)
    {
        var words = Split(text);
        if (words.Contains("off"))
            return FailoverCondition.Never;
        var condition = (words.Contains("error") ? FailoverCondition.Error : FailoverCondition.Never)
            | (words.Contains("timeout") ? FailoverCondition.Timeout : FailoverCondition.Never);
        return condition == FailoverCondition.Never ? null : condition;
    }

    /// <param name="tries">The number of tries. In nginx, 0 means that there is no limit.</param>
    public static int ToAttempts(int tries) =>
        tries is > 0 and < UpstreamRule.MaxFailoverAttempts ? tries : UpstreamRule.MaxFailoverAttempts;

    private static string[] Split(string text) => text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
}
