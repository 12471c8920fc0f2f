using System.CommandLine.Parsing;

namespace Clarion.CommandLine;

/// <summary>
/// An option with a custom parser and an optional environment variable. The command line takes precedence over the
/// variable, and the variable over the default value. An empty variable counts as unset.
/// </summary>
internal sealed class Setting<T> : Option<T>, ISetting
{
    /// <param name="name">The name, including the dashes. Options that MetalLB also has use MetalLB's name.</param>
    /// <param name="environmentVariable">The name of the environment variable, or null if there is none.</param>
    /// <param name="description">The help text, including the unit, the range and the default.</param>
    /// <param name="parse">Converts text to a value. See <see cref="OptionParsers"/> for how it reports errors.</param>
    public Setting(string name, string? environmentVariable, string description, T defaultValue, Func<string, T> parse)
        : base(name)
    {
        EnvironmentVariable = environmentVariable;
        Description = description;
        DefaultValueFactory = result =>
            EnvironmentValue is { } text ? ParseValue(result, environmentVariable!, text, parse)! : defaultValue;
        CustomParser = result => ParseValue(result, name, result.Tokens is [var token] ? token.Value : "", parse);
        if (defaultValue is bool)
            Arity = ArgumentArity.ZeroOrOne;
    }

    public string? EnvironmentVariable { get; }

    private string? EnvironmentValue =>
        EnvironmentVariable is not null
            && Environment.GetEnvironmentVariable(EnvironmentVariable) is { Length: > 0 } text ? text : null;

    /// <summary>Returns whether the option was set on the command line or by its environment variable.</summary>
    public bool IsSetIn(SymbolResult command) =>
        command.GetResult(this) is { Implicit: false } || EnvironmentValue is not null;

    /// <param name="source">The name of the option or variable that supplied the text.</param>
    private static T? ParseValue(ArgumentResult result, string source, string text, Func<string, T> parse)
    {
        try
        {
            return parse(text);
        }
        catch (FormatException exception)
        {
            result.AddError($"Invalid value \"{text}\" for {source}. {exception.Message}");
            return default;
        }
    }
}

/// <summary>An option that can also be set by an environment variable.</summary>
internal interface ISetting
{
    /// <summary>The name of the environment variable, or null if there is none.</summary>
    string? EnvironmentVariable { get; }
}
