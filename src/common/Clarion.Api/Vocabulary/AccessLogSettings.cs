namespace Clarion.Api.Vocabulary;

/// <summary>The settings of the proxy's access log, and the command-line options that select them.</summary>
/// <param name="HasQueries">Whether the target and the referer include their queries.</param>
public sealed record AccessLogSettings(AccessLogFormat Format = AccessLogFormat.Json, bool HasQueries = false)
{
    public const string FormatOption = "--access-log-format";
    public const string QueriesOption = "--access-log-queries";

    /// <summary>The same as <see cref="QueriesOption"/>, except that the value false turns the log off.</summary>
    public const string LegacyOption = "--access-log";

    /// <summary>The name of <see cref="AccessLogFormat.IngressNginx"/> in the option and in the Helm value.</summary>
    public const string IngressNginxName = "ingress-nginx";

    /// <summary>Returns the format with the given name, or null if there is none.</summary>
    public static AccessLogFormat? FindFormat(string name) => name switch
    {
        "json" => AccessLogFormat.Json,
        IngressNginxName => AccessLogFormat.IngressNginx,
        "off" => AccessLogFormat.Off,
        _ => null,
    };

    /// <param name="legacy">The value of <see cref="LegacyOption"/>, or null if the option is absent.</param>
    public static AccessLogSettings FromOptions(AccessLogFormat format, bool hasQueries, bool? legacy) =>
        new(legacy == false ? AccessLogFormat.Off : format, hasQueries || legacy == true);

    /// <summary>
    /// Reads the arguments of a proxy's container. Without any option, a proxy that predates
    /// <see cref="FormatOption"/> writes no log, although the result is the default.
    /// </summary>
    public static AccessLogSettings FromArguments(IReadOnlyList<string> arguments)
    {
        return FromOptions(
            FindFormat(FindValue(FormatOption) ?? "") ?? AccessLogFormat.Json, FindFlag(QueriesOption) == true,
            FindFlag(LegacyOption));

        bool? FindFlag(string option) =>
            FindValue(option) is { } value ? !value.Equals("false", StringComparison.OrdinalIgnoreCase) : null;

        string? FindValue(string option)
        {
            for (var i = 0; i < arguments.Count; i++)
            {
                if (arguments[i] == option)
                    return arguments.ElementAtOrDefault(i + 1) ?? "";
                if (arguments[i].StartsWith($"{option}=", StringComparison.Ordinal))
                    return arguments[i][(option.Length + 1)..];
            }

            return null;
        }
    }
}

/// <summary>The format of the access log's lines.</summary>
public enum AccessLogFormat
{
    /// <summary>One JSON object with the fields in <see cref="AccessLogNames"/>.</summary>
    Json,

    /// <summary>The defaults of ingress-nginx's <c>log-format-upstream</c> and <c>log-format-stream</c>.</summary>
    IngressNginx,

    /// <summary>The proxy writes no access log.</summary>
    Off,
}
