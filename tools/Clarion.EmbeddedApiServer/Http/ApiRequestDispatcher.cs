using Clarion.EmbeddedApiServer.Access;
using Clarion.EmbeddedApiServer.Discovery;
using Clarion.EmbeddedApiServer.Kinds;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Clarion.EmbeddedApiServer.Http;

/// <summary>
/// The entry point for all HTTP requests. It serves health checks, authenticates the client, serves discovery
/// documents, and passes resource requests to <see cref="ResourceHandlers"/>.
/// </summary>
internal sealed class ApiRequestDispatcher(ResourceHandlers resources, TokenTable tokens, ILogger logger)
{
    private const string BearerPrefix = "Bearer ";

    private static readonly string[] HealthPaths = ["/healthz", "/livez", "/readyz"];

    public async Task HandleAsync(HttpContext context)
    {
        var path = context.Request.Path.Value ?? "/";
        try
        {
            await DispatchAsync(context, path);
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            // The client disconnected.
        }
        catch (BadHttpRequestException exception) when (!context.Response.HasStarted)
        {
            await ApiResponses.WriteFailureAsync(context, ApiFailure.BadRequest(exception.Message));
        }
        catch (IOException)
        {
            // The client disconnected while sending the request or reading the response.
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            logger.RequestFailed(context.Request.Method, path, exception);
            if (context.Response.HasStarted)
                context.Abort();
            else
                await ApiResponses.WriteFailureAsync(
                    context, ApiFailure.Internal("internal error, see the API server's log"));
        }
    }

    private async Task DispatchAsync(HttpContext context, string path)
    {
        if (HealthPaths.Any(
            healthPath => path == healthPath || path.StartsWith(healthPath + "/", StringComparison.Ordinal)))
        {
            await ApiResponses.WriteTextAsync(context, 200, "ok");
            return;
        }

        if (Authenticate(context.Request).TryGetValue(out var user, out var failure))
            failure = await DispatchAuthenticatedAsync(context, path, user);
        if (failure is not null)
            await ApiResponses.WriteFailureAsync(context, failure);
        if (user is not null)
            logger.RequestCompleted(user.Name, context.Request.Method, path, context.Response.StatusCode);
    }

    private async Task<ApiFailure?> DispatchAuthenticatedAsync(HttpContext context, string path, ApiUser user)
    {
        if (user.Role == ApiUserRole.Anonymous && path != "/version")
            return CreateForbiddenFailure(user, context.Request, path);
        var trimmedPath = path.TrimEnd('/');
        if (HttpMethods.IsGet(context.Request.Method)
            && (DiscoveryDocuments.Find(trimmedPath) ?? OpenApiDocuments.Find(trimmedPath)) is { } document)
        {
            ApiResponses.SetHeaders(context, 200, document.ContentType);
            context.Response.ContentLength = document.Body.Length;
            await context.Response.Body.WriteAsync(document.Body, context.RequestAborted);
            return null;
        }

        if (ResourcePath.Parse(path) is not { } resourcePath
            || !ServedKinds.HasVersion(resourcePath.Group, resourcePath.Version))
            return ApiFailure.NoSuchPath;
        if (ServedKinds.Find(resourcePath.Group, resourcePath.Version, resourcePath.Plural) is not { } kind
            || (resourcePath.Namespace is not null && !kind.IsNamespaced))
            return ApiFailure.NoSuchResource;
        await resources.HandleAsync(new ResourceRequest(context, kind, resourcePath, user));
        return null;
    }

    /// <summary>
    /// Returns the effective user of a request. Fails if the token is invalid or impersonation is not allowed.
    /// </summary>
    private ApiOutcome<ApiUser> Authenticate(HttpRequest request)
    {
        var header = request.Headers.Authorization.ToString();
        if (header.Length == 0)
            return ApiUser.Anonymous;
        var authenticatedUser = header.StartsWith(BearerPrefix, StringComparison.OrdinalIgnoreCase)
            ? tokens.Find(header[BearerPrefix.Length..].Trim(), [TokenTable.ApiServerAudience])?.User
            : null;
        return authenticatedUser is null
            ? ApiFailure.Unauthorized
            : ApiUser.ResolveImpersonation(authenticatedUser, request.Headers);
    }

    private static ApiFailure CreateForbiddenFailure(ApiUser user, HttpRequest request, string path) => new(
        403, "Forbidden",
        $"forbidden: User \"{user.Name}\" cannot {request.Method.ToLowerInvariant()} path \"{path}\"",
        new FailureDetails());
}
