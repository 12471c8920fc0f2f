using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Security.Authentication;
using Clarion.Api.Gateways;
using Clarion.Distribution;
using Clarion.Distribution.Client;
using Clarion.Distribution.Server;
using Clarion.Primitives;
using Clarion.Proxy;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;
using Clarion.Testing.Network;
using Clarion.Testing.Waiting;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Proxy.Distribution;

/// <summary>Tests how routing snapshots are distributed from the gateway controllers to the proxies.</summary>
public sealed class DistributionTests : IAsyncDisposable
{
    private readonly DistributionRig rig = new();

    /// <summary>The changes that the client has received.</summary>
    private readonly ConcurrentQueue<SnapshotChange> changes = [];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => rig.DisposeAsync();

    [Fact]
    public async Task Only_an_older_proxy_receives_a_policy_without_the_optional_fields_of_later_formats()
    {
        var known = new UpstreamRule { ReadTimeout = TimeSpan.FromSeconds(5) };
        var complete = known with { FailoverAfter = FailoverCondition.Never, FailoverAttempts = 2 };
        var leader = rig.StartReplica(isLeader: true);
        leader.Source.Publish(PartitionedSnapshot.Empty.ReplaceAll(
        [
            new SnapshotPart(new PartKey(PartKind.Endpoints, "a/www"), Endpoints: ["10.0.0.1:80"]),
            new SnapshotPart(new PartKey(PartKind.Policy, "a/www"), Policy: new ProxyPolicy { Upstream = complete }),
            new SnapshotPart(
                new PartKey(PartKind.Gateway, "a/front"),
                [new GatewayPort("a/front", 80, 80, []) { HidesClientIP = true }]),
        ]));

        await using var older = await ConnectAndReportAsync(leader);
        var received = await SnapshotMessages.ReadAsync(
            older, SnapshotJson.Default.SnapshotChange, SnapshotMessages.MaxSnapshotBytes, Cancellation);
        Assert.Equal((known, false), GetSettings(received!));

        StartClient(rig.CreateConnector(leader.Port));
        await WaitForAsync("the snapshot", () => !changes.IsEmpty);
        Assert.Equal((complete, true), GetSettings(changes.First()));

        static (UpstreamRule?, bool) GetSettings(SnapshotChange change) => (
            change.Parts.Single(part => part.Policy is not null).Policy!.Upstream,
            change.Parts.Single(part => part.Ports is not null).Ports![0].HidesClientIP);
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(SnapshotFormat.Current, true)]
    public async Task Passthrough_host_without_an_access_log_stays_readable_for_an_older_proxy(int format, bool isKept)
    {
        var cleartext = new GatewayListener("a", "a", [new HttpRule("a/www", [""], [], [], []) { IsUnlogged = true }]);
        var tls = cleartext with { Rules = [], Streams = [new StreamRule("a/www", [""], []) { IsUnlogged = true }] };
        var part = new SnapshotPart(new PartKey(PartKind.Host, "a"))
        {
            Host = new HostPart("a/front", cleartext) { TlsListener = tls },
        };
        var json = System.Text.Json.JsonSerializer.SerializeToUtf8Bytes(
            new SnapshotChange(null, "1", [part], []), SnapshotJson.Default.SnapshotChange);

        using var message = new MemoryStream(SnapshotFormat.Convert(SnapshotMessages.AddHeader(json), format));

        var received = await SnapshotMessages.ReadAsync(
            message, SnapshotJson.Default.SnapshotChange, SnapshotMessages.MaxSnapshotBytes, Cancellation);
        var host = received!.Parts[0].Host!;
        Assert.Equal((true, isKept), (host.Listener.Rules[0].IsUnlogged, host.TlsListener!.Streams![0].IsUnlogged));
    }

