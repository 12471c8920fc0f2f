using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Clarion.Proxy;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Tls;
using Clarion.Proxy.Transport;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>A proxy with one route to the backend <c>pod</c>, whose endpoints use the given protocol.</summary>
internal sealed class UpstreamRig : IAsyncDisposable
{
    public const string Hostname = "pod.example";

    /// <summary>The limit for every wait. Only a request that hangs reaches it.</summary>
    public static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private readonly List<IDisposable> resources = [];
    private readonly X509Certificate2? certificate;
    private readonly ProxyServer proxy;
    private readonly int port = FreePorts.Take(1)[0];

    /// <param name="limits">The capacity of the proxy, or null for the default.</param>
    /// <param name="time">The clock of the proxy, or null for the system clock.</param>
    public UpstreamRig(UpstreamProtocol protocol, ProxyLimits? limits = null, TimeProvider? time = null)
    {
        IsHttp2 = protocol is UpstreamProtocol.H2c or UpstreamProtocol.Http2OverTls;
        time ??= TimeProvider.System;
        Statistics = new RequestStatistics(time);
        // Clients on different loops never share a connection to a backend, which would hide faults.
        limits = (limits ?? ProxyLimits.CreateForProcess()) with { Loop = EventLoop.Next() };
        proxy = new ProxyServer(Logs, Statistics, time, TestAccessLog.Create(Logs, Statistics), limits);
        Client = CreateClient();
        Rule = new HttpRule(
            "a/www", [""], [new Api.Gateways.HttpRouteMatch()], [],
            [new WeightedBackend("pod", 1, []) { UsesHttp2 = IsHttp2 }]);
        if (protocol is UpstreamProtocol.Http1 or UpstreamProtocol.H2c)
            return;
        using var authority = new TestCertificateAuthority();
        certificate = TestCertificateAuthority.LoadWithKey(authority.Issue(Hostname));
        Tls = new BackendTlsSettings(Hostname, authority.CertificatePem, "");
    }

    public static TheoryData<UpstreamProtocol> Protocols => [.. Enum.GetValues<UpstreamProtocol>()];

    public bool IsHttp2 { get; }

    public TestLogs Logs { get; } = new();

    public RequestStatistics Statistics { get; }

    public ProxyCapacity Capacity => proxy.Capacity;

    public HttpClient Client { get; }

    public HttpRule Rule { get; set; }

    /// <summary>The TLS settings of all backends, or null for cleartext.</summary>
    public BackendTlsSettings? Tls { get; set; }

    /// <summary>
    /// The protocol of a TCPRoute, TLSRoute or UDPRoute that replaces <see cref="Rule"/>, or null for an HTTP port.
    /// </summary>
    public PortProtocol? StreamProtocol { get; set; }

    public IPEndPoint ProxyAddress => new(IPAddress.Loopback, port);

    /// <summary>The endpoints of the backends other than <c>pod</c>.</summary>
    public Dictionary<string, IReadOnlyList<string>> OtherBackends { get; } = [];

    public Dictionary<string, ProxyPolicy> Policies { get; } = [];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>Runs a scenario that mostly waits, for all protocols at the same time.</summary>
    public static Task RunForAllProtocolsAsync(params Func<UpstreamRig, Task>[] scenarios) => Task.WhenAll(
        from protocol in Enum.GetValues<UpstreamProtocol>()
        from scenario in scenarios
        select RunAsync(protocol, scenario));

    public async ValueTask DisposeAsync()
    {
        foreach (var resource in resources)
            resource.Dispose();
        await proxy.DisposeAsync();
        certificate?.Dispose();
        Statistics.Dispose();
        Logs.Dispose();
    }

    /// <summary>Creates a client that shares no connection with other clients.</summary>
    public HttpClient CreateClient()
    {
        var client = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{port}"), Timeout = WaitTimeout };
        resources.Add(client);
        return client;
    }

    /// <param name="otherCertificate">A certificate to use instead of the valid one, or null.</param>
    public ScriptedEndpoint CreateEndpoint(
        Func<ScriptedConnection, Task> script, X509Certificate2? otherCertificate = null)
    {
        var endpoint = new ScriptedEndpoint(IsHttp2, otherCertificate ?? certificate, script);
        resources.Add(endpoint);
        return endpoint;
    }

