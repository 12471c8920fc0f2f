using System.Net;
using System.Net.Sockets;
using Clarion.Lab.Networks;
using Clarion.Lab.Pages;
using Clarion.Lab.Proxying;
using Clarion.Primitives;

namespace Clarion.Tests.Network.Lab.Proxying;

/// <summary>
/// Tests the lab's simulated kube-proxy against a real kernel, with one client and a node that hosts two endpoints.
/// </summary>
public sealed class ProxyTests
{
    private const string ServiceIp = "10.0.8.1";

    private static readonly ProxyBackend[] Backends =
        [CreateBackend("10.244.1.2", 8081), CreateBackend("10.244.1.2", 8082)];

    [Fact]
    public async Task Connections_are_distributed_across_endpoints()
    {
        await using var setup = await TestNetwork.CreateAsync();
        await setup.Proxy.ApplyAsync([CreateFrontend(Backends, new ForwardingPolicy(true, false, true))]);

        Assert.Equal(["8081", "8082"], (await setup.SendRequestsAsync(40)).Distinct().Order());
    }

    [Fact]
    public async Task Session_affinity_keeps_the_endpoint_when_the_rules_change()
    {
        await using var setup = await TestNetwork.CreateAsync();
        var frontend = CreateFrontend(Backends, new ForwardingPolicy(true, HasSessionAffinity: true, true));
        await setup.Proxy.ApplyAsync([frontend]);
        var backend = Assert.Single((await setup.SendRequestsAsync(20)).Distinct());

        await setup.Proxy.ApplyAsync([frontend, frontend with { Address = IpAddress.ParseOrThrow("10.0.8.2") }]);

        Assert.Equal([backend], (await setup.SendRequestsAsync(20)).Distinct());
    }

    [Fact]
    public async Task Removed_endpoint_receives_no_new_connections()
    {
        await using var setup = await TestNetwork.CreateAsync();
        await setup.Proxy.ApplyAsync([CreateFrontend(Backends, new ForwardingPolicy(true, true, true))]);

        await setup.Proxy.ApplyAsync([CreateFrontend(Backends[1..], new ForwardingPolicy(true, true, true))]);

        Assert.Equal(["8082"], (await setup.SendRequestsAsync(20)).Distinct());
    }

    [Theory]
    [InlineData(true, SocketError.ConnectionRefused)]
    [InlineData(false, SocketError.TimedOut)]
    public async Task Connection_without_endpoints_is_refused_by_default_and_dropped_with_policy_Local(
        bool rejectsConnections, SocketError expected)
    {
        await using var setup = await TestNetwork.CreateAsync();

        await setup.Proxy.ApplyAsync([CreateFrontend([], new ForwardingPolicy(true, false, rejectsConnections))]);

        var timeout = TimeSpan.FromSeconds(expected == SocketError.TimedOut ? 2 : 20);
        Assert.Equal(expected, await setup.GetConnectResultAsync(timeout));
    }

    private static ProxyFrontend CreateFrontend(IReadOnlyList<ProxyBackend> backends, ForwardingPolicy policy) =>
        new ProxyFrontend(IpAddress.ParseOrThrow(ServiceIp), "tcp", 80, backends, policy);

    private static ProxyBackend CreateBackend(string address, int port) => new(IpAddress.ParseOrThrow(address), port);

    /// <summary>A lab network whose client routes the Service IP to node 1.</summary>
    private sealed class TestNetwork : IAsyncDisposable
    {
        private readonly LabNetwork network;
        private readonly List<Socket> listeners = [];

        private TestNetwork(LabNetwork network)
        {
            this.network = network;
            Proxy = new NodeProxy(network.Nodes[0]);
        }

        public NodeProxy Proxy { get; }

        public static async Task<TestNetwork> CreateAsync()
        {
            var setup = new TestNetwork(await LabNetwork.BuildAsync(await LabProgram.CreateNameAsync(), 2));
            await setup.network.Client.RunIpAsync($"route add {ServiceIp}/32 via {LabAddresses.Node(1)}");
            foreach (var backend in Backends)
                await setup.ListenAsync(backend.Port);
            return setup;
        }

        public async Task<List<string>> SendRequestsAsync(int count)
        {
            var responses = new List<string>();
            for (var i = 0; i < count; i++)
            {
                using var httpClient = await LabHttpClient.ConnectAsync(
                    network.Client, Server, "/", TestContext.Current.CancellationToken);
                responses.Add(await httpClient.GetAsync(TestContext.Current.CancellationToken) ?? "");
            }

            return responses;
        }

        public async Task<SocketError> GetConnectResultAsync(TimeSpan timeout)
        {
            using var timeoutSource = CancellationTokenSource.CreateLinkedTokenSource(
                TestContext.Current.CancellationToken);
            timeoutSource.CancelAfter(timeout);
            try
            {
                using var httpClient =
                    await LabHttpClient.ConnectAsync(network.Client, Server, "/", timeoutSource.Token);
                return SocketError.Success;
            }
            catch (SocketException exception)
            {
                return exception.SocketErrorCode;
            }
            catch (OperationCanceledException)
            {
                return SocketError.TimedOut;
            }
        }

        public async ValueTask DisposeAsync()
        {
            listeners.ForEach(listener => listener.Dispose());
            await network.DisposeAsync();
        }

        private static IPEndPoint Server => new(IPAddress.Parse(ServiceIp), 80);

        private async Task ListenAsync(int port)
        {
            var socket = await network.Nodes[0].CreateSocketAsync(
                AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(IPAddress.Parse("10.244.1.2"), port));
            socket.Listen();
            listeners.Add(socket);
            _ = ServeAsync(socket, port);
        }

        private static async Task ServeAsync(Socket listener, int port)
        {
            try
            {
                while (true)
                {
                    using var connection = await listener.AcceptAsync();
                    await RespondAsync(connection, port);
                }
            }
            catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
            {
                // The listener was closed at the end of the test.
            }
        }

        private static async Task RespondAsync(Socket connection, int port)
        {
            try
            {
                await connection.ReceiveAsync(new byte[1024]);
                await connection.SendAsync(System.Text.Encoding.ASCII.GetBytes(
                    $"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n{port}\n"));
                await connection.ReceiveAsync(new byte[1]);
            }
            catch (SocketException exception) when (exception.SocketErrorCode == SocketError.ConnectionReset)
            {
                // The client closes its connections with a reset.
            }
        }
    }
}
