using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Api.Vocabulary;
using Clarion.Primitives;
using Clarion.Proxy;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Filters.Access;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Transport;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;
using Clarion.Testing.Network;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>The base class for tests that run a proxy on loopback between a client and test backends.</summary>
public abstract class ProxyTest : IAsyncLifetime
{
    /// <param name="maxConnections">The connection limit, or <c>null</c> for the default.</param>
    /// <param name="memoryBytes">The memory budget, or <c>null</c> for the default. Requests get a quarter.</param>
    /// <param name="statisticsFile">A file that replaces the <c>memory.stat</c> of the cgroup.</param>
    protected ProxyTest(int? maxConnections = null, long? memoryBytes = null, string? statisticsFile = null)
        : this(PatientTime.ForProxy, null, maxConnections, memoryBytes, statisticsFile: statisticsFile)
    {
    }

    /// <param name="time">The clock for all timeouts of the proxy, except those of Kestrel and of the kernel.</param>
    private protected ProxyTest(
        TimeProvider time, AccessOptions? accessOptions = null, int? maxConnections = null, long? memoryBytes = null,
        BodyDisk? disk = null, string? statisticsFile = null, EventLoop? loop = null, AccessLogSettings? log = null)
    {
        var defaults = ProxyLimits.CreateForProcess();
        var limits = new ProxyLimits(
            maxConnections ?? defaults.MaxConnections, memoryBytes ?? defaults.MemoryBytes,
            (memoryBytes / 4) ?? defaults.RequestBytes)
        {
            Disk = disk ?? defaults.Disk,
            CgroupStatisticsFile = statisticsFile,
            // Clients on different loops never share a connection to a backend, which would hide faults.
            Loop = loop ?? EventLoop.Next(),
        };
        Statistics = new RequestStatistics(time);
        AccessLog = new TestAccessLog(Logs, Statistics, log);
        Proxy = new ProxyServer(Logs, Statistics, time, AccessLog.Writer, limits, accessOptions);
    }

    protected static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>A policy under which the proxy also streams the request bodies that have no length.</summary>
    protected static ProxyPolicy StreamsBodies { get; } = new() { Upstream = new UpstreamRule { BuffersBody = false } };

    /// <summary>The port on which the proxy listens.</summary>
    protected int Port { get; } = FreePorts.Take(1)[0];

    /// <summary>The policies that the next snapshot contains, by the names that ports and rules refer to.</summary>
    protected Dictionary<string, ProxyPolicy> Policies { get; } = [];

    protected HttpClient Client { get; } = new(new SocketsHttpHandler { AllowAutoRedirect = false });

    private protected TestLogs Logs { get; } = new();

    private protected RequestStatistics Statistics { get; }

    private protected TestAccessLog AccessLog { get; }

    private protected ProxyServer Proxy { get; }

    private protected TestBackend Backend { get; private set; } = null!;

    public virtual async ValueTask InitializeAsync() => Backend = await TestBackend.StartAsync();

    public virtual async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await Proxy.DisposeAsync();
        await Backend.DisposeAsync();
        Statistics.Dispose();
        Logs.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static HttpRule CreateRule() =>
        new("a/www", [""], [new Api.Gateways.HttpRouteMatch()], [], [new WeightedBackend("pod", 1, [])]);

    /// <summary>Adds a policy to the next snapshot, and returns the list that attaches it.</summary>
    protected string[] AddPolicy(ProxyPolicy policy, string name = "a/policy")
    {
        Policies[name] = policy;
        return [name];
    }

    /// <summary>Adds a policy that allows only the given ranges, and returns the list that attaches it.</summary>
    protected string[] AllowOnly(params Prefix[] ranges) =>
        AddPolicy(new ProxyPolicy { SourceRanges = new SourceRangeRule(ranges) }, "a/ranges");

    protected GatewayPort CreatePort(params HttpRule[] rules) =>
        new("a/front", Port, Port, [new GatewayListener("http", "", rules)]);

    protected GatewayPort CreateNginxPort(params HttpRule[] rules) =>
        new("a/front", Port, Port, [new GatewayListener("http", "", rules) { UsesNginxPaths = true }]);

    protected Task ServeAsync(HttpRule rule, string faultyEndpoint = "") =>
        ServeAsync(CreatePort(rule), faultyEndpoint);

    /// <summary>
    /// Applies a snapshot with these backends: <c>pod</c> and <c>http2</c> are healthy, <c>none</c> has no endpoints,
    /// and <c>dead</c> refuses connections. <c>partial</c> has one refusing and one healthy endpoint. <c>faulty</c> has
    /// the given faulty endpoint and a healthy one.
    /// </summary>
    protected Task ServeAsync(GatewayPort port, string faultyEndpoint = "")
    {
        var closedEndpoint = $"127.0.0.1:{FreePorts.Closed}";
        return Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [port],
            new Dictionary<string, IReadOnlyList<string>>
            {
                ["pod"] = [Backend.Endpoint],
                ["http2"] = [Backend.Http2Endpoint],
                ["none"] = [],
                ["dead"] = [closedEndpoint],
                ["partial"] = [closedEndpoint, Backend.Endpoint],
                ["faulty"] = faultyEndpoint.Length > 0 ? [faultyEndpoint, Backend.Endpoint] : [],
            })
        {
            Policies = Policies.ToDictionary(),
        });
    }

    /// <summary>
    /// Serves a rule with one policy. The default rule forwards every request to <see cref="Backend"/>.
    /// </summary>
    protected Task ServeAsync(ProxyPolicy policy, HttpRule? rule = null)
    {
        Policies["a/policy"] = policy;
        return ServeAsync((rule ?? CreateRule()) with { Policies = ["a/policy"] });
    }

    protected async Task<HttpResponseMessage> GetAsync(string target)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://127.0.0.1:{Port}{target}");
        request.Headers.Host = "a.example";
        return await Client.SendAsync(request, Cancellation);
    }

    /// <summary>Sends a raw request and returns everything received until the connection closes.</summary>
    protected async Task<string> SendRawAsync(string request)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
        await using var stream = new NetworkStream(socket);
        await stream.WriteAsync(Encoding.Latin1.GetBytes(request), Cancellation);
        using var reader = new StreamReader(stream);
        return await reader.ReadToEndAsync(Cancellation);
    }
}