    [Theory]
    [InlineData(4, 0)]
    [InlineData(SnapshotFormat.Current, 3)]
    public async Task Rule_with_declared_Services_stays_readable_for_an_older_proxy(int format, int kept)
    {
        HttpRule[] rules = [new HttpRule("a/www", [""], [], [], []) { DeclaredServices = ["a/web:"] }];
        var listener = new GatewayListener("a", "a", rules);
        SnapshotPart[] parts =
        [
            new(new PartKey(PartKind.Host, "a")) { Host = new("a/front", listener) { TlsListener = listener } },
            new(new PartKey(PartKind.Route, "a"), Route: new RoutePart(null, [], rules, [])),
        ];
        var json = System.Text.Json.JsonSerializer.SerializeToUtf8Bytes(
            new SnapshotChange(null, "1", parts, []), SnapshotJson.Default.SnapshotChange);

        using var message = new MemoryStream(SnapshotFormat.Convert(SnapshotMessages.AddHeader(json), format));

        var received = await SnapshotMessages.ReadAsync(
            message, SnapshotJson.Default.SnapshotChange, SnapshotMessages.MaxSnapshotBytes, Cancellation);
        var host = received!.Parts[0].Host!;
        HttpRule[] all = [host.Listener.Rules[0], host.TlsListener!.Rules[0], received.Parts[1].Route!.Rules[0]];
        Assert.Equal(kept, all.Count(rule => rule.DeclaredServices is not null));
    }

    [Fact]
    public async Task Proxy_receives_and_acknowledges_every_version()
    {
        var leader = rig.StartReplica(isLeader: true);
        StartClient(rig.CreateConnector(leader.Port));
        PartitionedSnapshot? snapshot = null;
        for (var port = 1; port <= 3; port++)
        {
            snapshot = CreateSnapshot(port, snapshot);
            await PublishAndWaitAsync(leader, snapshot);
        }

        Assert.Equal([true, false, false], changes.Select(change => change.From is null));
    }

    [Fact]
    public async Task Proxy_reconnects_with_a_renewed_certificate_and_misses_no_version()
    {
        var leader = rig.StartReplica(isLeader: true);
        var connectionCount = 0;
        StartClient(new ControllerConnector(new DnsEndPoint("controller", leader.Port), rig.Folder, TimeProvider.System)
        {
            RenewalCheckInterval = TimeSpan.FromMilliseconds(20),
            Resolve = (_, _) =>
            {
                Interlocked.Increment(ref connectionCount);
                return Task.FromResult<IPAddress[]>([IPAddress.Loopback]);
            },
        });
        var snapshot = CreateSnapshot(1, null);
        await PublishAndWaitAsync(leader, snapshot);
        var countBefore = Volatile.Read(ref connectionCount);

        rig.RenewCredentials();

        await WaitForAsync("a new connection", () => Volatile.Read(ref connectionCount) > countBefore);
        for (var port = 2; port <= 5; port++)
        {
            snapshot = CreateSnapshot(port, snapshot);
            await PublishAndWaitAsync(leader, snapshot);
        }
    }

    [Fact]
    public async Task Untrusted_client_receives_nothing_and_is_logged()
    {
        var leader = rig.StartReplica(isLeader: true);
        using var untrustedAuthority = ProxyTrust.CreateCa(TimeProvider.System.GetUtcNow());
        rig.WriteCredentials(untrustedAuthority);
        var failure = await Record.ExceptionAsync(() => rig.CreateConnector(leader.Port).ConnectAsync(Cancellation));
        Assert.True(failure is IOException or AuthenticationException, $"{failure}");
        await WaitForAsync("a warning", () => HasWarning("Rejected a connection"));
    }

    [Fact]
    public async Task Server_closes_stalled_handshakes_to_make_room_for_a_proxy()
    {
        var leader = rig.StartReplica(isLeader: true);
        using var silent = new SilentConnections();
        await silent.OpenAsync(leader.Port, SnapshotServer.MaxConcurrentHandshakes, Cancellation);
        await using var stream = (await rig.CreateConnector(leader.Port).ConnectAsync(Cancellation)).Stream;

        // Without a handshake limit, all silent connections would be closed together when the timeout expires.
        await Eventually.WaitUntilAsync(
            "only the oldest connection is closed", TimeSpan.FromSeconds(30),
            _ => Task.FromResult(silent.ClosedIndexes),
            closed => closed is [0], Cancellation);
    }

