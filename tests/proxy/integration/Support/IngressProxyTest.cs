using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Clarion.Proxy;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Distribution;
using Clarion.Testing.Clocks;
using Clarion.Testing.Network;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>
/// The base class for tests that put Ingresses into <see cref="Cluster"/> and send requests through a loopback
/// proxy. Before each request, the changes are translated and passed to the proxy in the wire format.
/// </summary>
public abstract class IngressProxyTest : IAsyncLifetime
{
    private readonly int httpPort = FreePorts.Take(1)[0];
    private readonly int httpsPort = FreePorts.Take(1)[0];
    private readonly List<TestBackend> backends = [];
    private readonly TimeProvider time;
    private SnapshotAssembler assembler = new();

    /// <param name="time">The proxy's clock, or null for <see cref="PatientTime.ForProxy"/>.</param>
    protected IngressProxyTest(TimeProvider? time = null)
    {
        this.time = time ?? PatientTime.ForProxy;
        Proxy = CreateProxy();
        Cluster.FindProxyPort = (_, port) => port == 80 ? httpPort : httpsPort;
    }

    protected static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>The subject of the certificate that the proxy presented last, or null.</summary>
    protected string? LastCertificate { get; private set; }

    /// <summary>The address from which <see cref="SendAsync"/> connects.</summary>
    protected string ClientAddress { get; set; } = "127.0.0.1";

    /// <summary>Whether the proxy may report errors, such as that of an identity provider.</summary>
    protected bool AllowsProxyErrors { get; set; }

    private protected ProxyServer Proxy { get; private set; }

    private protected IngressCluster Cluster { get; } = new();

    /// <summary>The only CA that the client trusts.</summary>
    private protected TestCertificateAuthority Authority { get; } = new();

    private protected TestLogs Logs { get; } = new();

    private protected TestAccessLog AccessLog => field ??= new TestAccessLog(Logs, Statistics);

    private protected RequestStatistics Statistics { get; } = new(TimeProvider.System);

