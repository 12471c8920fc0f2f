using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Clarion.Tests.Integration.Proxy.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Clarion.Tests.Integration.Processes.Differential;

/// <summary>
/// Serves all <see cref="ClusterObjects.Services"/> and records the requests. The request header <c>x-status</c> sets
/// a backend's status code, and <c>x-auth-status</c> sets that of the Service <c>auth</c>. The header <c>x-action</c>
/// makes a backend <c>stall</c> before it reads or responds, <c>hold</c> the response open, or <c>trickle</c> it.
/// </summary>
internal sealed class EchoBackends : IAsyncDisposable
{
    public const int HttpPort = 8080;
    public const int Http2Port = 8081;
    public const int TlsPort = 8443;

    /// <summary>A port that drops all packets.</summary>
    public const int SilentPort = 8099;

    private const int TrickleCount = 14;

    private static readonly TimeSpan TrickleInterval = TimeSpan.FromMilliseconds(250);

    private readonly Socket silent = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly WebApplication server;

    public EchoBackends(CertificateChains certificates)
    {
        var tls = new TlsHandshakeCallbackOptions
        {
            OnConnection = context => ValueTask.FromResult(CreateTlsOptions(context, certificates)),
        };
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(IPAddress.Any, HttpPort);
            kestrel.Listen(IPAddress.Any, Http2Port, endpoint => endpoint.Protocols = HttpProtocols.Http2);
            kestrel.Listen(IPAddress.Any, TlsPort, endpoint => endpoint.UseHttps(tls));
        });
        server = builder.Build();
        server.Run(ReachableRequests.Wrap(HandleAsync));
    }

    /// <summary>The aspects of the requests since the dictionary was last cleared.</summary>
    public ConcurrentDictionary<string, string> Received { get; } = new();

    public Task StartAsync()
    {
        silent.Bind(new IPEndPoint(IPAddress.Any, SilentPort));
        silent.Listen();
        PacketFilter.DropAll(silent);
        return server.StartAsync(TestContext.Current.CancellationToken);
    }

    public ValueTask DisposeAsync()
    {
        silent.Dispose();
        return server.DisposeAsync();
    }

    private static string GetService(IPAddress address) =>
        ClusterObjects.Services.Single(service => service.Addresses.Contains(address.ToString())).Name;

    private static SslServerAuthenticationOptions CreateTlsOptions(
        TlsHandshakeCallbackContext context, CertificateChains certificates)
    {
        var service = GetService(((IPEndPoint)context.Connection.LocalEndPoint!).Address);
        return new SslServerAuthenticationOptions
        {
            ServerCertificateContext = certificates.CreateContext(service == "deep" ? "deep" : "backend"),
            EnabledSslProtocols = service == "tls12" ? SslProtocols.Tls12 : SslProtocols.None,
            ClientCertificateRequired = true,
            RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate?.Subject is null or "CN=proxy",
        };
    }

    private static int ReadStatus(HttpRequest request, string header) =>
        int.Parse(request.Headers[header].FirstOrDefault() ?? "200", CultureInfo.InvariantCulture);

    private static async Task RespondAsBackendAsync(HttpContext context)
    {
        var response = context.Response;
        response.StatusCode = ReadStatus(context.Request, "x-status");
        response.Headers.Location = context.Request.Headers["x-location"];
        var action = context.Request.Headers["x-action"];
        for (var i = 0; action == "trickle" && i < TrickleCount; i++)
        {
            await response.WriteAsync(".", context.RequestAborted);
            await Task.Delay(TrickleInterval, TimeProvider.System, context.RequestAborted);
        }

        await response.WriteAsync("backend", context.RequestAborted);
        if (action == "hold")
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted);
        if (response.SupportsTrailers())
            response.AppendTrailer("grpc-status", "0");
    }

    private async Task HandleAsync(HttpContext context)
    {
        var request = context.Request;
        var response = context.Response;
        if (request.Headers["x-action"] == "stall")
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted);
        var service = GetService(context.Connection.LocalIpAddress!);
        await RecordAsync(context, service);
        response.ContentType = "text/plain";
        if (service == "auth")
        {
            response.StatusCode = ReadStatus(request, "x-auth-status");
            response.Headers["X-User"] = "ann";
            response.Headers["X-Unlisted"] = "yes";
            if (response.StatusCode == StatusCodes.Status401Unauthorized)
                response.Headers.WWWAuthenticate = "Bearer";
        }
        else if (service == "errors")
        {
            response.StatusCode = ReadStatus(request, "x-code");
            await response.WriteAsync("backend error page", context.RequestAborted);
        }
        else
        {
            await RespondAsBackendAsync(context);
        }
    }

    private async Task RecordAsync(HttpContext context, string service)
    {
        var request = context.Request;
        using var body = new MemoryStream();
        await request.Body.CopyToAsync(body, context.RequestAborted);
        var role = service is "auth" or "errors" ? service : "backend";
        var target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        Received[role] = $"{service} {request.Method} {target}";
        Received[$"{role}.protocol"] = $"{request.Scheme} {request.Protocol}";
        Received[$"{role}.body"] = $"{body.Length}";
        if (service == "pool")
            Received[ProbeClient.EndpointAspect] = $"{context.Connection.LocalIpAddress}";
        if (context.Connection.ClientCertificate is { } certificate)
            Received[$"{role}.certificate"] = certificate.Subject;
        if (context.Features.Get<ISslStreamFeature>()?.SslStream.TargetHostName is { Length: > 0 } serverName)
            Received[$"{role}.sni"] = serverName;
        foreach (var (name, value) in request.Headers)
            Received[$"{role}.{name.ToLowerInvariant()}"] = value.ToString();
    }
}
