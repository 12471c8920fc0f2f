using System.Text.RegularExpressions;

namespace Clarion.Tests.Architecture.Documents;

public sealed partial class LinkTests
{
    [Fact]
    public void Every_link_between_documents_leads_somewhere() =>
        Rule.HasNoBreach(Documents().SelectMany(DeadLinks));

    [Fact]
    public void Every_link_to_a_section_finds_its_heading() =>
        Rule.HasNoBreach(Documents().SelectMany(document => SectionLink().Matches(TextOf(document))
            .Select(match => (Target: match.Groups[1].Value, Section: match.Groups[2].Value))
            .Where(link => !SectionsOf(link.Target is "" ? document : Resolve(document, link.Target))
                .Contains(link.Section))
            .Select(link => $"{document} -> {link.Target}#{link.Section}")));

    [Fact]
    public void Every_alert_links_to_what_to_do()
    {
        var alerts = TextOf("deploy/chart/alerts.yaml");
        var sections = RunbookLink().Matches(alerts).Select(match => match.Groups[1].Value).ToList();
        Assert.Equal(alerts.Split("\n  alert: ").Length - 1, sections.Count);
        Rule.HasNoBreach(sections.Except(SectionsOf("docs/troubleshooting.md")));
    }

    [Fact]
    public void README_and_the_index_together_link_every_document()
    {
        var linked = new[] { "README.md", "docs/index.md" }.SelectMany(LinksOf).ToHashSet();
        Rule.HasNoBreach(Documents().Except(linked).Except(["README.md", "docs/index.md"])
            .Where(path => !path.StartsWith("docs/decisions/", StringComparison.Ordinal)));
    }

    private static IEnumerable<string> Documents() =>
        Repository.Files("", "*.md");

    private static IEnumerable<string> DeadLinks(string document) =>
        LinksOf(document).Where(target => !Path.Exists(Repository.PathOf(target)))
            .Select(target => $"{document} -> {target}");

    private static IEnumerable<string> LinksOf(string document) =>
        Link().Matches(TextOf(document))
            .Select(match => match.Groups[1].Value)
            .Where(target => !target.Contains("://", StringComparison.Ordinal) && target[0] != '#')
            .Select(target => Resolve(document, target.Split('#')[0]));

    private static string Resolve(string document, string target) => Path.GetRelativePath(
        Repository.Root, Path.Combine(Repository.Root, Path.GetDirectoryName(document)!, target));

    private static string TextOf(string path) => File.ReadAllText(Repository.PathOf(path));

    /// <summary>The headings of a document, as GitHub names their places.</summary>
    private static IEnumerable<string> SectionsOf(string document) =>
        Heading().Matches(TextOf(document)).Select(match => string.Concat(match.Groups[1].Value.ToLowerInvariant()
            .Where(sign => char.IsLetterOrDigit(sign) || sign is '-' or '_' or ' ')).Replace(' ', '-'));

    [GeneratedRegex(@"\]\(([^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"\]\(([^)\s#:]*)#([^)\s]+)\)")]
    private static partial Regex SectionLink();

    [GeneratedRegex("runbook_url: RUNBOOK#(.+)")]
    private static partial Regex RunbookLink();

    [GeneratedRegex("^#+ (.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();
}
