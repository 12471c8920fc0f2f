namespace Clarion.Inspection.Logs;

/// <summary>
/// The position in a pod's log. The kubelet resumes only at a whole second, so a new response repeats some lines, which
/// the cursor recognizes by their time. Several lines can have the same time.
/// </summary>
internal sealed class LogCursor
{
    private int linesAtTime;

    /// <summary>The number of lines at <see cref="Time"/> that the response will repeat, or null after them.</summary>
    private int? linesToSkip;

    /// <summary>The latest time of the lines that were read, or null before the first line.</summary>
    public DateTimeOffset? Time { get; private set; }

    public void BeginResponse() => linesToSkip = linesAtTime;

    /// <summary>Moves past the next line of the response.</summary>
    /// <returns>False if an earlier response contained the line.</returns>
    public bool Advance(DateTimeOffset received)
    {
        if (linesToSkip is not null && received < Time)
            return false;
        if (linesToSkip > 0 && received == Time)
        {
            linesToSkip--;
            return false;
        }

        linesToSkip = null;
        if (received == Time)
        {
            linesAtTime++;
        }
        else if (Time is null || received > Time)
        {
            Time = received;
            linesAtTime = 1;
        }

        return true;
    }
}