    /// <summary>Creates an endpoint and makes it the only one of the backend.</summary>
    public async Task<ScriptedEndpoint> ServeAsync(Func<ScriptedConnection, Task> script)
    {
        var endpoint = CreateEndpoint(script);
        await SetEndpointsAsync(endpoint.Address);
        return endpoint;
    }

    public Task SetEndpointsAsync(params string[] addresses)
    {
        var endpoints = new Dictionary<string, IReadOnlyList<string>>(OtherBackends) { ["pod"] = addresses };
        var listener = new GatewayListener("main", "", [Rule]);
        var gatewayPort = new GatewayPort("a/front", port, port, [listener]);
        if (StreamProtocol is { } protocol)
        {
            listener = new GatewayListener("main", "", [])
            {
                Streams = [new StreamRule(Rule.Route, [""], Rule.Backends)],
                IsPassthrough = protocol == PortProtocol.Tls,
            };
            gatewayPort = new GatewayPort("a/front", port, port, [listener], protocol);
        }

        return proxy.ApplySnapshotAsync(new RoutingSnapshot([gatewayPort], endpoints)
        {
            BackendTls = endpoints.Keys.Where(_ => Tls is not null).ToDictionary(name => name, _ => Tls!),
            Policies = Policies.ToDictionary(),
        });
    }

    public Task<HttpResponseMessage> GetAsync() => Client.GetAsync(new Uri("/", UriKind.Relative), Cancellation);

    public Task<string> GetStringAsync() => Client.GetStringAsync(new Uri("/", UriKind.Relative), Cancellation);

    public async Task<HttpResponseMessage> PostAsync(int length)
    {
        using var content = new ByteArrayContent(new byte[length]);
        return await Client.PostAsync(new Uri("/", UriKind.Relative), content, Cancellation);
    }

    /// <summary>Opens a connection to the proxy and sends a text. It uses TLS if the port has a TLSRoute.</summary>
    public async Task<StreamReader> SendRawAsync(string text)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        resources.Add(socket);
        await socket.ConnectAsync(IPAddress.Loopback, port, Cancellation);
        Stream stream = new NetworkStream(socket, ownsSocket: true);
        if (StreamProtocol == PortProtocol.Tls)
        {
            var options = BackendTlsOptions.Create(Tls!, null, null, _ => { });
            stream = await EndpointConnector.StartTlsAsync(stream, options, Cancellation);
        }

        await stream.WriteAsync(Encoding.Latin1.GetBytes(text), Cancellation);
        return new StreamReader(stream);
    }

    /// <summary>Opens a WebSocket, and skips the response headers.</summary>
    public async Task<StreamReader> OpenWebSocketAsync()
    {
        var client = await SendRawAsync(
            "GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Key: a\r\n\r\n");
        Assert.StartsWith("HTTP/1.1 101 ", await client.ReadLineAsync(Cancellation), StringComparison.Ordinal);
        while (await client.ReadLineAsync(Cancellation) is { Length: > 0 } header)
            Assert.Contains(": ", header, StringComparison.Ordinal);
        return client;
    }

    /// <summary>Asserts the status of a response, and its cause in the access log.</summary>
    public async Task AssertFailureAsync(Task<HttpResponseMessage> request, int status, string cause)
    {
        using var response = await request;
        Assert.Equal(status, (int)response.StatusCode);
        Assert.Contains($", cause {cause},", await WaitForLogAsync($" {status} in "), StringComparison.Ordinal);
    }

    /// <summary>Returns the first log line that contains a text.</summary>
    public Task<string> WaitForLogAsync(string text) => Eventually.WaitUntilAsync(
        $"the log contains '{text}'", WaitTimeout,
        _ => Task.FromResult(Logs.Lines.FirstOrDefault(line => line.Contains(text, StringComparison.Ordinal)) ?? ""),
        line => line.Length > 0, Cancellation);

    private static async Task RunAsync(UpstreamProtocol protocol, Func<UpstreamRig, Task> scenario)
    {
        await using var rig = new UpstreamRig(protocol);
        try
        {
            await scenario(rig).WaitAsync(WaitTimeout, Cancellation);
        }
        catch (Exception exception)
        {
            throw new InvalidOperationException(
                $"{scenario.Method.Name} failed for {protocol}:\n{string.Join('\n', rig.Logs.Lines)}", exception);
        }
    }
}
