namespace Clarion.Output;

/// <summary>
/// Displays successive versions of a document in watch mode. On a terminal, a table is redrawn when its content
/// changes. Any other output is appended to.
/// </summary>
internal sealed class WatchScreen(Terminal terminal, OutputFormat format)
{
    private const string HomeAndClear = "\u001b[H\u001b[2J";

    private Document? lastDocument;
    private string? lastText;

    public void Show(Document document)
    {
        if (terminal.IsTerminal && format == OutputFormat.Table)
            Redraw(document);
        else if (document.GetChangesSince(lastDocument) is { } changed)
            Append(format == OutputFormat.Table ? changed : document);
        lastDocument = document;
    }

    /// <summary>
    /// Forces a redraw on the next update. Call this method after writing anything else to the screen.
    /// </summary>
    public void Invalidate() => lastText = null;

    private void Redraw(Document document)
    {
        var text = DocumentWriter.Write(document, format, terminal);
        if (text == lastText)
            return;
        lastText = text;
        terminal.Output.Write(HomeAndClear + text);
        terminal.Output.Flush();
    }

    private void Append(Document document)
    {
        // YAML documents in a stream need a separator. JSON objects do not.
        if (lastDocument is not null && format == OutputFormat.Yaml)
            terminal.Output.Write("---\n");
        terminal.Output.Write(DocumentWriter.Write(document, format, terminal));
        terminal.Output.Flush();
    }
}
