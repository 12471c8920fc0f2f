using Clarion.Inspection.Logs;

namespace Clarion.Commands.Logs;

/// <summary>Receives the requests that <c>clarion logs</c> has selected, the oldest first.</summary>
internal interface IRequestOutput
{
    void Add(LoggedRequest request);

    /// <summary>Shows the requests that have been added.</summary>
    void Flush();

    /// <summary>Offers the current notes to an output that redraws the screen, which would erase them.</summary>
    /// <returns>Whether the output shows the notes.</returns>
    bool ShowNotes(IReadOnlyList<Cell> notes);
}
