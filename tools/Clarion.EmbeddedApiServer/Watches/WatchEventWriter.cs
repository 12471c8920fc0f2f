using System.Buffers;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Http;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Storage;
using Clarion.EmbeddedApiServer.Tables;

namespace Clarion.EmbeddedApiServer.Watches;

/// <summary>Writes watch events to the response as newline-delimited JSON in the requested format.</summary>
internal sealed class WatchEventWriter(ResourceRequest request, ResponseFormat format, TimeProvider time)
{
    private const string InitialEventsEndAnnotation = "k8s.io/initial-events-end";

    private bool isFirst = true;
    private int bufferedBytes;

    /// <summary>Whether the buffer limit has been reached, so that the caller must flush.</summary>
    public bool IsFull => bufferedBytes >= ApiServerLimits.MaxBufferedBytes;

    public void WriteObject(ChangeType type, StoredObject stored)
    {
        var json = format.Table is { } table
            ? JsonText.ToUtf8(ServerTable.FromWatchEvent(
                request.Kind, VersionConverter.ToJsonObject(request.Kind, stored), isFirst, table, time.GetUtcNow()))
            : VersionConverter.ToUtf8(request.Kind, stored, format.IsMetadataOnly);
        WriteEvent(GetEventType(type), json.Span);
    }

    /// <param name="isInitialEventsEnd">Whether the bookmark marks the end of the initial events.</param>
    public void WriteBookmark(long version, bool isInitialEventsEnd = false)
    {
        var metadata = new JsonObject { ["resourceVersion"] = ResourceVersions.Format(version) };
        if (isInitialEventsEnd)
            metadata["annotations"] = new JsonObject { [InitialEventsEndAnnotation] = "true" };
        var (kind, apiVersion) = format.IsMetadataOnly
            ? ("PartialObjectMetadata", "meta.k8s.io/v1")
            : (request.Kind.Kind, request.Kind.ApiVersion);
        var bookmark = new JsonObject { ["kind"] = kind, ["apiVersion"] = apiVersion, ["metadata"] = metadata };
        if (format.Table is { } table)
            bookmark = ServerTable.FromBookmark(request.Kind, bookmark, isFirst, table);
        WriteEvent("BOOKMARK"u8, JsonText.ToUtf8(bookmark));
    }

    public void WriteError(ApiFailure failure) => WriteEvent("ERROR"u8, JsonText.ToUtf8(failure.ToJson()));

    /// <summary>Sends the buffered events, waiting if the client is not reading.</summary>
    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        await request.Context.Response.BodyWriter.FlushAsync(cancellationToken);
        bufferedBytes = 0;
    }

    /// <summary>Aborts the request of a client that has stopped reading.</summary>
    public void Abort() => request.Context.Abort();

    private static ReadOnlySpan<byte> GetEventType(ChangeType type) => type switch
    {
        ChangeType.Added => "ADDED"u8,
        ChangeType.Modified => "MODIFIED"u8,
        _ => "DELETED"u8,
    };

    private void WriteEvent(ReadOnlySpan<byte> type, ReadOnlySpan<byte> json)
    {
        var output = request.Context.Response.BodyWriter;
        output.Write("{\"type\":\""u8);
        output.Write(type);
        output.Write("\",\"object\":"u8);
        output.Write(json);
        output.Write("}\n"u8);
        bufferedBytes += type.Length + json.Length;
        isFirst = false;
    }
}
