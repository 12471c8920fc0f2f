using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Clarion.Api.Meta;

namespace Clarion.Api.Policies;

/// <summary>A policy of another Gateway API implementation, such as Envoy Gateway's SecurityPolicy.</summary>
public sealed record ForeignPolicy : ApiObject
{
    public ForeignPolicySpec Spec { get; init => field = value ?? new([], []); } = new([], []);
}

/// <summary>
/// The targets of another product's policy and the names of its settings. The values of the settings are dropped when
/// the object is read, because they can contain credentials.
/// </summary>
/// <param name="Targets">The entries of <c>targetRef</c>, <c>targetRefs</c> and <c>targetSelectors</c>.</param>
/// <param name="Fields">The paths of the other fields below <c>spec</c>, with at most two segments each.</param>
[JsonConverter(typeof(ForeignPolicySpecConverter))]
public sealed record ForeignPolicySpec(IReadOnlyList<ForeignPolicyTarget> Targets, IReadOnlyList<string> Fields);

/// <summary>A reference to an object in the policy's namespace (GEP-713), or a selector for such objects.</summary>
/// <param name="Name">The name of the object, or null if the target is a selector.</param>
/// <param name="SectionName">The name of a listener or rule, or null for the whole object.</param>
public sealed record ForeignPolicyTarget(
    string? Group = null,
    string? Kind = null,
    string? Name = null,
    string? SectionName = null,
    IReadOnlyDictionary<string, string>? MatchLabels = null,
    IReadOnlyList<LabelSelectorRequirement>? MatchExpressions = null);

/// <summary>Reads the spec of a <see cref="ForeignPolicy"/> without the values of its settings.</summary>
public sealed class ForeignPolicySpecConverter : JsonConverter<ForeignPolicySpec>
{
    public override ForeignPolicySpec Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType != JsonTokenType.StartObject)
            throw new JsonException("spec must be an object.");
        using var document = JsonDocument.ParseValue(ref reader);
        var targets = new List<ForeignPolicyTarget>();
        var fields = new List<string>();
        foreach (var entry in GetProperties(document.RootElement))
        {
            if (entry.Name is not ("targetRef" or "targetRefs" or "targetSelectors"))
            {
                var paths = GetProperties(entry.Value).Select(child => $"{entry.Name}.{child.Name}");
                fields.AddRange(paths.DefaultIfEmpty(entry.Name));
            }
            else if (entry.Value.ValueKind == JsonValueKind.Array)
            {
                targets.AddRange(entry.Value.EnumerateArray().Select(ReadTarget));
            }
            else
            {
                targets.Add(ReadTarget(entry.Value));
            }
        }

        return new ForeignPolicySpec(targets, fields);
    }

    /// <summary>Writes a spec that <see cref="Read"/> converts back to the same value.</summary>
    public override void Write(Utf8JsonWriter writer, ForeignPolicySpec value, JsonSerializerOptions options)
    {
        var targets = value.Targets.Select(
            target => JsonSerializer.SerializeToNode(target, RoutingApiJson.Default.ForeignPolicyTarget));
        var spec = new JsonObject { ["targetRefs"] = new JsonArray([.. targets]) };
        foreach (var path in value.Fields)
            spec[path] = true;
        spec.WriteTo(writer);
    }

    private static IEnumerable<JsonProperty> GetProperties(JsonElement element) =>
        element.ValueKind == JsonValueKind.Object
            ? element.EnumerateObject().Where(entry => entry.Value.ValueKind != JsonValueKind.Null)
            : [];

    private static ForeignPolicyTarget ReadTarget(JsonElement element)
    {
        try
        {
            return element.Deserialize(RoutingApiJson.Default.ForeignPolicyTarget) ?? new ForeignPolicyTarget();
        }
        catch (JsonException exception)
        {
            // The original exception has a path that is relative to the target, which would mislead the caller.
            throw new JsonException("A target of the policy is malformed.", exception);
        }
    }
}
