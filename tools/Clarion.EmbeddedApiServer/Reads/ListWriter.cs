using System.Buffers;
using System.Text;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Http;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Storage;
using Clarion.EmbeddedApiServer.Tables;

namespace Clarion.EmbeddedApiServer.Reads;

/// <summary>Writes one page of a list response in the requested format.</summary>
internal static class ListWriter
{
    /// <summary>Streams a list of objects, or of their metadata, from the stored JSON.</summary>
    public static async Task WriteObjectsAsync(ResourceRequest request, StoredPage page, bool isMetadataOnly)
    {
        ApiResponses.SetHeaders(request.Context, 200, ApiResponses.JsonContentType);
        var output = request.Context.Response.BodyWriter;
        Encoding.UTF8.GetBytes(GetListPrefix(request.Kind, page, isMetadataOnly), output);
        var prefixLength = request.Kind.IsCustom || isMetadataOnly ? 0 : GetTypeMetaPrefix(request.Kind).Length;
        var bufferedBytes = 0;
        for (var i = 0; i < page.Objects.Count; i++)
        {
            var item = VersionConverter.ToUtf8(request.Kind, page.Objects[i], isMetadataOnly);
            output.Write(i == 0 ? ""u8 : ","u8);
            if (prefixLength > 0)
                output.Write("{"u8);
            output.Write(item.Span[prefixLength..]);
            bufferedBytes += item.Length;
            if (bufferedBytes < ApiServerLimits.MaxBufferedBytes)
                continue;
            await output.FlushAsync(request.RequestAborted);
            bufferedBytes = 0;
        }

        output.Write("]}\n"u8);
        await output.FlushAsync(request.RequestAborted);
    }

    public static Task WriteTableAsync(
        ResourceRequest request, StoredPage page, TableRequest table, DateTimeOffset now) =>
        ApiResponses.WriteJsonAsync(request.Context, 200, ServerTable.FromList(
            request.Kind, CreateListMetadata(request.Kind, page),
            page.Objects.Select(item => VersionConverter.ToJsonObject(request.Kind, item)),
            table, now));

    /// <summary>
    /// Returns the <c>kind</c> and <c>apiVersion</c> prefix of a built-in object's JSON, which list items omit.
    /// </summary>
    private static string GetTypeMetaPrefix(ServedKind kind) =>
        $"{{\"kind\":\"{kind.Kind}\",\"apiVersion\":\"{kind.ApiVersion}\",";

    private static string GetListPrefix(ServedKind kind, StoredPage page, bool isMetadataOnly)
    {
        var (listKind, apiVersion) = isMetadataOnly
            ? ("PartialObjectMetadataList", "meta.k8s.io/v1")
            : ($"{kind.Kind}List", kind.ApiVersion);
        var metadata = Encoding.UTF8.GetString(JsonText.ToUtf8(CreateListMetadata(kind, page)));
        return $"{{\"kind\":\"{listKind}\",\"apiVersion\":\"{apiVersion}\",\"metadata\":{metadata},\"items\":[";
    }

    private static JsonObject CreateListMetadata(ServedKind kind, StoredPage page)
    {
        var metadata = new JsonObject { ["resourceVersion"] = ResourceVersions.Format(page.Version) };
        if (page.Continue is not null)
            metadata["continue"] = page.Continue.ToString();
        else if (kind.IsCustom)
            metadata["continue"] = "";
        if (page.RemainingItemCount is { } remaining)
            metadata["remainingItemCount"] = remaining;
        return metadata;
    }
}
