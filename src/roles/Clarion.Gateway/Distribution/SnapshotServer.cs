using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Clarion.Gateway.Proxy.Pods;
using Clarion.Hosting.Http;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Logging;

namespace Clarion.Gateway.Distribution;

/// <summary>Tells proxies what to serve. Whoever has no certificate of the authority is told nothing.</summary>
internal sealed class SnapshotServer(SnapshotSource source, int port, TimeProvider time, ILogger logger)
{
    /// <summary>Anybody may begin one, and each takes memory. Proxies that have ended theirs do not count.</summary>
    internal const int HandshakesMax = 256;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>For a piece of a snapshot on a slow link. Who takes longer connects again.</summary>
    private static readonly TimeSpan WritePatience = TimeSpan.FromSeconds(60);

    private const int PieceLength = 64 * 1024;

    private readonly ConnectionLimit handshakes = new(HandshakesMax);

    /// <summary>Listens until cancelled.</summary>
    /// <exception cref="SocketException">The port is taken.</exception>
    public async Task RunAsync(X509Certificate2 authority, CancellationToken cancellationToken)
    {
        using var own = ProxyTrust.Issue(authority);
        using var socket = new Socket(AddressFamily.InterNetworkV6, SocketType.Stream, ProtocolType.Tcp);
        socket.DualMode = true;
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.IPv6Any, port));
        }
        catch (SocketException problem)
        {
            Log.ProxiesNotServed(logger, port, problem.Message);
            throw;
        }

        socket.Listen();
        var options = new SslServerAuthenticationOptions
        {
            ServerCertificate = own,
            ClientCertificateRequired = true,
            CertificateChainPolicy = TrustedCas.PolicyOf((string?)null),
            EnabledSslProtocols = SslProtocols.Tls13,
            ApplicationProtocols = [SnapshotMessages.Changes],
            RemoteCertificateValidationCallback = (_, certificate, _, _) => ProxyTrust.IsOurs(certificate, authority),
        };
        while (true)
            _ = ServeAsync(await socket.AcceptAsync(cancellationToken), options, cancellationToken);
    }

    private async Task ServeAsync(
        Socket proxy, SslServerAuthenticationOptions options, CancellationToken cancellationToken)
    {
        try
        {
            proxy.NoDelay = true;
            await using var stream = new SslStream(new NetworkStream(proxy, ownsSocket: true));
            using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            patience.CancelAfter(Patience);
            using (handshakes.Add(proxy.RemoteEndPoint, patience.Cancel))
                await stream.AuthenticateAsServerAsync(options, patience.Token);
            var known = await SnapshotMessages.ReadAsync(
                stream, SnapshotJson.Default.String, SnapshotMessages.VersionLengthMax, patience.Token);
            await TellAsync(stream, known, patience);
        }
        catch (Exception problem) when (problem is IOException or SocketException or AuthenticationException
            or OperationCanceledException)
        {
            // It connects again, or is none of ours.
        }
    }

    /// <param name="known">The version that the proxy has; null: none.</param>
    /// <param name="patience">Ends it.</param>
    private async Task TellAsync(Stream proxy, string? known, CancellationTokenSource patience)
    {
        var version = source.Version;
        byte[]? message = null;
        if (version.Name != known)
            (message, version) = source.Whole();
        for (Task? interval = null; ;)
        {
            ReadOnlyMemory<byte> rest = message ?? SnapshotMessages.SignOfLife;
            for (; rest.Length > 0; rest = rest[Math.Min(rest.Length, PieceLength)..])
            {
                patience.CancelAfter(WritePatience);
                await proxy.WriteAsync(rest[..Math.Min(rest.Length, PieceLength)], patience.Token);
            }

            message = null;
            // One serves many changes, so a busy cluster starts no timer for each.
            interval ??= Task.Delay(SnapshotMessages.Interval, time, patience.Token);
            if (await Task.WhenAny(version.Next, interval) == interval)
            {
                interval = null;
                continue;
            }

            (message, version) = await version.Next;
            if (message is null && version.Name != known)
                (message, version) = source.Whole();
        }
    }
}
