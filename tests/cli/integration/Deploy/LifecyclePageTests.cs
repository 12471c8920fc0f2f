using System.Text.RegularExpressions;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>
/// Checks that the kubeadm suite runs every command of the installation, upgrade and uninstall pages. In that suite,
/// <c>self.follow("PAGE.md#ANCHOR")</c> runs all <c>sh</c> blocks of a section.
/// </summary>
public sealed partial class LifecyclePageTests
{
    public static TheoryData<string> Pages =>
    [
        "getting-started/installation.md", "operations/upgrades.md", "guides/uninstall.md",
    ];

    [Theory]
    [MemberData(nameof(Pages))]
    public void Kubeadm_suite_follows_exactly_the_sections_that_have_commands(string page)
    {
        var sections = Heading().Split(ReadPage(page))
            .Where(section => ShellBlock().IsMatch(section))
            .Select(section => section.Split('\n')[0].Replace(' ', '-'));
        var tests = File.ReadAllText(Path.Combine(SourceTree.Root, "tests/system/kubeadm/test_installation.py"));
        var followed = FollowCall().Matches(tests)
            .Where(call => call.Groups["page"].Value == Path.GetFileName(page))
            .Select(call => call.Groups["anchor"].Value)
            .Distinct();

        var comparer = StringComparer.OrdinalIgnoreCase;
        Assert.Equal(sections.Order(comparer), followed.Order(comparer), comparer);
    }

    [Theory]
    [MemberData(nameof(Pages))]
    public void Every_command_is_in_an_sh_block(string page)
    {
        var text = ReadPage(page);
        var commands = string.Concat(ShellBlock().Matches(text).Select(block => block.Value));
        var prose = DataBlock().Replace(ShellBlock().Replace(text, ""), "");

        Assert.DoesNotContain("```", prose, StringComparison.Ordinal);
        Assert.All(
            InlineCommand().Matches(prose).Select(match => match.Value.Trim('`')),
            command => Assert.Contains(command, commands, StringComparison.Ordinal));
    }

    private static string ReadPage(string page) => File.ReadAllText(Path.Combine(SourceTree.Root, "docs", page));

    [GeneratedRegex("^##+ ", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex("^```sh\n.*?^```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex ShellBlock();

    [GeneratedRegex("^```(text|yaml)\n.*?^```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex DataBlock();

    /// <summary>Matches inline code that consists of a program's name and arguments.</summary>
    [GeneratedRegex(@"\B`[a-z][a-z0-9/-]* [^`\n]+`")]
    private static partial Regex InlineCommand();

    [GeneratedRegex("""^[^#\n]*self\.follow\("(?<page>[^#]+)#(?<anchor>[^"]+)"\)""", RegexOptions.Multiline)]
    private static partial Regex FollowCall();
}
