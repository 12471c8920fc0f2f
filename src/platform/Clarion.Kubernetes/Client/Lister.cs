using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;

namespace Clarion.Kubernetes.Client;

internal sealed class Lister(Requester requester)
{
    /// <summary>Reads all pages; begins anew when they expire meanwhile.</summary>
    public async Task<ApiResult<ObjectList<T>>> ListAllAsync<T>(
        ObjectKind<T> kind, ListQuery query, CancellationToken cancellationToken)
        where T : class, IObject
    {
        var items = new List<T>();
        string? continueToken = null;
        var starts = 1;
        while (true)
        {
            var result = await PageAsync(kind, query, continueToken, cancellationToken);
            if (result.TryGet(out var page, out var error))
            {
                items.AddRange(page.Items);
                continueToken = page.Continue;
                if (continueToken is null)
                    return ApiResult<ObjectList<T>>.Success(new() { Metadata = page.Metadata, Items = items });
            }
            else if (error.Reason == ApiErrorReason.Expired && starts++ < ClientLimits.ListStartsMax)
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

    public Task<ApiResult<ListPage<T>>> PageAsync<T>(
        ObjectKind<T> kind, ListQuery query, string? continueToken, CancellationToken cancellationToken)
        where T : class, IObject
    {
        var request = new ApiRequest(ApiOperation.Of("list", kind, new(query.Namespace ?? "", "")))
        {
            Query =
            [
                ("limit", $"{query.PageSize}"),
                ("labelSelector", query.LabelSelector),
                ("fieldSelector", query.FieldSelector),
                ("continue", continueToken),
            ],
        };
        return requester.SendAsync(
            request,
            // The page is buffered, because it is parsed again item by item if one item is unreadable.
            async (response, token) => ListPage<T>.Parse(await response.Content.ReadAsByteArrayAsync(token), kind),
            ClientLimits.ListTimeout,
            cancellationToken);
    }
}

/// <summary>Which objects of a kind to list.</summary>
/// <param name="Namespace">Only this namespace; null for all.</param>
/// <param name="LabelSelector">For example <c>app=metallb,component=speaker</c>; null for all.</param>
/// <param name="FieldSelector">For example <c>metadata.name=config</c>; null for all.</param>
public sealed record ListQuery(string? Namespace = null, string? LabelSelector = null, string? FieldSelector = null)
{
    public static readonly ListQuery All = new();

    /// <summary>
    /// Objects asked for at a time, 1 or more: fewer take less memory, more take fewer requests. kubectl's 500 is about
    /// 0.7 MB of Services.
    /// </summary>
    public int PageSize { get; init; } = 500;
}

/// <summary>One page of a list.</summary>
/// <param name="Items">All of them, each as far as it can be read (<see cref="ObjectReader"/>).</param>
internal sealed record ListPage<T>(ListMeta Metadata, IReadOnlyList<T> Items)
    where T : class, IObject
{
    public string ResourceVersion => Metadata.ResourceVersion ?? "";

    /// <summary>The token for the next page; null on the last.</summary>
    public string? Continue => string.IsNullOrEmpty(Metadata.Continue) ? null : Metadata.Continue;

    /// <summary>Reads a page; an item that cannot be read does not spoil the others.</summary>
    /// <exception cref="JsonException">The page as a whole is no list.</exception>
    public static ListPage<T> Parse(ReadOnlySpan<byte> json, ObjectKind<T> kind)
    {
        try
        {
            var list = JsonSerializer.Deserialize(json, kind.ListJson);
            if (list?.Items.All(item => item is not null) == true)
                return new(list.Metadata, list.Items);
        }
        catch (JsonException)
        {
            // Something in it cannot be read; item by item, which takes longer, says what.
        }

        var page = JsonNode.Parse(json) as JsonObject ?? throw new JsonException("a list is an object");
        var items = page["items"] as JsonArray ?? [];
        return new(
            page["metadata"].Deserialize(ApiJson.Default.ListMeta) ?? new(),
            [.. items.Select(item => ObjectReader.Read(item?.DeepClone(), kind)).OfType<T>()]);
    }
}
