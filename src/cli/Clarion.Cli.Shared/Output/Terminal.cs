using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Clarion.Output;

/// <summary>The standard streams of a command and the capabilities of the attached terminal.</summary>
internal sealed record Terminal(TextReader Input, TextWriter Output, TextWriter Error)
{
    private const int StandardOutputDescriptor = 1;

    /// <summary>Whether standard output is a terminal that supports escape sequences.</summary>
    public bool IsTerminal { get; init; }

    /// <summary>Whether standard error is a terminal on which progress can be shown.</summary>
    public bool ShowsProgress { get; init; }

    /// <summary>Whether standard input is interactive, so that the command can prompt the user.</summary>
    public bool CanPrompt { get; init; }

    public bool HasColors { get; init; }

    /// <summary>The width in columns, or null if lines are not wrapped.</summary>
    public int? Width { get; init; }

    /// <summary>
    /// Creates the terminal of the current process. NO_COLOR (no-color.org) and TERM=dumb disable colors.
    /// </summary>
    public static Terminal CreateForCurrentProcess()
    {
        var isTerminal = !Console.IsOutputRedirected;
        var isDumb = Environment.GetEnvironmentVariable("TERM") is null or "" or "dumb";
        var isColorDisabled = Environment.GetEnvironmentVariable("NO_COLOR") is { Length: > 0 };
        // Avoid Console.In, which spends time initializing the terminal for key-by-key input.
        var input = new StreamReader(Console.OpenStandardInput());
        var output = Console.Out;
        if (!isTerminal && (OperatingSystem.IsLinux() || OperatingSystem.IsMacOS()))
            output = OpenRedirectedOutput();
        else if (!isTerminal)
            output = OpenUtf8Output();
        return new Terminal(input, output, Console.Error)
        {
            IsTerminal = isTerminal && !isDumb,
            ShowsProgress = !Console.IsErrorRedirected && !isDumb,
            CanPrompt = !Console.IsInputRedirected,
            HasColors = isTerminal && !isDumb && !isColorDisabled,
            Width = isTerminal ? GetConsoleWidth() : null,
        };
    }

    /// <summary>
    /// Wraps the text in the escape sequences for its tone. Measure the text before calling this method, because the
    /// sequences add characters that take up no columns.
    /// </summary>
    public string Colorize(string text, Tone tone) => !HasColors || text.Length == 0 || tone == Tone.Plain
        ? text
        : $"\u001b[{(int)tone}m{text}\u001b[0m";

    /// <summary>
    /// Opens redirected standard output. A pipe or socket gets a plain stream so that a broken pipe ends the process,
    /// whereas Console would ignore the error. A file gets Console, which advances the shared file offset so that later
    /// writers do not overwrite the output.
    /// </summary>
    [SupportedOSPlatform("linux")]
    [SupportedOSPlatform("macos")]
    private static TextWriter OpenRedirectedOutput()
    {
        var stream = new FileStream(
            new SafeFileHandle(StandardOutputDescriptor, ownsHandle: false), FileAccess.Write, 0);
        // The console's encoding can start with a byte order mark, which would corrupt the first line.
        return stream.CanSeek ? Console.Out : new StreamWriter(stream) { AutoFlush = true };
    }

    /// <summary>Avoids the console's code page, which would corrupt redirected JSON and YAML on Windows.</summary>
    private static StreamWriter OpenUtf8Output() => new(Console.OpenStandardOutput()) { AutoFlush = true };

    private static int? GetConsoleWidth()
    {
        try
        {
            return Console.WindowWidth is > 0 and var columns ? columns : null;
        }
        catch (IOException)
        {
            return null;
        }
    }
}
