using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Clarion.Schemas.Cel;

/// <summary>
/// The result of an expression that fails, such as <c>int('x')</c>. Errors propagate as the CEL specification defines.
/// </summary>
internal sealed record CelError(string Message);

/// <summary>A named string format, such as the result of <c>format.dns1123Label()</c>.</summary>
internal sealed record CelFormat(string Name);

/// <summary>A CEL optional. A null value represents <c>optional.none()</c>.</summary>
internal sealed record CelOptional(object? Value);

/// <summary>The variables in scope, as a linked list: one binding and the enclosing scope.</summary>
internal sealed record CelScope(string Name, object? Value, CelScope? Outer)
{
    public object? Find(string name)
    {
        if (name == Name)
            return Value;
        return Outer is null ? new CelError($"undeclared variable: {name}") : Outer.Find(name);
    }
}

/// <summary>
/// Converts JSON to CEL values and implements CEL operators and functions. It covers only the parts of CEL and the
/// Kubernetes CEL libraries that Clarion's CRDs and the Gateway API CRDs use.
/// </summary>
internal static class CelValues
{
    /// <summary>The names of the functions that a rule may call.</summary>
    public static readonly IReadOnlySet<string> Functions = new HashSet<string>(StringComparer.Ordinal)
    {
        "size", "contains", "startsWith", "endsWith", "substring", "split", "trim", "int", "isIP", "isCIDR", "isSorted",
        "duration", "getSeconds", "getMilliseconds", "validate", "hasValue", "value",
    };

    public static object? FromJson(JsonNode? node) => node switch
    {
        null => null,
        JsonObject value => value,
        JsonArray list => list.Select(FromJson).ToList(),
        JsonValue value => FromJsonScalar(value),
        _ => new CelError("unknown JSON node type"),
    };

    public static object? ApplyOperator(string symbol, object? a, object? b) => (symbol, a, b) switch
    {
        (_, CelError error, _) => error,
        (_, _, CelError error) => error,
        ("==", _, _) => AreEqual(a, b),
        ("!=", _, _) => !AreEqual(a, b),
        ("in", _, List<object?> list) => list.Any(item => AreEqual(a, item)),
        ("in", string key, JsonObject map) => map.ContainsKey(key),
        ("+", string x, string y) => x + y,
        ("+", List<object?> x, List<object?> y) => x.Concat(y).ToList(),
        (_, long x, long y) when symbol is "+" or "-" or "*" or "/" or "%" => ApplyArithmetic(symbol, x, y),
        ("<" or "<=" or ">" or ">=", _, _) when Compare(a, b) is { } order => symbol switch
        {
            "<" => order < 0,
            "<=" => order <= 0,
            ">" => order > 0,
            _ => order >= 0,
        },
        _ => new CelError($"no such overload: {symbol}"),
    };

    public static object? Call(string function, object?[] arguments) => (function, arguments) switch
    {
        ("size", [string text]) => (long)text.EnumerateRunes().Count(),
        ("size", [List<object?> list]) => (long)list.Count,
        ("size", [JsonObject map]) => (long)map.Count,
        ("contains", [string text, string part]) => text.Contains(part, StringComparison.Ordinal),
        ("startsWith", [string text, string part]) => text.StartsWith(part, StringComparison.Ordinal),
        ("endsWith", [string text, string part]) => text.EndsWith(part, StringComparison.Ordinal),
        ("substring", [string text, long from]) => Substring(text, from, text.EnumerateRunes().Count()),
        ("substring", [string text, long from, long to]) => Substring(text, from, to),
        ("split", [string text, string separator]) => text.Split(separator).ToList<object?>(),
        ("trim", [string text]) => text.Trim(),
        ("int", [string text]) => ParseInt(text),
        ("isIP", [string text]) => IpAddress.TryParse(text, out _),
        ("isCIDR", [string text]) => IsCidr(text),
        ("isSorted", [List<object?> list]) => IsSorted(list),
        ("duration", [string text]) => GoDuration.TryParse(text, out var duration)
            ? duration
            : new CelError($"invalid duration: {text}"),
        ("getSeconds", [GoDuration duration]) => duration.Nanoseconds / 1_000_000_000,
        ("getMilliseconds", [GoDuration duration]) => duration.Nanoseconds / 1_000_000,
        ("validate", [CelFormat format, string text]) => Validate(format.Name, text),
        ("hasValue", [CelOptional optional]) => optional.Value is not null,
        ("value", [CelOptional optional]) => optional.Value ?? new CelError("optional.none() dereference"),
        _ => new CelError($"no such overload: {function}"),
    };

