using System.Buffers.Text;
using System.Globalization;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Http;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Selectors;
using Clarion.EmbeddedApiServer.Storage;
using Clarion.EmbeddedApiServer.Tables;
using Clarion.EmbeddedApiServer.Writes;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Reads;

/// <summary>The parameters of a list request (Kubernetes ListOptions).</summary>
internal sealed record ListOptions
{
    public required ObjectSelector Selector { get; init; }

    /// <summary>The maximum number of objects per page, or 0 for no limit.</summary>
    public int Limit { get; private init; }

    /// <summary>The start position of this page, or <c>null</c> for the first page.</summary>
    public ContinueToken? Continue { get; private init; }

    /// <summary>The requested resourceVersion, or <c>null</c> if none was specified.</summary>
    public long? Version { get; private init; }

    /// <summary>
    /// Whether the list must be at exactly the requested version. Otherwise a newer version is acceptable.
    /// </summary>
    public bool IsExact { get; private init; }

    /// <summary>Parses the query parameters. Most contradictory combinations are not rejected.</summary>
    public static ApiOutcome<ListOptions> Parse(ResourceRequest request)
    {
        if (!ObjectSelector.Parse(request).TryGetValue(out var selector, out var failure))
            return failure;
        var version = request.GetQueryParameter("resourceVersion");
        long parsedVersion = 0;
        if (version.Length > 0 && !ResourceVersions.TryParse(version, out parsedVersion))
            return ApiFailure.BadRequest($"invalid resource version: \"{version}\" is not a whole number");
        _ = int.TryParse(
            request.GetQueryParameter("limit"), NumberStyles.None, CultureInfo.InvariantCulture, out var limit);
        if (request.GetQueryParameter("continue") is { Length: > 0 } text)
            return ParseContinuation(selector, limit, version, text);
        var match = request.GetQueryParameter("resourceVersionMatch");
        return new ListOptions
        {
            Selector = selector,
            // resourceVersion=0 accepts any version and ignores the limit.
            Limit = version == "0" ? 0 : Math.Min(limit, ApiServerLimits.MaxPageSize),
            Version = version.Length == 0 ? null : parsedVersion,
            IsExact = match == "Exact" || (match.Length == 0 && limit > 0 && parsedVersion > 0),
        };
    }

    private static ApiOutcome<ListOptions> ParseContinuation(
        ObjectSelector selector, int limit, string version, string text)
    {
        if (version is not ("" or "0"))
            return ApiFailure.BadRequest("specifying resource version is not allowed when using continue");
        return ContinueToken.Parse(text) is { } token
            ? new ListOptions
            {
                Selector = selector, Limit = Math.Min(limit, ApiServerLimits.MaxPageSize), Continue = token,
            }
            : ApiFailure.BadRequest("invalid continue token: not issued by this server");
    }
}

/// <summary>The position where the next page of a list starts.</summary>
/// <param name="Version">
/// The resource version of all pages, or <see cref="LatestVersion"/> to read each page from the latest state.
/// </param>
/// <param name="StartKey">The lowest object key that the next page can contain.</param>
internal sealed record ContinueToken(long Version, string StartKey)
{
    public const long LatestVersion = -1;

    private const string ApiVersion = "meta.k8s.io/v1";

    public static ContinueToken CreateAfter(long version, StoredObject last) => new(version, last.Key + "\0");