    public virtual ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public virtual async ValueTask DisposeAsync()
    {
        await Proxy.DisposeAsync();
        foreach (var backend in backends)
            await backend.DisposeAsync();
        await Cluster.DisposeAsync();
        Authority.Dispose();
        Statistics.Dispose();
        Logs.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>
    /// Starts a Service with port 80. Its responses have the headers <c>X-Service</c> and <c>X-Replica</c>, and their
    /// body contains the request line and the request headers.
    /// </summary>
    /// <param name="name">The NAMESPACE/NAME of the Service.</param>
    /// <param name="handler">A handler that replaces the body, or null.</param>
    /// <param name="configure">Changes the protocols of the endpoints.</param>
    protected async Task StartServiceAsync(
        string name, int replicas = 1, RequestDelegate? handler = null, Action<ListenOptions>? configure = null)
    {
        var ports = new List<int>();
        foreach (var replica in Enumerable.Range(0, replicas))
        {
            var backend = await TestBackend.StartAsync(
                context =>
                {
                    context.Response.Headers["X-Service"] = name;
                    context.Response.Headers["X-Replica"] = replica.ToString(CultureInfo.InvariantCulture);
                    return (handler ?? EchoAsync)(context);
                },
                configure);
            backends.Add(backend);
            ports.Add(IPEndPoint.Parse(backend.Endpoint).Port);
        }

        Cluster.PutService(name, [.. ports]);
    }

    protected async Task StartServicesAsync(params string[] names)
    {
        foreach (var name in names)
            await StartServiceAsync(name);
    }

    /// <summary>Sends a request on a new connection. The URL's host is only used for SNI and the Host header.</summary>
    /// <param name="configure">Changes the request, which is a GET request by default.</param>
    /// <param name="configureTls">Changes the TLS options, which verify the certificate by default.</param>
    protected async Task<HttpResponseMessage> SendAsync(
        string url,
        Action<HttpRequestMessage>? configure = null,
        Action<SslClientAuthenticationOptions>? configureTls = null)
    {
        using var client = await CreateClientAsync(configureTls);
        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        configure?.Invoke(request);
        return await client.SendAsync(request, Cancellation);
    }

    /// <summary>Creates a client for the proxy, after the proxy has received all changes.</summary>
    protected async Task<HttpClient> CreateClientAsync(Action<SslClientAuthenticationOptions>? configureTls = null)
    {
        await UpdateProxyAsync();
        var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false, UseCookies = false };
        handler.ConnectCallback = async (context, _) => new NetworkStream(
            await LoopbackClient.ConnectAsync(ClientAddress, context.DnsEndPoint.Port == 443 ? httpsPort : httpPort),
            ownsSocket: true);
        handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { X509Certificate2.CreateFromPem(Authority.CertificatePem) },
            RevocationMode = X509RevocationMode.NoCheck,
        };
        LastCertificate = null;
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, errors) =>
        {
            LastCertificate = certificate?.Subject;
            return errors == SslPolicyErrors.None;
        };
        configureTls?.Invoke(handler.SslOptions);
        return new HttpClient(handler);
    }

    /// <summary>
    /// Returns the Service that responds to a URL. Without one, returns the status code followed by any redirect
    /// location, or "no TLS" if the handshake fails.
    /// </summary>
    protected async Task<string> GetOutcomeAsync(string url, Action<HttpRequestMessage>? configure = null)
    {
        try
        {
            using var response = await SendAsync(url, configure);
            return response.IsSuccessStatusCode && response.Headers.TryGetValues("X-Service", out var services)
                ? services.Single()
                : $"{(int)response.StatusCode} {response.Headers.Location?.OriginalString}".TrimEnd();
        }
        catch (HttpRequestException exception) when (
            exception.HttpRequestError == HttpRequestError.SecureConnectionError)
        {
            return "no TLS";
        }
    }

    /// <param name="expected">Each URL with its outcome, as "URL -> OUTCOME".</param>
    protected async Task AssertOutcomesAsync(params string[] expected)
    {
        foreach (var line in expected)
        {
            var url = line.Split(" -> ")[0];
            Assert.Equal(line, $"{url} -> {await GetOutcomeAsync(url)}");
        }
    }

    /// <summary>Opens a connection to the cleartext port.</summary>
    protected async Task<Socket> ConnectAsync()
    {
        await UpdateProxyAsync();
        return await LoopbackClient.ConnectAsync("127.0.0.1", httpPort);
    }

    /// <summary>Returns the TLS port for another client, after the proxy has received all changes.</summary>
    protected async Task<int> GetHttpsPortAsync()
    {
        await UpdateProxyAsync();
        return httpsPort;
    }

    /// <summary>Sends a request whose host differs from the SNI, and returns the lines of the response.</summary>
    protected async Task<string[]> SendWithServerNameAsync(string serverName, string host)
    {
        await UpdateProxyAsync();
        using var socket = await LoopbackClient.ConnectAsync("127.0.0.1", httpsPort);
        await using var stream = new SslStream(
            new NetworkStream(socket), leaveInnerStreamOpen: false, (_, certificate, _, _) => certificate is not null);
        await stream.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions { TargetHost = serverName }, Cancellation);
        await stream.WriteAsync(
            Encoding.ASCII.GetBytes($"GET / HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n"), Cancellation);
        using var reader = new StreamReader(stream);
        return (await reader.ReadToEndAsync(Cancellation)).Split("\r\n");
    }

    protected async Task UpdateProxyAsync()
    {
        var parts = Cluster.Translate().Parts;
        if (parts.Version == assembler.Version)
            return;
        var change = parts.Delta.From == assembler.Version ? parts.Delta : parts.FullUpdate;
        var json = JsonSerializer.Serialize(change, SnapshotJson.Default.SnapshotChange);
        Assert.True(assembler.TryApply(JsonSerializer.Deserialize(json, SnapshotJson.Default.SnapshotChange)!));
        Assert.Empty(assembler.Errors);
        await Proxy.ApplySnapshotAsync(assembler.Assemble());
        if (!AllowsProxyErrors)
            Assert.Empty(Proxy.Errors);
    }

    /// <summary>Replaces the proxy with one that has no state.</summary>
    protected async Task RestartProxyAsync()
    {
        await Proxy.DisposeAsync();
        Proxy = CreateProxy();
        assembler = new SnapshotAssembler();
    }

    private static Task EchoAsync(HttpContext context)
    {
        if (context.WebSockets.IsWebSocketRequest)
            return TestBackend.EchoWebSocketAsync(context);
        var request = context.Request;
        var target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        var body = $"{request.Method} {target} {request.Protocol}\n"
            + string.Concat(request.Headers.Select(header => $"{header.Key}: {header.Value}\n"));
        context.Response.ContentType = "text/plain";
        context.Response.ContentLength = Encoding.UTF8.GetByteCount(body);
        return context.Response.WriteAsync(body, context.RequestAborted);
    }

    private ProxyServer CreateProxy() =>
        new(Logs, Statistics, time, AccessLog.Writer, ProxyLimits.CreateForProcess());
}
