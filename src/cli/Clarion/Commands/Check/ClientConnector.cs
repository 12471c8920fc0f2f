using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Checks.Evaluation;
using Clarion.Checks.Planning;
using Clarion.Checks.Probes;
using Clarion.Linux.Streams;
using Clarion.Speaker.Probing;

namespace Clarion.Commands.Check;

/// <summary>Runs step 5, which opens ordinary TCP connections from the machine that runs the CLI.</summary>
/// <param name="clusterLocation">Where the CLI runs if that is inside the cluster, or null.</param>
internal sealed class ClientConnector(string? clusterLocation, ProxyDetector proxyDetector, TimeProvider time)
{
    /// <summary>The timeout per connection. It allows for two retransmissions and for a failed ARP lookup.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan StatePollInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>Creates a connector for the machine that runs the CLI.</summary>
    public static async Task<ClientConnector> CreateAsync(
        ClusterSession session, IEnumerable<Node> nodes, CancellationToken cancellationToken)
    {
        var nodeList = nodes.ToList();
        var location = await FindClusterLocationAsync(session, nodeList, cancellationToken);
        var nodeAddresses = nodeList.SelectMany(node => CheckInputReader.ReadNodeAddresses(node)).ToList();
        return new ClientConnector(location, new ProxyDetector(nodeAddresses, session.Time), session.Time);
    }

    /// <summary>Connects to all TCP ports concurrently, and stops for each port at its first failure.</summary>
    /// <param name="announcerAddresses">The result of <see cref="ProbePlanner.GetAnnouncerAddresses"/>.</param>
    public async Task<StepResult> ConnectAsync(
        CheckTarget target, IReadOnlyList<IpAddress> announcerAddresses, CancellationToken cancellationToken)
    {
        if (FindLocalAddress(target.Address, out var error) is not { } source)
            return ClientEvaluator.DescribeMissingRoute(target, clusterLocation, error);
        if (clusterLocation is null
            && await proxyDetector.FindInterceptedPortAsync(target, cancellationToken) is { } interceptedPort)
            return ClientEvaluator.DescribeProxy(target, interceptedPort);

        var results = await Task.WhenAll(
            target.TcpPorts.Select(port => ConnectRepeatedlyAsync(target, port, cancellationToken)));
        var failures = results.Select(result => result.Failure).OfType<ClientConnectFailure>().ToList();

        // Requests follow only if small packets work, so that their failure points to their size or the application.
        var client = new ApplicationClient(time);
        var requests = await Task.WhenAll(
            from port in target.TcpPorts
            where target.GetsRequest(port)
            where !failures.Exists(failure => failure.Port == port)
            select client.RequestRepeatedlyAsync(target, port, cancellationToken));
        var step = ClientEvaluator.Evaluate(target, source, clusterLocation, failures, requests);
        if (step.Status != StepStatus.Passed || step.Traffic == ClientTraffic.FullSizeResponse)
            return step;
        if (!OperatingSystem.IsLinux())
            return ClientEvaluator.AddPlatformGap(target, step);

        // A ping from another source address takes another path, so it shows nothing about the path to the IP.
        var candidates = announcerAddresses.Where(address => FindLocalAddress(address, out _) == source).ToList();
        if (candidates is not [var announcer, ..])
            return ClientEvaluator.EvaluateEcho(target, step, echo: null);
        var packetBytes = results.Min(result => result.PacketBytes);
        return ClientEvaluator.EvaluateEcho(target, step, await PingAsync(announcer, packetBytes, cancellationToken));
    }

    [SupportedOSPlatform("linux")]
    private Task<EchoResult> PingAsync(IpAddress node, int packetBytes, CancellationToken cancellationToken) =>
        new EchoSender(time).SendAsync(node, packetBytes, cancellationToken);

    /// <summary>Returns where the CLI runs, such as <c>on node n1</c>, or null if it is outside the cluster.</summary>
    private static async Task<string?> FindClusterLocationAsync(
        ClusterSession session, IEnumerable<Node> nodes, CancellationToken cancellationToken)
    {
        var localAddresses = LocalSubnets.Read().Select(entry => entry.Address).ToHashSet();
        if (nodes.FirstOrDefault(node => CheckInputReader.ReadNodeAddresses(node).Any(localAddresses.Contains))
            is { } localNode)
            return $"on node {localNode.Metadata.Name}";
        return await IsInPodAsync(session, cancellationToken) ? "in a pod" : null;
    }

