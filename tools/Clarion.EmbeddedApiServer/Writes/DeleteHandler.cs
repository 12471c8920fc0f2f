using System.Globalization;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Http;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Protobuf;
using Clarion.EmbeddedApiServer.Reads;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.EmbeddedApiServer.Selectors;
using Clarion.EmbeddedApiServer.Storage;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Writes;

/// <summary>The options of a delete request. Values in the body take precedence over query parameters.</summary>
internal sealed record DeleteOptions
{
    public bool IsDryRun { get; private init; }

    /// <summary>The grace period in seconds, or <c>null</c> for the resource's default.</summary>
    public int? GracePeriodSeconds { get; private init; }

    /// <summary>The propagation policy for dependents. Empty selects the default, Background.</summary>
    public string PropagationPolicy { get; init; } = "";

    /// <summary>The UID precondition, or empty for none.</summary>
    public string Uid { get; private init; } = "";

    /// <summary>The resourceVersion precondition, or empty for none.</summary>
    public string ResourceVersion { get; private init; } = "";

    /// <summary>
    /// Background deletion without a grace period, even for Pods. The server uses it for its own cleanup.
    /// </summary>
    public static DeleteOptions Immediate { get; } = new() { GracePeriodSeconds = 0 };

    /// <summary>
    /// Background deletion with the default grace period, which applies only to Pods that are assigned to a node.
    /// </summary>
    public static DeleteOptions Background { get; } = new();

    public static async Task<ApiOutcome<DeleteOptions>> ReadAsync(ResourceRequest request)
    {
        if (!(await BodyReader.ReadBytesAsync(request.Context.Request, request.RequestAborted)).TryGetValue(
            out var bytes, out var failure))
            return failure;
        if (bytes.Length == 0)
            return Parse(request, []);
        string? error;
        JsonObject? body;
        if (BodyReader.GetMediaType(request.Context.Request) == ProtobufBody.ContentType)
            body = ProtobufBody.TryDecode(bytes, out var decoded, out error) ? decoded : null;
        else
            body = BodyParser.Parse(bytes, out error).Value as JsonObject;
        return body is not null
            ? Parse(request, body)
            : ApiFailure.BadRequest($"{BodyReader.ParseErrorPrefix} {error ?? BodyReader.NotAnObjectMessage}");
    }

    private static ApiOutcome<DeleteOptions> Parse(ResourceRequest request, JsonObject body)
    {
        var propagation = body.GetString("propagationPolicy") ?? request.GetQueryParameter("propagationPolicy");
        if (propagation is not ("" or "Foreground" or "Background" or "Orphan"))
            return ApiFailure.InvalidOptions("DeleteOptions", FieldFailure.NotSupported(
                "propagationPolicy", $"\"{propagation}\"", "\"Foreground\", \"Background\", \"Orphan\", \"nil\""));
        string[] dryRun = [];
        if (body["dryRun"] is JsonArray dryRunArray)
            dryRun = [.. dryRunArray.Select(item => item?.ToString() ?? "")];
        else if (request.GetQueryParameter("dryRun") is { Length: > 0 } text)
            dryRun = [text];
        if (dryRun.Any(item => item != "All"))
            return ApiFailure.InvalidOptions("DeleteOptions", FieldFailure.NotSupported(
                "dryRun", $"[\"{string.Join("\",\"", dryRun)}\"]", "\"All\""));
        var preconditions = body.GetObject("preconditions");
        return new DeleteOptions
        {
            IsDryRun = dryRun.Length > 0,
            GracePeriodSeconds = ParseGracePeriod(
                body["gracePeriodSeconds"]?.ToString() ?? request.GetQueryParameter("gracePeriodSeconds")),
            PropagationPolicy = propagation,
            Uid = preconditions.GetStringOrEmpty("uid"),
            ResourceVersion = preconditions.GetStringOrEmpty("resourceVersion"),
        };
    }

    private static int? ParseGracePeriod(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds) ? seconds : null;
}

/// <summary>Handles delete and deletecollection requests.</summary>
internal sealed class DeleteHandler(ObjectStore store, ObjectDeleter deleter)
{
    public async Task<ApiFailure?> DeleteAsync(ResourceRequest request)
    {
        if (!(await DeleteOptions.ReadAsync(request)).TryGetValue(out var options, out var failure)
            || !deleter.Delete(request.Kind, request.Namespace, request.Name, options).TryGetValue(
                out var deletion, out failure))
            return failure;
        var returnsObject = !deletion.IsRemoved || request.Kind == CoreKinds.Service || request.Kind == CoreKinds.Pod;
        await ApiResponses.WriteJsonAsync(
            request.Context, 200, returnsObject ? deletion.Content : CreateSuccessStatus(request, deletion));
        return null;
    }

    public async Task<ApiFailure?> DeleteCollectionAsync(ResourceRequest request)
    {
        if (!(await DeleteOptions.ReadAsync(request)).TryGetValue(out var options, out var failure)
            || !ObjectSelector.Parse(request).TryGetValue(out var selector, out failure))
            return failure;
        var deleted = deleter.DeleteAll(request.Kind, selector, options);
        await ListWriter.WriteObjectsAsync(
            request, new StoredPage(store.Version, deleted, null, null), isMetadataOnly: false);
        return null;
    }

    private static JsonObject CreateSuccessStatus(ResourceRequest request, DeleteResult deletion) => new()
    {
        ["kind"] = "Status",
        ["apiVersion"] = "v1",
        ["metadata"] = new JsonObject(),
        ["status"] = "Success",
        ["details"] =
            new FailureDetails(request.Name, request.Kind.Group, request.Kind.Plural) { Uid = deletion.Uid }.ToJson(),
    };
}