    /// <summary>
    /// Parses a token from a client. Returns <c>null</c> if the token is not in this server's format.
    /// </summary>
    public static ContinueToken? Parse(string text)
    {
        try
        {
            var json = BodyParser.Parse(Base64Url.DecodeFromChars(text), out _).Value as JsonObject;
            return json.GetString("v") == ApiVersion && json.GetInt64("rv") is { } version
                && json.GetString("start") is { } start
                ? new ContinueToken(version, start)
                : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    public override string ToString() => Base64Url.EncodeToString(
        JsonText.ToUtf8(new JsonObject { ["v"] = ApiVersion, ["rv"] = Version, ["start"] = StartKey }));
}

/// <summary>One page of a list response.</summary>
/// <param name="Continue">The token for the next page, or <c>null</c> on the last page.</param>
/// <param name="RemainingItemCount">
/// The number of objects after this page, or <c>null</c> if they were not counted.
/// </param>
internal sealed record StoredPage(
    long Version, IReadOnlyList<StoredObject> Objects, ContinueToken? Continue, int? RemainingItemCount);

/// <summary>
/// Handles get and list requests. If a request specifies a future resourceVersion, the handler waits briefly for the
/// store to reach that version.
/// </summary>
internal sealed class ReadHandler(ObjectStore store, TimeProvider time)
{
    private const string VersionExpiredMessage = "The resourceVersion for the provided list is too old.";
    private const string ContinueExpiredMessage =
        "The provided continue parameter is too old to display a consistent list result. "
        + "You can start a new list without the continue parameter, or use the continue token in this response to "
        + "retrieve the remainder of the results. Continuing with the provided token results in an inconsistent list "
        + "- objects that were created, modified, or deleted between the time the first chunk was returned and now "
        + "may show up in the list.";

    public async Task<ApiFailure?> GetAsync(ResourceRequest request)
    {
        if (!request.Format.TryGetValue(out var format, out var failure))
            return failure;
        var text = request.GetQueryParameter("resourceVersion");
        long version = 0;
        if (text.Length > 0 && !ResourceVersions.TryParse(text, out version))
            return ApiFailure.BadRequest($"invalid resource version: {text}");
        if (!await store.WaitForVersionAsync(version, time, request.RequestAborted))
            return ApiFailure.VersionTooLarge(version, store.Version);
        if (store.Find(request.Kind, request.Namespace, request.Name) is not { } stored)
            return ApiFailure.NotFound(request.Kind, request.Name);
        await (format.Table is { } table
            ? ApiResponses.WriteJsonAsync(request.Context, 200, ServerTable.FromObject(
                request.Kind, VersionConverter.ToJsonObject(request.Kind, stored), table, time.GetUtcNow()))
            : ApiResponses.WriteRawJsonAsync(
                request.Context, 200, VersionConverter.ToUtf8(request.Kind, stored, format.IsMetadataOnly)));
        return null;
    }

    public async Task<ApiFailure?> ListAsync(ResourceRequest request)
    {
        if (!request.Format.TryGetValue(out var format, out var failure)
            || !ListOptions.Parse(request).TryGetValue(out var query, out failure))
            return failure;
        if (query.Version is { } version && !await store.WaitForVersionAsync(version, time, request.RequestAborted))
            return ApiFailure.VersionTooLarge(version, store.Version);
        if (FindSnapshot(request.Kind, query) is not { } snapshot)
        {
            if (query.Continue is not { } token)
                return ApiFailure.Expired(VersionExpiredMessage);
            var replacementToken = token with { Version = ContinueToken.LatestVersion };
            return ApiFailure.Expired(ContinueExpiredMessage) with { ContinueToken = replacementToken.ToString() };
        }

        var page = GetPage(snapshot, query);
        await (format.Table is { } table
            ? ListWriter.WriteTableAsync(request, page, table, time.GetUtcNow())
            : ListWriter.WriteObjectsAsync(request, page, format.IsMetadataOnly));
        return null;
    }

    private ListSnapshot? FindSnapshot(ServedKind kind, ListOptions query)
    {
        if (query is { IsExact: true, Version: { } exactVersion })
            return store.ListAt(kind, exactVersion);
        if (query.Continue is not { } token || token.Version == ContinueToken.LatestVersion)
            return store.List(kind);
        return token.Version > store.Version ? null : store.ListAt(kind, token.Version);
    }

    private static StoredPage GetPage(ListSnapshot snapshot, ListOptions query)
    {
        var start = query.Continue?.StartKey ?? "";
        var matching = snapshot.Objects.SkipWhile(stored => string.CompareOrdinal(stored.Key, start) < 0)
            .Where(query.Selector.Matches);
        if (query.Limit == 0)
            return new StoredPage(snapshot.Version, [.. matching], null, null);
        var page = matching.Take(query.Limit + 1).ToList();
        if (page.Count <= query.Limit)
            return new StoredPage(snapshot.Version, page, null, null);
        page.RemoveAt(query.Limit);
        return new StoredPage(
            snapshot.Version, page, ContinueToken.CreateAfter(snapshot.Version, page[^1]),
            query.Selector.HasRequirements ? null : matching.Count() - query.Limit);
    }
}
