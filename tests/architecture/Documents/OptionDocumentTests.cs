using System.CommandLine;
using System.Text.RegularExpressions;
using Clarion.CommandLine;
using Clarion.LabCli;

namespace Clarion.Tests.Architecture.Documents;

/// <summary>
/// Checks that the configuration reference has what the generated CLI reference omits.
/// </summary>
public sealed partial class OptionDocumentTests
{
    [Fact]
    public void Configuration_reference_lists_exactly_the_options_that_are_hidden_or_have_a_variable() =>
        Assert.Equal(
            GetAllCommands().SelectMany(command => command.Options)
                .Where(option => option.Hidden || option is ISetting { EnvironmentVariable: not null })
                .Select(option => option.Name).Distinct().Order(StringComparer.Ordinal),
            FindInPage(OptionRow()));

    [Fact]
    public void Configuration_reference_lists_exactly_the_existing_environment_variables() =>
        Assert.Equal(
            GetAllCommands().SelectMany(command => command.Options).OfType<ISetting>()
                .Select(setting => setting.EnvironmentVariable).OfType<string>()
                .Distinct().Order(StringComparer.Ordinal),
            FindInPage(VariableRow()));

    private static IEnumerable<Command> GetAllCommands() =>
        Flatten(CommandTree.CreateDefault()).Concat(
            Flatten(LabCommandLine.CreateRoot(Invocation.CreateForCurrentProcess())));

    private static IEnumerable<Command> Flatten(Command root) =>
        root.Subcommands.SelectMany(Flatten).Prepend(root);

    private static IEnumerable<string> FindInPage(Regex pattern) =>
        pattern.Matches(File.ReadAllText(Repository.GetPath("docs/reference/configuration.md")))
            .Select(match => match.Groups[1].Value).Distinct().Order(StringComparer.Ordinal);

    [GeneratedRegex(@"^\| `(--[a-z0-9-]+)`", RegexOptions.Multiline)]
    private static partial Regex OptionRow();

    [GeneratedRegex(@"^\|[^|]*\| `([A-Z0-9_]+)` \|", RegexOptions.Multiline)]
    private static partial Regex VariableRow();
}