    /// <summary>Compares two values. Returns null if they are not comparable.</summary>
    public static int? Compare(object? a, object? b) => (a, b) switch
    {
        (long x, long y) => x.CompareTo(y),
        (long or double, long or double) => ToDouble(a).CompareTo(ToDouble(b)),
        (GoDuration x, GoDuration y) => x.Nanoseconds.CompareTo(y.Nanoseconds),
        (string x, string y) => string.CompareOrdinal(x, y),
        (bool x, bool y) => x.CompareTo(y),
        _ => null,
    };

    private static bool AreEqual(object? a, object? b) => (a, b) switch
    {
        (JsonObject x, JsonObject y) => JsonNode.DeepEquals(x, y),
        (List<object?> x, List<object?> y) =>
            x.Count == y.Count && x.Zip(y).All(pair => AreEqual(pair.First, pair.Second)),
        _ => Compare(a, b) is { } order ? order == 0 : Equals(a, b),
    };

    private static object ApplyArithmetic(string symbol, long x, long y)
    {
        if (y == 0 && symbol is "/" or "%")
            return new CelError("division by zero");
        Int128 result = symbol switch
        {
            "+" => (Int128)x + y,
            "-" => (Int128)x - y,
            "*" => (Int128)x * y,
            "/" => (Int128)x / y,
            _ => (Int128)x % y,
        };
        return result >= long.MinValue && result <= long.MaxValue ? (long)result : new CelError("integer overflow");
    }

    private static double ToDouble(object? number) => number is long integer ? integer : (double)number!;

    private static object? FromJsonScalar(JsonValue value) => value.GetValueKind() switch
    {
        JsonValueKind.String => value.GetValue<string>(),
        JsonValueKind.True => true,
        JsonValueKind.False => false,
        _ when JsonNumbers.TryGetInt64(value, out var integer) => integer,
        _ when JsonNumbers.TryGetDecimal(value, out var number) => (double)number,
        _ => new CelError("number out of range"),
    };

    // CEL indexes strings by Unicode code point, not by UTF-16 code unit.
    private static object Substring(string text, long from, long to)
    {
        var characters = text.EnumerateRunes().ToList();
        return from >= 0 && from <= to && to <= characters.Count
            ? string.Concat(characters[(int)from..(int)to])
            : new CelError($"index out of range: {from}, {to}");
    }

    private static object ParseInt(string text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : new CelError($"invalid integer: {text}");

    // Follows Go's netip.ParsePrefix: host bits may be set, but zones and leading zeros are rejected.
    private static bool IsCidr(string text)
    {
        var slashIndex = text.LastIndexOf('/');
        if (slashIndex < 0 || !IpAddress.TryParse(text.AsSpan(0, slashIndex), out var address))
            return false;
        var lengthText = text.AsSpan(slashIndex + 1);
        return lengthText is not [] and not ['0', _, ..] && lengthText.IndexOfAnyExceptInRange('0', '9') < 0
            && int.TryParse(lengthText, NumberStyles.None, CultureInfo.InvariantCulture, out var bits)
            && bits <= address.BitCount;
    }

    private static object IsSorted(List<object?> list)
    {
        for (var i = 1; i < list.Count; i++)
        {
            if (Compare(list[i - 1], list[i]) is not { } order)
                return new CelError("isSorted() requires comparable values");
            if (order > 0)
                return false;
        }

        return true;
    }

    private static CelOptional Validate(string format, string text)
    {
        var errors = StringFormats.Validate(format, text).ToList<object?>();
        return new CelOptional(errors.Count == 0 ? null : errors);
    }
}
