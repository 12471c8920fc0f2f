using System.Text;

namespace Clarion.Verbs;

/// <summary>The man page, made of the command tree.</summary>
internal static class ManualPage
{
    private static readonly (string Name, string Meaning)[] ExitCodes =
    [
        ("0", "Success, and no problems found."),
        ("1", "Success, but problems were found."),
        ("2", "Invalid command line; nothing was done."),
        ("3", "The API server could not be reached, or denied access."),
        ("130", "Interrupted before there was any output; an interrupted watch exits with 0."),
    ];

    private static readonly (string Name, string Meaning)[] Variables =
    [
        ("KUBECONFIG", "Kubeconfig files, separated by colons; if two entries have the same name, the first one wins."),
        ("HTTPS_PROXY, NO_PROXY", "Proxy for the API server, and hosts to reach without it, as in kubectl."),
        ("NO_COLOR", "Disables colors if set and not empty."),
    ];

    /// <summary>The hidden verb that prints it: <c>clarion __man &gt; clarion.1</c>.</summary>
    public static Command CreateVerb(Invocation invocation)
    {
        var verb = new Command("__man") { Hidden = true };
        verb.SetAction(parsed =>
            invocation.Terminal.Output.Write(Write((RootCommand)parsed.RootCommandResult.Command)));
        return verb;
    }

    /// <summary>All of it, in roff.</summary>
    public static string Write(RootCommand root)
    {
        var page = new StringBuilder();
        page.Append(".\\\" Made from the command line: CLARION_UPDATE=1 ./test --suite architecture ManualPage\n");
        page.Append(".TH CLARION 1 \"\" \"Clarion\" \"User Commands\"\n");
        page.Append(".SH NAME\nclarion \\- ").Append(Text(root.Description ?? "")).Append('\n');
        page.Append(".SH SYNOPSIS\n.B clarion\n").Append(Text("VERB [OPTIONS]")).Append('\n');
        page.Append(".PP\n.B kubectl clarion\n").Append(Text("VERB [OPTIONS]")).Append('\n');
        page.Append(".SH VERBS\n");
        foreach (var verb in root.Subcommands.Where(verb => !verb.Hidden))
            Append(page, verb);
        page.Append(".SH EXIT STATUS\n");
        Entries(page, ExitCodes);
        page.Append(".SH ENVIRONMENT\n");
        Entries(page, [.. Variables, .. VariablesOf(root)]);
        page.Append(".SH SEE ALSO\n.BR kubectl (1)\n");
        return page.ToString();
    }

    private static void Append(StringBuilder page, Command verb)
    {
        page.Append(".SS ").Append(Text(CommandText.UsageOf(verb, Invocation.OwnName))).Append('\n');
        page.Append(Text(verb.Description ?? "")).Append('\n');
        foreach (var paragraph in (verb as Verb)?.Details ?? [])
            page.Append(".PP\n").Append(Text(paragraph)).Append('\n');
        Entries(page, CommandText.ArgumentsOf(verb));
        Entries(page, CommandText.OptionsOf(verb));
        if (verb is Verb { Examples: { Count: > 0 } examples })
        {
            page.Append(".PP\nExamples:\n.PP\n.nf\n.RS\n");
            foreach (var line in examples)
                page.Append(Text(line)).Append('\n');
            page.Append(".RE\n.fi\n");
        }

        foreach (var inner in verb.Subcommands.Where(inner => !inner.Hidden))
            Append(page, inner);
    }

    private static void Entries(StringBuilder page, IEnumerable<(string Name, string Meaning)> entries)
    {
        foreach (var (name, meaning) in entries)
            page.Append(".TP\n.B ").Append(Text(name)).Append('\n').Append(Text(meaning)).Append('\n');
    }

    private static IEnumerable<(string Name, string Meaning)> VariablesOf(RootCommand root) =>
        root.Subcommands.SelectMany(verb => verb.Options).Where(option => !option.Hidden)
            .Select(option => (Variable: (option as ISetting)?.Variable, option.Name))
            .Where(setting => setting.Variable is not null).DistinctBy(setting => setting.Variable)
            .OrderBy(setting => setting.Variable, StringComparer.Ordinal)
            .Select(setting => (setting.Variable!, $"Default for {setting.Name}."));

    /// <summary>A dash is a dash, and no line begins with what roff obeys.</summary>
    private static string Text(string text)
    {
        var escaped = text.Replace("\\", "\\e", StringComparison.Ordinal).Replace("-", "\\-", StringComparison.Ordinal);
        return escaped.StartsWith('.') || escaped.StartsWith('\'') ? $"\\&{escaped}" : escaped;
    }
}
