using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Clarion.Schemas.Cel;

/// <summary>
/// One of <c>x-kubernetes-validations</c>, computed here and not written a second time in C#: the definitions that are
/// installed on a cluster stay the only place that says what is accepted, and the refusals read the same.
/// </summary>
public sealed record CelRule(string Text, string Message)
{
    private readonly CelExpression expression = new CelParser(Text).Read();
    private readonly bool isTransition = Text.Contains("oldSelf", StringComparison.Ordinal);

    /// <summary>FieldValueInvalid, FieldValueForbidden or FieldValueRequired.</summary>
    public string Reason { get; init; } = "FieldValueInvalid";

    /// <summary>The field that the refusal names, below the one that has the rule; empty: that one itself.</summary>
    public string Field { get; init; } = "";

    /// <param name="message">What a refusal says; null: that the rule failed.</param>
    /// <exception cref="InvalidOperationException">It uses something that no rule used before.</exception>
    public static CelRule Read(string rule, string? message) => new(rule, message ?? $"failed rule: {rule}");

    /// <summary>Whether a value keeps the rule. A rule about a change holds where nothing was there before.</summary>
    /// <param name="oldSelf">The stored value, or null.</param>
    public bool Holds(JsonNode self, JsonNode? oldSelf) => (isTransition && oldSelf is null)
        || expression.Evaluate(new("self", CelValues.Of(self), new("oldSelf", CelValues.Of(oldSelf), null))) is true;
}

/// <summary>
/// A part of a rule that can be computed. Values are bool, long, double, string, <see cref="GoDuration"/>, JsonObject,
/// a list of values, null, <see cref="CelFormat"/>, <see cref="CelOptional"/>, or <see cref="CelError"/>.
/// </summary>
internal abstract record CelExpression
{
    public abstract object? Evaluate(CelScope scope);

    /// <summary>
    /// Whether any value is the decisive one: true for "or", false for "and". It wins over an error on another side,
    /// whichever comes first.
    /// </summary>
    protected static object Decide(IEnumerable<object?> values, bool decisive)
    {
        CelError? error = null;
        foreach (var value in values)
        {
            if (value is bool decided && decided == decisive)
                return decisive;
            if (value is not bool)
                error ??= value as CelError ?? new CelError("no such overload: a condition that is no bool");
        }

        return error ?? (object)!decisive;
    }
}

/// <summary>A value that stands in the text.</summary>
internal sealed record CelLiteral(object? Value) : CelExpression
{
    public override object? Evaluate(CelScope scope) => Value;
}

/// <summary><c>self</c>, <c>oldSelf</c>, or the variable of a macro.</summary>
internal sealed record CelName(string Name) : CelExpression
{
    public override object? Evaluate(CelScope scope) => scope.Find(Name);
}

/// <summary><c>[a, b]</c>.</summary>
internal sealed record CelList(IReadOnlyList<CelExpression> Items) : CelExpression
{
    public override object? Evaluate(CelScope scope)
    {
        var values = Items.Select(item => item.Evaluate(scope)).ToList();
        return values.OfType<CelError>().FirstOrDefault() ?? (object)values;
    }
}

/// <summary><c>object.name</c>.</summary>
internal sealed record CelField(CelExpression Target, string Name) : CelExpression
{
    public override object? Evaluate(CelScope scope) => Target.Evaluate(scope) switch
    {
        CelError error => error,
        JsonObject value when value.TryGetPropertyValue(Name, out var field) => CelValues.Of(field),
        _ => new CelError($"no such key: {Name}"),
    };
}

/// <summary><c>has(object.name)</c>: whether the field is there.</summary>
internal sealed record CelHas(CelField Field) : CelExpression
{
    public override object? Evaluate(CelScope scope) => Field.Target.Evaluate(scope) switch
    {
        CelError error => error,
        JsonObject value => value[Field.Name] is not null,
        _ => new CelError("has() of no object"),
    };
}

