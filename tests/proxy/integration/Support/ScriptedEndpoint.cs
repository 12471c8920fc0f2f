using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>The protocols that the proxy can use with an endpoint.</summary>
public enum UpstreamProtocol
{
    Http1,
    Http1OverTls,
    H2c,
    Http2OverTls,
}

/// <summary>An endpoint on loopback that runs the same script for each request, in any upstream protocol.</summary>
internal sealed class ScriptedEndpoint : IDisposable
{
    private readonly Socket listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly List<Socket> sockets = [];
    private readonly bool isHttp2;
    private readonly X509Certificate2? certificate;
    private readonly Func<ScriptedConnection, Task> script;

    /// <param name="certificate">The TLS certificate, or null for cleartext.</param>
    /// <param name="script">Called after the headers of a request have arrived.</param>
    public ScriptedEndpoint(bool isHttp2, X509Certificate2? certificate, Func<ScriptedConnection, Task> script)
    {
        this.isHttp2 = isHttp2;
        this.certificate = certificate;
        this.script = script;
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        Address = $"{listener.LocalEndPoint}";
        _ = AcceptAsync();
    }

    public string Address { get; }

    /// <summary>The number of open connections.</summary>
    public int ConnectionCount
    {
        get
        {
            lock (sockets)
                return sockets.Count;
        }
    }

    /// <summary>Drops all incoming packets, as if the endpoint's node had crashed.</summary>
    public void GoSilent()
    {
        PacketFilter.DropAll(listener);
        lock (sockets)
        {
            foreach (var socket in sockets)
                PacketFilter.DropAll(socket);
        }
    }

    /// <summary>Drops all incoming packets for a while, as in a network outage.</summary>
    public async Task GoSilentAsync(TimeSpan duration)
    {
        GoSilent();
        await Task.Delay(duration, TimeProvider.System, TestContext.Current.CancellationToken);
        PacketFilter.Remove(listener);
        lock (sockets)
        {
            foreach (var socket in sockets)
                PacketFilter.Remove(socket);
        }
    }

    /// <summary>Drops all SYNs for a while, as the kernel does while the accept queue is full.</summary>
    public async Task DropSynsAsync(TimeSpan duration)
    {
        PacketFilter.DropAll(listener);
        await Task.Delay(duration, TimeProvider.System, TestContext.Current.CancellationToken);
        PacketFilter.Remove(listener);
    }

    public void Dispose()
    {
        listener.Dispose();
        lock (sockets)
        {
            foreach (var socket in sockets)
                socket.Close(timeout: 0);
        }
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
                _ = ServeAsync(await listener.AcceptAsync());
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The endpoint has been disposed.
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        lock (sockets)
            sockets.Add(socket);
        socket.NoDelay = true;
        try
        {
            await using var stream = await OpenStreamAsync(socket);
            ScriptedConnection connection = isHttp2
                ? new ScriptedHttp2Connection(socket, stream)
                : new ScriptedHttp1Connection(socket, stream);
            while (true)
            {
                await connection.ReadHeadersAsync();
                await script(connection);
            }
        }
        catch (Exception exception)
            when (exception is IOException or SocketException or ObjectDisposedException or AuthenticationException)
        {
            // The proxy or the script has closed the connection.
        }
        finally
        {
            lock (sockets)
                sockets.Remove(socket);
            socket.Dispose();
        }
    }

    private async Task<Stream> OpenStreamAsync(Socket socket)
    {
        if (certificate is null)
            return new NetworkStream(socket);
        var stream = new SslStream(new NetworkStream(socket));
        await stream.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
        {
            ServerCertificate = certificate,
            ApplicationProtocols = [isHttp2 ? SslApplicationProtocol.Http2 : SslApplicationProtocol.Http11],
        });
        return stream;
    }
}
