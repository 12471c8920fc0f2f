using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Clarion.Announcing.Gossip;
using Clarion.Announcing.Layer2;
using Clarion.Hosting.Loops;
using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Membership;
using Clarion.Membership.ControlPlane;
using Clarion.Membership.Paths;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Vip;

/// <summary>
/// Keeps a virtual IP (VIP) on one control-plane node whose API server works. One thread gossips, decides and renews
/// the address, so an agent that hangs loses the address before its peers take over.
/// </summary>
public sealed class VipAgent
{
    private readonly VipOptions options;
    private readonly InterfaceSubnet local;
    private readonly ImmutableArray<byte[]> keys;
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private readonly LinkMonitor links;
    private readonly Layer2Announcer announcer;
    private readonly VipHolder holder;
    private readonly VipProtocol protocol;
    private readonly SocketLoop loop;
    private readonly ConcurrentQueue<MembershipInput> inputs = new();
    private bool hadCarrier = true;

    private VipAgent(
        VipOptions options, InterfaceSubnet local, ImmutableArray<byte[]> keys, TimeProvider time,
        ILoggerFactory loggers)
    {
        this.options = options;
        this.local = local;
        this.keys = keys;
        this.time = time;
        logger = loggers.CreateLogger<VipAgent>();
        loop = new SocketLoop("vip", time);
        links = new LinkMonitor(time, loggers.CreateLogger<LinkMonitor>());

        // The announcer's messages refer to address pools, so the agent logs the outcomes itself.
        announcer = new Layer2Announcer(
            links, new Layer2Options(), time, NullLogger<Layer2Announcer>.Instance, _ => loop.Signal());
        holder = new VipHolder(options, local.Interface, announcer, logger);
        var seed = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        protocol = new VipProtocol(new GossipEndpoint(local.Address, options.GossipPort), seed, holder.IsHolding);
    }

    /// <summary>Checks the options against this node, without changing anything on it.</summary>
    public static bool TryCreate(
        VipOptions options, TimeProvider time, ILoggerFactory loggers, [NotNullWhen(true)] out VipAgent? agent,
        [NotNullWhen(false)] out string? error)
    {
        InterfaceSubnet local = default;
        error = VipKeyFile.Read(options, out var keys)
            ?? VipPreflight.FindInterface(options.Addresses, out local)
            ?? VipPreflight.CheckPermissionsAndPort(local.Address.Family, options.GossipPort);
        agent = error is null ? new VipAgent(options, local, keys, time, loggers) : null;
        return agent is not null;
    }

    /// <summary>Runs until canceled, and then hands the VIP over.</summary>
    /// <exception cref="IOException">The kernel rejected a change. The peers take over from a silent agent.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        Log.UsingInterface(logger, local.Address, local.Interface);
        using var readyz = new ReadyzMonitor(options.ApiPort, time, logger);
        using var stop = new CancellationTokenSource();
        HostedLoop[] loops =
        [
            new HostedLoop("links", links.RunAsync),
            new HostedLoop("announcer", announcer.RunAsync),
            new HostedLoop("readyz", readyz.RunAsync),
            new HostedLoop("watchdog", RunWatchdogAsync),
        ];
        var loopsTask = loops.RunAsync(time, logger, stop.Token);
        try
        {
            await loop.RunAsync((poller, token) => Run(readyz, poller, token), cancellationToken);
        }
        finally
        {
            await stop.CancelAsync();
            await loopsTask;
        }
    }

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

    private void Run(ReadyzMonitor readyz, SocketPoller poller, CancellationToken cancellationToken)
    {
        var node = VipProtocol.GetNodeName(local.Address);
        using var gossip = new GossipLoop(
            new GossipOptions(node, options.GossipPort, new MembershipTiming()), new GossipStatistics(node, logger),
            poller, KernelAddressTable.Read, time, logger)
        {
            GetLinks = () => links.Current,
            OnHello = protocol.OnHello,
        };
        inputs.Enqueue(new MembershipInput.ServedInterfacesChanged(
            local.Address, [new ServedInterface(local.Interface, HasNodeAddress: true)]));
        while (!cancellationToken.IsCancellationRequested)
        {
            loop.BeginIteration();
            gossip.RunIteration(keys, hadCarrier, inputs);
            if (readyz.Health is { } health && !ReferenceEquals(announcer.View, AnnouncerView.Empty))
                Decide(gossip, health);
            poller.Wait(gossip.MillisecondsUntilDeadline);
        }

        protocol.Leave();
        holder.Apply(protocol.Ownership, protocol.AddressLifetime, Instant.Now(time));
        SendHellos(gossip);
    }

    private void Decide(GossipLoop gossip, ApiServerHealth health)
    {
        var hasCarrier = announcer.View.Interfaces.Contains(local.Interface);
        if (hadCarrier && !hasCarrier)
            Log.InterfaceUnusable(logger, local.Interface);
        hadCarrier = hasCarrier;

        var now = Instant.Now(time);
        if (protocol.Ownership.Status.IsInService && holder.HasLocalConflict(now))
            health = new ApiServerHealth(ApiServerLevel.Down);
        protocol.Update(health, hasCarrier, gossip.Protocol.State, now);
        holder.Apply(protocol.Ownership, protocol.AddressLifetime, now);
        SendHellos(gossip);

        if (protocol.ConsumeDispute())
            announcer.Reannounce(options.Addresses);
        if (protocol.ConsumeMemberChange() is { } change)
        {
            inputs.Enqueue(change);
            var names = string.Join(", ", change.OtherMembers.Select(item => item.Node.Value).DefaultIfEmpty("none"));
            Log.MembersChanged(logger, names);
        }
    }

    private void SendHellos(GossipLoop gossip)
    {
        foreach (var hello in protocol.Hellos.Items)
            gossip.Broadcast(hello, local.Interface);
        protocol.Hellos.Clear();
    }
}
