using System.Net;
using System.Net.Sockets;
using Clarion.Linux.Links;
using Clarion.Linux.Streams;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Takes the connections that routers make to this node (<c>--bgp-listen</c>) and gives each to its peer's session,
/// which decides between it and one of its own (RFC 4271 section 6.8).
/// </summary>
internal sealed class PeerListener : IAsyncDisposable
{
    /// <summary>Another program may end and leave the port.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    /// <summary>Unknown routers that the log names; whoever scans the network must not fill it.</summary>
    private const int UnknownRoutersMax = 20;

    /// <summary>A router may know of a session earlier than the session itself.</summary>
    private const int AttemptsMax = 3;

    private readonly Lock gate = new();
    private readonly Dictionary<Action<Socket>, TcpTarget> expected = [];
    private readonly Dictionary<IpFamily, ListeningSocket> sockets = [];
    private readonly Dictionary<IpAddress, int> unknownRouters = [];
    private readonly CancellationTokenSource end = new();
    private readonly int port;
    private readonly string? vrf;
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private readonly Task running;

    /// <param name="port">1 to 65535.</param>
    /// <param name="vrf">The VRF device that connections come from; null: the main one.</param>
    public PeerListener(int port, string? vrf, TimeProvider time, ILogger logger)
    {
        (this.port, this.vrf, this.time, this.logger) = (port, vrf, time, logger);
        running = Task.WhenAll(
            ListenAsync(IpFamily.IPv4), Socket.OSSupportsIPv6 ? ListenAsync(IpFamily.IPv6) : Task.CompletedTask);
    }

    /// <summary>From now on a peer's connections are this session's; it may have been expected elsewhere.</summary>
    /// <param name="target">The peer, as this node would connect to it.</param>
    /// <param name="take">The session's; called from any thread, must not block.</param>
    public void Expect(TcpTarget target, Action<Socket> take)
    {
        lock (gate)
        {
            var before = expected.GetValueOrDefault(take);
            if (before == target)
                return;
            expected[take] = target;
            Sign(before?.Address);
            Sign(target.Address);
        }
    }

    public void Forget(Action<Socket> take)
    {
        lock (gate)
        {
            if (expected.Remove(take, out var target))
                Sign(target.Address);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await end.CancelAsync();
        await running;
        end.Dispose();
    }

    private async Task ListenAsync(IpFamily family)
    {
        string? told = null;
        while (!end.IsCancellationRequested)
        {
            try
            {
                using var socket = new ListeningSocket(family, port, vrf);
                told = null;
                await AcceptAsync(family, socket);
            }
            catch (SocketException problem)
            {
                var reason = problem.SocketErrorCode switch
                {
                    SocketError.AddressAlreadyInUse =>
                        "another program has the port; end it, or give --bgp-listen another one",
                    SocketError.AccessDenied =>
                        "ports below 1024 need the capability NET_BIND_SERVICE; add it to the speaker's container",
                    _ => problem.Message,
                };
                if (reason != told)
                    Log.NotListening(logger, port, reason);
                told = reason;
            }
            catch (OperationCanceledException)
            {
                // The end.
            }

            await Task.Delay(RetryInterval, time, end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task AcceptAsync(IpFamily family, ListeningSocket socket)
    {
        try
        {
            lock (gate)
            {
                sockets[family] = socket;
                foreach (var address in expected.Values.Select(target => target.Address).Distinct())
                    Sign(address);
            }

            while (true)
                Dispatch(await socket.AcceptAsync(end.Token));
        }
        finally
        {
            lock (gate)
                sockets.Remove(family);
        }
    }

    /// <summary>Has the kernel take only what is signed with the peer's password, if there is one.</summary>
    private void Sign(IpAddress? peer)
    {
        if (peer is { } address && sockets.TryGetValue(address.Family, out var socket))
            socket.SetMd5Key(address, expected.Values.FirstOrDefault(
                target => target.Address == address && target.Md5Key is not null)?.Md5Key);
    }

    private void Dispatch(Socket socket)
    {
        if (socket is not { RemoteEndPoint: IPEndPoint peer, LocalEndPoint: IPEndPoint local })
        {
            socket.Dispose();
            return;
        }

        var (address, own) = (IpAddress.From(peer.Address), IpAddress.From(local.Address));
        lock (gate)
        {
            // One that is about this very end of the connection goes before one that is about any.
            var (take, target) = expected.Where(each => IsFrom(each.Value, peer, own))
                .OrderBy(each => (each.Value.Source, each.Value.SourceInterface) == (null, null)).FirstOrDefault();
            if (take is not null && (!target.IsNeighborOnly || ListeningSocket.IsFromNeighbor(socket)))
            {
                take(socket);
                return;
            }

            var attempts = unknownRouters.GetValueOrDefault(address) + 1;
            if (unknownRouters.Count < UnknownRoutersMax || attempts > 1)
                unknownRouters[address] = attempts;
            if (attempts == AttemptsMax && take is null)
                Log.UnknownRouter(logger, address);
        }

        socket.Dispose();
    }

    private static bool IsFrom(TcpTarget target, IPEndPoint peer, IpAddress own) =>
        target.Address == IpAddress.From(peer.Address)
        && (!target.Address.IsLinkLocal || target.Device is null
            || InterfaceIndexes.Find(target.Device)?.Value == peer.Address.ScopeId)
        && (target.Source ?? own) == own
        && (target.SourceInterface is not { } name
            || AddressTable.Read().Any(each => each.Address == own && each.Interface == name));
}
