using System.Net;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Protocols.Tcp;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Telemetry.AccessLogs;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Streams;

/// <summary>The outcome of a connection of a TCP or TLS route, for the access log.</summary>
/// <param name="serverName">The SNI, or null on a TCP port.</param>
internal sealed class RelayedConnection(ClientConnection client, StreamRule rule, string? serverName, TimeProvider time)
{
    public ClientConnection Client => client;

    public StreamRule Rule => rule;

    public ClientTransfer Transfer { get; } = new(time, time.GetTimestamp());

    public BackendId? Backend { get; set; }

    /// <summary>The address of the endpoint of the last attempt, or null if no attempt was made.</summary>
    public string? EndpointAddress { get; set; }

    public int Retries { get; set; }

    /// <summary>Why the connection was rejected or has failed, or null.</summary>
    public Failure? Failure { get; set; }

    /// <summary>Creates the PROXY protocol header. The node has replaced the destination IP with the pod's.</summary>
    /// <param name="port">The port that clients connect to.</param>
    public byte[] CreateProxyHeader(ProxyProtocolVersion version, int port)
    {
        var socket = client.Socket.Socket;
        var proxied = client.Grant!.ProxiedPorts;
        var local = new ClientAddress(((IPEndPoint)socket.LocalEndPoint!).Address);
        return ProxyHeader.Encode(
            version, new IPEndPoint(client.Client.Value, proxied.Client ?? ((IPEndPoint)socket.RemoteEndPoint!).Port),
            new IPEndPoint(local.Value, proxied.Destination ?? port));
    }

    public AccessLogEntry Describe()
    {
        var failure = client.ClosedReason == CloseReason.Silence
            ? Failure.IdleTimeout
            : CloseReason.ToFailure(client.ClosedReason) ?? Failure;
        return new AccessLogEntry
        {
            Protocol = serverName is null ? "TCP" : "TLS",
            Host = serverName,
            Status = failure is null ? 200 : AccessLogEntry.GetStatus(failure),
            Duration = time.GetElapsedTime(Transfer.StartTimestamp),
            Client = client.Client.Text,
            BytesIn = Transfer.RelayedUploadBytes,
            BytesOut = Transfer.ResponseBytes,
            Route = rule.Route,
            Backend = Backend,
            Endpoint = EndpointAddress,
            Retries = Retries,
            Reason = failure?.Reason,
            Cause = failure is { HasCause: true } ? failure.Cause : null,
        };
    }
}
