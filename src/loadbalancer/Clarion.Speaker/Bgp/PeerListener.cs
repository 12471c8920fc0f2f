using System.Net;
using System.Net.Sockets;
using Clarion.Linux.Links;
using Clarion.Linux.Streams;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Accepts BGP connections from routers (<c>--bgp-listen</c>) and passes each one to the session of the matching peer.
/// The session resolves any collision with its own outgoing connection (RFC 4271, section 6.8).
/// </summary>
internal sealed class PeerListener : IAsyncDisposable
{
    /// <summary>The interval between attempts to listen. Another process that holds the port may release it.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The maximum number of unknown routers that are logged, so that a network scan cannot flood the log.
    /// </summary>
    private const int MaxUnknownRouters = 20;

    /// <summary>
    /// The number of connections after which an unknown router is logged. A configured router may connect before its
    /// session has registered with the listener.
    /// </summary>
    private const int AttemptsBeforeWarning = 3;

    private readonly Lock gate = new();
    private readonly Dictionary<Action<Socket>, TcpTarget> registrations = [];
    private readonly Dictionary<IpFamily, ListeningSocket> sockets = [];
    private readonly Dictionary<IpAddress, int> attemptsByUnknownRouter = [];
    private readonly Dictionary<IpFamily, string> listenErrors = [];
    private readonly CancellationTokenSource cancellation = new();
    private readonly int port;
    private readonly string? vrf;
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private readonly Task listenTask;

    /// <param name="port">The TCP port, from 1 to 65535.</param>
    /// <param name="vrf">The VRF device to listen on, or null for the default VRF.</param>
    public PeerListener(int port, string? vrf, TimeProvider time, ILogger logger)
    {
        this.port = port;
        this.vrf = vrf;
        this.time = time;
        this.logger = logger;
        listenTask = Task.WhenAll(
            ListenAsync(IpFamily.IPv4), Socket.OSSupportsIPv6 ? ListenAsync(IpFamily.IPv6) : Task.CompletedTask);
    }

    /// <summary>Why the port cannot be opened for the IP family of a registered peer, or null.</summary>
    public string? Error
    {
        get
        {
            lock (gate)
            {
                return registrations.Values.Select(target => listenErrors.GetValueOrDefault(target.Address.Family))
                    .FirstOrDefault(error => error is not null);
            }
        }
    }

    /// <summary>
    /// Routes a peer's incoming connections to a session. This replaces the callback's previous registration.
    /// </summary>
    /// <param name="target">The peer's address and connection options.</param>
    /// <param name="onAccepted">Receives the accepted sockets. It is called on any thread and must not block.</param>
    public void Register(TcpTarget target, Action<Socket> onAccepted)
    {
        lock (gate)
        {
            var previous = registrations.GetValueOrDefault(onAccepted);
            if (previous == target)
                return;
            registrations[onAccepted] = target;
            UpdateMd5Key(previous?.Address);
            UpdateMd5Key(target.Address);
        }
    }

    public void Unregister(Action<Socket> onAccepted)
    {
        lock (gate)
        {
            if (registrations.Remove(onAccepted, out var target))
                UpdateMd5Key(target.Address);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await cancellation.CancelAsync();
        await listenTask;
        cancellation.Dispose();
    }

    private async Task ListenAsync(IpFamily family)
    {
        string? lastLoggedReason = null;
        while (!cancellation.IsCancellationRequested)
        {
            try
            {
                using var socket = new ListeningSocket(family, port, vrf);
                lastLoggedReason = null;
                await AcceptAsync(family, socket);
            }
            catch (SocketException exception)
            {
                var reason = exception.SocketErrorCode switch
                {
                    SocketError.AddressAlreadyInUse =>
                        "the port is in use by another process; stop that process or set --bgp-listen to a different "
                        + "port",
                    SocketError.AccessDenied =>
                        "ports below 1024 require the NET_BIND_SERVICE capability; add it to the speaker container",
                    _ => exception.Message,
                };
                if (reason != lastLoggedReason)
                    Log.ListenFailed(logger, port, reason);
                lastLoggedReason = reason;
                lock (gate)
                    listenErrors[family] = exception.Message;
            }
            catch (OperationCanceledException)
            {
                // The listener is being disposed.
            }

            await Task.Delay(RetryInterval, time, cancellation.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task AcceptAsync(IpFamily family, ListeningSocket socket)
    {
        try
        {
            lock (gate)
            {
                sockets[family] = socket;
                listenErrors.Remove(family);
                foreach (var address in registrations.Values.Select(target => target.Address).Distinct())
                    UpdateMd5Key(address);
            }

            while (true)
                Dispatch(await socket.AcceptAsync(cancellation.Token));
        }
        finally
        {
            lock (gate)
                sockets.Remove(family);
        }
    }

    /// <summary>
    /// Sets or clears the peer's TCP MD5 key on the listening socket. With a key, the kernel drops unsigned segments.
    /// </summary>
    private void UpdateMd5Key(IpAddress? peer)
    {
        if (peer is { } address && sockets.TryGetValue(address.Family, out var socket))
            socket.SetMd5Key(address, registrations.Values.FirstOrDefault(
                target => target.Address == address && target.Md5Key is not null)?.Md5Key);
    }

    private void Dispatch(Socket socket)
    {
        if (socket is not { RemoteEndPoint: IPEndPoint peer, LocalEndPoint: IPEndPoint local })
        {
            socket.Dispose();
            return;
        }

        var address = IpAddress.From(peer.Address);
        var localAddress = IpAddress.From(local.Address);
        lock (gate)
        {
            // Prefer a session that is bound to this local address or interface over one that accepts any.
            var (onAccepted, target) = registrations.Where(entry => MatchesConnection(entry.Value, peer, localAddress))
                .OrderBy(entry => (entry.Value.Source, entry.Value.SourceInterface) == (null, null)).FirstOrDefault();
            if (onAccepted is not null && (!target.UsesTtlSecurity || ListeningSocket.IsDirectlyConnected(socket)))
            {
                onAccepted(socket);
                return;
            }

            var attempts = attemptsByUnknownRouter.GetValueOrDefault(address) + 1;
            if (attemptsByUnknownRouter.Count < MaxUnknownRouters || attempts > 1)
                attemptsByUnknownRouter[address] = attempts;
            if (attempts == AttemptsBeforeWarning && onAccepted is null)
                Log.UnknownRouter(logger, address);
        }

        socket.Dispose();
    }

    private static bool MatchesConnection(TcpTarget target, IPEndPoint peer, IpAddress localAddress)
    {
        if (target.Address != IpAddress.From(peer.Address))
            return false;
        if (target.Address.IsLinkLocal && target.Device is not null
            && InterfaceIndexes.Find(target.Device)?.Value != peer.Address.ScopeId)
            return false;
        if (target.Source is { } source && source != localAddress)
            return false;
        return target.SourceInterface is not { } interfaceName
            || KernelAddressTable.Read()
                .Any(entry => entry.Address == localAddress && entry.Interface == interfaceName);
    }
}
