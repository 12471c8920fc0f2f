using System.Text.RegularExpressions;
using Clarion.Api.Vocabulary;
using Clarion.CommandLine;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Tests.Architecture.Documents;

/// <summary>
/// Enforces docs/reference/compatibility.md. The current names come from the generated reference. With
/// <c>CLARION_UPDATE=1</c>, new names are added to the list, but a name can only be removed by hand.
/// </summary>
public sealed class StableNameTests
{
    private const string ListPath = "tests/architecture/Documents/stable-names.txt";

    /// <summary>Matches the code span in the first column of a table.</summary>
    private const string FirstColumn = @"^\| `([^`]+)`";

    [Fact]
    public void No_stable_name_disappears()
    {
        var current = FindNames().ToList();
        var listed = File.ReadAllLines(Repository.GetPath(ListPath));
        if (Environment.GetEnvironmentVariable("CLARION_UPDATE") == "1")
        {
            listed = [.. listed.Union(current).Order(StringComparer.Ordinal)];
            File.WriteAllLines(Repository.GetPath(ListPath), listed);
        }

        Rule.AssertNoViolations(listed.Except(current).Select(
            name => $"The stable {name} is missing. Restore it, or add an upgrade step and edit {ListPath}."));
        Rule.AssertNoViolations(current.Except(listed).Select(
            name => $"The {name} is new. Run: CLARION_UPDATE=1 ./test --suite architecture"));
    }

    private static IEnumerable<string> FindNames() =>
    [
        .. CrdPage.GetStableFields().Select(field => $"field {field}"),
        .. Find(AnnotationPage.Render(), @"(?:^## |Deprecated name:\*\* `)([\w./-]+)")
            .Select(name => $"annotation {name}"),
        .. from info in NginxAnnotationCatalog.All
           where info.Support == AnnotationSupport.Supported
           select $"annotation nginx.ingress.kubernetes.io/{info.Name}",
        .. typeof(IngressClassAnnotations).GetFields().Select(field => $"annotation {field.GetValue(null)}"),
        .. Find(HelmValuesPage.Render(), FirstColumn).Select(name => $"value {name}"),
        .. from row in Find(ReadFile("docs/reference/metrics.md"), @"^\| (`\w+` \| (?:counter|gauge|histogram) \|.*)")
           let cells = row.Split('|', StringSplitOptions.TrimEntries)
           from detail in Find(cells[2], @"`(\w+)`").Select(label => $"label {label}").Append(cells[1])
           select $"metric {cells[0].Trim('`')} {detail}",
        .. Find(ReadFile("deploy/chart/alerts.yaml"), "^  alert: (.+)").Select(name => $"alert {name}"),
        .. from section in GetSections(ReasonPage.Render())
           where !section.Text.Contains(ReasonPage.NotStable, StringComparison.Ordinal)
           from code in Find(section.Text, "^### (.+)")
           select $"reason {code}",
        .. from type in (Type[])[typeof(ConditionTypes), typeof(Translation.Reasons.StatusConditions)]
           from constant in type.GetFields()
           let name = $"{constant.GetValue(null)}"
           where name.StartsWith(Annotations.ClarionPrefix, StringComparison.Ordinal)
           select $"condition {name}",
        .. FindCommands(CommandTree.CreateDefault(), "command clarion"),
        .. typeof(ExitCode).GetFields().Select(field => $"exit code {field.GetValue(null)} {field.Name}"),
    ];

    private static IEnumerable<string> FindCommands(System.CommandLine.Command command, string path) =>
    [
        path,
        .. command.Options.SelectMany(option => option.Aliases.Append(option.Name)).Select(name => $"{path} {name}"),
        .. command.Subcommands.Where(child => !child.Hidden)
            .SelectMany(child => FindCommands(child, $"{path} {child.Name}")),
    ];

    private static IEnumerable<(string Title, string Text)> GetSections(string page) =>
        $"\n{page}".Split("\n## ").Skip(1).Select(text => (text.Split('\n')[0], text));

    private static IEnumerable<string> Find(string text, string pattern) =>
        Regex.Matches(text, pattern, RegexOptions.Multiline).Select(match => match.Groups[1].Value);

    private static string ReadFile(string path) => File.ReadAllText(Repository.GetPath(path));
}
