using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Clarion.Schemas.Cel;

/// <summary>
/// A CEL validation rule from <c>x-kubernetes-validations</c>. Rules are evaluated rather than reimplemented in C#, so
/// the CRDs remain the single definition of what is valid, and validation errors match those of a real cluster.
/// </summary>
public sealed record CelRule(string Text, string Message)
{
    private readonly CelExpression expression = new CelParser(Text).Parse();
    private readonly bool isTransitionRule = Text.Contains("oldSelf", StringComparison.Ordinal);

    /// <summary>
    /// The Kubernetes cause type of a violation: FieldValueInvalid, FieldValueForbidden or FieldValueRequired.
    /// </summary>
    public string Reason { get; init; } = "FieldValueInvalid";

    /// <summary>
    /// The field to report in the validation error, as a path relative to the field that declares the rule. It is empty
    /// for the declaring field itself.
    /// </summary>
    public string Field { get; init; } = "";

    /// <summary>Whether <c>oldSelf</c> is an optional, so that the rule also applies to a new object.</summary>
    public bool HasOptionalOldSelf { get; init; }

    /// <summary>Parses a rule.</summary>
    /// <param name="message">The validation error message, or null for a default message that quotes the rule.</param>
    /// <exception cref="InvalidOperationException">
    /// The rule uses unsupported syntax or an unsupported function.
    /// </exception>
    public static CelRule Parse(string rule, string? message) => new(rule, message ?? $"failed rule: {rule}");

    /// <summary>
    /// Returns whether a value satisfies the rule. A transition rule (one that uses <c>oldSelf</c>) is satisfied if
    /// there is no stored value, unless it has <see cref="HasOptionalOldSelf"/>.
    /// </summary>
    /// <param name="oldSelf">The stored value, or null.</param>
    public bool IsSatisfiedBy(JsonNode self, JsonNode? oldSelf)
    {
        if (isTransitionRule && oldSelf is null && !HasOptionalOldSelf)
            return true;
        var stored = CelValues.FromJson(oldSelf);
        if (HasOptionalOldSelf)
            stored = new CelOptional(stored);
        var scope = new CelScope("self", CelValues.FromJson(self), new CelScope("oldSelf", stored, null));
        return expression.Evaluate(scope) is true;
    }
}

/// <summary>
/// A node in the syntax tree of a CEL expression. It evaluates to a bool, long, double, string,
/// <see cref="GoDuration"/>, JsonObject, list of values, null, <see cref="CelFormat"/>, <see cref="CelOptional"/> or
/// <see cref="CelError"/>.
/// </summary>
internal abstract record CelExpression
{
    public abstract object? Evaluate(CelScope scope);

    /// <summary>
    /// Evaluates a logical OR (the short-circuit value is true) or AND (the short-circuit value is false). As CEL
    /// specifies, the short-circuit value takes precedence over an error in any other operand, regardless of operand
    /// order.
    /// </summary>
    protected static object EvaluateLogical(IEnumerable<object?> values, bool shortCircuitValue)
    {
        CelError? error = null;
        foreach (var value in values)
        {
            if (value is bool operand && operand == shortCircuitValue)
                return shortCircuitValue;
            if (value is not bool)
                error ??= value as CelError ?? new CelError("no such overload: the operand is not a bool");
        }

        return error ?? (object)!shortCircuitValue;
    }
}

/// <summary>A literal value.</summary>
internal sealed record CelLiteral(object? Value) : CelExpression
{
    public override object? Evaluate(CelScope scope) => Value;
}

/// <summary>A variable reference: <c>self</c>, <c>oldSelf</c> or the iteration variable of a macro.</summary>
internal sealed record CelVariable(string Name) : CelExpression
{
    public override object? Evaluate(CelScope scope) => scope.Find(Name);
}

/// <summary>A list literal: <c>[a, b]</c>.</summary>
internal sealed record CelList(IReadOnlyList<CelExpression> Items) : CelExpression
{
    public override object? Evaluate(CelScope scope)
    {
        var values = Items.Select(item => item.Evaluate(scope)).ToList();
        return values.OfType<CelError>().FirstOrDefault() ?? (object)values;
    }
}

/// <summary>A field selection: <c>object.name</c>.</summary>
internal sealed record CelField(CelExpression Target, string Name) : CelExpression
{
    public override object? Evaluate(CelScope scope) => Target.Evaluate(scope) switch
    {
        CelError error => error,
        JsonObject value when value.TryGetPropertyValue(Name, out var field) => CelValues.FromJson(field),
        _ => new CelError($"no such key: {Name}"),
    };
}

