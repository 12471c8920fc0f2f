using System.Net;
using Clarion.Api.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Clarion.Hosting.Http;

/// <summary>Serves GET requests for a fixed set of paths and requires an authorized token for all of them.</summary>
/// <param name="onListenFailed">Called once with the error message if the server cannot listen.</param>
public sealed class AuthenticatedServer(
    TokenAuthorizer authorizer,
    IReadOnlyDictionary<string, RequestDelegate> handlers,
    Action<KestrelServerOptions> configureListener,
    Action<string> onListenFailed)
{
    /// <summary>The connection limit, which is enough for a few concurrent users and scripts.</summary>
    internal const int MaxConnections = 16;

    /// <summary>The header size limit. A token is about 1,200 bytes, and a proxy adds a few headers.</summary>
    private const int MaxHeaderBytes = 16 * 1024;

    private static readonly TimeSpan HeadersTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan KeepAliveTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Gets the callback for each attempt to listen. It receives the error, or null on success.</summary>
    public Action<string?>? OnListenResult { get; init; }

    /// <summary>Serves requests until canceled. Retries if the port cannot be bound.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        SimpleHttpServer.RunAsync(Configure, HandleAsync, onListenFailed, OnListenResult, cancellationToken);

    private void Configure(KestrelServerOptions options)
    {
        options.Limits.MaxRequestBodySize = 0;
        options.Limits.MaxRequestHeadersTotalSize = MaxHeaderBytes;
        options.Limits.RequestHeadersTimeout = HeadersTimeout;
        options.Limits.KeepAliveTimeout = KeepAliveTimeout;
        ConnectionLimit.Apply(options, MaxConnections);
        configureListener(options);
    }

    private async Task HandleAsync(HttpContext context)
    {
        var request = context.Request;
        var response = context.Response;
        if (!handlers.TryGetValue(request.Path.Value ?? "", out var handler))
        {
            var paths = string.Join(" and ", handlers.Keys);
            await WriteErrorAsync(context, StatusCodes.Status404NotFound, $"not found; try {paths}");
            return;
        }

        if (!HttpMethods.IsGet(request.Method))
        {
            await WriteErrorAsync(context, StatusCodes.Status405MethodNotAllowed, "only GET is allowed");
            return;
        }

        var (statusCode, error) = await ConnectionLimit.WhileBusyAsync(context, () => AuthorizeAsync(context));
        if (error is not null)
        {
            await WriteErrorAsync(context, statusCode, error);
            return;
        }

        response.StatusCode = statusCode;
        await handler(context);
    }

    private static Task WriteErrorAsync(HttpContext context, int statusCode, string message)
    {
        context.Response.StatusCode = statusCode;
        return context.Response.WriteAsync(message + "\n", context.RequestAborted);
    }

    private async Task<(int StatusCode, string? Error)> AuthorizeAsync(HttpContext context)
    {
        var token = authorizer.GetToken(context.Request.Headers);
        var source = context.Connection.RemoteIpAddress ?? IPAddress.None;
        return await authorizer.AuthorizeAsync(token, source, context.RequestAborted) switch
        {
            TokenAuthorization.Granted => (StatusCodes.Status200OK, null),
            TokenAuthorization.Unauthenticated => (StatusCodes.Status401Unauthorized, authorizer.Requirement),
            TokenAuthorization.Forbidden => (StatusCodes.Status403Forbidden, authorizer.Requirement),
            TokenAuthorization.RateLimited =>
                (StatusCodes.Status429TooManyRequests, "too many token reviews; retry in a second"),
            _ => (StatusCodes.Status503ServiceUnavailable, "the API server cannot verify the token"),
        };
    }
}
