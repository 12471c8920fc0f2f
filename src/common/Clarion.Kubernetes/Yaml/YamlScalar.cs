using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using SharpYaml;
using SharpYaml.Events;

namespace Clarion.Kubernetes.Yaml;

/// <summary>
/// Resolves YAML scalars to JSON values by the rules of sigs.k8s.io/yaml. Booleans (<c>yes</c>, <c>on</c>, <c>y</c>)
/// and octal numbers (<c>0777</c>, also <c>0o777</c>) follow YAML 1.1. Quoted scalars, dates and scalars with an
/// unknown tag are strings.
/// </summary>
internal static partial class YamlScalar
{
    private const string TagPrefix = "tag:yaml.org,2002:";

    public static JsonValue? Resolve(Scalar scalar) => scalar.Tag switch
    {
        null when scalar.Style == ScalarStyle.Plain => ResolvePlain(scalar),
        TagPrefix + "bool" or TagPrefix + "int" or TagPrefix + "float" or TagPrefix + "null" => ResolvePlain(scalar),
        TagPrefix + "binary" => JsonValue.Create(DecodeBase64(scalar)),
        _ => JsonValue.Create(scalar.Value),
    };

    /// <summary>Resolves a scalar as Go does for a string field: a number or a Boolean keeps its text.</summary>
    public static JsonValue? ResolveAsString(Scalar scalar) =>
        scalar.Tag is null && !IsNull(scalar.Value) ? JsonValue.Create(scalar.Value) : Resolve(scalar);

    public static bool IsMergeKey(Scalar scalar) =>
        scalar.Value == "<<" && scalar is { Tag: null, Style: ScalarStyle.Plain } or { Tag: TagPrefix + "merge" };

    public static string FormatKey(JsonNode? key) => key switch
    {
        JsonValue value when value.TryGetValue<string>(out var text) => text,
        JsonValue value => value.ToJsonString(),
        _ => "null",
    };

    private static string DecodeBase64(Scalar scalar)
    {
        var bytes = new byte[scalar.Value.Length];
        return Convert.TryFromBase64String(scalar.Value, bytes, out var length)
            ? Encoding.UTF8.GetString(bytes, 0, length)
            : throw CreateException(scalar, "the !!binary value is not valid base64");
    }

    private static bool IsNull(string text) => text is "" or "~" or "null" or "Null" or "NULL";

    private static JsonValue? ResolvePlain(Scalar scalar) => scalar.Value switch
    {
        var text when IsNull(text) => null,
        "y" or "Y" or "yes" or "Yes" or "YES" or "true" or "True" or "TRUE" or "on" or "On" or "ON" =>
            JsonValue.Create(true),
        "n" or "N" or "no" or "No" or "NO" or "false" or "False" or "FALSE" or "off" or "Off" or "OFF" =>
            JsonValue.Create(false),
        [(>= '0' and <= '9') or '+' or '-' or '.', ..] => ResolveNumber(scalar),
        var text => JsonValue.Create(text),
    };

    private static JsonValue ResolveNumber(Scalar scalar)
    {
        var text = scalar.Value.Replace("_", "", StringComparison.Ordinal);
        if (NonFiniteRegex().IsMatch(text))
            throw CreateException(scalar, $"{text} cannot be represented in JSON");
        if (IntegerRegex().Match(text) is { Success: true } match)
            return ResolveInteger(match) ?? JsonValue.Create(scalar.Value);
        if (FloatRegex().IsMatch(text)
            && double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            && double.IsFinite(number))
            return JsonValue.Create(number);
        return JsonValue.Create(scalar.Value);
    }

    /// <summary>
    /// Converts an integer literal. Returns null if it is out of range, in which case the scalar stays a string.
    /// </summary>
    private static JsonValue? ResolveInteger(Match match)
    {
        var isNegative = match.Groups["sign"].Value == "-";
        var (digits, radix) = (match.Groups["hex"], match.Groups["octal"], match.Groups["binary"]) switch
        {
            ({ Success: true } hex, _, _) => (hex.Value, 16u),
            (_, { Success: true } octal, _) => (octal.Value, 8u),
            (_, _, { Success: true } binary) => (binary.Value, 2u),
            _ => (match.Groups["decimal"].Value, 10u),
        };
        UInt128 magnitude = 0;
        foreach (var digit in digits)
        {
            magnitude = (magnitude * radix) + (uint)Convert.ToInt32(digit.ToString(), 16);
            if (magnitude > ulong.MaxValue)
            {
                if (radix != 10)
                    return null;
                var approximation = double.Parse(match.Value, CultureInfo.InvariantCulture);
                return double.IsFinite(approximation) ? JsonValue.Create(approximation) : null;
            }
        }

        if (!isNegative)
            return magnitude <= long.MaxValue ? JsonValue.Create((long)magnitude) : JsonValue.Create((ulong)magnitude);
        return magnitude <= (UInt128)long.MaxValue + 1 ? JsonValue.Create((long)-(Int128)magnitude) : null;
    }

    private static YamlException CreateException(Scalar scalar, string message) =>
        new(scalar.Start, scalar.End, message);

    [GeneratedRegex(@"^[-+]?\.(inf|Inf|INF)$|^\.(nan|NaN|NAN)$")]
    private static partial Regex NonFiniteRegex();

    [GeneratedRegex(
        "^(?<sign>[-+]?)(0[xX](?<hex>[0-9a-fA-F]+)|0[bB](?<binary>[01]+)|0[oO]?(?<octal>[0-7]+)"
        + "|(?<decimal>0|[1-9][0-9]*))$")]
    private static partial Regex IntegerRegex();

    [GeneratedRegex(@"^[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?$")]
    private static partial Regex FloatRegex();
}
