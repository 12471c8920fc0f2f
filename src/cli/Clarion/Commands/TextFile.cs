namespace Clarion.Commands;

/// <summary>Reads files that are named on the command line. The name <c>-</c> means standard input.</summary>
internal static class TextFile
{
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
            var text = path == "-"
                ? await terminal.Input.ReadToEndAsync(cancellationToken)
                : await File.ReadAllTextAsync(path, cancellationToken);
            return (text, null);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return (null, $"Cannot read {path}: {exception.Message}");
        }
    }
}
