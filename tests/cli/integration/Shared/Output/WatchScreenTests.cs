using Clarion.Output;

namespace Clarion.Tests.Integration.Shared.Output;

public sealed class WatchScreenTests : IDisposable
{
    private const string ClearScreen = "\u001b[H\u001b[2J";

    private readonly StringWriter output = new();

    private Terminal RedirectedTerminal => new(TextReader.Null, output, TextWriter.Null);

    private Terminal InteractiveTerminal => new(TextReader.Null, output, TextWriter.Null) { IsTerminal = true };

    [Fact]
    public void Watch_redraws_a_terminal_only_when_the_content_changes()
    {
        var screen = new WatchScreen(InteractiveTerminal, OutputFormat.Table);
        screen.Show(CreateDocument("one"));
        screen.Show(CreateDocument("one"));
        screen.Show(CreateDocument("two"));
        Assert.Equal($"{ClearScreen}one\n{ClearScreen}two\n", output.ToString());
    }

    [Fact]
    public void Watch_redraws_unchanged_content_after_other_output()
    {
        var screen = new WatchScreen(InteractiveTerminal, OutputFormat.Table);
        screen.Show(CreateDocument("one"));
        screen.Invalidate();
        screen.Show(CreateDocument("one"));
        Assert.Equal($"{ClearScreen}one\n{ClearScreen}one\n", output.ToString());
    }

    [Fact]
    public void Watch_writes_only_changes_when_the_output_is_not_a_terminal()
    {
        var screen = new WatchScreen(RedirectedTerminal, OutputFormat.Table);
        screen.Show(CreateDocument("one", "same"));
        screen.Show(CreateDocument("one", "same"));
        screen.Show(CreateDocument("two", "same"));
        Assert.Equal("one\nsame\ntwo\n", output.ToString());
    }

    [Fact]
    public void Watch_writes_a_stream_of_complete_YAML_documents()
    {
        var screen = new WatchScreen(RedirectedTerminal, OutputFormat.Yaml);
        screen.Show(CreateDocument("one", "same"));
        screen.Show(CreateDocument("two", "same"));
        Assert.Equal("lines:\n- one\n- same\n---\nlines:\n- two\n- same\n", output.ToString());
    }

    public void Dispose() => output.Dispose();

    private static Document CreateDocument(params string[] lines) =>
        new Document(new TextSection("lines", [.. lines.Select(line => (Cell)line)]));
}