    [Fact]
    public async Task Proxy_moves_to_the_leader_without_receiving_its_snapshot_again()
    {
        var replica = rig.StartReplica(isLeader: false);
        var snapshot = CreateSnapshot(1);
        replica.Source.Publish(snapshot);
        StartClient(rig.CreateConnector(replica.Port));
        await WaitForAsync("a snapshot from the follower", () => !changes.IsEmpty);
        Assert.Null(replica.Received);

        replica.Registry.IsLeader = true;
        await PublishAndWaitAsync(replica, snapshot);
        await PublishAndWaitAsync(replica, CreateSnapshot(2, snapshot));
        Assert.Equal([true, false], changes.Select(change => change.From is null));
    }

    [Fact]
    public async Task Former_leader_disconnects_its_proxies()
    {
        var leader = rig.StartReplica(isLeader: true);
        await using var stream = await ConnectAndReportAsync(leader);
        leader.Registry.IsLeader = false;
        leader.Source.Publish(CreateSnapshot(1));
        await stream.CopyToAsync(Stream.Null, Cancellation).WaitAsync(TimeSpan.FromSeconds(30), Cancellation);
        Assert.False(HasWarning("sent no data"));
    }

    [Fact]
    public async Task Controller_closes_the_half_open_connection_of_a_silent_proxy()
    {
        var time = new ManualTime();
        var leader = rig.StartReplica(isLeader: true, time);
        await using var stream = await ConnectAndReportAsync(leader);
        await time.WaitForTimerAsync(due => due == SnapshotMessages.ReadTimeout, Cancellation);
        time.Advance(SnapshotMessages.ReadTimeout);
        await WaitForAsync("the disconnection", () => leader.Received is { IsConnected: false });
        Assert.True(HasWarning("Lost the connection to proxy silent: The peer sent no data for 15s."));
    }

    [Fact]
    public async Task Proxy_reconnects_without_DNS_after_its_controller_goes_silent()
    {
        var time = new ManualTime();
        var leader = rig.StartReplica(isLeader: true);
        await using var network = TcpProxy.Start(leader.Port);
        var lookupCount = 0;
        var connector = new ControllerConnector(new("controller", network.Port), rig.Folder, TimeProvider.System)
        {
            Resolve = (_, _) => Interlocked.Increment(ref lookupCount) == 1
                ? Task.FromResult<IPAddress[]>([IPAddress.Loopback])
                : new TaskCompletionSource<IPAddress[]>().Task,
        };
        StartClient(connector, time);
        await PublishAndWaitAsync(leader, CreateSnapshot(1));

        network.Freeze();
        leader.Source.Publish(CreateSnapshot(2));
        await WaitForAsync("the second snapshot", () =>
        {
            if (Volatile.Read(ref lookupCount) == 1)
                time.Advance(SnapshotMessages.HeartbeatInterval);
            return changes.Count == 2;
        });
        Assert.True(HasWarning("The peer sent no data for 15s."));
    }

    [Fact]
    public async Task Rejection_reaches_the_leader_and_each_distinct_error_is_logged_once()
    {
        var leader = rig.StartReplica(isLeader: true);
        leader.Source.Publish(CreateSnapshot(1));
        var client = new SnapshotClient(rig.CreateConnector(leader.Port), "p", TimeProvider.System, rig.Logs);
        var errors = new Queue<string>(["first", "first"]);
        rig.Run(token => client.RunAsync(
            _ =>
            {
                client.Reject(new InvalidOperationException(errors.TryDequeue(out var error) ? error : "second"));
                return Task.FromResult(false);
            },
            token));
        await WaitForAsync("the rejection", () => leader.Received?.Report is { Version: "", Rejection: "second" });
        Assert.Equal(
            ["Proxy p reports an error: first", "Proxy p reports an error: second"],
            rig.Logs.Warnings.Where(line => line.StartsWith("Proxy p", StringComparison.Ordinal)));
        Assert.Equal(2, rig.Logs.Warnings.Count(line => line.StartsWith("Cannot apply", StringComparison.Ordinal)));
    }