    /// <summary>
    /// Returns whether the CLI runs in a pod of the inspected cluster. The kubelet gives each pod the address of its
    /// cluster's API server. A pod of another cluster is an ordinary client.
    /// </summary>
    private static async Task<bool> IsInPodAsync(ClusterSession session, CancellationToken cancellationToken)
    {
        if (Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_HOST") is not { Length: > 0 } host)
            return false;
        if (session.Client.ServerHost.Trim('[', ']') == host)
            return true;
        var result = await session.Client.GetAsync(Kinds.Service, EndpointSlice.ApiServerSliceKey, cancellationToken);
        return result.TryGet(out var apiService, out var error)
            ? apiService.Spec.ClusterIP == host
            : error.Reason != Kubernetes.Client.ApiErrorReason.NotFound;
    }

    /// <summary>Returns the source address for a destination, or null if there is no route. Nothing is sent.</summary>
    /// <param name="error">The operating system's description of the failure, or an empty string.</param>
    private static IpAddress? FindLocalAddress(IpAddress destination, out string error)
    {
        const int DiscardPort = 9;
        var address = destination.ToIPAddress();
        error = "";
        try
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(address, DiscardPort);
            return IpAddress.From(((IPEndPoint)socket.LocalEndPoint!).Address);
        }
        catch (SocketException exception)
        {
            error = exception.Message;
            return null;
        }
    }

    /// <summary>
    /// Sends a FIN and waits for its ACK. A connection counts as open once the SYN-ACK arrives, but a stateful firewall
    /// that has not seen the SYN-ACK drops everything that the client sends after it.
    /// </summary>
    private async Task ConfirmHandshakeAsync(Socket socket, CancellationToken cancellationToken)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Send);
        }
        catch (SocketException)
        {
            // The application has already accepted and reset the connection.
            return;
        }

        while (TcpInfo.ReadIfSupported(socket) is { IsFinUnacknowledged: true })
            await Task.Delay(StatePollInterval, time, cancellationToken);
    }

    private async Task<PortConnections> ConnectRepeatedlyAsync(
        CheckTarget target, int port, CancellationToken cancellationToken)
    {
        var endpoint = new IPEndPoint(target.Address.ToIPAddress(), port);
        var packetBytes = TcpProbeRequest.MaxPacketBytes;
        for (var successes = 0; successes < target.ConnectionsPerPort; successes++)
        {
            using var timeout = new TimeoutSource(ConnectTimeout, time, cancellationToken);
            var hasSynAck = false;
            try
            {
                using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(endpoint, timeout.Token);
                hasSynAck = true;
                if (TcpInfo.ReadIfSupported(socket) is not { } info)
                    continue;
                packetBytes = Math.Min(
                    packetBytes, info.SendMss + info.OptionBytes + TcpSegment.GetOverhead(target.Address.Family));
                await ConfirmHandshakeAsync(socket, timeout.Token);
            }
            catch (SocketException exception)
            {
                var isRefused = exception.SocketErrorCode == SocketError.ConnectionRefused;
                var failure = new ClientConnectFailure(port, successes, exception.Message, isRefused);
                return new PortConnections(packetBytes, failure);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                var error = hasSynAck
                    ? "The SYN-ACK arrived, but the following packets were not acknowledged"
                    : $"No reply within {ConnectTimeout.TotalSeconds:0} s";
                var failure =
                    new ClientConnectFailure(port, successes, error, IsRefused: false) { HasSynAck = hasSynAck };
                return new PortConnections(packetBytes, failure);
            }
        }

        return new PortConnections(packetBytes, Failure: null);
    }

    /// <param name="PacketBytes">The size of the largest IP packet that all connections to the port allow.</param>
    /// <param name="Failure">The first failed connection, or null.</param>
    private sealed record PortConnections(int PacketBytes, ClientConnectFailure? Failure);
}
