using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Clarion.Api.Gateways;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Distribution;

/// <summary>
/// Defines what this version of the proxy understands. At any depth, reading fails on an unknown field, an undefined
/// enum value or an unexpected null. A string that selects a behavior must have one of the values that are listed here.
/// </summary>
internal static class StrictJson
{
    private static readonly JsonSerializerOptions Options = new(SnapshotJson.Default.Options)
    {
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        TypeInfoResolver = SnapshotJson.Default.WithAddedModifier(AddChecks),
    };

    /// <summary>Returns a contract that throws <see cref="JsonException"/> for unknown input.</summary>
    public static JsonTypeInfo<T> GetContract<T>() => Options.GetTypeInfo<T>();

    private static void AddChecks(JsonTypeInfo type)
    {
        if (type.Kind != JsonTypeInfoKind.Object)
            return;
        JsonPropertyInfo[] properties = [.. type.Properties.Where(property => property.Get is not null)];
        type.OnDeserialized = value =>
        {
            foreach (var property in properties)
                CheckProperty(property, property.Get!(value));
            CheckStrings(value);
        };
    }

    private static void CheckProperty(JsonPropertyInfo property, object? value)
    {
        if ((value is null && !property.IsGetNullable) || (value is IEnumerable<object?> items && items.Contains(null)))
            throw new JsonException($"The field {property.Name} lacks a value.");
        var isKnown = value switch
        {
            OverridableControls controls => OverridableControls.All.HasFlag(controls),
            Enum => Enum.IsDefined(value.GetType(), value),
            _ => true,
        };
        if (!isKnown)
            throw new JsonException($"The field {property.Name} has the unknown value {value}.");
    }

    private static void CheckStrings(object value)
    {
        switch (value)
        {
            case HttpRouteFilter filter:
                CheckKnown(
                    filter.Type, "RequestHeaderModifier", "ResponseHeaderModifier", "RequestRedirect", "URLRewrite",
                    "RequestMirror", "CORS", "ExternalAuth");
                break;
            case HttpPathMatch path:
                CheckKnown(
                    path.Type, "Exact", "PathPrefix", StringMatcher.RegularExpression, StringMatcher.StartsWith,
                    MatchTypes.LastElement, MatchTypes.StringPrefix, MatchTypes.RegexPrefix);
                CheckPattern(path.Type, path.Value ?? "/");
                break;
            case HttpValueMatch match:
                CheckKnown(match.Type, "Exact", StringMatcher.RegularExpression, StringMatcher.StartsWith);
                CheckPattern(match.Type, match.Value);
                break;
            case HttpPathModifier modifier:
                CheckKnown(modifier.Type, "ReplaceFullPath", "ReplacePrefixMatch");
                break;
            case HttpExternalAuth auth:
                CheckKnown(auth.Protocol, "HTTP", "GRPC");
                break;
            case BackendTlsSettings tls:
                CheckKnown(tls.MinVersion, "1.2", "1.3");
                break;
            case GatewayPort { Addresses: { } addresses } when !addresses.All(text => IpAddress.TryParse(text, out _)):
                throw new JsonException("The field addresses has an unknown format.");
            case GatewayPort { ApiServerEndpoints: { } servers } when !servers.All(IsEndpoint):
                throw new JsonException("The field apiServerEndpoints has an unknown format.");
            case SnapshotPart { Endpoints: { } endpoints } when ExternalEndpoint.Find(endpoints) is null
                && !endpoints.All(IsEndpoint):
                throw new JsonException("The field endpoints has an unknown format.");
        }
    }

    private static bool IsEndpoint(string text)
    {
        var colon = text.LastIndexOf(':');
        return colon > 0 && IpAddress.TryParse(text.AsSpan(0, colon).Trim("[]"), out _)
            && ushort.TryParse(text.AsSpan(colon + 1), CultureInfo.InvariantCulture, out _);
    }

    private static void CheckKnown(string? value, params ReadOnlySpan<string> known)
    {
        if (value is not null && !known.Contains(value))
            throw new JsonException($"The value {UserText.Quote(value)} is unknown.");
    }

    private static void CheckPattern(string? matchType, string pattern)
    {
        var error = matchType switch
        {
            StringMatcher.RegularExpression => StringMatcher.ValidatePattern(pattern),
            MatchTypes.RegexPrefix => RegexPrefixes.Validate(pattern),
            _ => null,
        };
        if (error is not null)
            throw new JsonException($"The regular expression {UserText.Quote(pattern)} {error}.");
    }
}
