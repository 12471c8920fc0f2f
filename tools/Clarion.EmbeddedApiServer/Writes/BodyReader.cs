using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Http;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Protobuf;
using Microsoft.AspNetCore.Http;

namespace Clarion.EmbeddedApiServer.Writes;

/// <summary>Reads a request body up to the size limit and decodes it.</summary>
internal static class BodyReader
{
    /// <summary>The prefix of kube-apiserver's error for a body that is not a JSON object.</summary>
    public const string ParseErrorPrefix = "couldn't get version/kind; json parse error:";

    public const string NotAnObjectMessage = "it is not an object";

    private static readonly ApiFailure UnknownFormat = new(
        415, "UnsupportedMediaType", "the body of the request was in an unknown format - accepted media types include: "
        + $"{ApiResponses.JsonContentType}, {ProtobufBody.ContentType}");

    private static readonly ApiFailure BodyTooLarge = new(
        413, "RequestEntityTooLarge", $"Request entity too large: limit is {ApiServerLimits.MaxBodyBytes}");

    public static async Task<ApiOutcome<byte[]>> ReadBytesAsync(
        HttpRequest request, CancellationToken cancellationToken)
    {
        if (request.ContentLength > ApiServerLimits.MaxBodyBytes)
            return BodyTooLarge;
        using var buffer = new MemoryStream((int)(request.ContentLength ?? 0));
        var chunk = new byte[16 * 1024];
        int bytesRead;
        while ((bytesRead = await request.Body.ReadAsync(chunk, cancellationToken)) > 0)
        {
            if (buffer.Length + bytesRead > ApiServerLimits.MaxBodyBytes)
                return BodyTooLarge;
            buffer.Write(chunk, 0, bytesRead);
        }

        return buffer.ToArray();
    }

    /// <summary>Reads the object of a create or update request. The caller must check its kind.</summary>
    public static async Task<ApiOutcome<ParsedBody>> ReadObjectAsync(ResourceRequest request, ServedKind kind)
    {
        if (!(await ReadBytesAsync(request.Context.Request, request.RequestAborted)).TryGetValue(
            out var bytes, out var failure))
            return failure;
        var mediaType = GetMediaType(request.Context.Request);
        if (mediaType is not ("" or ApiResponses.JsonContentType or ProtobufBody.ContentType))
            return UnknownFormat;
        var errorPrefix = $"the object provided is unrecognized (must be of type {kind.Kind})";
        if (mediaType == ProtobufBody.ContentType)
        {
            return ProtobufBody.TryDecode(bytes, out var value, out var protobufError)
                ? new ParsedBody(value, [])
                : ApiFailure.BadRequest($"{errorPrefix}: {protobufError}");
        }

        var parsed = BodyParser.Parse(bytes, out var jsonError);
        return parsed.Value is JsonObject
            ? parsed
            : ApiFailure.BadRequest($"{errorPrefix}: {ParseErrorPrefix} {jsonError ?? NotAnObjectMessage}");
    }

    /// <summary>Returns the request's media type without parameters, or an empty string if there is none.</summary>
    public static string GetMediaType(HttpRequest request) => (request.ContentType ?? "").Split(';')[0].Trim();
}
