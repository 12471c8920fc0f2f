using Clarion.EmbeddedApiServer.Access;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Proxy;
using Clarion.EmbeddedApiServer.Reads;
using Clarion.EmbeddedApiServer.Reviews;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.EmbeddedApiServer.Watches;
using Clarion.EmbeddedApiServer.Writes;

namespace Clarion.EmbeddedApiServer.Http;

/// <summary>
/// Authorizes a resource request and routes it to the handler for its verb and subresource. A handler returns the error
/// to send, or <c>null</c> if it has written the response.
/// </summary>
internal sealed class ResourceHandlers(
    ReadHandler reads, WatchHandler watches, WriteHandler writes, DeleteHandler deletes, ReviewHandler reviews,
    PodProxy proxy, TimeProvider time)
{
    public Task HandleAsync(ResourceRequest request)
    {
        var verb = GetVerb(request);
        if (verb.Length == 0)
            return ApiResponses.WriteFailureAsync(request.Context, ApiFailure.MethodNotAllowed);
        var resource = request.Path.Subresource.Length == 0
            ? request.Kind.Plural
            : $"{request.Kind.Plural}/{request.Path.Subresource}";
        if (!RoleAuthorizer.IsAllowed(request.User.Role, verb, resource))
            return ApiResponses.WriteFailureAsync(request.Context, CreateForbiddenFailure(request, verb, resource));
        return verb == "watch"
            ? RespondAsync(request, verb)
            : ApiRequestTimeout.RunAsync(request.Context, time, () => RespondAsync(request, verb));
    }

    private async Task RespondAsync(ResourceRequest request, string verb)
    {
        if (await InvokeHandlerAsync(request, verb) is { } failure)
            await ApiResponses.WriteFailureAsync(request.Context, failure);
    }

    private Task<ApiFailure?> InvokeHandlerAsync(ResourceRequest request, string verb)
    {
        var subresource = request.Path.Subresource;
        var isAllowed = subresource switch
        {
            "" => request.Kind.Verbs.Contains(verb)
                && (!request.Kind.IsNamespaced || request.Path.Namespace is not null || verb is "list" or "watch"),
            "proxy" when request.Kind == CoreKinds.Pod => verb == "get",
            _ when request.Path.RemainingPath.Length > 0 => null,
            _ => request.Kind.FindSubresource(subresource)?.Verbs.Contains(verb),
        };
        return (subresource, verb) switch
        {
            _ when isAllowed is null => FailAsync(ApiFailure.NoSuchResource),
            _ when isAllowed is false => FailAsync(ApiFailure.MethodNotAllowed),
            ("proxy", _) => proxy.ForwardAsync(request),
            ("token", _) => reviews.IssueTokenAsync(request),
            (_, "get") => reads.GetAsync(request),
            (_, "list") => reads.ListAsync(request),
            (_, "watch") => watches.WatchAsync(request),
            (_, "create") => request.Kind.IsStored ? writes.CreateAsync(request) : reviews.ReviewAsync(request),
            (_, "update") => writes.UpdateAsync(request, GetWriteScope(subresource)),
            (_, "patch") => writes.PatchAsync(request, GetWriteScope(subresource)),
            (_, "delete") => deletes.DeleteAsync(request),
            _ => deletes.DeleteCollectionAsync(request),
        };
    }

    private static Task<ApiFailure?> FailAsync(ApiFailure failure) => Task.FromResult<ApiFailure?>(failure);

    private static WriteScope GetWriteScope(string subresource) => subresource switch
    {
        "" => WriteScope.Main,
        "finalize" => WriteScope.Finalize,
        _ => WriteScope.Status,
    };

    private static string GetVerb(ResourceRequest request)
    {
        var hasName = request.Path.Name is not null;
        return request.Context.Request.Method switch
        {
            "GET" when request.Path.Subresource.Length > 0 => "get",
            "GET" when request.Path.IsWatch || (!hasName && request.GetQueryFlag("watch")) => "watch",
            "GET" => hasName ? "get" : "list",
            "POST" when !hasName || request.Path.Subresource.Length > 0 => "create",
            "PUT" when hasName => "update",
            "PATCH" when hasName => "patch",
            "DELETE" => hasName ? "delete" : "deletecollection",
            _ => "",
        };
    }

    private static ApiFailure CreateForbiddenFailure(ResourceRequest request, string verb, string resource)
    {
        var scope = request.Namespace.Length == 0
            ? "at the cluster scope"
            : $"in the namespace \"{request.Namespace}\"";
        return ApiFailure.Forbidden(
            request.Kind, request.Name,
            $"User \"{request.User.Name}\" cannot {verb} resource \"{resource}\" in API group \"{request.Kind.Group}\" "
            + scope);
    }
}
