using Clarion.Proxy.Protocols.Http;

namespace Clarion.Proxy.Backends.Connections;

/// <summary>Applies the proxy's framing rules to every request that the .NET HTTP client sends.</summary>
/// <param name="isShared">Whether the connections serve more than one client.</param>
internal sealed class EndpointClient(Func<SocketsHttpHandler> createHandler, bool isShared)
    : HttpMessageInvoker(createHandler())
{
    /// <summary>A pooling handler ignores <c>Connection: close</c> unless the server repeats that header.</summary>
    private readonly Lazy<HttpMessageInvoker> unpooled = new(() =>
    {
        var handler = createHandler();
        handler.PooledConnectionLifetime = TimeSpan.Zero;
        return new HttpMessageInvoker(handler);
    });

    public override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // The proxy itself sends 100 Continue. With this header, the handler may omit the body or resend the request.
        request.Headers.Remove("Expect");
        var hasBody = request.Content is { Headers.ContentLength: not 0 };
        if (request.Version.Major > 1 || !ConnectionReuse.IsLastRequest(request.Method.Method, hasBody, isShared))
            return base.SendAsync(request, cancellationToken);
        request.Headers.ConnectionClose = true;
        ((EndpointRequest)request).IsLastOnConnection = true;
        return unpooled.Value.SendAsync(request, cancellationToken);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing && unpooled.IsValueCreated)
            unpooled.Value.Dispose();
        base.Dispose(disposing);
    }
}
