using System.Net;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Clarion.Tests.Integration;

/// <summary>
/// An HTTP backend on loopback that echoes the request line, the headers and the body. The request header
/// <c>x-action</c> selects another behavior: <c>never</c> sends no response, <c>abort</c> aborts in the middle of the
/// body, <c>early</c> responds without reading the request body, <c>later</c> reads the whole request body before
/// responding, and <c>hop</c> adds the hop-by-hop header <c>X-Secret</c>.
/// </summary>
internal sealed class TestBackend : IAsyncDisposable
{
    private readonly WebApplication server;

    private TestBackend(RequestDelegate handler, Action<ListenOptions> configure)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Logging.SetMinimumLevel(LogLevel.None);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            // Raise the limits so that the backend accepts everything that the proxy forwards.
            kestrel.Limits.MaxRequestLineSize = kestrel.Limits.MaxRequestHeadersTotalSize = 500_000;
            kestrel.Limits.MaxRequestHeaderCount = 5_000;
            // By default, Kestrel aborts a request whose body pauses for five seconds. Tests pause uploads on purpose.
            kestrel.Limits.MinRequestBodyDataRate = null;
            kestrel.Listen(IPAddress.Loopback, 0, configure);
            kestrel.Listen(IPAddress.Loopback, 0, endpoint => endpoint.Protocols = HttpProtocols.Http2);
        });
        server = builder.Build();
        server.UseWebSockets();
        server.Run(ReachableRequests.Wrap(handler));
    }

    /// <summary>The address and port for HTTP/1.1.</summary>
    public string Endpoint => Endpoints[0];

    /// <summary>The address and port for cleartext HTTP/2.</summary>
    public string Http2Endpoint => Endpoints[1];

    private string[] Endpoints =>
    [
        .. server.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses
            .Select(address => address.Split("://")[1]),
    ];

    /// <param name="handler">The request handler, or <c>null</c> for the echo handler.</param>
    /// <param name="configure">Changes the protocols of <see cref="Endpoint"/>.</param>
    public static async Task<TestBackend> StartAsync(
        RequestDelegate? handler = null, Action<ListenOptions>? configure = null)
    {
        var backend = new TestBackend(handler ?? EchoRequestAsync, configure ?? (_ => { }));
        await backend.server.StartAsync(TestContext.Current.CancellationToken);
        return backend;
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();

    /// <summary>Returns whether a WebSocket to <see cref="EchoWebSocketAsync"/> still works.</summary>
    public static async Task<bool> EchoesAsync(WebSocket socket)
    {
        var cancellation = TestContext.Current.CancellationToken;
        try
        {
            await socket.SendAsync("x"u8.ToArray(), WebSocketMessageType.Text, true, cancellation);
            return (await socket.ReceiveAsync(new byte[1], cancellation)).Count == 1;
        }
        catch (WebSocketException)
        {
            return false;
        }
    }

    public static async Task EchoWebSocketAsync(HttpContext context)
    {
        using var socket = await context.WebSockets.AcceptWebSocketAsync();
        var message = new byte[100];
        while (await socket.ReceiveAsync(message, context.RequestAborted) is var result
            && result.MessageType != WebSocketMessageType.Close)
            await socket.SendAsync(message.AsMemory(0, result.Count), result.MessageType, true, context.RequestAborted);
        await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, null, context.RequestAborted);
    }

    private static async Task EchoRequestAsync(HttpContext context)
    {
        if (context.WebSockets.IsWebSocketRequest)
        {
            await EchoWebSocketAsync(context);
            return;
        }

        if (context.Request.Headers["x-action"] == "never")
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted);
        context.Response.Headers["X-Pod"] = "yes";
        if (context.Request.Headers["x-action"] == "hop")
        {
            // Kestrel then closes the connection without saying so, and a second request on it can fail.
            context.Response.Headers["Connection"] = "x-secret";
            context.Response.Headers["X-Secret"] = "hop-by-hop value";
        }

        if (context.Request.Headers["x-action"] == "abort")
        {
            context.Response.ContentLength = 100;
            await context.Response.WriteAsync("half", context.RequestAborted);
            await context.Response.Body.FlushAsync(context.RequestAborted);
            context.Abort();
            return;
        }

        if (context.Request.Headers["x-action"] == "early")
        {
            await context.Response.WriteAsync("early", context.RequestAborted);
            return;
        }

        var body = context.Request.Body;
        if (context.Request.Headers["x-action"] == "later")
        {
            body = new MemoryStream();
            await context.Request.Body.CopyToAsync(body, context.RequestAborted);
            body.Position = 0;
        }

        var target = context.Features.Get<IHttpRequestFeature>()!.RawTarget;
        await context.Response.WriteAsync($"{context.Request.Method} {target}\n", context.RequestAborted);
        foreach (var (name, value) in context.Request.Headers.OrderBy(header => header.Key, StringComparer.Ordinal))
            await context.Response.WriteAsync($"{name}: {value}\n", context.RequestAborted);
        await context.Response.WriteAsync("\n", context.RequestAborted);
        await body.CopyToAsync(context.Response.Body, context.RequestAborted);
        if (context.Response.SupportsTrailers())
            context.Response.AppendTrailer("X-Last", context.Request.Headers.TE);
    }
}
