using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace Clarion.Routing.Matching;

/// <summary>What a match asks of a value: to be this very one, or all of it to match a regular expression.</summary>
/// <param name="type">Null: Exact.</param>
internal readonly struct StringMatcher(string? type, string value)
{
    public const string RegularExpression = "RegularExpression";

    private const int LengthMax = 1_024;

    /// <summary>Compiling takes a millisecond. While the object is there that has an expression, it is kept.</summary>
    private static readonly ConditionalWeakTable<string, Regex> Compiled = [];

    private readonly Regex? expression =
        type == RegularExpression ? Compiled.GetValue(value, Re2.CompileWhole) : null;

    /// <summary>Why a regular expression cannot be used; null: it can.</summary>
    public static string? FindProblem(string expression)
    {
        if (expression.Length > LengthMax)
            return $"is longer than {LengthMax} characters";
        try
        {
            Compiled.GetValue(expression, Re2.CompileWhole);
            return null;
        }
        catch (RegexParseException problem)
        {
            return $"cannot be read: {problem.Error}";
        }
        catch (ArgumentException problem)
        {
            return $"cannot be read: {problem.Message}";
        }
        catch (NotSupportedException)
        {
            return "looks ahead or back, or repeats too much";
        }
    }

    public bool Matches(ReadOnlySpan<char> actual) => expression?.IsMatch(actual) ?? actual.SequenceEqual(value);
}