    [Fact]
    public void Proxy_logs_every_part_error_once_per_interval_however_many_there_are()
    {
        var time = new ManualTime();
        var client = new SnapshotClient(rig.CreateConnector(1), "p", time, rig.Logs);
        List<ProxyError> errors = [.. Enumerable.Range(0, 1_000).Select(i => new ProxyError("hostile/g", $"{i}."))];
        client.Acknowledge("v1", errors);

        errors.Add(new ProxyError("victim/g", "0."));
        client.Acknowledge("v2", errors);
        client.Reject(new InvalidOperationException("Rejected as a whole."));

        Assert.True(HasWarning("of victim/g"));
        Assert.True(HasWarning("Rejected as a whole."));
        Assert.Equal(1_002, rig.Logs.Warnings.Count());
        time.Advance(ErrorThrottle.Interval);
        client.Acknowledge("v2", errors);
        Assert.Equal(2_003, rig.Logs.Warnings.Count());
    }

    [Fact]
    public async Task Leader_receives_the_namespaces_whose_errors_do_not_fit_into_the_report()
    {
        var leader = rig.StartReplica(isLeader: true);
        var client = new SnapshotClient(rig.CreateConnector(leader.Port), "p", TimeProvider.System, rig.Logs);
        client.Acknowledge("v1", [.. Enumerable.Range(0, 101).Select(i => new ProxyError($"n{i}/g", "Broken."))]);
        rig.Run(token => client.RunAsync(_ => Task.FromResult(true), token));

        await WaitForAsync("the report", () => leader.Received is not null);

        Assert.Equal(["n100"], leader.Received!.Report.UnlistedNamespaces!);
    }

    [Fact]
    public void Error_log_is_bounded_and_resumes_in_the_next_interval()
    {
        var time = new ManualTime();
        var throttle = new ErrorThrottle(time, rig.Logs);
        Assert.Equal(
            ErrorThrottle.MaxErrorsPerInterval, Enumerable.Range(0, 10_000).Count(i => throttle.ShouldLog($"{i}")));
        Assert.Single(rig.Logs.Warnings);
        time.Advance(ErrorThrottle.Interval);
        Assert.True(throttle.ShouldLog("0"));
    }

    [Fact]
    public async Task Proxy_reports_the_parts_that_it_cannot_apply_and_serves_the_others()
    {
        var freePort = FreePorts.Take(1)[0];
        using var occupied = new Socket(SocketType.Stream, ProtocolType.Tcp);
        occupied.Bind(new IPEndPoint(IPAddress.IPv6Any, 0));
        occupied.Listen();
        var occupiedPort = ((IPEndPoint)occupied.LocalEndPoint!).Port;
        var good = new HttpRule("a/good", [""], [new HttpRouteMatch()], [], [new WeightedBackend("none", 1, [])]);
        var bad = new HttpRule("b/bad", [""], [new HttpRouteMatch(new("RegularExpression", "("))], [], []);
        var leader = rig.StartReplica(isLeader: true);
        leader.Source.Publish(PartitionedSnapshot.Create(RoutingSnapshot.Empty with
        {
            Ports =
            [
                new GatewayPort("a/front", 80, freePort, [new GatewayListener("http", "", [good])]),
                new GatewayPort("b/front", 443, occupiedPort, [new GatewayListener("https", "", [bad], ["b/tls"])]),
            ],
            Certificates = new Dictionary<string, TlsCertificate> { ["b/tls"] = new("invalid", "invalid") },
        }));
        rig.Run(async token =>
        {
            using var proxy = new GatewayProxy(
                new DnsEndPoint("127.0.0.1", leader.Port), rig.Folder, null, Stream.Null, TimeProvider.System,
                rig.Logs);
            await proxy.RunAsync(token);
        });

        await WaitForAsync("the acknowledgment", () => leader.Received?.Report.Version == leader.Source.Version.Name);
        var errors = leader.Received!.Report.Errors;
        Assert.Equal(["b/front", "b/front:443/https"], errors.Select(error => error.Subject).Distinct());
        Assert.Collection(
            errors.Where(error => error.Subject == "b/front"),
            error => Assert.StartsWith("Cannot load certificate b/tls: ", error.Message, StringComparison.Ordinal),
            error => Assert.StartsWith(
                $"Cannot listen on port {occupiedPort}", error.Message, StringComparison.Ordinal),
            error => Assert.Contains("regular expression \"(\"", error.Message, StringComparison.Ordinal));
        using var http = new HttpClient();
        using var response = await http.GetAsync(new Uri($"http://127.0.0.1:{freePort}/"), Cancellation);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
    }

