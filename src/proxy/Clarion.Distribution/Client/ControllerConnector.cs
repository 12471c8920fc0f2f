using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Clarion.Routing.Distribution;

namespace Clarion.Distribution.Client;

/// <summary>An authenticated connection to a gateway controller.</summary>
/// <param name="IsLeader">Whether the controller was the leader when it accepted the connection.</param>
/// <param name="CertificatePem">The contents of the proxy's certificate file when the connection was opened.</param>
public sealed record ControllerConnection(Stream Stream, bool IsLeader, string CertificatePem);

/// <summary>
/// Opens connections to the gateway controllers' Service, which picks any replica. After a node fails, the Service and
/// the cluster's DNS Service keep their dead endpoints for about a minute, so no step waits long for them.
/// </summary>
/// <param name="credentialsDirectory">
/// The directory with the mutual TLS credentials. See <see cref="ProxyTrust.CreateClientOptions"/>.
/// </param>
public sealed class ControllerConnector(DnsEndPoint controller, string credentialsDirectory, TimeProvider time)
{
    private IPAddress[]? lastAddresses;

    /// <summary>The controllers' address, for log messages.</summary>
    public string Address => controller.Host.Contains(':', StringComparison.Ordinal)
        ? $"[{controller.Host}]:{controller.Port}"
        : $"{controller.Host}:{controller.Port}";

    /// <summary>Resolves a host name.</summary>
    public Func<string, CancellationToken, Task<IPAddress[]>> Resolve { get; init; } = Dns.GetHostAddressesAsync;

    /// <summary>
    /// The timeout for a TCP handshake, which allows one retransmission, and for a DNS lookup whose previous result
    /// is available.
    /// </summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How often to check whether the kubelet has replaced the proxy's certificate.</summary>
    public TimeSpan RenewalCheckInterval { get; init; } = TimeSpan.FromMinutes(1);

    /// <exception cref="IOException">The controller is unreachable, timed out or rejected this proxy.</exception>
    public async Task<ControllerConnection> ConnectAsync(CancellationToken cancellationToken)
    {
        var stream = new SslStream(new NetworkStream(await ConnectSocketAsync(cancellationToken), ownsSocket: true));
        try
        {
            var certificatePem = ReadCertificateFile();
            var options = ProxyTrust.CreateClientOptions(credentialsDirectory, time);
            await RunWithTimeoutAsync(
                "TLS handshake", SnapshotMessages.ReadTimeout,
                token => stream.AuthenticateAsClientAsync(options, token), cancellationToken);
            var greeting = await SnapshotMessages.ReceiveAsync(
                stream, SnapshotJson.Default.ControllerGreeting, SnapshotMessages.MaxReportBytes, time,
                cancellationToken);
            return new ControllerConnection(stream, greeting?.IsLeader == true, certificatePem);
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    /// <summary>Waits until the proxy has a newer certificate than the one that a connection uses.</summary>
    /// <exception cref="IOException">The certificate file cannot be read.</exception>
    public async Task WaitForRenewalAsync(ControllerConnection connection, CancellationToken cancellationToken)
    {
        do
            await Task.Delay(RenewalCheckInterval, time, cancellationToken);
        while (ReadCertificateFile() == connection.CertificatePem);
    }

    private string ReadCertificateFile() =>
        File.ReadAllText(Path.Combine(credentialsDirectory, ProxyTrust.CertificateFile));

    private async Task<Socket> ConnectSocketAsync(CancellationToken cancellationToken)
    {
        var failure = new IOException($"Host {controller.Host} has no address.");
        foreach (var address in await ResolveAsync(cancellationToken))
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            try
            {
                await RunWithTimeoutAsync(
                    "TCP handshake", ConnectTimeout,
                    token => socket.ConnectAsync(address, controller.Port, token).AsTask(), cancellationToken);
                return socket;
            }
            catch (Exception exception)
            {
                socket.Dispose();
                if (exception is not (IOException or SocketException))
                    throw;
                failure = new IOException(exception.Message, exception);
            }
        }

        throw failure;
    }

    /// <summary>Resolves the controller's name, and falls back to the previous result if DNS is unavailable.</summary>
    private async Task<IPAddress[]> ResolveAsync(CancellationToken cancellationToken)
    {
        try
        {
            // A lookup cannot be canceled on Linux, so only the wait for it ends.
            var timeout = lastAddresses is null ? SnapshotMessages.ReadTimeout : ConnectTimeout;
            lastAddresses = await Resolve(controller.Host, cancellationToken)
                .WaitAsync(timeout, time, cancellationToken);
        }
        catch (Exception exception) when (exception is SocketException or TimeoutException)
        {
            if (lastAddresses is null)
                throw new IOException($"Cannot resolve {controller.Host}: {exception.Message}", exception);
        }

        return lastAddresses;
    }

    private async Task RunWithTimeoutAsync(
        string step, TimeSpan limit, Func<CancellationToken, Task> run, CancellationToken cancellationToken)
    {
        using var timeout = new TimeoutSource(limit, time, cancellationToken);
        try
        {
            await run(timeout.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException($"The {step} timed out after {limit.TotalSeconds:0}s.");
        }
    }
}
