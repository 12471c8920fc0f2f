using System.Text.RegularExpressions;

namespace Clarion.Tests.Architecture.Sources;

/// <summary>Checks all C# files against the size and layout rules.</summary>
public sealed partial class SourceTests
{
    [Fact]
    public void Source_files_follow_the_layout_rules()
    {
        var files = FindSourceFiles().Select(SourceFile.Read).ToList();
        var report = Path.Combine(AppContext.BaseDirectory, "long-code.txt");
        File.WriteAllLines(report, files.SelectMany(file => file.GetLengthWarnings()));
        Rule.AssertNoViolations(files.SelectMany(file => file.FindViolations()));
    }

    [Fact]
    public void Layout_violations_are_errors_and_excessive_length_is_a_warning()
    {
        var body = string.Concat(Enumerable.Repeat("        _ = 1;\n", SourceFile.MaxMethodLines));
        var overlongText = new string('x', SourceFile.MaxColumns);
        var text =
            $"namespace A {{ class B {{ void M() {{\n{body} }} }} class C {{ int N() => 1; }} }}\n// {overlongText}\n"
            + new string('\n', SourceFile.MaxLines);
        var file = new SourceFile("src/Utils/B.cs", text);
        var warnings = string.Join('\n', file.GetLengthWarnings());
        Assert.Matches("src/Utils/B.cs: The file has \\d+ lines", warnings);
        Assert.Matches("src/Utils/B.cs:1: The method has 62 lines", warnings);

        var violations = string.Join('\n', file.FindViolations());
        Assert.DoesNotContain(" lines", violations);
        Assert.Contains("columns. The limit is 120.", violations);
        Assert.Contains("Classes B and C have methods. Move each to a separate file.", violations);
        Assert.Contains("The namespace is block-scoped", violations);
        Assert.Contains("The folder name Utils is too generic", violations);
    }

    [Fact]
    public void Small_types_may_share_a_file_with_a_class() => Assert.Empty(new SourceFile(
        "src/B.cs",
        """
        namespace A;
        class B { void M() { } }
        abstract class C { public abstract int N(); }
        record D(int Value) { int N() => Value; }
        class E : System.Exception { }
        enum F { One }
        """).FindViolations());

    [Fact]
    public void Production_constructors_have_at_most_seven_parameters() =>
        Rule.AssertNoViolations(Repository.FindSources("*.cs").SelectMany(ConstructorRule.FindViolations));

    [Fact]
    public void Source_files_have_no_markers_of_unfinished_work() =>
        Rule.AssertNoViolations(
            FindSourceFiles().Where(path => !path.StartsWith("tests/architecture/", StringComparison.Ordinal))
            .Where(path => UnfinishedWorkMarker().IsMatch(File.ReadAllText(Repository.GetPath(path)))));

    [Fact]
    public void Log_event_IDs_are_unique() => Rule.AssertNoViolations(
        from path in Repository.FindSources("*.cs")
        from match in LogEventId().Matches(File.ReadAllText(Repository.GetPath(path)))
        group path by match.Groups[1].Value into paths
        where paths.Count() > 1
        select $"Event ID {paths.Key} is used in {string.Join(" and ", paths)}. Give each message its own ID.");

    private static IEnumerable<string> FindSourceFiles() => new[] { "src", "tools", "tests", "bench", "deploy" }
        .SelectMany(folder => Repository.FindFiles(folder, "*.cs"));

    [GeneratedRegex(@"\b(TODO(?!\([\w-]+, \d{4}-\d\d-\d\d\))|FIXME|HACK|NotImplementedException)\b")]
    private static partial Regex UnfinishedWorkMarker();

    [GeneratedRegex(@"\[LoggerMessage\(\s*(\d+)")]
    private static partial Regex LogEventId();
}
