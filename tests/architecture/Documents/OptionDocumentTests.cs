using System.CommandLine;
using System.Text.RegularExpressions;
using Clarion.CommandLine;
using Clarion.LabCli;

namespace Clarion.Tests.Architecture.Documents;

/// <summary>
/// Checks that the configuration reference matches the command-line options and environment variables.
/// </summary>
public sealed partial class OptionDocumentTests
{
    private static readonly string[] BuiltInOptions = ["--help", "--version"];

    [Fact]
    public void Configuration_reference_lists_exactly_the_existing_options() =>
        Assert.Equal(
            GetAllCommands().SelectMany(command => command.Options).Select(option => option.Name)
                .Except(BuiltInOptions).Distinct().Order(StringComparer.Ordinal),
            FindInPage(OptionRow()));

    [Fact]
    public void Configuration_reference_lists_exactly_the_existing_environment_variables() =>
        Assert.Equal(
            GetAllCommands().SelectMany(command => command.Options).OfType<ISetting>()
                .Select(setting => setting.EnvironmentVariable).OfType<string>()
                .Distinct().Order(StringComparer.Ordinal),
            FindInPage(VariableRow()));

    private static IEnumerable<Command> GetAllCommands() =>
        Flatten(CommandLineApp.CreateDefaultRoot()).Concat(
            Flatten(LabCommandLine.CreateRoot(Invocation.CreateForCurrentProcess())));

    /// <summary>Omits the commands for which the page refers to the generated CLI reference.</summary>
    private static IEnumerable<Command> Flatten(Command root) =>
        root.Subcommands.Where(command => command.Name is not ("migrate" or "vip")).SelectMany(Flatten).Prepend(root);

    private static IEnumerable<string> FindInPage(Regex pattern) =>
        pattern.Matches(File.ReadAllText(Repository.GetPath("docs/reference/configuration.md")))
            .Select(match => match.Groups[1].Value).Distinct().Order(StringComparer.Ordinal);

    [GeneratedRegex(@"^\| `(--[a-z0-9-]+)`", RegexOptions.Multiline)]
    private static partial Regex OptionRow();

    [GeneratedRegex(@"^\|[^|]*\| `([A-Z0-9_]+)` \|", RegexOptions.Multiline)]
    private static partial Regex VariableRow();
}
