using System.Net.WebSockets;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Filters.Access;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Configuration;

/// <summary>Tests that the proxy's work for a change does not depend on the number of other routes.</summary>
public sealed class ChangeCostTests : ProxyTest
{
    private const int FewRoutes = 100;
    private const int ManyRoutes = 5_000;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Cost_of_applying_a_route_does_not_depend_on_the_number_of_routes(bool isStream)
    {
        // The depth of the hash tries grows with the logarithm of their size.
        var few = MeasureChanges(FewRoutes, isStream);
        Assert.InRange(MeasureChanges(ManyRoutes, isStream), 1, few * 2);
    }

    [Fact]
    public async Task Cost_of_reviewing_a_request_does_not_depend_on_the_number_of_routes()
    {
        await ServeAsync(CreateRule());
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri($"ws://127.0.0.1:{Port}/"), Client, Cancellation);

        // The first review also initializes the JSON serializer.
        MeasureReview(FewRoutes);
        var few = MeasureReview(FewRoutes);
        Assert.InRange(MeasureReview(ManyRoutes), 1, few * 2);
    }

    [Fact]
    public void Cost_of_applying_TLS_backends_is_not_multiplied_by_the_number_of_client_certificates()
    {
        var few = MeasureTlsBackends(certificateCount: 1);
        Assert.InRange(MeasureTlsBackends(certificateCount: 100), 1, few * 2);
    }

    /// <summary>Returns the bytes that are allocated to apply 100 Gateways and 1,000 backends that use TLS.</summary>
    private static long MeasureTlsBackends(int certificateCount)
    {
        var ports = Enumerable.Range(0, 100).Select(
            i => new GatewayPort($"a/g{i}", 80, i, []) { BackendClientCertificate = $"a/c{i % certificateCount}" });
        var snapshot = RoutingSnapshot.Empty with
        {
            Ports = [.. ports],
            BackendTls = Enumerable.Range(0, 1_000)
                .ToDictionary(i => $"a/b{i}", i => new BackendTlsSettings($"pod{i}", null)),
        };
        var before = GC.GetAllocatedBytesForCurrentThread();
        var served = new ServedSnapshot(snapshot, new CertificateCache(), new BackendCache(TimeProvider.System));
        var bytes = GC.GetAllocatedBytesForCurrentThread() - before;
        Assert.Equal("pod7", served.GetUpstream("a/b7", snapshot.Ports[^1]).Hostname);
        return bytes;
    }

    /// <summary>Returns the parts of a route that has its own hostname and backend.</summary>
    private static SnapshotPart[] CreateRoute(int number, bool isStream)
    {
        var name = $"a/r{number}";
        string[] hostnames = [$"{number}.example"];
        WeightedBackend[] backends = [new WeightedBackend(name, 1, [])];
        var route = new RoutePart(
            null, [new ListenerId("a/front", 80, "main")],
            isStream ? [] : [CreateRule() with { Route = name, Hostnames = hostnames, Backends = backends }],
            isStream ? [new StreamRule(name, hostnames, backends)] : []);
        return
        [
            new SnapshotPart(new PartKey(PartKind.Route, name), Route: route),
            new SnapshotPart(new PartKey(PartKind.Endpoints, name), Endpoints: []),
        ];
    }

    /// <summary>Returns the bytes that are allocated to add 20 routes and to remove 20 others.</summary>
    private static long MeasureChanges(int routeCount, bool isStream)
    {
        var assembler = new SnapshotAssembler();
        var certificates = new CertificateCache();
        var backends = new BackendCache(TimeProvider.System);
        var listener = new GatewayListener("main", "", []) { Streams = isStream ? [] : null };
        var gateway = new SnapshotPart(
            new PartKey(PartKind.Gateway, "a/front"), [new GatewayPort("a/front", 80, 80, [listener])]);
        var routes = Enumerable.Range(0, routeCount).SelectMany(i => CreateRoute(i, isStream));
        var tlsBackends = Enumerable.Range(0, routeCount / 10).Select(i => new SnapshotPart(
            new PartKey(PartKind.BackendTls, $"a/r{i}"), BackendTls: new BackendTlsSettings("pod", null)));
        assembler.TryApply(new SnapshotChange(null, "v", [gateway, .. routes, .. tlsBackends], []));
        var served = new ServedSnapshot(assembler.Assemble(), certificates, backends);

        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < 20; i++)
        {
            var removed = CreateRoute(i, isStream).Select(part => part.Key);
            assembler.TryApply(new SnapshotChange("v", "v", CreateRoute(routeCount + i, isStream), [.. removed]));
            served = new ServedSnapshot(assembler.Assemble(), certificates, backends, served);
        }

        var bytes = GC.GetAllocatedBytesForCurrentThread() - before;
        var table = served.FindPort(80)!.Value.Table;
        Assert.Equal(isStream ? $"a/r{routeCount}" : null, table.FindStream($"{routeCount}.example")?.Route);
        Assert.Null(table.FindStream("0.example"));
        return bytes;
    }

    private long MeasureReview(int routeCount)
    {
        var others = Enumerable.Range(0, routeCount).Select(i => CreateRoute(i, isStream: false)[0].Route!.Rules[0]);
        var snapshot = RoutingSnapshot.Empty with { Ports = [CreatePort([CreateRule(), .. others])] };
        var served = new ServedSnapshot(snapshot, new CertificateCache(), new BackendCache(TimeProvider.System));
        var before = GC.GetAllocatedBytesForCurrentThread();
        new AccessReview(served).Run(Proxy.Capacity.Connections.All);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
