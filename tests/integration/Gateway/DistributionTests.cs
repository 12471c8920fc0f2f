using System.Security.Cryptography.X509Certificates;
using Clarion.Gateway.Distribution;
using Clarion.Gateway.Proxy;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;
using Clarion.Testing.Waiting;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Gateway;

/// <summary>Tests how routing snapshots are distributed from the gateway controller to the proxies.</summary>
public sealed class DistributionTests : IDisposable
{
    private readonly X509Certificate2 authority = ProxyTrust.CreateCa(TimeProvider.System.GetUtcNow());
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("clarion-trust-");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        authority.Dispose();
        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Proxy_receives_every_snapshot_and_an_untrusted_client_receives_none()
    {
        var source = new SnapshotSource();
        var port = await ListenAsync(source);
        source.Publish(CreateSnapshot(1));
        WriteCredentials(authority);
        var cache = new SnapshotCache(null, NullLogger.Instance);
        var received = new List<(int, bool)>();
        await FollowAsync(port, cache, change =>
        {
            var receivedPort = cache.Apply(change!).Ports[0].Port;
            received.Add((receivedPort, change!.From is null));
            source.Publish(CreateSnapshot(receivedPort));
            source.Publish(CreateSnapshot(receivedPort + 1, CreateSnapshot(receivedPort)));
            return received.Count == 3;
        });
        Assert.Equal([(1, true), (2, false), (3, false)], received);

        // A controller that has the proxy's snapshot sends no change. A controller with a different snapshot sends it
        // in full.
        var sameSource = new SnapshotSource();
        var differentSource = new SnapshotSource();
        sameSource.Publish(CreateSnapshot(3));
        differentSource.Publish(CreateSnapshot(4));
        await FollowAsync(await ListenAsync(sameSource), cache, change => change is null);
        await FollowAsync(await ListenAsync(differentSource), cache, change => cache.Apply(change!).Ports[0].Port == 4);

        using var untrustedAuthority = ProxyTrust.CreateCa(TimeProvider.System.GetUtcNow());
        WriteCredentials(untrustedAuthority);
        await Assert.ThrowsAnyAsync<Exception>(() => SnapshotClient.ReceiveAsync(
            new("127.0.0.1", port), folder.FullName, "",
            _ => throw new InvalidOperationException("An untrusted client received a snapshot."),
            Cancellation));
    }

    [Fact]
    public async Task Server_closes_stalled_handshakes_to_make_room_for_a_proxy()
    {
        var source = new SnapshotSource();
        var port = await ListenAsync(source);
        source.Publish(CreateSnapshot(1));
        WriteCredentials(authority);
        using var silent = new SilentConnections();
        await silent.OpenAsync(port, SnapshotServer.MaxConcurrentHandshakes, Cancellation);
        await FollowAsync(port, new SnapshotCache(null, NullLogger.Instance), change => change is not null);

        // Without a handshake limit, all silent connections would be closed together when the timeout expires.
        await Eventually.WaitUntilAsync(
            "only the oldest connection is closed", TimeSpan.FromSeconds(30),
            _ => Task.FromResult(silent.ClosedIndexes),
            closed => closed is [0], Cancellation);
    }

    [Fact]
    public async Task Restarted_proxy_restores_the_last_snapshot()
    {
        var file = Path.Combine(folder.FullName, "snapshot");
        var first = new SnapshotCache(file, NullLogger.Instance);
        var lastSnapshot = CreateSnapshot(1);
        first.Apply(lastSnapshot.FullUpdate);
        for (var port = 2; port < 20; port++)
        {
            var next = CreateSnapshot(port, lastSnapshot);
            first.Apply(next.Delta);
            lastSnapshot = next;
            await AssertRestoredAsync(port);
        }

        // Simulate a partial record from a process that crashed while writing.
        await File.AppendAllTextAsync(file, "\0\0\0\u0009{", Cancellation);
        await AssertRestoredAsync(19);

        async Task AssertRestoredAsync(int port)
        {
            var restored = new SnapshotCache(file, NullLogger.Instance);
            Assert.Equal(port, (await restored.RestoreAsync(Cancellation))!.Ports[0].Port);
            Assert.Equal(lastSnapshot.Version, restored.Version);
        }
    }

    private static PartitionedSnapshot CreateSnapshot(int port, PartitionedSnapshot? previous = null) =>
        (previous ?? PartitionedSnapshot.Empty).ReplaceAll(SnapshotPart.Split(
            RoutingSnapshot.Empty with { Ports = [new GatewayPort("a/front", port, 20_000, [])] }));

    /// <param name="onChange">Handles a change and returns <c>true</c> to stop following.</param>
    private async Task FollowAsync(int port, SnapshotCache cache, Func<SnapshotChange?, bool> onChange)
    {
        using var stopSource = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => SnapshotClient.ReceiveAsync(
            new("127.0.0.1", port), folder.FullName, cache.Version,
            change => onChange(change) ? stopSource.CancelAsync() : Task.CompletedTask, stopSource.Token));
    }

    private async Task<int> ListenAsync(SnapshotSource source)
    {
        var port = FreePorts.Take(1)[0];
        var credentials = new ServerCredentials(TimeProvider.System);
        credentials.Update(authority, [authority]);
        _ = new SnapshotServer(source, port, TimeProvider.System, NullLogger.Instance).RunAsync(
            credentials, Cancellation);
        await Task.Yield();
        return port;
    }

    private void WriteCredentials(X509Certificate2 signer)
    {
        using var certificate =
            ProxyTrust.IssueCertificate(signer, CertificateUsage.Client, TimeProvider.System.GetUtcNow());
        void Save(string name, string text) => File.WriteAllText(Path.Combine(folder.FullName, name), text);
        Save(ProxyTrust.CaFile, authority.ExportCertificatePem());
        Save(ProxyTrust.CertificateFile, certificate.ExportCertificatePem());
        Save(ProxyTrust.KeyFile, certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
    }
}
