using System.Text;

namespace Clarion.Commands.Help;

/// <summary>Generates the man page from the command tree.</summary>
internal static class ManualPage
{
    private static readonly (string Name, string Description)[] ExitCodes =
    [
        ("0", "The command succeeded and found no problems."),
        ("1", "The command found a problem, or Clarion is not installed in the cluster."),
        ("2", "The command line is invalid. Nothing was done."),
        ("3", "The API server was unreachable or denied access."),
        ("4", "The check command found no failure, but could not verify that clients can connect."),
        ("5", "The migrate verify command found a request that stops working."),
        ("6", "The migrate verify command found only other differences."),
        ("130", "The command was interrupted before it produced output. With --watch, an interrupt exits with 0."),
    ];

    private static readonly (string Name, string Description)[] Variables =
    [
        ("KUBECONFIG", "Colon-separated kubeconfig files. If entries share a name, the first takes precedence."),
        ("HTTPS_PROXY, NO_PROXY", "The proxy for API server requests and the hosts that bypass it, as in kubectl."),
        ("NO_COLOR", "Disables colored output if set to a non-empty value."),
    ];

    /// <summary>Creates the hidden command that prints the man page: <c>clarion __man &gt; clarion.1</c>.</summary>
    public static Command CreateCommand(Invocation invocation)
    {
        var command = new Command("__man") { Hidden = true };
        command.SetAction(parsed =>
            invocation.Terminal.Output.Write(Write((RootCommand)parsed.RootCommandResult.Command)));
        return command;
    }

    /// <summary>Returns the complete man page in roff format.</summary>
    public static string Write(RootCommand root)
    {
        var page = new StringBuilder();
        page.Append(".\\\" Generated. To update, run: CLARION_UPDATE=1 ./test --suite architecture ManualPage\n");
        page.Append(".TH CLARION 1 \"\" \"Clarion\" \"User Commands\"\n");
        page.Append(".SH NAME\nclarion \\- ").Append(Escape(root.Description ?? "")).Append('\n');
        page.Append(".SH SYNOPSIS\n.B clarion\n").Append(Escape("COMMAND [OPTIONS]")).Append('\n');
        page.Append(".PP\n.B kubectl clarion\n").Append(Escape("COMMAND [OPTIONS]")).Append('\n');
        page.Append(".SH COMMANDS\n");
        foreach (var command in CommandText.GetVisibleSubcommands(root))
            AppendCommand(page, command);
        page.Append(".SH EXIT STATUS\n");
        AppendEntries(page, ExitCodes);
        page.Append(".SH ENVIRONMENT\n");
        AppendEntries(page, [.. Variables, .. GetOptionVariables(root)]);
        page.Append(".SH SEE ALSO\n.BR kubectl (1)\n");
        return page.ToString();
    }

    private static void AppendCommand(StringBuilder page, Command command)
    {
        var usage = CommandText.GetUsage(command, Invocation.ExecutableName);
        page.Append(".SS ").Append(Escape(usage)).Append('\n');
        page.Append(Escape(command.Description ?? "")).Append('\n');
        foreach (var paragraph in (command as DocumentedCommand)?.Details ?? [])
            page.Append(".PP\n").Append(Escape(paragraph)).Append('\n');
        AppendEntries(page, CommandText.DescribeArguments(command));
        AppendEntries(page, CommandText.DescribeOptions(command));
        if (command is DocumentedCommand { Examples: { Count: > 0 } examples })
        {
            page.Append(".PP\nExamples:\n.PP\n.nf\n.RS\n");
            foreach (var line in examples)
                page.Append(Escape(line)).Append('\n');
            page.Append(".RE\n.fi\n");
        }

        foreach (var subcommand in CommandText.GetVisibleSubcommands(command))
            AppendCommand(page, subcommand);
    }

    private static void AppendEntries(StringBuilder page, IEnumerable<(string Name, string Description)> entries)
    {
        foreach (var (name, description) in entries)
            page.Append(".TP\n.B ").Append(Escape(name)).Append('\n').Append(Escape(description)).Append('\n');
    }

    private static IEnumerable<(string Name, string Description)> GetOptionVariables(RootCommand root) =>
        root.Subcommands.SelectMany(command => command.Options).Where(option => !option.Hidden)
            .Select(option => (Variable: (option as ISetting)?.EnvironmentVariable, option.Name))
            .Where(setting => setting.Variable is not null).DistinctBy(setting => setting.Variable)
            .OrderBy(setting => setting.Variable, StringComparer.Ordinal)
            .Select(setting => (setting.Variable!, $"Sets the default value of {setting.Name}."));

    /// <summary>Escapes backslashes, hyphens and a leading roff control character.</summary>
    private static string Escape(string text)
    {
        var escaped = text.Replace("\\", "\\e", StringComparison.Ordinal).Replace("-", "\\-", StringComparison.Ordinal);
        return escaped.StartsWith('.') || escaped.StartsWith('\'') ? $"\\&{escaped}" : escaped;
    }
}
