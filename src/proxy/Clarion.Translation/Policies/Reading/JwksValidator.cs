using System.Buffers.Text;
using System.Runtime.CompilerServices;
using System.Text.Json;
using static Clarion.Routing.Snapshots.JwksLimits;

namespace Clarion.Translation.Policies.Reading;

/// <summary>
/// Checks a JSON Web Key Set (RFC 7517) before it is sent to the proxies. Like the proxies, it skips unsupported keys.
/// </summary>
internal static class JwksValidator
{
    private static readonly ConditionalWeakTable<string, string?> ProblemsByText = [];

    /// <returns>The rest of a sentence about the key set, or null if it is usable.</returns>
    public static string? Validate(string json) => ProblemsByText.GetValue(json, Parse);

    private static string? Parse(string json)
    {
        if (json.Length > MaxBytes)
            return $"is longer than {MaxBytes} characters";
        try
        {
            using var document = JsonDocument.Parse(json);
            return Validate(document.RootElement);
        }
        catch (JsonException exception)
        {
            return $"has invalid JSON in line {exception.LineNumber + 1}";
        }
        catch (InvalidOperationException)
        {
            return "has a string with an invalid Unicode escape";
        }
    }

    private static string? Validate(JsonElement root)
    {
        if (root.ValueKind != JsonValueKind.Object || !root.TryGetProperty("keys", out var keys)
            || keys.ValueKind != JsonValueKind.Array)
            return "has no \"keys\" list";
        foreach (var (index, key) in keys.EnumerateArray().Index())
        {
            if (key.ValueKind != JsonValueKind.Object)
                return $"has an entry keys[{index}] that is not an object";
            if (key.TryGetProperty("d", out _) || key.TryGetProperty("k", out _))
                return $"has a private or symmetric key in keys[{index}]";
        }

        var supported = keys.EnumerateArray().Index()
            .Where(entry => IsForSignatures(entry.Item) && IsSupportedKey(entry.Item)).ToList();
        if (supported.Count == 0)
            return $"has no signing key that is RSA with {MinRsaBits} to {MaxRsaBits} bits, P-256, P-384 or P-521";
        if (supported.Count > MaxKeys)
            return $"has {supported.Count} keys, and the limit is {MaxKeys}";
        if (!supported.TrueForAll(entry => HasInvalidPoint(entry.Item)))
            return null;
        var (firstIndex, firstKey) = supported[0];
        return $"has a key in keys[{firstIndex}] whose x and y are not a point on {GetText(firstKey, "crv")}";
    }

    private static bool HasInvalidPoint(JsonElement key) => GetText(key, "kty") == "EC"
        && NistCurve.Find(GetText(key, "crv"))?.Contains(Decode(key, "x"), Decode(key, "y")) != true;

    private static bool IsForSignatures(JsonElement key)
    {
        var allowsVerification = !key.TryGetProperty("key_ops", out var operations)
            || (operations.ValueKind == JsonValueKind.Array && (operations.GetArrayLength() == 0
                || operations.EnumerateArray().Any(operation => operation.ToString() == "verify")));
        return allowsVerification && GetText(key, "use") is "" or "sig" && GetText(key, "kid").Length <= MaxIdLength;
    }

    private static bool IsSupportedKey(JsonElement key) =>
        (GetText(key, "kty"), GetText(key, "crv"), GetText(key, "alg")) switch
        {
            ("RSA", _, "" or "RS256" or "RS384" or "RS512" or "PS256" or "PS384" or "PS512") => IsSupportedRsaKey(key),
            ("EC", "P-256", "" or "ES256") or ("EC", "P-384", "" or "ES384") or ("EC", "P-521", "" or "ES512") =>
                Decode(key, "x").Length is > 0 and <= MaxCoordinateBytes and var size
                && Decode(key, "y").Length == size,
            _ => false,
        };

    private static bool IsSupportedRsaKey(JsonElement key)
    {
        var modulus = Decode(key, "n").AsSpan().TrimStart((byte)0);
        var exponent = Decode(key, "e").AsSpan().TrimStart((byte)0);
        var bits = modulus.IsEmpty ? 0 : (modulus.Length * 8) - byte.LeadingZeroCount(modulus[0]);
        return bits is >= MinRsaBits and <= MaxRsaBits
            && exponent is not ([] or [1] or { Length: > MaxRsaExponentBytes });
    }

    private static string GetText(JsonElement key, string name) =>
        key.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String ? value.GetString()! : "";

    /// <summary>Decodes a base64url parameter. The result is empty if the parameter is missing or invalid.</summary>
    private static byte[] Decode(JsonElement key, string name)
    {
        var text = GetText(key, name);
        return Base64Url.IsValid(text) ? Base64Url.DecodeFromChars(text) : [];
    }
}
