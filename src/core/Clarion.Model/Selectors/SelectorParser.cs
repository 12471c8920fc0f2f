using System.Buffers;
using Clarion.Api.Meta;
using Clarion.Model.Validation;

namespace Clarion.Model.Selectors;

/// <summary>
/// Validates a <c>meta.k8s.io/v1</c> LabelSelector and converts it to a <see cref="Selector"/>. Label keys and values
/// must follow the API server's rules.
/// </summary>
public static class SelectorParser
{
    private const int MaxNameLength = 63;
    private const int MaxPrefixLength = 253;

    private static readonly SearchValues<char> LettersAndDigits =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789");

    private static readonly SearchValues<char> NameCharacters =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.");

    private static readonly SearchValues<char> PrefixCharacters =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyz0123456789-.");

    /// <summary>Parses one selector. <paramref name="field"/> is the selector's path in the object.</summary>
    public static Parsed<Selector> Parse(LabelSelector selector, ObjectId source, string field)
    {
        var errors = new DiagnosticCollector(source);
        return errors.ToResult(Parse(selector, field, errors));
    }

    internal static ImmutableArray<Selector> ParseAll(
        IReadOnlyList<LabelSelector>? selectors, string field, DiagnosticCollector errors)
    {
        if (selectors is null)
            return [];
        var parsed = new List<Selector>(selectors.Count);
        for (var i = 0; i < selectors.Count; i++)
        {
            var errorCountBefore = errors.Count;
            var selector = Parse(selectors[i], $"{field}[{i}]", errors);
            if (errors.Count == errorCountBefore)
                parsed.Add(selector);
        }

        return errors.RejectDuplicates(parsed, selector => selector.ToString(), field);
    }

    internal static Selector Parse(LabelSelector selector, string field, DiagnosticCollector errors)
    {
        var requirements = ImmutableArray.CreateBuilder<Requirement>();
        foreach (var (key, value) in selector.MatchLabels ?? ImmutableDictionary<string, string>.Empty)
        {
            CheckKey(key, $"{field}.matchLabels", errors);
            CheckValue(value, $"{field}.matchLabels[{key}]", errors);
            requirements.Add(new Requirement(key, SelectorOperator.In, [value]));
        }

        var expressions = selector.MatchExpressions ?? [];
        for (var i = 0; i < expressions.Count; i++)
        {
            if (ParseRequirement(expressions[i], $"{field}.matchExpressions[{i}]", errors) is { } requirement)
                requirements.Add(requirement);
        }

        return new Selector(requirements.ToImmutable());
    }

    private static Requirement? ParseRequirement(
        LabelSelectorRequirement expression, string field, DiagnosticCollector errors)
    {
        var values = expression.Values ?? [];
        SelectorOperator? selectorOperator = expression.Operator switch
        {
            "In" => SelectorOperator.In,
            "NotIn" => SelectorOperator.NotIn,
            "Exists" => SelectorOperator.Exists,
            "DoesNotExist" => SelectorOperator.DoesNotExist,
            _ => null,
        };
        CheckKey(expression.Key, $"{field}.key", errors);
        if (selectorOperator is null)
        {
            errors.Add($"{field}.operator", ValidationReason.InvalidSelector,
                $"unknown operator \"{expression.Operator}\"", "Use In, NotIn, Exists or DoesNotExist.");
            return null;
        }

        var takesValues = selectorOperator is SelectorOperator.In or SelectorOperator.NotIn;
        if (takesValues == (values.Count == 0))
        {
            var (problem, fix) = takesValues
                ? ("requires at least one value", "Add a value or use Exists.")
                : ("does not accept values", "Remove them or use In.");
            errors.Add(
                $"{field}.values", ValidationReason.InvalidSelector, $"operator {expression.Operator} {problem}", fix);
        }

        foreach (var value in values)
            CheckValue(value, $"{field}.values", errors);
        return new Requirement(expression.Key, selectorOperator.Value,
            errors.RejectDuplicates(values, value => value, $"{field}.values"));
    }

    private static void CheckKey(string key, string field, DiagnosticCollector errors)
    {
        var slash = key.IndexOf('/', StringComparison.Ordinal);
        var isValid = slash < 0
            ? IsValidName(key)
            : IsValidPrefix(key.AsSpan(0, slash)) && IsValidName(key.AsSpan(slash + 1));
        if (!isValid)
        {
            errors.Add(field, ValidationReason.InvalidSelector,
                $"\"{key}\" is not a valid label name",
                "Use NAME or PREFIX/NAME with letters, digits, '-', '_' and '.'.");
        }
    }

    private static void CheckValue(string value, string field, DiagnosticCollector errors)
    {
        if (value.Length > 0 && !IsValidName(value))
        {
            errors.Add(field, ValidationReason.InvalidSelector,
                $"\"{value}\" is not a valid label value", "Use at most 63 letters, digits, '-', '_' and '.'.");
        }
    }

    private static bool IsValidName(ReadOnlySpan<char> text) => text.Length is > 0 and <= MaxNameLength
        && LettersAndDigits.Contains(text[0]) && LettersAndDigits.Contains(text[^1])
        && !text.ContainsAnyExcept(NameCharacters);

    private static bool IsValidPrefix(ReadOnlySpan<char> text) => text.Length is > 0 and <= MaxPrefixLength
        && text[0] is not ('-' or '.') && text[^1] is not ('-' or '.') && !text.ContainsAnyExcept(PrefixCharacters);
}
