using System.Net;
using System.Security.Cryptography.X509Certificates;
using Clarion.Distribution;
using Clarion.Distribution.Client;
using Clarion.Distribution.Server;
using Clarion.Routing.Distribution;
using Clarion.Testing.Network;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>Runs snapshot servers and their clients on loopback, with a CA that they all trust.</summary>
internal sealed class DistributionRig : IAsyncDisposable
{
    private readonly X509Certificate2 authority = ProxyTrust.CreateCa(TimeProvider.System.GetUtcNow());
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("clarion-trust-");
    private readonly CancellationTokenSource stop = new();
    private readonly List<Task> tasks = [];

    public DistributionRig() => WriteCredentials(authority);

    /// <summary>The directory with the proxies' credentials.</summary>
    public string Folder => folder.FullName;

    /// <summary>The log of all servers and clients.</summary>
    public TestLogs Logs { get; } = new();

    /// <summary>Runs an operation until the end of the test.</summary>
    public void Run(Func<CancellationToken, Task> operation) => tasks.Add(operation(stop.Token));

    public Replica StartReplica(bool isLeader, TimeProvider? time = null)
    {
        time ??= TimeProvider.System;
        var replica = new Replica(
            FreePorts.Take(1)[0], new SnapshotSource(), new ProxyRegistry(time, Logs) { IsLeader = isLeader });
        var credentials = new ServerCredentials(TimeProvider.System);
        credentials.Update(authority, [authority]);
        var server = new SnapshotServer(replica.Source, replica.Registry, replica.Port, time, Logs);
        Run(token => server.RunAsync(credentials, token));
        return replica;
    }

    /// <summary>Creates a connector with a long timeout, because some tests connect only once.</summary>
    public ControllerConnector CreateConnector(int port) =>
        new(new DnsEndPoint("127.0.0.1", port), Folder, TimeProvider.System)
        {
            ConnectTimeout = TimeSpan.FromMinutes(1),
        };

    /// <summary>Replaces the proxies' certificate with a new one from the trusted CA.</summary>
    public void RenewCredentials() => WriteCredentials(authority);

    public void WriteCredentials(X509Certificate2 signer)
    {
        using var certificate =
            ProxyTrust.IssueCertificate(signer, CertificateUsage.Client, TimeProvider.System.GetUtcNow());
        using var key = certificate.GetECDsaPrivateKey()!;
        File.WriteAllText(Path.Combine(Folder, ProxyTrust.CaFile), authority.ExportCertificatePem());
        File.WriteAllText(Path.Combine(Folder, ProxyTrust.CertificateFile), certificate.ExportCertificatePem());
        File.WriteAllText(Path.Combine(Folder, ProxyTrust.KeyFile), key.ExportPkcs8PrivateKeyPem());
    }

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await Task.WhenAll(tasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.Dispose();
        authority.Dispose();
        Logs.Dispose();
        folder.Delete(recursive: true);
    }

    /// <summary>The part of a gateway controller that serves the proxies.</summary>
    internal sealed record Replica(int Port, SnapshotSource Source, ProxyRegistry Registry)
    {
        /// <summary>The latest report of the only proxy, or null.</summary>
        public ReceivedReport? Received => Registry.GetReports(_ => true).Values.SingleOrDefault();
    }
}
