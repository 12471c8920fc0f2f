using System.Text;
using Clarion.Kubernetes.Yaml;

namespace Clarion.Commands;

/// <summary>Reads files that are named on the command line. The name <c>-</c> means standard input.</summary>
internal static class TextFile
{
    private const int MaxLength = YamlText.MaxFileLengthChars;

    /// <summary>
    /// Returns the contents of a file, or an error message if it cannot be read. Exactly one of the two is null.
    /// </summary>
    public static async Task<(string? Text, string? Error)> ReadAsync(
        string path, Terminal terminal, CancellationToken cancellationToken)
    {
        if (path.Length == 0)
            return (null, "The file name is empty. Specify a file, or - for standard input.");
        if (Directory.Exists(path))
            return (null, $"{path} is a directory. Specify the files in it instead.");
        try
        {
            using var file = path == "-" ? null : File.OpenText(path);
            var isTooLarge = file?.BaseStream is { CanSeek: true, Length: > MaxLength };
            if (!isTooLarge && await ReadWithinLimitAsync(file ?? terminal.Input, cancellationToken) is { } text)
                return (text, null);
            return (null, $"{path} is larger than the limit of {MaxLength >> 20} MiB. Split it into several files.");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return (null, $"Cannot read {path}: {exception.Message}");
        }
    }

    /// <summary>Returns null as soon as the text exceeds the limit, because a pipe or a device may never end.</summary>
    private static async Task<string?> ReadWithinLimitAsync(TextReader reader, CancellationToken cancellationToken)
    {
        var text = new StringBuilder();
        var buffer = new char[16 * 1024];
        while (text.Length <= MaxLength)
        {
            var count = await reader.ReadAsync(buffer, cancellationToken);
            if (count == 0)
                return text.ToString();
            text.Append(buffer, 0, count);
        }

        return null;
    }
}
