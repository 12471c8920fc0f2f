using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Clarion.Inspection.Logs;
using Clarion.Kubernetes.Yaml;

namespace Clarion.Commands.Logs;

/// <summary>Prints each request as a readable line, as a line of JSON, or as a YAML document.</summary>
internal sealed class LineOutput(Terminal terminal, TimeProvider time, LogsQuery query) : IRequestOutput
{
    /// <summary>The length at which the text is written. One write per line would be several times slower.</summary>
    private const int BatchLength = 16 << 10;

    private const int DurationWidth = 5;

    /// <summary>The width of an IPv4 address.</summary>
    private const int ClientWidth = 15;

    /// <summary>The width of the terminal below which the clients are not aligned.</summary>
    private const int MinAlignedWidth = 80;

    /// <summary>The width below which the target is not cut. The line wraps instead.</summary>
    private const int MinTargetWidth = 20;

    /// <summary>The width below which a detail is omitted instead of cut.</summary>
    private const int MinDetailWidth = 12;

    private const string Gap = "  ";

    // The output is never embedded in HTML, so <, + and ' need no escaping.
    private static readonly JsonTypeInfo<LoggedRequest> JsonType = new LoggedRequestJson(
        new JsonSerializerOptions(LoggedRequestJson.Default.Options)
        {
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        }).LoggedRequest;

    private readonly StringBuilder text = new();
    private readonly int width = query.IsVerbose ? int.MaxValue : terminal.Width ?? int.MaxValue;
    private readonly bool showsHost = query.Filter.Site?.Host.StartsWith('*') ?? true;
    private int lineWidth;

    public void Add(LoggedRequest request)
    {
        if (query.Format == OutputFormat.Json)
            text.Append(JsonSerializer.Serialize(request, JsonType)).Append('\n');
        else if (query.Format == OutputFormat.Yaml)
            text.Append("---\n").Append(YamlText.Write(JsonSerializer.SerializeToNode(request, JsonType)!));
        else
            AppendLine(request);
        if (text.Length >= BatchLength)
            Flush();
    }

    public void Flush()
    {
        if (text.Length == 0)
            return;
        terminal.Output.Write(text.ToString());
        text.Clear();
    }

    public bool ShowNotes(IReadOnlyList<Cell> notes) => false;

    /// <summary>Appends the parts in the order of their importance. The last ones appear only if they fit.</summary>
    private void AppendLine(LoggedRequest request)
    {
        var tone = RequestText.GetTone(request);
        var problem = RequestText.FormatProblem(request);
        lineWidth = 0;
        Append(RequestText.FormatTime(request.Time, time.GetUtcNow()), Tone.Faint);
        Append(RequestText.FormatStatus(request), tone);
        Append(RequestText.FormatDuration(request.Micros).PadLeft(DurationWidth), Tone.Plain);
        Append((request.Client ?? "-").PadRight(width < MinAlignedWidth ? 0 : ClientWidth), Tone.Plain);
        var problemWidth = problem is null ? 0 : Gap.Length + problem.Length;
        Append(
            RequestText.FormatTarget(request, showsHost), Tone.Plain,
            Math.Max(width - lineWidth - Gap.Length - problemWidth, MinTargetWidth));
        AppendDetail(problem, tone);
        AppendDetail(request.User is { } user ? $"user={user}" : null, Tone.Plain);
        AppendDetail(request.Backend, Tone.Faint);
        AppendDetail(request.UserAgent is { } agent ? $"\"{agent}\"" : null, Tone.Faint);
        text.Append('\n');
    }

    private void AppendDetail(string? detail, Tone tone)
    {
        var room = width - lineWidth - Gap.Length;
        if (detail is not null && room >= Math.Min(detail.Length, MinDetailWidth))
            Append(detail, tone, room);
    }

    private void Append(string part, Tone tone, int maxWidth = int.MaxValue)
    {
        var shown = TextWidth.Truncate(TextWidth.Sanitize(part), maxWidth);
        var gap = lineWidth == 0 ? "" : Gap;
        text.Append(gap).Append(terminal.Colorize(shown, tone));
        lineWidth += gap.Length + TextWidth.Measure(shown);
    }
}
