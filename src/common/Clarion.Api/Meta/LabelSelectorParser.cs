using System.Buffers;
using Clarion.Primitives.Selectors;

namespace Clarion.Api.Meta;

/// <summary>
/// Validates a <c>meta.k8s.io/v1</c> LabelSelector and converts it to a <see cref="Selector"/>. Label keys and values
/// must follow the API server's rules.
/// </summary>
public static class LabelSelectorParser
{
    private const int MaxNameLength = 63;

    private static readonly SearchValues<char> LettersAndDigits =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789");

    private static readonly SearchValues<char> NameCharacters =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.");

    /// <summary>Returns the selector, or null if any part of it is invalid.</summary>
    public static Selector? ParseOrNull(LabelSelector selector)
    {
        var errors = new List<SelectorError>();
        var parsed = Parse(selector, field: "", errors);
        return errors.Count == 0 ? parsed : null;
    }

    /// <summary>Parses a selector. The result must not be used if an error was added.</summary>
    /// <param name="field">The selector's path in the object.</param>
    public static Selector Parse(LabelSelector selector, string field, List<SelectorError> errors)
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
        LabelSelectorRequirement expression, string field, List<SelectorError> errors)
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
            errors.Add(new SelectorError($"{field}.operator",
                $"unknown operator \"{expression.Operator}\"", "Use In, NotIn, Exists or DoesNotExist."));
            return null;
        }

        var takesValues = selectorOperator is SelectorOperator.In or SelectorOperator.NotIn;
        if (takesValues == (values.Count == 0))
        {
            var (problem, fix) = takesValues
                ? ("requires at least one value", "Add a value or use Exists.")
                : ("does not accept values", "Remove them or use In.");
            errors.Add(new SelectorError($"{field}.values", $"operator {expression.Operator} {problem}", fix));
        }

        foreach (var value in values)
            CheckValue(value, $"{field}.values", errors);
        return new Requirement(expression.Key, selectorOperator.Value, [.. values]);
    }

    private static void CheckKey(string key, string field, List<SelectorError> errors)
    {
        var slash = key.IndexOf('/', StringComparison.Ordinal);
        var isValid = slash < 0
            ? IsValidName(key)
            : IsValidPrefix(key.AsSpan(0, slash)) && IsValidName(key.AsSpan(slash + 1));
        if (!isValid)
        {
            errors.Add(new SelectorError(field,
                $"\"{key}\" is not a valid label name",
                "Use NAME or PREFIX/NAME with letters, digits, '-', '_' and '.'."));
        }
    }

    private static void CheckValue(string value, string field, List<SelectorError> errors)
    {
        if (value.Length > 0 && !IsValidName(value))
        {
            errors.Add(new SelectorError(field,
                $"\"{value}\" is not a valid label value", "Use at most 63 letters, digits, '-', '_' and '.'."));
        }
    }

    private static bool IsValidName(ReadOnlySpan<char> text) => text.Length is > 0 and <= MaxNameLength
        && LettersAndDigits.Contains(text[0]) && LettersAndDigits.Contains(text[^1])
        && !text.ContainsAnyExcept(NameCharacters);

    private static bool IsValidPrefix(ReadOnlySpan<char> text) =>
        DnsName.HasValidCharacters(text) && text[0] is not ('-' or '.') && text[^1] is not ('-' or '.');
}

/// <summary>Describes an invalid part of a label selector.</summary>
/// <param name="Field">The path of that part in the object.</param>
public sealed record SelectorError(string Field, string Detail, string Fix);