/// <summary><c>list[index]</c> and <c>map[key]</c>.</summary>
internal sealed record CelIndex(CelExpression Target, CelExpression Index) : CelExpression
{
    public override object? Evaluate(CelScope scope) => (Target.Evaluate(scope), Index.Evaluate(scope)) switch
    {
        (CelError error, _) => error,
        (_, CelError error) => error,
        (List<object?> list, long at) when at >= 0 && at < list.Count => list[(int)at],
        (JsonObject map, string key) when map.TryGetPropertyValue(key, out var value) => CelValues.Of(value),
        _ => new CelError("index out of bounds"),
    };
}

/// <summary><c>!a</c> and <c>-a</c>.</summary>
internal sealed record CelUnary(string Symbol, CelExpression Operand) : CelExpression
{
    public override object? Evaluate(CelScope scope) => (Symbol, Operand.Evaluate(scope)) switch
    {
        (_, CelError error) => error,
        ("!", bool value) => !value,
        ("-", long value) => -value,
        ("-", double value) => -value,
        _ => new CelError($"no such overload: {Symbol}"),
    };
}

/// <summary>Two operands with a symbol between them.</summary>
internal sealed record CelBinary(string Symbol, CelExpression Left, CelExpression Right) : CelExpression
{
    public override object? Evaluate(CelScope scope) => Symbol switch
    {
        "||" => Decide(Sides(scope), decisive: true),
        "&&" => Decide(Sides(scope), decisive: false),
        _ => CelValues.Combine(Symbol, Left.Evaluate(scope), Right.Evaluate(scope)),
    };

    private IEnumerable<object?> Sides(CelScope scope)
    {
        yield return Left.Evaluate(scope);
        yield return Right.Evaluate(scope);
    }
}

/// <summary><c>condition ? a : b</c>; the other branch is not looked at.</summary>
internal sealed record CelConditional(CelExpression Condition, CelExpression WhenTrue, CelExpression WhenFalse)
    : CelExpression
{
    public override object? Evaluate(CelScope scope) => Condition.Evaluate(scope) switch
    {
        CelError error => error,
        bool holds => (holds ? WhenTrue : WhenFalse).Evaluate(scope),
        _ => new CelError("no such overload: ?:"),
    };
}

/// <summary><c>function(a)</c> and <c>a.function(b)</c>, which are the same to CEL.</summary>
/// <param name="Arguments">What it takes, the target first.</param>
internal sealed record CelCall(string Function, IReadOnlyList<CelExpression> Arguments) : CelExpression
{
    public override object? Evaluate(CelScope scope)
    {
        var values = Arguments.Select(argument => argument.Evaluate(scope)).ToArray();
        return values.OfType<CelError>().FirstOrDefault() ?? CelValues.Call(Function, values);
    }
}

/// <summary><c>text.matches('...')</c>: somewhere in the text, unless the expression has anchors.</summary>
internal sealed record CelMatches(CelExpression Target, Regex Pattern) : CelExpression
{
    public override object? Evaluate(CelScope scope) => Target.Evaluate(scope) switch
    {
        CelError error => error,
        string text => Pattern.IsMatch(text),
        _ => new CelError("matches() of no text"),
    };
}

/// <summary><c>list.all(name, expression)</c> and its kin; of a map it goes through the keys.</summary>
internal sealed record CelMacro(string Name, CelExpression Target, string Variable, CelExpression Body) : CelExpression
{
    public static readonly IReadOnlySet<string> Names =
        new HashSet<string>(StringComparer.Ordinal) { "all", "exists", "exists_one", "filter", "map" };

    public override object? Evaluate(CelScope scope)
    {
        var target = Target.Evaluate(scope);
        if (target is CelError)
            return target;
        var items = target is JsonObject map ? [.. map.Select(field => field.Key)] : target as List<object?>;
        if (items is null)
            return new CelError($"{Name}() of no list");
        var results = items.Select(item => Body.Evaluate(new(Variable, item, scope)));
        if (Name is "all" or "exists")
            return Decide(results, decisive: Name == "exists");
        var all = results.ToList();
        if (all.OfType<CelError>().FirstOrDefault() is { } error)
            return error;
        return Name switch
        {
            "exists_one" => all.Count(result => result is true) == 1,
            "filter" => items.Where((_, i) => all[i] is true).ToList(),
            _ => all,
        };
    }
}
