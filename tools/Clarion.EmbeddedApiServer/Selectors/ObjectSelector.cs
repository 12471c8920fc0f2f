using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Http;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Storage;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Selectors;

/// <summary>One requirement of a field selector.</summary>
/// <param name="Value">The value to compare with. A missing field is treated as empty.</param>
/// <param name="MustEqual"><c>true</c> if the field must equal the value, or <c>false</c> if it must differ.</param>
internal sealed record FieldRequirement(string Field, string Value, bool MustEqual)
{
    // Maps selector fields to stored paths. Events are stored in the core format, so events.k8s.io names must be
    // translated.
    private static readonly Dictionary<string, string[]> StoredPaths = new()
    {
        ["source"] = ["source", "component"],
        ["reportingController"] = ["reportingComponent"],
        ["regarding"] = ["involvedObject"],
    };

    /// <summary>Returns the value of a field as a string, or an empty string if the field is missing.</summary>
    /// <param name="content">The object in its storage version.</param>
    /// <param name="field">The dot-separated field path.</param>
    public static string GetFieldValue(JsonNode? content, string field)
    {
        var segments = field.Split('.');
        if (StoredPaths.TryGetValue(segments[0], out var storedPrefix))
            segments = [.. storedPrefix, .. segments[1..]];
        foreach (var segment in segments)
            content = (content as JsonObject)?[segment];
        return content switch
        {
            null => field is "spec.unschedulable" or "spec.hostNetwork" ? "false" : "",
            JsonValue => content.AsString() ?? content.ToJsonString(),
            _ => "",
        };
    }
}

/// <summary>Selects the objects that a list, watch or deletecollection request applies to.</summary>
/// <param name="Namespace">The namespace to select from, or <c>null</c> for all namespaces.</param>
internal sealed record ObjectSelector(
    string? Namespace, IReadOnlyList<LabelRequirement> Labels, IReadOnlyList<FieldRequirement> Fields)
{
    private const string NameField = "metadata.name";
    private const string NamespaceField = "metadata.namespace";

    /// <summary>Whether there is any label or field requirement.</summary>
    public bool HasRequirements => Labels.Count > 0 || Fields.Count > 0;

    /// <summary>Parses the label and field selectors of a request.</summary>
    public static ApiOutcome<ObjectSelector> Parse(ResourceRequest request) =>
        Parse(request.Kind, request.Path.Namespace, request.GetQueryParameter("labelSelector"),
            request.GetQueryParameter("fieldSelector"));

    /// <summary>Parses a label selector and a field selector. An empty selector matches all objects.</summary>
    /// <param name="kind">The requested kind, which determines the selectable fields.</param>
    /// <param name="namespace">The namespace in the request path, or <c>null</c> for all namespaces.</param>
    public static ApiOutcome<ObjectSelector> Parse(ServedKind kind, string? @namespace, string labels, string fields)
    {
        var parser = new LabelQueryParser(labels);
        var labelRequirements = parser.Parse();
        if (parser.Error is { } error)
            return ApiFailure.BadRequest($"unable to parse requirement: {error}");
        var fieldRequirements = new List<FieldRequirement>();
        foreach (var term in fields.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            if (ParseFieldRequirement(term) is not { } requirement)
                return ApiFailure.BadRequest($"invalid selector: '{term}'; can't understand '{term}'");
            if (ValidateField(kind, requirement.Field) is { } fieldError)
                return ApiFailure.BadRequest(fieldError);
            fieldRequirements.Add(requirement);
        }

        return new ObjectSelector(@namespace, labelRequirements, fieldRequirements);
    }

    public bool Matches(StoredObject candidate)
    {
        JsonObject? content = null;
        return (Namespace is null || candidate.Namespace == Namespace)
            && Labels.All(requirement => requirement.Matches(candidate.Metadata.GetLabel(requirement.Key)))
            && Fields.All(requirement => requirement.MustEqual == (requirement.Value == requirement.Field switch
            {
                NameField => candidate.Name,
                NamespaceField => candidate.Namespace,
                var field => FieldRequirement.GetFieldValue(content ??= candidate.Parse(), field),
            }));
    }

    private static FieldRequirement? ParseFieldRequirement(string term)
    {
        foreach (var (symbol, mustEqual) in new[] { ("!=", false), ("==", true), ("=", true) })
        {
            var index = term.IndexOf(symbol, StringComparison.Ordinal);
            if (index > 0)
                return new FieldRequirement(term[..index].Trim(), term[(index + symbol.Length)..].Trim(), mustEqual);
        }

        return null;
    }

    private static string? ValidateField(ServedKind kind, string field)
    {
        if (field == NameField || (field == NamespaceField && kind.IsNamespaced)
            || kind.SelectableFields.Contains(field))
            return null;
        return kind.SelectableFields.Count > 0 || kind.IsCustom
            ? $"field label not supported: {field}"
            : $"\"{field}\" is not a known field selector: only \"metadata.name\", \"metadata.namespace\"";
    }
}
