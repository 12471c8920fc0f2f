using System.Collections.Concurrent;
using System.Security.Cryptography;
using Clarion.Announcing.Gossip;
using Clarion.Announcing.Layer2;
using Clarion.Announcing.Layer2.CacheUpdates;
using Clarion.Hosting.Loops;
using Clarion.Linux.Datagrams;
using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Membership;
using Clarion.Membership.ControlPlane;
using Clarion.Membership.Paths;
using Clarion.Neighbors.Announcing;
using Clarion.Neighbors.Conflicts;
using Microsoft.Extensions.Logging;

namespace Clarion.Vip;

/// <summary>
/// Keeps a virtual IP (VIP) on one control-plane node whose API server works. One thread gossips, decides and renews
/// the address, so an agent that hangs loses the address before its peers take over.
/// </summary>
internal sealed class VipAgent
{
    private static readonly IpAddress AllHostsV4 = IpAddress.ParseOrThrow("255.255.255.255");
    private static readonly IpAddress AllHostsV6 = IpAddress.ParseOrThrow("ff02::1");

    /// <summary>The interval of the announcements, which corrects every neighbor cache that missed a move.</summary>
    private static readonly TimeSpan AnnouncementInterval = TimeSpan.FromSeconds(3);

    /// <summary>How long a stopping owner keeps serving, to learn whether the other agents are stopping too.</summary>
    private static readonly TimeSpan StopDelay = TimeSpan.FromMilliseconds(250);

    private readonly VipOptions options;
    private readonly InterfaceSubnet local;
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private readonly LinkMonitor links;
    private readonly Layer2Announcer announcer;
    private readonly VipHolder holder;
    private readonly VipProtocol protocol;
    private readonly ReadyzMonitor readyz;
    private readonly VipNodeReader nodeReader;
    private readonly StaleClientResetter resetter;
    private readonly VipReporter reporter;
    private readonly VipPathProber prober;
    private readonly SocketLoop loop;
    private readonly ConcurrentQueue<MembershipInput> inputs = new();
    private readonly ConcurrentQueue<(IpAddress Node, TaskCompletionSource<bool> Result)> forgetRequests = new();
    private volatile List<VipNodeFacts> memberFacts = [];
    private VipNodeSnapshot? sharedSnapshot;
    private bool hasCarrier = true;
    private bool isStarting = true;
    private Errno lastHelloError;

    /// <summary>
    /// When the permission to announce expires. After a pause, the announcer may run before this agent has released
    /// the VIP, and an overdue gratuitous ARP would draw the clients away from the new owner.
    /// </summary>
    private long announceUntilNanoseconds;

    public VipAgent(
        VipOptions options, InterfaceSubnet local, ImmutableArray<byte[]> keys, TimeProvider time,
        ILoggerFactory loggers)
    {
        this.options = options;
        this.local = local;
        this.time = time;
        logger = loggers.CreateLogger<VipAgent>();
        loop = new SocketLoop("vip", time);
        links = new LinkMonitor(time, loggers.CreateLogger<LinkMonitor>());
        announcer = new Layer2Announcer(
            links, CreateAnnouncerOptions(), time, loggers.CreateLogger<Layer2Announcer>(), _ => loop.Signal())
        {
            IsMuted = () => Instant.Now(time).Nanoseconds >= Volatile.Read(ref announceUntilNanoseconds),
        };
        holder = new VipHolder(options, local.Interface, announcer, logger);
        var self = VipProtocol.GetNodeName(local.Address);
        readyz = new ReadyzMonitor(options, self, time, logger);
        nodeReader = new VipNodeReader(options, local, keys, time, logger);
        resetter = new StaleClientResetter(options.Addresses, time, logger);
        reporter = new VipReporter(options, self, time, logger) { Forget = ForgetAsync };
        prober = new VipPathProber(options, nodeReader, reporter.GetReport, time);
        var seed = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        var settings = $"--address {string.Join(" --address ", options.Addresses)} --api-port {options.ApiPort} "
            + $"--gossip-port {options.GossipPort}";
        var endpoint = new GossipEndpoint(local.Address, options.GossipPort);
        protocol = new VipProtocol(endpoint, options.Addresses[0], seed, holder.IsHolding, settings)
        {
            Checks = DescribeChecks(),
            Timing = options.Timing,
        };
    }

