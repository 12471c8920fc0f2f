using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Http;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Patching;
using Clarion.EmbeddedApiServer.Schemas;

namespace Clarion.EmbeddedApiServer.Writes;

/// <summary>The object that a write applies to, and the options of the write.</summary>
/// <param name="Namespace">The namespace, or empty for a cluster-scoped resource.</param>
/// <param name="Name">The object name, or empty for a create request.</param>
internal sealed record WriteTarget(ServedKind Kind, string Namespace, string Name, WriteOptions Options)
{
    public WriteScope Scope { get; init; } = WriteScope.Main;

    /// <summary>The paths of the fields that appear more than once in the request body.</summary>
    public IReadOnlyList<string> DuplicateFields { get; init; } = [];

    /// <summary>Whether the write is a patch. Patches have different error messages.</summary>
    public bool IsPatch { get; init; }
}

/// <summary>The <c>dryRun</c> and <c>fieldValidation</c> options of a write request.</summary>
internal sealed record WriteOptions(bool IsDryRun, FieldValidation Validation)
{
    /// <summary>
    /// Parses the query parameters. <c>kind</c> is the options type to name in errors, for example
    /// <c>CreateOptions</c>.
    /// </summary>
    public static ApiOutcome<WriteOptions> Parse(ResourceRequest request, string kind)
    {
        var causes = new List<FieldFailure>();
        var dryRun = request.GetQueryParameter("dryRun");
        if (dryRun is not ("" or "All"))
            causes.Add(FieldFailure.NotSupported("dryRun", $"[\"{dryRun}\"]", "\"All\""));
        var fieldValidation = request.GetQueryParameter("fieldValidation");
        FieldValidation? validation = fieldValidation switch
        {
            "" or "Warn" => FieldValidation.Warn,
            "Strict" => FieldValidation.Strict,
            "Ignore" => FieldValidation.Ignore,
            _ => null,
        };
        if (validation is null)
            causes.Add(
                FieldFailure.NotSupported(
                    "fieldValidation", $"\"{fieldValidation}\"", "\"\", \"Ignore\", \"Strict\", \"Warn\""));
        return causes.Count == 0
            ? new WriteOptions(dryRun == "All", validation!.Value)
            : ApiFailure.InvalidOptions(kind, causes);
    }
}

/// <summary>
/// How unknown and duplicate fields are handled: dropped with a warning (<c>Warn</c>), rejected (<c>Strict</c>), or
/// dropped silently (<c>Ignore</c>).
/// </summary>
internal enum FieldValidation
{
    Warn,
    Strict,
    Ignore,
}

/// <summary>Handles create, update and patch requests.</summary>
internal sealed class WriteHandler(ObjectWriter writer)
{
    private const string JsonPatchType = "application/json-patch+json";
    private const string MergePatchType = "application/merge-patch+json";
    private const string StrategicMergePatchType = "application/strategic-merge-patch+json";

    // Server-side apply is not supported. This error omits the list of accepted types, so kubectl reports that the
    // server does not support server-side apply.
    private static readonly ApiFailure UnsupportedPatchType = ApiFailure.UnsupportedMediaType(
        "415: Unsupported Media Type");

    private static readonly ApiFailure UnsupportedCustomResourcePatchType = ApiFailure.UnsupportedMediaType(
        "the body of the request was in an unknown format - accepted media types include: "
        + $"{JsonPatchType}, {MergePatchType}, application/apply-patch+yaml");

    public Task<ApiFailure?> CreateAsync(ResourceRequest request) =>
        WriteAsync(request, WriteScope.Main, "CreateOptions", 201, writer.Create);

    public Task<ApiFailure?> UpdateAsync(ResourceRequest request, WriteScope scope) =>
        WriteAsync(request, scope, "UpdateOptions", 200, writer.Update);

    public async Task<ApiFailure?> PatchAsync(ResourceRequest request, WriteScope scope)
    {
        if (GetPatcher(request) is not { } patcher)
            return request.Kind.IsCustom ? UnsupportedCustomResourcePatchType : UnsupportedPatchType;
        if (!WriteOptions.Parse(request, "PatchOptions").TryGetValue(out var options, out var failure)
            || !(await BodyReader.ReadBytesAsync(request.Context.Request, request.RequestAborted)).TryGetValue(
                out var bytes, out failure))
            return failure;
        var patch = BodyParser.Parse(bytes, out var error);
        if (error is not null)
            return ApiFailure.BadRequest($"error decoding patch: {error}");
        var target = new WriteTarget(request.Kind, request.Namespace, request.Name, options)
        {
            Scope = scope, DuplicateFields = patch.Duplicates, IsPatch = true,
        };
        return await RespondAsync(request, 200, writer.Patch(target, current => patcher(current, patch.Value)));
    }

    private static async Task<ApiFailure?> WriteAsync(
        ResourceRequest request, WriteScope scope, string optionsKind, int statusCode,
        Func<WriteTarget, JsonObject, ApiOutcome<WriteResult>> write)
    {
        if (!WriteOptions.Parse(request, optionsKind).TryGetValue(out var options, out var failure)
            || !(await BodyReader.ReadObjectAsync(request, request.Kind)).TryGetValue(out var body, out failure))
            return failure;
        var target = new WriteTarget(request.Kind, request.Namespace, request.Name, options)
        {
            Scope = scope, DuplicateFields = body.Duplicates,
        };
        return await RespondAsync(request, statusCode, write(target, (JsonObject)body.Value!));
    }

    private static Func<JsonObject, JsonNode?, ApiOutcome<JsonObject>>? GetPatcher(ResourceRequest request) =>
        BodyReader.GetMediaType(request.Context.Request) switch
        {
            JsonPatchType => JsonPatch.Apply,
            MergePatchType => MergePatch.Apply,
            StrategicMergePatchType when !request.Kind.IsCustom => (current, patch) =>
                StrategicMergePatch.Apply(request.Kind, current, patch),
            _ => null,
        };

    private static async Task<ApiFailure?> RespondAsync(
        ResourceRequest request, int statusCode, ApiOutcome<WriteResult> outcome)
    {
        if (!outcome.TryGetValue(out var result, out var failure))
            return failure;
        if (result.Warnings.Count > 0)
            ApiResponses.AddWarnings(request.Context, result.Warnings);
        await ApiResponses.WriteJsonAsync(request.Context, statusCode, result.Content);
        return null;
    }
}
