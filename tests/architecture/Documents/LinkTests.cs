using System.Text.RegularExpressions;

namespace Clarion.Tests.Architecture.Documents;

/// <summary>Checks the links in all Markdown files as GitHub resolves them. MkDocs checks the site itself.</summary>
public sealed partial class LinkTests
{
    [Fact]
    public void Relative_links_point_to_existing_files() => Rule.AssertNoViolations(
        from document in GetDocuments()
        from link in GetLinks(document)
        where !Path.Exists(Repository.GetPath(link.Path))
        select $"{document} links to {link.Path}, which does not exist.");

    [Fact]
    public void Links_with_an_anchor_point_to_existing_headings() => Rule.AssertNoViolations(
        from document in GetDocuments()
        from link in GetLinks(document)
        where link.Anchor.Length > 0 && File.Exists(Repository.GetPath(link.Path))
        where !GetAnchors(link.Path).Contains(link.Anchor)
        select $"{document} links to {link.Path}#{link.Anchor}, which does not exist.");

    [Fact]
    public void Every_alert_links_to_a_troubleshooting_section()
    {
        var alerts = ReadFile("deploy/chart/alerts.yaml");
        var anchors = RunbookLink().Matches(alerts).Select(match => match.Groups[1].Value).ToList();
        Assert.Equal(alerts.Split("\n  alert: ").Length - 1, anchors.Count);
        Rule.AssertNoViolations(anchors.Except(GetAnchors("docs/operations/troubleshooting.md")));
    }

    [Fact]
    public void Every_page_is_in_the_site_navigation_or_the_list_of_decisions()
    {
        var navigation = NavigationEntry().Matches(ReadFile("mkdocs.yml")).Select(match => $"docs/{match.Groups[1]}");
        var decisions = GetLinks("docs/decisions/README.md").Select(link => link.Path)
            .Where(path => path.StartsWith("docs/decisions/", StringComparison.Ordinal))
            .Append("docs/decisions/README.md");
        Rule.AssertNoViolations(Repository.FindFiles("docs", "*.md").Except(navigation).Except(decisions)
            .Select(page => $"{page} is not listed. Add it to nav in mkdocs.yml or to docs/decisions/README.md."));
    }

    [Fact]
    public void Messages_link_to_existing_pages_of_the_site() => Rule.AssertNoViolations(
        from file in Repository.FindSources("*.cs").Concat(Repository.FindFiles("deploy/chart", "*"))
        from link in SiteLink().Matches(ReadFile(file))
        let page = $"docs/{link.Groups["page"]}.md"
        let anchor = link.Groups["anchor"].Value
        where !File.Exists(Repository.GetPath(page)) || (anchor.Length > 0 && !GetAnchors(page).Contains(anchor))
        select $"{file} links to {link}, which does not exist.");

    [Fact]
    public void Messages_do_not_refer_to_pages_in_a_clone() => Rule.AssertNoViolations(
        from file in Repository.FindSources("*.cs")
        from line in ReadFile(file).Split('\n', StringSplitOptions.TrimEntries)
        where !line.StartsWith("//", StringComparison.Ordinal) && PagePath().IsMatch(line)
        select $"{file} needs a link of the form https://clarion-lb.dev/SECTION/PAGE/ in: {line}");

    private static IEnumerable<string> GetDocuments() => Repository.FindFiles("", "*.md");

    /// <summary>Returns the relative links of a document, with paths relative to the repository root.</summary>
    private static IEnumerable<(string Path, string Anchor)> GetLinks(string document) =>
        from match in RelativeLink().Matches(ReadProse(document))
        select (Resolve(document, match.Groups["path"].Value), match.Groups["anchor"].Value);

    private static string Resolve(string document, string target)
    {
        if (target.Length == 0)
            return document;
        var path = Path.Combine(Repository.Root, Path.GetDirectoryName(document)!, target);
        return Path.GetRelativePath(Repository.Root, path);
    }

    /// <summary>Returns the anchors that GitHub generates for the headings of a document.</summary>
    private static IEnumerable<string> GetAnchors(string document) =>
        from match in Heading().Matches(ReadProse(document))
        select Punctuation().Replace(match.Groups[1].Value.ToLowerInvariant(), "").Replace(' ', '-');

    private static string ReadProse(string document) => CodeBlock().Replace(ReadFile(document), "");

    private static string ReadFile(string path) => File.ReadAllText(Repository.GetPath(path));

    [GeneratedRegex(@"\]\((?<path>[^)\s#:]*)(#(?<anchor>[^)\s]+))?\)")]
    private static partial Regex RelativeLink();

    [GeneratedRegex(@"https://clarion-lb\.dev/(?<page>[\w/-]*\w)/?(#(?<anchor>[\w-]+))?")]
    private static partial Regex SiteLink();

    [GeneratedRegex(@"\w/[\w-]+\.md\b")]
    private static partial Regex PagePath();

    [GeneratedRegex("runbook_url: RUNBOOK#(.+)")]
    private static partial Regex RunbookLink();

    [GeneratedRegex(@"^ +- (?:.*: )?([\w./-]+\.md)$", RegexOptions.Multiline)]
    private static partial Regex NavigationEntry();

    [GeneratedRegex("^#+ (.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex Punctuation();

    [GeneratedRegex("^ *```.*?^ *```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();
}
