using Clarion.Api.Meta;

namespace Clarion.Kubernetes.Client;

/// <summary>An immutable description of an API request. It can be sent more than once.</summary>
internal sealed record ApiRequest(ApiOperation Operation)
{
    public HttpMethod Method { get; } = Operation.Verb switch
    {
        "create" => HttpMethod.Post,
        "update" => HttpMethod.Put,
        "patch" => HttpMethod.Patch,
        "delete" => HttpMethod.Delete,
        _ => HttpMethod.Get,
    };

    public string Path { get; init; } = Operation.Path;

    /// <summary>Gets the query parameters. Parameters with a null or empty value are omitted.</summary>
    public IEnumerable<(string Name, string? Value)> Query { get; init; } = [];

    public string MediaType { get; init; } = "application/json";

    public ReadOnlyMemory<byte>? Body { get; init; }

    public IEnumerable<KeyValuePair<string, string>> Headers { get; init; } = [];

    /// <summary>Gets whether the request upgrades its connection, which requires HTTP/1.1.</summary>
    public bool IsUpgrade { get; init; }

    /// <summary>Gets whether the response is one of many long streams, which use separate connections.</summary>
    public bool IsStream { get; init; }

    /// <summary>Gets whether the request fails immediately instead of being retried.</summary>
    public bool IsRetryDisabled { get; init; }

    /// <summary>Gets whether the request is a GET, which is idempotent and safe to retry.</summary>
    public bool IsRead => Method == HttpMethod.Get;

    public string GetPathAndQuery()
    {
        var query = string.Join('&', Query.Where(parameter => !string.IsNullOrEmpty(parameter.Value))
            .Select(parameter => $"{parameter.Name}={Uri.EscapeDataString(parameter.Value!)}"));
        return query.Length == 0 ? Path : $"{Path}?{query}";
    }
}

/// <summary>Describes a request in RBAC terms: a verb, a resource and an object.</summary>
/// <param name="Verb">One of get, list, watch, create, update, patch and delete.</param>
/// <param name="Group">The API group, or an empty string for the core group.</param>
/// <param name="Key">
/// The target. Its name is empty for a collection. Its namespace is empty for all namespaces and for cluster-scoped
/// resources.
/// </param>
internal sealed record ApiOperation(
    string Verb, string Group, string Version, string Plural, ObjectKey Key, string? Subresource = null)
{
    /// <summary>Gets the advice that tells the user which RBAC permission the operation needs.</summary>
    public string RbacHint =>
        $"grant verb \"{Verb}\" on resource \"{Resource}\" of API group \"{Group}\" "
        + (Key.Namespace.Length == 0 ? "cluster-wide" : $"in namespace {Key.Namespace}")
        + " with a Role or ClusterRole bound to this user";

    /// <summary>Gets the URL path relative to the server's root. A create request targets the collection.</summary>
    public string Path
    {
        get
        {
            var apiPrefix = Group.Length == 0 ? "/api" : $"/apis/{Group}";
            var namespaceSegment = Key.Namespace.Length == 0
                ? ""
                : $"/namespaces/{Uri.EscapeDataString(Key.Namespace)}";
            var targetsCollection = Key.Name.Length == 0 || (Verb == "create" && Subresource is null);
            var name = targetsCollection ? "" : $"/{Uri.EscapeDataString(Key.Name)}";
            var subresourceSegment = Subresource is null ? "" : $"/{Subresource}";
            return $"{apiPrefix}/{Version}{namespaceSegment}/{Plural}{name}{subresourceSegment}";
        }
    }

    private string Resource => Subresource is null ? Plural : $"{Plural}/{Subresource}";

    public static ApiOperation Create<T>(string verb, ObjectKind<T> kind, ObjectKey key, string? subresource = null)
        where T : IObject => new ApiOperation(
        verb, kind.Group, kind.Version, kind.Plural, kind.IsNamespaced ? key : new ObjectKey("", key.Name),
        subresource);

    /// <summary>Formats the operation for messages, such as <c>patch services/status default/web</c>.</summary>
    public override string ToString()
    {
        var group = Group.Length == 0 ? "" : $" ({Group})";
        var operation = $"{Verb} {Resource}{group}";
        if (Key.Name.Length > 0)
            return $"{operation} {Key}";

        return Key.Namespace.Length > 0 ? $"{operation} in namespace {Key.Namespace}" : operation;
    }
}
