using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Clarion.Bgp.Session;
using Clarion.Hosting.Loops;
using Clarion.Lab.Connections;
using Clarion.Lab.Networks;
using Clarion.Lab.Objects;
using Microsoft.Extensions.Logging;

namespace Clarion.Lab.Routing;

/// <summary>
/// The built-in BGP router that is used when FRR is unavailable. It receives the routes that the nodes advertise and
/// installs them as ECMP routes in the router's kernel.
/// </summary>
internal sealed class BgpReceiver : IAsyncDisposable
{
    private const int Port = 179;

    /// <summary>The connection ID. It is constant because each connection has its own state machine.</summary>
    private const int ConnectionId = 1;

    private static readonly PeerSettings Settings =
        new(new Asn(Manifests.RouterAsn), (uint)IpAddress.ParseOrThrow(LabAddresses.Router).Value)
        {
            PeerAs = PeerAs.FromAsn(new Asn(Manifests.NodesAsn)),
            KeepsReceivedRoutes = true,
        };

    private readonly ConcurrentDictionary<Socket, ImmutableArray<(Prefix Prefix, IpAddress NextHop)>>
        routesByConnection = [];
    private readonly CancellationTokenSource stopSource = new();
    private readonly Machine router;
    private readonly TimeProvider time;
    private readonly LoopSignal signal;
    private readonly ConnectionServer server;
    private readonly Task installLoop;

    private BgpReceiver(Machine router, Socket listener, TimeProvider time, ILogger log)
    {
        this.router = router;
        this.time = time;
        signal = new LoopSignal(time);
        listener.Bind(new IPEndPoint(IPAddress.Any, Port));
        server = new ConnectionServer(listener, ServeAsync, time);
        installLoop = Supervisor.RunAsync("routes", InstallRoutesAsync, time, log, stopSource.Token);
    }

    public static async Task<BgpReceiver> StartAsync(Machine router, TimeProvider time, ILogger log)
    {
        var listener = await router.CreateSocketAsync(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        return new BgpReceiver(router, listener, time, log);
    }

    public async ValueTask DisposeAsync()
    {
        await server.DisposeAsync();
        await stopSource.CancelAsync();
        await installLoop;
        signal.Dispose();
        stopSource.Dispose();
    }

    private async Task ServeAsync(Socket connection, CancellationToken cancellationToken)
    {
        var outbox = new Outbox<PeerOutput>();
        var buffer = new byte[ushort.MaxValue];
        var length = 0;
        var stateMachine = new PeerStateMachine(Settings, isRestarting: false, seed: 1, Instant.Now(time));
        stateMachine.Handle(new PeerInput.Connected(ConnectionId, IsIncoming: true), Instant.Now(time), outbox);
        var receiveTask = connection.ReceiveAsync(buffer, cancellationToken).AsTask();
        try
        {
            while (await SendAsync(connection, outbox))
            {
                var untilDeadline = stateMachine.NextDeadline!.Value - Instant.Now(time);
                await Task.WhenAny(
                    receiveTask,
                    Task.Delay(untilDeadline > TimeSpan.Zero ? untilDeadline : TimeSpan.Zero, time, cancellationToken));
                stateMachine.OnDeadline(Instant.Now(time), outbox);
                if (!receiveTask.IsCompleted)
                    continue;
                var count = await receiveTask;
                if (count == 0)
                    break;
                length += count;
                var consumed = stateMachine.Receive(ConnectionId, buffer.AsSpan(0, length), Instant.Now(time), outbox);
                length -= consumed;
                buffer.AsSpan(consumed, length).CopyTo(buffer);
                receiveTask = connection.ReceiveAsync(buffer.AsMemory(length), cancellationToken).AsTask();
                routesByConnection[connection] = stateMachine.ReceivedRoutes is { } received
                    ? [.. received.Routes.Select(route => (route.Key, route.Value))]
                    : [];
                signal.Set();
            }
        }
        finally
        {
            routesByConnection.TryRemove(connection, out _);
            signal.Set();
        }
    }

    /// <returns>Whether the connection stays open.</returns>
    private static async Task<bool> SendAsync(Socket connection, Outbox<PeerOutput> outbox)
    {
        var outputs = outbox.Items.ToArray();
        outbox.Clear();
        foreach (var message in outputs.OfType<PeerOutput.Send>())
            await connection.SendAsync(message.Message.AsMemory());
        return !outputs.OfType<PeerOutput.Close>().Any();
    }

    /// <summary>Keeps the kernel's routing table in sync with the received routes.</summary>
    private async Task InstallRoutesAsync(CancellationToken cancellationToken)
    {
        Dictionary<Prefix, string> installed = [];
        while (true)
        {
            var desired = routesByConnection.Values
                .SelectMany(routes => routes)
                .GroupBy(route => route.Prefix)
                .ToDictionary(
                    routes => routes.Key,
                    routes => string.Concat(
                        routes.Select(route => route.NextHop).Distinct().Order().Select(hop => $" nexthop via {hop}")));
            string[] changes =
            [
                .. installed.Keys.Except(desired.Keys).Select(prefix => $"route delete {prefix}"),
                .. desired.Except(installed).Select(route => $"route replace {route.Key}{route.Value}"),
            ];
            if (changes.Length > 0)
                await router.RunIpBatchAsync(changes);
            installed = desired;
            await signal.WaitAsync(null, cancellationToken);
        }
    }
}
