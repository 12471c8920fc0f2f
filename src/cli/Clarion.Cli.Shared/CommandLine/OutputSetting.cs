using Clarion.Output;

namespace Clarion.CommandLine;

/// <summary>Creates the <c>--output</c> option, which selects the output format.</summary>
internal static class OutputSetting
{
    public static Setting<OutputFormat> Create()
    {
        var setting = new Setting<OutputFormat>(
            "--output", null, "Output format: table, json or yaml. Default: table.", OutputFormat.Table, Parse)
        {
            HelpName = "FORMAT",
            Aliases = { "-o" },
        };

        // By default, System.CommandLine completes the names of the enum members.
        setting.CompletionSources.Clear();
        setting.CompletionSources.Add("table", "json", "yaml");
        return setting;
    }

    private static OutputFormat Parse(string text) => text switch
    {
        "table" => OutputFormat.Table,
        "json" => OutputFormat.Json,
        "yaml" => OutputFormat.Yaml,
        _ => throw new FormatException("Use table, json or yaml."),
    };
}