    [Fact]
    public async Task Proxy_is_not_ready_only_while_it_can_open_none_of_its_ports()
    {
        var ports = FreePorts.Take(2);
        using var otherListener = new TcpListener(IPAddress.Any, ports[0]);
        otherListener.Start();
        var leader = rig.StartReplica(isLeader: true);
        using var proxy = new GatewayProxy(
            new DnsEndPoint("127.0.0.1", leader.Port), rig.Folder, null, Stream.Null, TimeProvider.System,
            rig.Logs);
        rig.Run(proxy.RunAsync);

        await ServeAsync();
        Assert.Null(proxy.NotReadyReason);
        await ServeAsync(ports[0]);
        Assert.StartsWith($"Cannot listen on port {ports[0]}", proxy.NotReadyReason, StringComparison.Ordinal);
        await ServeAsync(ports[0], ports[1]);
        Assert.Null(proxy.NotReadyReason);
        await ServeAsync(ports[0]);
        Assert.NotNull(proxy.NotReadyReason);
        otherListener.Stop();
        await WaitForAsync("the proxy to become ready", () => proxy.NotReadyReason is null);

        Task ServeAsync(params int[] numbers) => PublishAndWaitAsync(leader, PartitionedSnapshot.Create(
            RoutingSnapshot.Empty with
            {
                Ports = [.. numbers.Select(port => new GatewayPort($"a/{port}", 80, port, [new("http", "", [])]))],
            }));
    }

    [Fact]
    public async Task Terminating_proxy_applies_a_new_access_control_to_its_connections()
    {
        using var backend = new TcpBackend("a");
        var port = FreePorts.Take(1)[0];
        var rule = new StreamRule("a/tcp", [""], [new WeightedBackend("pod", 1, [])]) { Policies = ["a/policy"] };
        var listener = new GatewayListener("tcp", "", []) { Streams = [rule] };
        var routing = new RoutingSnapshot(
            [new GatewayPort("a/front", port, port, [listener], PortProtocol.Tcp)],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [backend.Endpoint] });
        var leader = rig.StartReplica(isLeader: true);
        using var shutdown = new CancellationTokenSource();
        using var proxy = new GatewayProxy(
            new DnsEndPoint("127.0.0.1", leader.Port), rig.Folder, null, Stream.Null, TimeProvider.System,
            rig.Logs);
        var run = proxy.RunAsync(shutdown.Token);
        await PublishAndWaitAsync(leader, AllowOnly("127.0.0.0/8"));
        using var client = await LoopbackClient.ConnectAsync("127.0.0.1", port);
        Assert.Equal(1, await client.ReceiveAsync(new byte[1], Cancellation));
        await shutdown.CancelAsync();
        await WaitForAsync("the port to close", () => !IsListening());

        await PublishAndWaitAsync(leader, AllowOnly("127.0.0.0/24"));
        Assert.False(IsListening());
        Assert.False(run.IsCompleted);
        leader.Source.Publish(AllowOnly("192.0.2.0/24"));

        // The proxy would otherwise wait five minutes for the connection.
        await run.WaitAsync(TimeSpan.FromMinutes(1), Cancellation);
        await Assert.ThrowsAsync<SocketException>(() => client.ReceiveAsync(new byte[1], Cancellation).AsTask());

        bool IsListening() =>
            IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(local => local.Port == port);

