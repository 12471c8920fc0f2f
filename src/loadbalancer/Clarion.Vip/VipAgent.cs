using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Clarion.Announcing.Gossip;
using Clarion.Announcing.Layer2;
using Clarion.Hosting.Loops;
using Clarion.Linux.Datagrams;
using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Membership;
using Clarion.Membership.ControlPlane;
using Clarion.Membership.Paths;
using Clarion.Neighbors.Conflicts;
using Microsoft.Extensions.Logging;

namespace Clarion.Vip;

/// <summary>
/// Keeps a virtual IP (VIP) on one control-plane node whose API server works. One thread gossips, decides and renews
/// the address, so an agent that hangs loses the address before its peers take over.
/// </summary>
public sealed class VipAgent
{
    private static readonly IpAddress AllHostsV4 = IpAddress.ParseOrThrow("255.255.255.255");
    private static readonly IpAddress AllHostsV6 = IpAddress.ParseOrThrow("ff02::1");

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
    private VipNodeSnapshot? sharedSnapshot;
    private bool hasCarrier = true;
    private bool isStarting = true;
    private Errno lastHelloError;

    /// <summary>
    /// When the permission to announce expires. After a pause, the announcer may run before this agent has released
    /// the VIP, and an overdue gratuitous ARP would draw the clients away from the new owner.
    /// </summary>
    private long announceUntilNanoseconds;

    private VipAgent(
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
        readyz = new ReadyzMonitor(options, time, logger);
        nodeReader = new VipNodeReader(options, local, keys, time, logger);
        resetter = new StaleClientResetter(options.Addresses, time, logger);
        reporter = new VipReporter(options, VipProtocol.GetNodeName(local.Address), time, logger);
        prober = new VipPathProber(options, reporter.GetReport, time);
        var seed = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        var settings = $"--address {string.Join(" --address ", options.Addresses)} --api-port {options.ApiPort} "
            + $"--gossip-port {options.GossipPort}";
        var endpoint = new GossipEndpoint(local.Address, options.GossipPort);
        protocol = new VipProtocol(endpoint, seed, holder.IsHolding, settings)
        {
            Checks = DescribeChecks(),
            Timing = options.Timing,
        };
    }

    /// <summary>Checks the options against this node, without changing anything on it.</summary>
    public static bool TryCreate(
        VipOptions options, TimeProvider time, ILoggerFactory loggers, [NotNullWhen(true)] out VipAgent? agent,
        [NotNullWhen(false)] out string? error)
    {
        InterfaceSubnet local = default;
        var tableError = VipPreflight.ReadAddresses(out var table);
        error = VipKeyFile.Read(options, out var keys)
            ?? tableError
            ?? VipPreflight.FindInterface(table, options.Addresses, out local)
            ?? VipPreflight.CheckGateways(options.Addresses)
            ?? VipPreflight.CheckLoopback(table, options.Addresses[^1])
            ?? VipPreflight.CheckPermissionsAndPort(local.Address.Family, options.GossipPort)
            ?? VipPreflight.CheckStatusPort(options.StatusPort);
        agent = error is null ? new VipAgent(options, local, keys, time, loggers) : null;
        return agent is not null;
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

    /// <summary>Configures conflict detection.</summary>
    /// <remarks>
    /// With <c>--ignore-conflicts</c>, a reply from a gateway counts as proxy ARP. The gateways are therefore passed as
    /// nodes, which conflict detection recognizes by their addresses and does not wait for.
    /// </remarks>
    private Layer2Options CreateAnnouncerOptions() => new()
    {
        LogsConflicts = false,
        Cluster = new ConflictContext
        {
            ProbeInterval = TimeSpan.FromSeconds(10),
            GetOtherNodeIps = () => options.IgnoresConflicts ? ReadGateways() : [],
        },
    };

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
        if (readyz.State is not { } state || ReferenceEquals(announcer.View, AnnouncerView.Empty))
            return;

        if (isStarting && !options.Addresses.All(VipAddress.IsInKernel))
            protocol.OnInheritedAddressExpired();
        isStarting = false;

        var now = Instant.Now(time);
        holder.CheckLocalConflicts(now);
        Decide(gossip, LimitHealth(state.Health), now);
        ShareClients(gossip, now);
        Report(gossip.Protocol.State, state, now);
    }

    /// <summary>Lowers the health of a node that could not serve the VIP although its API server works.</summary>
    private ApiServerHealth LimitHealth(ApiServerHealth health)
    {
        if (holder.IsBlocked && protocol.Ownership.Status.IsInService)
            return new ApiServerHealth(ApiServerLevel.Down);
        return nodeReader.Current.HasLeftSubnet && health.Level == ApiServerLevel.Ready
            ? new ApiServerHealth(ApiServerLevel.Degraded)
            : health;
    }

    private void Decide(GossipLoop gossip, ApiServerHealth health, Instant now)
    {
        hasCarrier = announcer.View.Interfaces.Contains(local.Interface);
        protocol.Update(health, hasCarrier, gossip.Protocol.State, now);
        var mayAnnounce = protocol.Ownership.Status.IsOwner && !protocol.IsMuted;
        Volatile.Write(ref announceUntilNanoseconds, mayAnnounce ? (now + protocol.AddressLifetime).Nanoseconds : 0);
        ApplyOwnership(gossip, now);

        if (protocol.ConsumeDispute())
            announcer.Reannounce(options.Addresses);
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
        var abandoned = holder.Apply(protocol.Ownership, protocol.AddressLifetime, now);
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
        List<string> problems = [.. holder.DescribeConflicts(), .. nodeReader.Current.Problems, .. prober.Problems];
        problems.AddRange(membership.Reachability
            .Select(path => VipProblems.DescribePath(path, options.GossipPort)).Append(state.Problem).OfType<string>());
        if (!hasCarrier)
        {
            problems.Add($"Cannot announce on {local.Interface}, so this node counts as Down. Check that the interface "
                + "is up, has a carrier and is not a container bridge.");
        }

        protocol.HasProblem = problems.Count > 0;
        reporter.Publish(protocol, problems, state, nodeReader.Current.Keys, now);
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
