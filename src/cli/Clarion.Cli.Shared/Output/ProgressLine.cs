namespace Clarion.Output;

/// <summary>
/// Shows the current activity on the terminal if a command takes longer than one second. Disposing erases the line.
/// Nothing is shown before <see cref="Start"/>, because a credential plugin may be prompting for a password on the same
/// line. This class is thread-safe.
/// </summary>
internal sealed class ProgressLine : IDisposable
{
    private static readonly TimeSpan DisplayDelay = TimeSpan.FromSeconds(1);

    private const string Ellipsis = " ...";

    /// <summary>
    /// The width to assume if the terminal width is unknown, for example when standard output is redirected.
    /// </summary>
    private const int DefaultWidth = 80;

    private const string ClearLine = "\r\u001b[K";

    private readonly Terminal terminal;
    private readonly Lock gate = new();
    private readonly ITimer timer;
    private string activity;
    private bool isShown;
    private bool isDisposed;

    public ProgressLine(Terminal terminal, TimeProvider time, string activity)
    {
        this.terminal = terminal;
        this.activity = activity;
        timer = time.CreateTimer(_ => Show(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Starts the delay after which the line appears.</summary>
    public void Start() => timer.Change(DisplayDelay, Timeout.InfiniteTimeSpan);

    public void Report(string newActivity)
    {
        lock (gate)
        {
            activity = newActivity;
            if (isShown && !isDisposed)
                Draw();
        }
    }

    public void Dispose()
    {
        timer.Dispose();
        lock (gate)
        {
            if (isShown && !isDisposed)
                terminal.Error.Write(ClearLine);
            isDisposed = true;
        }
    }

    private void Show()
    {
        lock (gate)
        {
            if (isDisposed || !terminal.ShowsProgress)
                return;
            isShown = true;
            Draw();
        }
    }

    /// <summary>Draws the text, truncated to one line because only the last line can be erased.</summary>
    private void Draw()
    {
        var maxLength = (terminal.Width ?? DefaultWidth) - Ellipsis.Length - 1;
        var text = TextWidth.Sanitize(activity);
        terminal.Error.Write(
            $"{ClearLine}{(text.Length > maxLength ? text[..Math.Max(0, maxLength)] : text)}{Ellipsis}");
    }
}
