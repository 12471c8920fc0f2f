namespace Clarion.Api.Meta;

/// <summary>The API server's response to a LIST request.</summary>
public sealed record ObjectList<T>
    where T : IObject
{
    public ListMeta Metadata { get; init => field = value ?? new(); } = new();

    public IReadOnlyList<T> Items { get; init => field = value ?? []; } = [];
}

/// <summary>Kubernetes <c>metadata</c> of a list.</summary>
/// <param name="Continue">The token for requesting the next page. Null or empty on the last page.</param>
public sealed record ListMeta(string? ResourceVersion = null, string? Continue = null);
