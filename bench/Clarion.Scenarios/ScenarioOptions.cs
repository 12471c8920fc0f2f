using System.Globalization;

namespace Clarion.Scenarios;

/// <summary>The command line of <c>bench/scenarios</c>.</summary>
internal sealed record ScenarioOptions
{
    /// <summary>Gets the arguments that are not valid options, which must be scenario names.</summary>
    public IReadOnlyList<string> Names { get; private init; } = [];

    /// <summary>Gets the number of failures that the failover scenario measures (<c>--rounds</c>).</summary>
    public int Rounds { get; private init; } = 5;

    /// <summary>Gets the duration of the soak run (<c>--minutes</c>).</summary>
    public TimeSpan Duration { get; private init; } = TimeSpan.FromHours(1);

    /// <summary>Gets the seed that selects the faults of the soak run (<c>--seed</c>).</summary>
    public int Seed { get; private init; } = 1;

    /// <summary>Gets the executable that gateway-filters and gateway-small compare with (<c>--baseline</c>).</summary>
    public string? BaselineExecutable { get; private init; }

    /// <summary>Reads a setting of a scenario from an environment variable.</summary>
    /// <exception cref="InvalidOperationException">The value is not a positive integer.</exception>
    public static int ReadPositiveInteger(string variable, int defaultValue)
    {
        if (Environment.GetEnvironmentVariable(variable) is not { } text)
            return defaultValue;
        if (int.TryParse(text, CultureInfo.InvariantCulture, out var value) && value > 0)
            return value;
        throw new InvalidOperationException($"Invalid value \"{text}\" in {variable}. Use a positive integer.");
    }

    public static ScenarioOptions Parse(IEnumerable<string> arguments)
    {
        var options = new ScenarioOptions();
        foreach (var argument in arguments)
        {
            var parts = argument.Split('=', 2);
            var isNumber = int.TryParse(parts[^1], NumberStyles.None, CultureInfo.InvariantCulture, out var value);
            options = parts[0] switch
            {
                "--rounds" when value > 0 => options with { Rounds = value },
                "--minutes" when value > 0 => options with { Duration = TimeSpan.FromMinutes(value) },
                "--seed" when isNumber => options with { Seed = value },
                "--baseline" when parts is [_, { Length: > 0 } path] => options with { BaselineExecutable = path },
                _ => options with { Names = [.. options.Names, argument] },
            };
        }

        return options;
    }
}
