using System.Net;
using System.Net.Sockets;
using Clarion.Api.Gateways;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;
using Clarion.Tests.Integration.Proxy.Support;

namespace Clarion.Tests.Integration.Processes;

/// <summary>
/// Starts the Gateway components with a seccomp filter that fails <c>socket(AF_INET6)</c> with EAFNOSUPPORT, like a
/// kernel with the boot option <c>ipv6.disable=1</c>.
/// </summary>
[NeedsTools]
public sealed class KernelWithoutIPv6Tests(EmbeddedApiServerFixture api) : IDisposable
{
    /// <summary>Installs the filter and runs its arguments. See seccomp(2).</summary>
    private const string Launcher = """
        import ctypes, errno, os, socket, struct, sys
        LOAD, JUMP_IF_EQUAL, RETURN, FAIL, ALLOW = 0x20, 0x15, 0x06, 0x50000, 0x7fff0000
        SYSCALL_OFFSET, FIRST_ARGUMENT_OFFSET = 0, 16
        SET_NO_NEW_PRIVS, SET_SECCOMP, MODE_FILTER = 38, 22, 2
        rules = [
            (LOAD, 0, 0, SYSCALL_OFFSET), (JUMP_IF_EQUAL, 0, 3, {"x86_64": 41, "aarch64": 198}[os.uname().machine]),
            (LOAD, 0, 0, FIRST_ARGUMENT_OFFSET), (JUMP_IF_EQUAL, 0, 1, socket.AF_INET6),
            (RETURN, 0, 0, FAIL | errno.EAFNOSUPPORT), (RETURN, 0, 0, ALLOW)]
        code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *rule) for rule in rules))
        prctl = ctypes.CDLL(None).prctl
        assert prctl(SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0
        assert prctl(SET_SECCOMP, MODE_FILTER, struct.pack("HP", len(rules), ctypes.addressof(code))) == 0
        os.execv(sys.argv[1], sys.argv[1:])
        """;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private readonly HttpClient http = new();
    private readonly int healthPort = FreePorts.Take(1)[0];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Proxy_serves_TCP_and_UDP_and_reports_an_IPv6_endpoint_as_unreachable()
    {
        await using var backend = await TestBackend.StartAsync();
        using var udpBackend = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        await using var rig = new DistributionRig();
        var leader = rig.StartReplica(isLeader: true);
        var ports = FreePorts.Take(2);
        var web = new GatewayListener("http", "", [CreateRule("v4"), CreateRule("v6")]);
        var dns = new GatewayListener("udp", "", [])
        {
            Streams = [new StreamRule("a/udp", [""], [new WeightedBackend("udp", 1, [])])],
        };
        leader.Source.Publish(PartitionedSnapshot.Create(new RoutingSnapshot(
            [
                new GatewayPort("a/front", 80, ports[0], [web]),
                new GatewayPort("a/front", 53, ports[1], [dns], PortProtocol.Udp),
            ],
            new Dictionary<string, IReadOnlyList<string>>
            {
                ["v4"] = [backend.Endpoint], ["v6"] = ["[::1]:80"], ["udp"] = [$"{udpBackend.Client.LocalEndPoint}"],
            })));

        await using var proxy =
            Start("gateway-proxy", $"--controller=127.0.0.1:{leader.Port}", $"--credentials={rig.Folder}");
        await WaitForReadinessAsync("ok");

        using var client = LoopbackClient.CreateHttpClient("127.0.0.2", ports[0]);
        Assert.Equal(HttpStatusCode.OK, (await client.GetAsync("http://v4/", Cancellation)).StatusCode);
        Assert.Equal(HttpStatusCode.BadGateway, (await client.GetAsync("http://v6/", Cancellation)).StatusCode);
        await Eventually.WaitUntilAsync(
            "the proxy logs the cause", Timeout, _ => Task.FromResult(proxy.Output + proxy.Error),
            log => log.Contains("Address family not supported", StringComparison.Ordinal), Cancellation);

        using var udpClient = new UdpClient("127.0.0.1", ports[1]);
        await udpClient.SendAsync("query"u8.ToArray(), Cancellation);
        var query = await udpBackend.ReceiveAsync(Cancellation).AsTask().WaitAsync(Timeout, Cancellation);
        await udpBackend.SendAsync("reply"u8.ToArray(), query.RemoteEndPoint, Cancellation);
        var reply = await udpClient.ReceiveAsync(Cancellation).AsTask().WaitAsync(Timeout, Cancellation);
        Assert.Equal("reply"u8.ToArray(), reply.Buffer);

        static HttpRule CreateRule(string name) =>
            new($"a/{name}", [name], [new HttpRouteMatch()], [], [new WeightedBackend(name, 1, [])]);
    }

    [Fact]
    public async Task Gateway_controller_is_ready_only_once_it_accepts_proxies()
    {
        var port = FreePorts.Take(1)[0];
        using var kubeconfig = TemporaryKubeconfig.Create(await api.GetServerAsync());
        using var otherListener = new TcpListener(IPAddress.Any, port);
        otherListener.Start();

        await using var controller = Start(
            "gateway-controller", $"--kubeconfig={kubeconfig.Path}", "--namespace=default", "--ingress", "--port=0",
            $"--proxy-port={port}");
        await WaitForReadinessAsync($"cannot listen for proxies on port {port}: Address already in use");
        otherListener.Stop();
        await WaitForReadinessAsync("ok");

        using var proxy = new TcpClient();
        await proxy.ConnectAsync(IPAddress.Loopback, port, Cancellation);
        Assert.DoesNotContain("bug", controller.Output + controller.Error, StringComparison.Ordinal);
    }

    public void Dispose() => http.Dispose();

    private RunningCommand Start(params string[] arguments) => new Command(
        "python3", ["-c", Launcher, SourceTree.Program, .. arguments, $"--health-probe-port={healthPort}"]).Start();

    private Task<string> WaitForReadinessAsync(string expected) => Eventually.WaitUntilAsync(
        $"the readiness probe returns \"{expected}\"", Timeout,
        async token =>
        {
            using var response = await http.GetAsync($"http://127.0.0.1:{healthPort}/readyz", token);
            return response.IsSuccessStatusCode ? "ok" : await response.Content.ReadAsStringAsync(token);
        },
        text => text.TrimEnd().EndsWith(expected, StringComparison.Ordinal), Cancellation);
}
