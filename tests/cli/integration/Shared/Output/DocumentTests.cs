using Clarion.Output;

namespace Clarion.Tests.Integration.Shared.Output;

public sealed class DocumentTests
{
    private static readonly DateTimeOffset Now = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);

    private static readonly Document SampleDocument = new(
        new FactsSection("installation",
        [
            new Fact("Version", "version", "0.1.0"),
            new Fact("Healthy", "isHealthy", ((Cell)true).WithTone(Tone.Good)),
            new Fact("Since", "since", Cell.FromAge(Now - TimeSpan.FromMinutes(3), Now)),
            new Fact("Missing fact", "unknown", (string?)null),
        ]) { Title = "Installation" },
        new TableSection("pools",
            [new Column("POOL", "name"), new Column("FREE", "free") { IsNumber = true },
                new Column("ADDRESSES", "addresses")],
            [
                ["first", 9, Cell.FromList(["192.168.1.240-192.168.1.250", "2001:db8::/64"])],
                ["東京", 12_000, Cell.FromList([])],
                ["e\u0301te\u0301 \U0001F600", 1, "a\u001b[31mred\nline"],
            ]) { Title = "Pools" },
        new TableSection(
            "nodes", [new Column("NODE", "name")], []) { Title = "Nodes", EmptyText = "There are no nodes." },
        new TableSection("nothing", [new Column("NOTHING", "name")], []),
        new TextSection("remedies",
            ["Write it as 192.0.2.0/24: one range for IPv4 and another one for IPv6, each on a line of its own."]));

    private static readonly Terminal PlainTerminal = new(TextReader.Null, TextWriter.Null, TextWriter.Null);

    [Theory]
    [InlineData("table")]
    [InlineData("json")]
    [InlineData("yaml")]
    public void Document_has_the_same_content_in_each_output_format(string format) =>
        Golden.Verify($"document.{format}", DocumentWriter.Write(SampleDocument, ParseFormat(format), PlainTerminal));

    [Fact]
    public void Terminal_output_has_colors_and_fits_the_terminal_width() =>
        Golden.Verify(
            "document.terminal",
            DocumentWriter.Write(
                SampleDocument, OutputFormat.Table, PlainTerminal with { HasColors = true, Width = 60 }));

    [Fact]
    public void Diff_is_empty_when_only_time_has_passed() =>
        Assert.Null(CreateAgeDocument(Now + TimeSpan.FromHours(1)).GetChangesSince(CreateAgeDocument(Now)));

    [Fact]
    public void Diff_contains_only_added_changed_and_removed_rows()
    {
        var before = CreateTableDocument(["same", 1], ["changed", 1], ["gone", 1]);
        var after = CreateTableDocument(["same", 1], ["changed", 2], ["added", 3]);
        Assert.Equal(
            "NAME          COUNT\nchanged           2\nadded             3\ngone      (removed)\n",
            DocumentWriter.Write(after.GetChangesSince(before)!, OutputFormat.Table, PlainTerminal));
    }

    [Fact]
    public void Terminal_control_characters_in_untrusted_text_are_replaced()
    {
        const string MaliciousText = "a\u001b]0;b\u0007\u202Ec\u2028d";
        var document = new Document(
            new FactsSection("facts", [new Fact(MaliciousText, "key", MaliciousText)]) { Title = MaliciousText },
            new TableSection(
                "rows", [new Column("ROW", "row")], []) { Title = MaliciousText, EmptyText = MaliciousText });
        var output = DocumentWriter.Write(document, OutputFormat.Table, PlainTerminal);
        Assert.DoesNotContain(output, character => character is '\u001b' or '\u0007' or '\u202E' or '\u2028');
        Assert.Contains("a\uFFFD]0;b", output, StringComparison.Ordinal);
    }

    private static Document CreateTableDocument(params Cell[][] rows) =>
        new Document(
            new TableSection(
                "rows", [new Column("NAME", "name"), new Column("COUNT", "count") { IsNumber = true }], rows));

    private static Document CreateAgeDocument(DateTimeOffset now) =>
        new Document(new FactsSection("facts", [new Fact("Age", "age", Cell.FromAge(Now, now))]));

    private static OutputFormat ParseFormat(string name) => name switch
    {
        "json" => OutputFormat.Json,
        "yaml" => OutputFormat.Yaml,
        _ => OutputFormat.Table,
    };
}
