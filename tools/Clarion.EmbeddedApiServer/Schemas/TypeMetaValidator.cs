using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Schemas;

/// <summary>Checks that the <c>kind</c> and <c>apiVersion</c> of a request body match the request path.</summary>
internal static class TypeMetaValidator
{
    /// <summary>
    /// Returns an error if the body has the wrong type, otherwise <c>null</c>. Fills in <c>kind</c> and
    /// <c>apiVersion</c>, which built-in resources may omit.
    /// </summary>
    public static ApiFailure? Validate(ServedKind kind, JsonObject body)
    {
        var version = body.GetString("apiVersion");
        var bodyKind = body.GetString("kind");
        if (kind.IsCustom && (version is null || bodyKind is null))
        {
            var text = body.ToJsonString();
            var missingField = bodyKind is null ? "Kind" : "apiVersion";
            return ApiFailure.BadRequest($"the object provided is unrecognized (must be of type {kind.Kind}): "
                + $"Object '{missingField}' is missing in '{text}' ({text})");
        }

        if (bodyKind is not null && bodyKind != kind.Kind)
            return CreateKindMismatchFailure(kind, body, version ?? kind.ApiVersion, bodyKind);
        if (version is not null && version != kind.ApiVersion)
            return CreateVersionMismatchFailure(kind, version);
        body["apiVersion"] = kind.ApiVersion;
        body["kind"] = kind.Kind;
        return null;
    }

    private static ApiFailure CreateKindMismatchFailure(
        ServedKind kind, JsonObject body, string version, string bodyKind)
    {
        if (!kind.IsCustom)
            return ApiFailure.BadRequest($"{bodyKind} in version \"{version}\" cannot be handled as a {kind.Kind}: "
                + $"converting (v1.{bodyKind}) to (core.{kind.Kind}): unknown conversion");
        var causes = new FieldFailureList();
        causes.AddInvalid("kind", bodyKind, $"must be {kind.Kind}");
        return ApiFailure.Invalid(
            kind with { Kind = bodyKind }, body.GetObject("metadata").GetStringOrEmpty("name"), causes.All);
    }

    private static ApiFailure CreateVersionMismatchFailure(ServedKind kind, string version) =>
        ApiFailure.BadRequest(kind.IsCustom
        ? $"the API version in the data ({version}) does not match the expected API version ({kind.ApiVersion})"
        : $"{kind.Kind} in version \"{version}\" cannot be handled as a {kind.Kind}: no kind \"{kind.Kind}\" is "
            + $"registered for version \"{version}\"");
}
