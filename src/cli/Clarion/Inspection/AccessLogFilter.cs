using System.Text.RegularExpressions;

namespace Clarion.Inspection;

/// <summary>Separates a proxy's own messages from its access log, in either format.</summary>
internal static partial class AccessLogFilter
{
    public static bool IsOwnMessage(string line) => !AccessLogPattern().IsMatch(line);

    /// <summary>Returns the own messages in the end of a log, which the kubelet keeps after a crash.</summary>
    public static IEnumerable<string> GetOwnMessages(string? terminationMessage)
    {
        var lines = (terminationMessage ?? "").Split('\n');
        // The kubelet cuts the start off, so the first line can be any part of a request.
        var isCut = !lines.All(IsOwnMessage) && !lines[0].StartsWith("{\"ts\":", StringComparison.Ordinal);
        return lines.Skip(isCut ? 1 : 0).Where(IsOwnMessage);
    }

    /// <summary>Also matches the end of a line that the kubelet's rotation has split.</summary>
    [GeneratedRegex("""
        "msg":"(?:Request|Connection)",|"bytesOut":\d|^(?:\S+ - \S+|\[\S+\]) \[\d\d/\w+/\d+:|" \d+ \d+\.\d+ \[
        """)]
    private static partial Regex AccessLogPattern();
}