        PartitionedSnapshot AllowOnly(string range)
        {
            Assert.True(Prefix.TryParse(range, out var prefix));
            var policy = new ProxyPolicy { SourceRanges = new SourceRangeRule([prefix]) };
            return PartitionedSnapshot.Create(
                routing with { Policies = new Dictionary<string, ProxyPolicy> { ["a/policy"] = policy } });
        }
    }

    [Fact]
    public async Task Proxy_stops_serving_if_it_cannot_determine_which_traffic_a_change_affects()
    {
        var leader = rig.StartReplica(isLeader: true);
        StartClient(rig.CreateConnector(leader.Port));
        var snapshot = CreateSnapshot(1);
        await PublishAndWaitAsync(leader, snapshot);
        var withoutListeners = new RoutePart(null, null!, [], []);

        leader.Source.Publish(snapshot.ReplaceAll(
            [.. snapshot.FullUpdate.Parts, new(new PartKey(PartKind.Route, "a/new"), Route: withoutListeners)]));

        await WaitForAsync("the rejection", () => leader.Received?.Report.Rejection is not null);
        Assert.True(changes.Last() is { From: null, Parts: [] });
        Assert.True(HasWarning("Closing all ports"));
        await PublishAndWaitAsync(leader, CreateSnapshot(2));
    }

    [Fact]
    public async Task Message_is_not_processed_on_the_thread_that_completes_the_read()
    {
        var pipe = new Pipe(new PipeOptions(readerScheduler: PipeScheduler.Inline, useSynchronizationContext: false));
        var receiveTask = ReceiveAsync();
        var socketThread = new Thread(() =>
            _ = pipe.Writer.WriteAsync(SnapshotMessages.Encode(CreateSnapshot(1).FullUpdate), Cancellation).AsTask());
        socketThread.Start();
        Assert.NotSame(socketThread, await receiveTask);

        async Task<Thread> ReceiveAsync()
        {
            await SnapshotMessages.ReceiveAsync(
                pipe.Reader.AsStream(), SnapshotJson.Default.SnapshotChange, SnapshotMessages.MaxSnapshotBytes,
                TimeProvider.System, Cancellation);
            return Thread.CurrentThread;
        }
    }

    [Fact]
    public async Task Restarted_proxy_restores_the_last_snapshot()
    {
        var file = Path.Combine(rig.Folder, "snapshot");
        var first = new SnapshotCache(file, NullLogger.Instance);
        var lastSnapshot = CreateSnapshot(1);
        first.Apply(lastSnapshot.FullUpdate);
        for (var port = 2; port < 20; port++)
        {
            lastSnapshot = CreateSnapshot(port, lastSnapshot);
            first.Apply(lastSnapshot.Delta);
            await AssertRestoredAsync(port);
        }

        // A change that cannot be saved must not leave the previous version behind. The lock makes appending fail.
        first.Apply(lastSnapshot.FullUpdate);
        await using (File.Open(file, FileMode.Open, FileAccess.Read, FileShare.None))
            first.Apply(new SnapshotChange(lastSnapshot.Version, "next", [], []));
        Assert.Null(await new SnapshotCache(file, NullLogger.Instance).RestoreAsync(Cancellation));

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

    private static Task<bool> WaitForAsync(string description, Func<bool> isDone) => Eventually.WaitUntilAsync(
        description, TimeSpan.FromMinutes(1), _ => Task.FromResult(isDone()), Cancellation);

    private static Task<bool> PublishAndWaitAsync(DistributionRig.Replica leader, PartitionedSnapshot snapshot)
    {
        leader.Source.Publish(snapshot);
        return WaitForAsync("the acknowledgment", () => leader.Received?.Report.Version == snapshot.Version);
    }

    private bool HasWarning(string text) =>
        rig.Logs.Warnings.Any(line => line.Contains(text, StringComparison.Ordinal));

    /// <summary>Starts a client that acknowledges every change.</summary>
    private void StartClient(ControllerConnector connector, TimeProvider? time = null)
    {
        var client = new SnapshotClient(connector, "proxy", time ?? TimeProvider.System, rig.Logs);
        rig.Run(token => client.RunAsync(OnMessageAsync, token));

        Task<bool> OnMessageAsync(SnapshotChange? change)
        {
            if (change is not null)
            {
                changes.Enqueue(change);
                client.Acknowledge(change.To, []);
            }

            return Task.FromResult(true);
        }
    }

    /// <summary>Opens a connection that sends one report and nothing else.</summary>
    private async Task<Stream> ConnectAndReportAsync(DistributionRig.Replica leader)
    {
        var stream = (await rig.CreateConnector(leader.Port).ConnectAsync(Cancellation)).Stream;
        await stream.WriteAsync(SnapshotMessages.Encode(new ProxyReport("silent", "", [])), Cancellation);
        await WaitForAsync("the report", () => leader.Received is { IsConnected: true });
        return stream;
    }
}
