using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Fuzzing;
using Clarion.Testing.Network;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Framing;

/// <summary>A differential fuzzer for HTTP framing. Real servers decide where each forwarded request ends.</summary>
/// <remarks>
/// In each seed, several clients send requests to one server at the same time, so that they share its connections. The
/// seed determines every byte and pause, but not the order in which the proxy serves the clients.
/// </remarks>
[NeedsTools]
public sealed class FramingFuzzTests : ApplicationTest
{
    private const int SeedCount = 25;
    private const int ClientCount = 6;
    private const int ConnectionsPerClient = 4;

    /// <summary>The limit for one connection. Only a request that hangs reaches it.</summary>
    private static readonly TimeSpan ConnectionTimeout = TimeSpan.FromMinutes(2);

    private readonly int tlsPort = FreePorts.Take(1)[0];
    private readonly List<RealServer> servers = [];
    private readonly FramingOracle oracle = new();
    private readonly Lock oracleGate = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Servers_parse_only_allowed_requests_and_clients_receive_only_their_own_responses(bool buffers)
    {
        await StartServersAsync(buffers);

        foreach (var seed in FuzzSeeds.Enumerate("The framing fuzzer", SeedCount))
        {
            var random = new Random(seed);
            await Task.WhenAll(Enumerable.Range(1, ClientCount)
                .Select(client => RunClientAsync(seed, client, random.Next())));
            foreach (var server in servers)
            {
                foreach (var request in server.TakeRequests())
                    oracle.CheckRequest(seed, server.Kind, request);
            }

            foreach (var line in Logs.Lines)
                oracle.CheckLogLine(seed, line);
            if (oracle.Findings.Count > 0)
                Assert.Fail(string.Join('\n', [.. oracle.Findings, "The proxy's log:", .. Logs.Lines]));
            Logs.Clear();
        }

        TestContext.Current.TestOutputHelper?.WriteLine(oracle.Coverage.ToString());
        oracle.Coverage.AssertEverythingOccurred();
    }

    public override async ValueTask DisposeAsync()
    {
        foreach (var server in servers)
            await server.DisposeAsync();
        await base.DisposeAsync();
    }

    private async Task RunClientAsync(int seed, int client, int clientSeed)
    {
        var random = new Random(clientSeed);
        var generator = new RequestGenerator(seed, client, servers[seed % servers.Count].Kind, random);
        for (var i = 0; i < ConnectionsPerClient; i++)
            await RunConnectionAsync(generator.GenerateConnection(), new Random(random.Next()));
    }

    private async Task RunConnectionAsync(List<FuzzRequest> requests, Random random)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        timeout.CancelAfter(ConnectionTimeout);
        var protocol = requests[0].Protocol;
        using FuzzConnection connection = protocol == ClientProtocol.Http1
            ? new Http1FuzzConnection(random, timeout.Token)
            : new Http2FuzzConnection(random, timeout.Token);
        var port = protocol == ClientProtocol.Http2OverTls ? tlsPort : Port;
        var error = await Record.ExceptionAsync(() => connection.RunAsync(port, requests));
        lock (oracleGate)
        {
            foreach (var (request, response) in connection.Responses)
                oracle.CheckResponse(request, response);
            if (error is null)
                return;
            oracle.Report(
                requests[0].Seed, error is OperationCanceledException ? "A request hangs." : error.Message,
                connection.Responses.Where(pair => !pair.Value.IsComplete).Select(pair => pair.Key));
        }
    }

    private async Task StartServersAsync(bool buffers)
    {
        foreach (var kind in Enum.GetValues<ServerKind>())
            servers.Add(new RealServer(kind, Folder));
        await Task.WhenAll(servers.Select(server => server.WaitUntilListeningAsync(Cancellation)));

        HttpRule[] rules =
        [
            .. from server in servers
            from route in Enum.GetValues<RouteKind>()
            select CreateRule(server.Kind, route) with { BuffersBody = buffers },
        ];
        using var authority = new TestCertificateAuthority();
        var tlsListener = new GatewayListener("https", "", rules, ["site"]);
        // A buffered request gets no early response, so only this timeout ends a stalled body.
        var policies = AddPolicy(buffers
            ? new ProxyPolicy { BodyTimeout = TimeSpan.FromMilliseconds(300) }
            : StreamsBodies);
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [
                CreatePort(rules) with { Policies = policies },
                new GatewayPort("a/front", tlsPort, tlsPort, [tlsListener], PortProtocol.Tls) { Policies = policies },
            ],
            servers.ToDictionary(server => $"{server.Kind}", IReadOnlyList<string> (server) => [server.Endpoint]))
        {
            Certificates = new Dictionary<string, TlsCertificate> { ["site"] = authority.Issue(FuzzRequest.Host) },
            Policies = Policies,
        });
    }

    private HttpRule CreateRule(ServerKind server, RouteKind route)
    {
        var usesHttp2 = server == ServerKind.NodeH2c;
        var rule = CreateRule() with
        {
            Matches = [new HttpRouteMatch { Path = new HttpPathMatch("PathPrefix", $"/{server}/{route}") }],
            Backends = [new WeightedBackend($"{server}", 1, [], usesHttp2)],
        };
        return route switch
        {
            RouteKind.Retried => rule with { Retry = new RetryRule([404, 503], 1, TimeSpan.Zero) },
            RouteKind.Mirrored => rule with { Mirrors = [new Mirror($"{server}", 1, 1, usesHttp2)] },
            RouteKind.Denied => rule with { Policies = AllowOnly() },
            RouteKind.Timed => rule with { Timeout = TimeSpan.FromMilliseconds(10) },
            _ => rule,
        };
    }
}
