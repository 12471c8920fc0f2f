using System.Globalization;
using System.Text.RegularExpressions;

namespace Clarion.EmbeddedApiServer.Selectors;

/// <summary>One requirement of a label selector.</summary>
/// <param name="Matches">Tests the label's value, which is <c>null</c> if the object does not have the label.</param>
internal sealed record LabelRequirement(string Key, Predicate<string?> Matches);

/// <summary>Parses a label selector. Invalid input sets an error and never throws.</summary>
internal sealed partial class LabelQueryParser(string text)
{
    private const string OperatorCharacters = "=!(),<>";

    private readonly Queue<string> tokens = new(TokenPattern().Matches(text).Select(token => token.Value));

    /// <summary>The first syntax error, or <c>null</c> if the selector is valid.</summary>
    public string? Error { get; private set; }

    public List<LabelRequirement> Parse()
    {
        var requirements = new List<LabelRequirement>();
        while (Error is null && tokens.Count > 0)
        {
            requirements.Add(ParseRequirement());
            var separator = ReadToken();
            if (separator is not ("" or ","))
                Fail($"found '{separator}', expected: ',' or 'end of string'");
            else if (separator is "," && tokens.Count == 0)
                Fail("found '', expected: identifier after ','");
        }

        return requirements;
    }

    private LabelRequirement ParseRequirement()
    {
        if (Peek() is "!")
        {
            ReadToken();
            return new LabelRequirement(ParseKey(), value => value is null);
        }

        var key = ParseKey();
        return new LabelRequirement(key, Peek() is "" or "," ? value => value is not null : ParseComparison());
    }

    private Predicate<string?> ParseComparison()
    {
        var token = ReadToken();
        switch (token)
        {
            case "in" or "notin":
                var values = ParseValueSet();
                var isIn = token == "in";
                return value => (value is not null && values.Contains(value)) == isIn;
            case "=" or "==" or "!=" or ">" or "<":
                var expected = Peek() is "" or "," ? "" : ReadToken();
                return token switch
                {
                    "!=" => value => value != expected,
                    ">" => value => Compare(value, expected) > 0,
                    "<" => value => Compare(value, expected) < 0,
                    _ => value => value == expected,
                };
            default:
                Fail($"found '{token}', expected: in, notin, =, ==, !=, gt, lt");
                return _ => false;
        }
    }

    private string ParseKey()
    {
        var key = ReadToken();
        if (key.Length == 0 || OperatorCharacters.Contains(key[0]))
            Fail($"found '{key}', expected: !, identifier, or 'end of string'");
        return key;
    }

    private List<string> ParseValueSet()
    {
        if (ReadToken() is not "(")
            Fail("found no '(', expected: '('");
        var values = new List<string>();
        while (Error is null)
        {
            values.Add(Peek() is "," or ")" ? "" : ReadToken());
            var separator = ReadToken();
            if (separator is ")")
                break;
            if (separator is not ",")
                Fail($"found '{separator}', expected: ',' or ')'");
        }

        return values;
    }

    /// <summary>
    /// Compares a label value with a bound as integers. Returns 0 if either is not an integer, so that neither
    /// <c>&lt;</c> nor <c>&gt;</c> matches.
    /// </summary>
    private static int Compare(string? value, string bound) =>
        long.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            && long.TryParse(bound, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var boundNumber)
            ? number.CompareTo(boundNumber)
            : 0;

    private void Fail(string error) => Error ??= error;

    /// <summary>Returns the next token without consuming it, or an empty string at the end of the input.</summary>
    private string Peek() => tokens.TryPeek(out var token) ? token : "";

    private string ReadToken() => tokens.TryDequeue(out var token) ? token : "";

    [GeneratedRegex(@"[=!]=|[=!(),<>]|[^\s=!(),<>]+")]
    private static partial Regex TokenPattern();
}
