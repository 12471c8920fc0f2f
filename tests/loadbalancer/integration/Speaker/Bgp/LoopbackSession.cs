using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Clarion.Bgp.Session;
using Clarion.Model.Peers;
using Clarion.Placement.Bgp;
using Clarion.Primitives;
using Clarion.Speaker.Bfd;
using Clarion.Speaker.Bgp;
using Microsoft.Extensions.Logging;

namespace Clarion.Tests.Integration.Speaker.Bgp;

/// <summary>Runs a node's BGP session over the loopback interface. The test acts as the router.</summary>
internal sealed class LoopbackSession : IAsyncDisposable
{
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly PeerSession session;

    public LoopbackSession(ILogger logger, TimeSpan? holdTime = null, TimeProvider? time = null)
    {
        time ??= TimeProvider.System;
        listener.Start();
        var peer = new PeerDefinition("tor", new Asn(64500))
        {
            PeerAsn = new Asn(64501),
            Address = IpAddress.ParseOrThrow("127.0.0.1"),
            Port = ((IPEndPoint)listener.LocalEndpoint).Port,
            HoldTime = holdTime,
            // A manual clock can run ahead while the connection is being opened.
            ConnectTime = TimeSpan.FromHours(1),
        };
        Loop = new PeerLoop(
            new DesiredSession(peer, 1, ImmutableDictionary<Prefix, RoutePolicy>.Empty),
            new BfdThread(TimeProvider.System, logger),
            time, logger);
        session = new PeerSession(Loop, isRestarting: false, TimeSpan.Zero, time, logger);
    }

    public PeerLoop Loop { get; }

    /// <summary>Waits for the node to connect.</summary>
    public Task<Socket> AcceptAsync(CancellationToken cancellationToken) =>
        listener.AcceptSocketAsync(cancellationToken).AsTask();

    /// <summary>Sets the routes to advertise to the router.</summary>
    public void Advertise(IReadOnlyDictionary<Prefix, RoutePolicy> routes) =>
        Loop.SetDesired(Loop.Desired with { Routes = routes });

    /// <summary>Performs the router's side of the handshake until the session is Established.</summary>
    /// <returns>
    /// The router's state machine, which identifies the socket as connection 1 and stores received routes.
    /// </returns>
    public static PeerStateMachine Establish(Socket socket, bool supportsGracefulRestart = false)
    {
        var settings = new PeerSettings(new Asn(64501), 2)
        {
            PeerAs = PeerAs.FromAsn(new Asn(64500)),
            GracefulRestartTime = supportsGracefulRestart ? TimeSpan.FromSeconds(120) : null,
            KeepsReceivedRoutes = true,
        };
        var router = new PeerStateMachine(settings, false, 1, Instant.Zero);
        var outbox = new Outbox<PeerOutput>();
        router.Handle(new PeerInput.Connected(1, IsIncoming: true), Instant.Zero, outbox);
        Send();
        while (router.State != PeerState.Established)
        {
            Receive(router, socket, outbox);
            Send();
        }

        return router;

        void Send()
        {
            foreach (var message in outbox.Items.ToArray().OfType<PeerOutput.Send>())
                socket.Send(message.Message.AsSpan());
            outbox.Clear();
        }
    }

    /// <summary>Reads one BGP message from the socket and passes it to the router's state machine.</summary>
    public static void Receive(PeerStateMachine router, Socket socket, Outbox<PeerOutput> outbox)
    {
        Span<byte> message = stackalloc byte[ushort.MaxValue];
        ReadExactly(socket, message[..19]);
        var length = (message[16] << 8) | message[17];
        ReadExactly(socket, message[19..length]);
        router.Receive(1, message[..length], Instant.Zero, outbox);
    }

    public async ValueTask DisposeAsync()
    {
        await session.DisposeAsync();
        listener.Dispose();
    }

    private static void ReadExactly(Socket socket, Span<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var length = socket.Receive(bytes);
            if (length <= 0)
                throw new EndOfStreamException("The node closed the connection.");
            bytes = bytes[length..];
        }
    }
}