    /// <summary>Runs until canceled, and then hands the VIP over.</summary>
    /// <exception cref="IOException">The kernel rejected a change, or the node has a new address.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        Log.UsingInterface(logger, local.Address, local.Interface);
        holder.ResetOrphanedConnections();
        using var stop = new CancellationTokenSource();
        HostedLoop[] loops =
        [
            new HostedLoop("links", links.RunAsync),
            new HostedLoop("announcer", announcer.RunAsync),
            new HostedLoop("readyz", readyz.RunAsync),
            new HostedLoop("path", prober.RunAsync),
            new HostedLoop("node", nodeReader.RunAsync),
            new HostedLoop("resets", resetter.RunAsync),
            new HostedLoop("vip", RunWatchdogAsync) { LastIteration = () => loop.LastIteration },
        ];
        var server = new HostedLoop("status", token => reporter.ServeAsync(() => loops.FindStuck(time), token));
        var loopsTask = loops.Append(server).RunAsync(time, logger, stop.Token);
        try
        {
            await loop.RunAsync(Run, cancellationToken);
        }
        finally
        {
            await stop.CancelAsync();
            await loopsTask;
        }
    }

    /// <summary>Configures the announcements, the cache updates and conflict detection.</summary>
    /// <remarks>
    /// With <c>--ignore-conflicts</c>, a reply from a gateway counts as proxy ARP. The gateways are therefore passed as
    /// nodes, which conflict detection recognizes by their addresses and does not wait for.
    /// </remarks>
    private Layer2Options CreateAnnouncerOptions() => new()
    {
        Pace = new AnnouncementPace { RefreshInterval = AnnouncementInterval },
        IsStaleBinding = IsStaleBinding,
        LogsConflicts = false,
        Cluster = new ConflictContext
        {
            ProbeInterval = TimeSpan.FromSeconds(10),
            GetOtherNodeIps = () => options.IgnoresConflicts ? ReadGateways() : [],
        },
        CacheUpdates = new CacheUpdateContext
        {
            GetRanges = () => [.. options.Addresses.Select(address => new IpRange(address, address))],
            IsLoadBalancerIp = address => options.Addresses.Contains(address),
            GetGateways = _ => nodeReader.Current.Gateways,
        },
    };

    /// <summary>A switch with ARP or NDP suppression keeps replying with the MAC address of the last owner.</summary>
    private bool IsStaleBinding(NeighborBinding binding) => options.Addresses.Contains(binding.Address)
        && memberFacts.Exists(facts => facts.Mac == binding.Mac && !facts.BlockedAddresses.Contains(binding.Address));

    private Task<bool> ForgetAsync(IpAddress node)
    {
        var result = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        forgetRequests.Enqueue((node, result));
        loop.Signal();
        return result.Task;
    }

    private IEnumerable<IpAddress> ReadGateways() => DefaultGateway.ReadAll()
        .Where(gateway => gateway.Interface == local.Interface).Select(gateway => gateway.Address);

    /// <summary>Stops the ARP and NDP replies while the agent's thread hangs, because its address expires.</summary>
    private async Task RunWatchdogAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            if (Instant.Now(time) - loop.LastIteration >= VipOwnership.AddressLifetime)
                holder.Silence();
        }
    }

    private string DescribeChecks()
    {
        var words = options.RequiredPorts.Distinct().Order().Select(port => $"--require-port {port}");
        var flag = options.IgnoresConflicts ? "--ignore-conflicts" : "--ignore-conflicts=false";
        return string.Join(' ', words.Prepend(flag));
    }

    private void Run(SocketPoller poller, CancellationToken cancellationToken)
    {
        var node = VipProtocol.GetNodeName(local.Address);
        using var gossip = new GossipLoop(
            new GossipOptions(node, options.GossipPort, options.Timing), new GossipStatistics(node, logger),
            poller, KernelAddressTable.Read, time, logger)
        {
            GetLinks = () => links.Current,
            Intercept = protocol.TryHandle,
        };
        inputs.Enqueue(new MembershipInput.ServedInterfacesChanged(
            local.Address, [new ServedInterface(local.Interface, HasNodeAddress: true)]));
        string? failure = null;
        try
        {
            do
            {
                RunIteration(gossip);
                poller.Wait(gossip.MillisecondsUntilDeadline);
            }
            while (!cancellationToken.IsCancellationRequested);

            var stopAt = Instant.Now(time) + StopDelay;
            RunIteration(gossip);
            while (protocol.HasSuccessor && Instant.Now(time) < stopAt)
            {
                poller.Wait(Math.Min(gossip.MillisecondsUntilDeadline, (int)StopDelay.TotalMilliseconds));
                RunIteration(gossip);
            }
        }
        catch (Exception exception) when (!nodeReader.Current.IsRenumbered)
        {
            // A renumbered node returns under another name, so its old name leaves without a problem.
            failure = exception.Message;
            throw;
        }
        finally
        {
            protocol.Leave(failure);
            ApplyOwnership(gossip, Instant.Now(time));
        }
    }

    private void RunIteration(GossipLoop gossip)
    {
        loop.BeginIteration();
        gossip.RunIteration(nodeReader.Current.Keys, hasCarrier, inputs);
        if (nodeReader.Current.IsRenumbered)
            throw new IOException($"This node no longer has {local.Address} on {local.Interface}. Restart the agent.");
        while (forgetRequests.TryDequeue(out var request))
            request.Result.SetResult(protocol.TryForget(request.Node, Instant.Now(time)));
        if (readyz.State is not { } state || ReferenceEquals(announcer.View, AnnouncerView.Empty))
            return;

        if (isStarting && !VipAddress.IsInKernel(options.Addresses[0]))
            protocol.OnInheritedAddressExpired();
        isStarting = false;

        var now = Instant.Now(time);
        holder.CheckLocalConflicts(now);
        var paths = prober.Current;
        protocol.Facts = new VipNodeFacts
        {
            Mac = nodeReader.Current.Mac,
            Certificate = state.Certificate,
            BlockedAddresses = holder.BlockedAddresses,
            IsSecondAddressInService = holder.IsSecondAddressInService,
            UnroutedAddresses = nodeReader.Current.UnroutedAddresses,
            ReachablePeers = paths.ReachablePeers,
            UnreachablePeers = paths.UnreachablePeers,
        };
        Decide(gossip, LimitHealth(state.Health), now);
        ShareClients(gossip, now);
        Report(gossip.Protocol.State, state, now);
    }

    /// <summary>Lowers the health of a node that could not serve the VIP although its API server works.</summary>
    private ApiServerHealth LimitHealth(ApiServerHealth health)
    {
        if (holder.BlockedAddresses.Contains(options.Addresses[0]) && protocol.Ownership.Status.IsInService)
            return new ApiServerHealth(ApiServerLevel.Down);
        return nodeReader.Current.HasLeftSubnet && health.Level == ApiServerLevel.Ready
            ? new ApiServerHealth(ApiServerLevel.Degraded)
            : health;
    }

    private void Decide(GossipLoop gossip, ApiServerHealth health, Instant now)
    {
        hasCarrier = announcer.View.Interfaces.Contains(local.Interface);
        protocol.Update(health, hasCarrier, gossip.Protocol.State, now);
        var running = protocol.GetMembers(now).Where(member => member.IsActive);
        memberFacts = [.. running.Select(member => member.Status.Facts)];
        var mayAnnounce = protocol.Ownership.Status.IsOwner && !protocol.IsMuted;
        Volatile.Write(ref announceUntilNanoseconds, mayAnnounce ? (now + protocol.AddressLifetime).Nanoseconds : 0);
        ApplyOwnership(gossip, now);
        if (protocol.IsDisputed)
            announcer.Reannounce([.. options.Addresses]);

        if (protocol.ConsumeMemberChange() is { } change)
        {
            // Muting requires a gateway that has replied before.
            gossip.ProbeGateways(now);
            inputs.Enqueue(change);
            var names = string.Join(", ", change.OtherMembers.Select(item => item.Node.Value).DefaultIfEmpty("none"));
            Log.MembersChanged(logger, names);
        }
    }

    private void ApplyOwnership(GossipLoop gossip, Instant now)
    {
        var abandoned = holder.Apply(protocol, nodeReader.Current, memberFacts, now);
        if (abandoned.Count > 0)
            SendClients(gossip, abandoned, now);
        SendHellos(gossip);
    }

    /// <summary>Resets the clients of the previous owner, and sends each new list of clients to the peers.</summary>
    private void ShareClients(GossipLoop gossip, Instant now)
    {
        if (!holder.IsHolding)
            return;
        resetter.Post(protocol.Clients.ConsumeConnections());
        if (ReferenceEquals(nodeReader.Current, sharedSnapshot))
            return;
        sharedSnapshot = nodeReader.Current;
        SendClients(gossip, sharedSnapshot.Connections, now);
    }

    private void SendClients(GossipLoop gossip, List<VipConnection> connections, Instant now)
    {
        var peers = protocol.GetPeerEndpoints(now);
        foreach (var message in protocol.Clients.CreateMessages(connections))
            peers.ForEach(peer => gossip.SendMessage(message, peer, now));
    }

    private void Report(MembershipState membership, ReadyzState state, Instant now)
    {
        List<Diagnostic> problems =
        [
            .. holder.DescribeProblems(), .. nodeReader.Current.Problems, .. prober.Current.Problems, .. state.Problems,
        ];
        problems.AddRange(membership.Reachability
            .Select(path => VipProblems.DescribePath(path, options.GossipPort)).OfType<Diagnostic>());
        if (!hasCarrier)
        {
            problems.Add(VipReason.VipNodeDisconnected.Describe(
                $"Cannot announce on {local.Interface}, so this node is Down"));
        }

        protocol.HasProblem = problems.Count > 0;
        reporter.SetLocalProblems(problems);
        reporter.Publish(protocol, state, nodeReader.Current.Keys, now);
    }

    /// <summary>
    /// Broadcasts each hello as a frame and over UDP. A firewall may drop either, which would make every node an owner.
    /// </summary>
    private void SendHellos(GossipLoop gossip)
    {
        foreach (var hello in protocol.Hellos.Items)
        {
            gossip.Broadcast(hello, local.Interface);
            var errno = BroadcastDatagram(gossip.Encrypt(hello));
            if (errno != Errno.None && errno != lastHelloError)
                Log.HelloFailed(logger, local.Interface, errno, options.GossipPort);
            lastHelloError = errno;
        }

        protocol.Hellos.Clear();
    }

    /// <returns>The kernel's error, or <see cref="Errno.None"/> on success.</returns>
    private Errno BroadcastDatagram(ReadOnlySpan<byte> datagram)
    {
        var isOpen = DatagramSocket.TryOpen(
            local.Address, port: 0, maxHops: null, local.Interface, out var opened, out var failure);
        if (!isOpen)
            return failure.Errno;
        using var socket = opened!;
        socket.EnableBroadcast();
        var allHosts = local.Address.Family == IpFamily.IPv4 ? AllHostsV4 : AllHostsV6;
        return socket.TrySend(datagram, allHosts, options.GossipPort) ? Errno.None : socket.LastSendError;
    }
}
