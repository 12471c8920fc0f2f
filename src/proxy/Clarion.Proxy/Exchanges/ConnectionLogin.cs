using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Capacity.Memory;

namespace Clarion.Proxy.Exchanges;

/// <summary>The private connections of one client to one backend.</summary>
internal sealed class ConnectionLogin
{
    private readonly CancellationTokenRegistration registration;

    /// <param name="clientDisconnected">A token that closes the login when it is canceled.</param>
    public ConnectionLogin(LoginKey key, CancellationToken clientDisconnected)
    {
        Key = key;
        Upstream = key.SharedUpstream.CreatePrivateCopy();
        registration = clientDisconnected.UnsafeRegister(_ => Close(), null);
    }

    public LoginKey Key { get; }

    /// <summary>The private client for HTTP/2 endpoints, authorization servers and mirrors.</summary>
    public Upstream Upstream { get; }

    /// <summary>
    /// The private HTTP/1.1 connections. Only one stays open while it is idle, because any client can create a login,
    /// and an idle connection does not count toward the limit on requests.
    /// </summary>
    public Http1Pool ConnectionPool { get; } = new(isPrivate: true);

    /// <summary>The memory that the idle connection occupies, in bytes.</summary>
    public int IdleBytes => MemoryCosts.Request + (Upstream.Scheme == Uri.UriSchemeHttps ? MemoryCosts.BackendTls : 0);

    /// <summary>The endpoint that the client logs in to, or null before the first request.</summary>
    public BackendEndpoint? Endpoint { get; set; }

    /// <summary>Closes the idle connections. Requests in flight can finish.</summary>
    public void Close()
    {
        registration.Unregister();
        ConnectionPool.CloseIdleConnections();
        Upstream.CloseConnections();
    }
}
