using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;

namespace Clarion.Kubernetes.Client;

/// <summary>Sends paginated LIST requests.</summary>
internal sealed class Lister(RequestSender requestSender)
{
    /// <summary>Reads all pages. Restarts from the first page if the continue token expires.</summary>
    public async Task<ApiResult<ObjectList<T>>> ListAllAsync<T>(
        ObjectKind<T> kind, ListQuery query, Func<T, T> trim, CancellationToken cancellationToken)
        where T : class, IObject
    {
        var items = new List<T>();
        string? continueToken = null;
        var attempts = 1;
        while (true)
        {
            var result = await GetPageAsync(kind, query, continueToken, cancellationToken);
            if (result.TryGet(out var page, out var error))
            {
                items.AddRange(page.Items.Select(trim));
                continueToken = page.Continue;
                if (continueToken is null)
                    return ApiResult<ObjectList<T>>.Success(new() { Metadata = page.Metadata, Items = items });
            }
            else if (error.Reason == ApiErrorReason.Expired && attempts++ < ClientLimits.MaxListAttempts)
            {
                items.Clear();
                continueToken = null;
            }
            else
            {
                return ApiResult<ObjectList<T>>.Failure(error);
            }
        }
    }

    public Task<ApiResult<ListPage<T>>> GetPageAsync<T>(
        ObjectKind<T> kind, ListQuery query, string? continueToken, CancellationToken cancellationToken)
        where T : class, IObject
    {
        var request = new ApiRequest(ApiOperation.Create("list", kind, new ObjectKey(query.Namespace ?? "", "")))
        {
            Query =
            [
                ("limit", $"{query.PageSize}"),
                ("labelSelector", query.LabelSelector),
                ("fieldSelector", query.FieldSelector),
                ("resourceVersion", query.AllowsStaleData && continueToken is null ? "0" : null),
                ("continue", continueToken),
            ],
        };
        return requestSender.SendAsync(
            request,
            // The page is buffered, because it is parsed again item by item if one item is unreadable.
            async (response, token) => ListPage<T>.Parse(await response.Content.ReadAsByteArrayAsync(token), kind),
            ClientLimits.ListTimeout,
            cancellationToken);
    }
}

/// <summary>Selects the objects that a LIST returns.</summary>
/// <param name="Namespace">The namespace, or null for all namespaces.</param>
/// <param name="LabelSelector">A label selector such as <c>app=metallb,component=speaker</c>, or null.</param>
/// <param name="FieldSelector">A field selector such as <c>metadata.name=config</c>, or null.</param>
public sealed record ListQuery(string? Namespace = null, string? LabelSelector = null, string? FieldSelector = null)
{
    public static readonly ListQuery All = new();

    /// <summary>
    /// Gets the number of objects per page, at least 1. Smaller pages use less memory but need more requests. The
    /// default of 500 matches kubectl and is about 0.7 MB of Services.
    /// </summary>
    public int PageSize { get; init; } = 500;

    /// <summary>Gets whether the API server may respond from its cache instead of reading etcd.</summary>
    public bool AllowsStaleData { get; init; }
}

/// <summary>One page of a list.</summary>
/// <param name="Items">
/// The objects, without any fields that could not be deserialized (see <see cref="ObjectReader"/>).
/// </param>
internal sealed record ListPage<T>(ListMeta Metadata, IReadOnlyList<T> Items)
    where T : class, IObject
{
    public string ResourceVersion => Metadata.ResourceVersion ?? "";

    /// <summary>Gets the continue token for the next page, or null on the last page.</summary>
    public string? Continue => string.IsNullOrEmpty(Metadata.Continue) ? null : Metadata.Continue;

    /// <summary>Parses a page. A malformed item does not affect the other items.</summary>
    /// <exception cref="JsonException">The page is not a list.</exception>
    public static ListPage<T> Parse(ReadOnlySpan<byte> json, ObjectKind<T> kind)
    {
        try
        {
            var list = JsonSerializer.Deserialize(json, kind.ListJson);
            if (list?.Items.All(item => item is not null) == true)
                return new ListPage<T>(list.Metadata, list.Items);
        }
        catch (JsonException)
        {
            // An item is malformed. Fall back to the slower item-by-item parsing below.
        }

        var page = JsonNode.Parse(json) as JsonObject ?? throw new JsonException("the list is not a JSON object");
        var items = page["items"] as JsonArray ?? [];
        return new ListPage<T>(
            page["metadata"].Deserialize(ApiJson.Default.ListMeta) ?? new ListMeta(),
            [.. items.Select(item => ObjectReader.Read(item?.DeepClone(), kind)).OfType<T>()]);
    }
}
