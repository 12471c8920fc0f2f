using System.Threading.Channels;

namespace Clarion.Lab.Display;

/// <summary>The output streams of a lab and, in a terminal, its size and keyboard input.</summary>
public sealed record LabConsole(TextWriter Out, TextWriter Error)
{
    /// <summary>
    /// A function that returns the terminal size, with 0 for an unknown dimension. Null if the output is not a
    /// terminal.
    /// </summary>
    public Func<(int Columns, int Rows)>? GetTerminalSize { get; init; }

    /// <summary>The key presses, or <c>null</c> if the lab is not interactive.</summary>
    public ChannelReader<char>? Keys { get; init; }
}

/// <summary>
/// Writes permanent lines and, in a terminal, a status area below them that is redrawn in place. It is thread-safe. If
/// the terminal is closed, output is discarded so that the lab can still stop cleanly.
/// </summary>
internal sealed class Screen(LabConsole console)
{
    private readonly Lock gate = new();
    private int statusLineCount;

    public bool IsTerminal => console.GetTerminalSize is not null;

    public void Print(string line) => Write(() => console.Out.WriteLine(line));

    public void PrintError(string message) => Write(() =>
    {
        console.Out.Flush();
        console.Error.WriteLine($"clarion: {message}");
    });

    /// <summary>Replaces the status area. Does nothing if the output is not a terminal.</summary>
    public void ShowStatus(IReadOnlyList<string> lines)
    {
        if (console.GetTerminalSize is not { } size)
            return;
        Write(() =>
        {
            var (columns, rows) = size();
            // Truncate to the terminal size, because wrapped lines and lines that scrolled out of view cannot be erased
            // reliably.
            foreach (var line in lines.TakeLast(GetUsableSize(rows)))
            {
                console.Out.WriteLine(line[..Math.Min(line.Length, GetUsableSize(columns))]);
                statusLineCount++;
            }
        });
    }

    /// <summary>
    /// Returns one less than the given number of rows or columns, or no limit if the size is unknown.
    /// </summary>
    private static int GetUsableSize(int size) => size > 1 ? size - 1 : int.MaxValue;

    private void Write(Action write)
    {
        lock (gate)
        {
            try
            {
                // CSI n F moves the cursor up n lines to the first column. CSI J erases to the end of the screen.
                if (statusLineCount > 0)
                    console.Out.Write($"\e[{statusLineCount}F\e[J");
                statusLineCount = 0;
                write();
                console.Out.Flush();
            }
            catch (IOException)
            {
                // The terminal has been closed.
            }
        }
    }
}