/// <summary>The <c>has(object.name)</c> macro, which tests whether a field is present.</summary>
internal sealed record CelHas(CelField Field) : CelExpression
{
    public override object? Evaluate(CelScope scope) => Field.Target.Evaluate(scope) switch
    {
        CelError error => error,
        JsonObject value => value[Field.Name] is not null,
        _ => new CelError("has() requires an object"),
    };
}

/// <summary>An index operation: <c>list[index]</c> or <c>map[key]</c>.</summary>
internal sealed record CelIndex(CelExpression Target, CelExpression Index) : CelExpression
{
    public override object? Evaluate(CelScope scope) => (Target.Evaluate(scope), Index.Evaluate(scope)) switch
    {
        (CelError error, _) => error,
        (_, CelError error) => error,
        (List<object?> list, long index) when index >= 0 && index < list.Count => list[(int)index],
        (JsonObject map, string key) when map.TryGetPropertyValue(key, out var value) => CelValues.FromJson(value),
        _ => new CelError("index out of bounds"),
    };
}

/// <summary>A unary operation: <c>!a</c> or <c>-a</c>.</summary>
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

/// <summary>A binary operation, such as <c>a + b</c> or <c>a == b</c>.</summary>
internal sealed record CelBinary(string Symbol, CelExpression Left, CelExpression Right) : CelExpression
{
    public override object? Evaluate(CelScope scope) => Symbol switch
    {
        "||" => EvaluateLogical(EvaluateOperands(scope), shortCircuitValue: true),
        "&&" => EvaluateLogical(EvaluateOperands(scope), shortCircuitValue: false),
        _ => CelValues.ApplyOperator(Symbol, Left.Evaluate(scope), Right.Evaluate(scope)),
    };

    private IEnumerable<object?> EvaluateOperands(CelScope scope)
    {
        yield return Left.Evaluate(scope);
        yield return Right.Evaluate(scope);
    }
}

/// <summary>A conditional expression: <c>condition ? a : b</c>. Only the selected branch is evaluated.</summary>
internal sealed record CelConditional(CelExpression Condition, CelExpression WhenTrue, CelExpression WhenFalse)
    : CelExpression
{
    public override object? Evaluate(CelScope scope) => Condition.Evaluate(scope) switch
    {
        CelError error => error,
        bool isTrue => (isTrue ? WhenTrue : WhenFalse).Evaluate(scope),
        _ => new CelError("no such overload: ?:"),
    };
}

/// <summary>A function call. The forms <c>function(a, b)</c> and <c>a.function(b)</c> are treated alike.</summary>
/// <param name="Arguments">The arguments, starting with the receiver if there is one.</param>
internal sealed record CelCall(string Function, IReadOnlyList<CelExpression> Arguments) : CelExpression
{
    public override object? Evaluate(CelScope scope)
    {
        var values = Arguments.Select(argument => argument.Evaluate(scope)).ToArray();
        return values.OfType<CelError>().FirstOrDefault() ?? CelValues.Call(Function, values);
    }
}

/// <summary>
/// A call to <c>text.matches('...')</c>. The pattern can match anywhere in the string unless it is anchored.
/// </summary>
internal sealed record CelMatches(CelExpression Target, Regex Pattern) : CelExpression
{
    public override object? Evaluate(CelScope scope) => Target.Evaluate(scope) switch
    {
        CelError error => error,
        string text => Pattern.IsMatch(text),
        _ => new CelError("matches() requires a string"),
    };
}

/// <summary>
/// A comprehension macro, such as <c>list.all(name, expression)</c>. On a map, it iterates over the keys.
/// </summary>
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
            return new CelError($"{Name}() requires a list or a map");
        var results = items.Select(item => Body.Evaluate(new CelScope(Variable, item, scope)));
        if (Name is "all" or "exists")
            return EvaluateLogical(results, shortCircuitValue: Name == "exists");
        var values = results.ToList();
        if (values.OfType<CelError>().FirstOrDefault() is { } error)
            return error;
        return Name switch
        {
            "exists_one" => values.Count(result => result is true) == 1,
            "filter" => items.Where((_, i) => values[i] is true).ToList(),
            _ => values,
        };
    }
}
