using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Clarion.Schemas.Cel;

/// <summary>The value of an expression that has none, such as <c>int('x')</c>; it spreads as CEL says.</summary>
internal sealed record CelError(string Message);

/// <summary><c>format.dns1123Label()</c>: a form of text by its name.</summary>
internal sealed record CelFormat(string Name);

/// <summary>A value that may not be there; null: it is not.</summary>
internal sealed record CelOptional(object? Value);

/// <summary>What the names in an expression stand for: one name, and those around it.</summary>
internal sealed record CelScope(string Name, object? Value, CelScope? Outer)
{
    public object? Find(string name) => name == Name
        ? Value
        : Outer is null ? new CelError($"no such name: {name}") : Outer.Find(name);
}

/// <summary>
/// JSON as values of CEL, and what operators and functions make of them: those of CEL and of Kubernetes' libraries that
/// our definitions and those of the Gateway API call.
/// </summary>
internal static class CelValues
{
    /// <summary>Names with which a rule may call.</summary>
    public static readonly IReadOnlySet<string> Functions = new HashSet<string>(StringComparer.Ordinal)
    {
        "size", "contains", "startsWith", "endsWith", "substring", "split", "trim", "int", "isIP", "isCIDR", "isSorted",
        "duration", "getSeconds", "getMilliseconds", "validate", "hasValue",
    };

    public static object? Of(JsonNode? node) => node switch
    {
        null => null,
        JsonObject value => value,
        JsonArray list => list.Select(Of).ToList(),
        JsonValue value => Scalar(value),
        _ => new CelError("a node of an unknown type"),
    };

    public static object? Combine(string symbol, object? a, object? b) => (symbol, a, b) switch
    {
        (_, CelError error, _) => error,
        (_, _, CelError error) => error,
        ("==", _, _) => AreEqual(a, b),
        ("!=", _, _) => !AreEqual(a, b),
        ("in", _, List<object?> list) => list.Any(item => AreEqual(a, item)),
        ("in", string key, JsonObject map) => map.ContainsKey(key),
        ("+", string x, string y) => x + y,
        ("+", List<object?> x, List<object?> y) => x.Concat(y).ToList(),
        (_, long x, long y) when symbol is "+" or "-" or "*" or "/" or "%" => Calculate(symbol, x, y),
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
        ("int", [string text]) => Int(text),
        ("isIP", [string text]) => IpAddress.TryParse(text, out _),
        ("isCIDR", [string text]) => IsCidr(text),
        ("isSorted", [List<object?> list]) => IsSorted(list),
        ("duration", [string text]) => GoDuration.TryParse(text, out var duration)
            ? duration
            : new CelError($"no duration: {text}"),
        ("getSeconds", [GoDuration duration]) => duration.Nanoseconds / 1_000_000_000,
        ("getMilliseconds", [GoDuration duration]) => duration.Nanoseconds / 1_000_000,
        ("validate", [CelFormat format, string text]) => Validate(format.Name, text),
        ("hasValue", [CelOptional optional]) => optional.Value is not null,
        _ => new CelError($"no such overload: {function}"),
    };

    /// <summary>The order of two values, or null where they have none.</summary>
    public static int? Compare(object? a, object? b) => (a, b) switch
    {
        (long x, long y) => x.CompareTo(y),
        (long or double, long or double) => AsDouble(a).CompareTo(AsDouble(b)),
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

    private static object Calculate(string symbol, long x, long y)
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

    private static double AsDouble(object? number) => number is long whole ? whole : (double)number!;

    private static object? Scalar(JsonValue value) => value.GetValueKind() switch
    {
        JsonValueKind.String => value.GetValue<string>(),
        JsonValueKind.True => true,
        JsonValueKind.False => false,
        _ => Numbers.TryReadWhole(value, out var whole) ? whole
            : Numbers.TryRead(value, out var number) ? (double)number
            : new CelError("a number that is too large"),
    };

    // Positions are characters, not UTF-16 units.
    private static object Substring(string text, long from, long to)
    {
        var characters = text.EnumerateRunes().ToList();
        return from >= 0 && from <= to && to <= characters.Count
            ? string.Concat(characters[(int)from..(int)to])
            : new CelError($"index out of range: {from}, {to}");
    }

    private static object Int(string text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : new CelError($"no number: {text}");

    // As Go's netip.ParsePrefix: bits below the length are allowed, zones and leading zeros are not.
    private static bool IsCidr(string text)
    {
        var slash = text.LastIndexOf('/');
        if (slash < 0 || !IpAddress.TryParse(text.AsSpan(0, slash), out var address))
            return false;
        var length = text.AsSpan(slash + 1);
        return length is not [] and not ['0', _, ..] && length.IndexOfAnyExceptInRange('0', '9') < 0
            && int.TryParse(length, NumberStyles.None, CultureInfo.InvariantCulture, out var bits)
            && bits <= address.BitCount;
    }

    private static object IsSorted(List<object?> list)
    {
        for (var i = 1; i < list.Count; i++)
        {
            if (Compare(list[i - 1], list[i]) is not { } order)
                return new CelError("isSorted() of values without an order");
            if (order > 0)
                return false;
        }

        return true;
    }

    private static CelOptional Validate(string format, string text)
    {
        var problems = TextFormats.Problems(format, text).ToList<object?>();
        return new(problems.Count == 0 ? null : problems);
    }
}
