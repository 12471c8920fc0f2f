using System.Collections.Immutable;
using Clarion.Announcing.Layer2;
using Clarion.Announcing.Layer2.CacheUpdates;
using Clarion.Api.Reports;
using Clarion.Linux.Links;
using Clarion.Neighbors.Announcing;
using Clarion.Neighbors.Conflicts;
using Clarion.Neighbors.Interfaces;
using Clarion.Primitives;
using Clarion.Speaker.Layer2.Reporting;
using Microsoft.Extensions.Logging;

namespace Clarion.LabHost;

/// <summary>Runs a layer 2 announcer without Kubernetes, controlled through standard input.</summary>
/// <remarks>
/// <code>
/// Input                            Effect or response
/// set 10.0.0.1 10.0.0.2@eth0,eth1  Replaces the announced addresses.
/// nodes ADDRESS ...                Sets the addresses of the other cluster nodes.
/// held ADDRESS ...                 Sets the addresses that are in service. All others are new.
/// moved ADDRESS ...                Sets the addresses that come from another node.
/// spread ADDRESS ...               Sets the addresses whose clients are spread.
/// counters                         counter ADDRESS REQUESTS RESPONSES GRATUITOUS (one line per address)
/// unanswered                       unanswered REASON=COUNT ...
/// settings                         settings PROBLEM INTERFACE; ...
/// subnets                          subnets INTERFACE ADDRESS... PREFIX...; ... via GATEWAY ...
/// unusable                         unusable REASON
/// state                            state IS-OPEN LAST-ITERATION DROPPED NOT-OPEN-REASON
/// </code>
/// The process also prints <c>ready</c> after startup, <c>ended</c> after shutdown, <c>log MESSAGE</c> for each log
/// entry, and <c>outcome ADDRESS@INTERFACES!INTERFACE:VERDICT~INTERFACE:HOST ...</c> for each outcome. <c>HOST</c> is a
/// conflicting host, followed by <c>+</c> if the address is announced despite that external host.
/// </remarks>
internal static class AnnounceCommand
{
    /// <summary>The addresses that count as the load balancer IPs of the cluster.</summary>
    private static readonly IpRange Pool =
        new(IpAddress.ParseOrThrow("10.9.0.200"), IpAddress.ParseOrThrow("10.9.0.219"));

    private static ImmutableArray<IpAddress> otherNodeAddresses = [];
    private static ImmutableHashSet<IpAddress> previouslyAnnounced = [];
    private static ImmutableHashSet<IpAddress> moved = [];
    private static ImmutableHashSet<IpAddress> spread = [];
    private static HostNetwork? network;
    private static AnnouncedAddress[] requested = [];
    private static bool isMeasuring;

    public static async Task<int> RunAsync(string[] arguments)
    {
        var excludedInterfaces = Array.FindAll(arguments, argument => argument != "--paced");
        var exclusion = InterfaceExclusion.Default;
        if (excludedInterfaces.Length > 0
            && !InterfaceExclusion.TryParse(excludedInterfaces, out exclusion, out var error))
            throw new ArgumentException(error);
        using var loggers = LoggerFactory.Create(logging => logging.AddProvider(new LineLoggerProvider()));
        using var stopSource = new CancellationTokenSource();
        var monitor = new LinkMonitor(TimeProvider.System, loggers.CreateLogger<LinkMonitor>());
        var announcer = new Layer2Announcer(
            monitor,
            new Layer2Options()
            {
                ExcludedInterfaces = exclusion,
                Cluster = new ConflictContext { GetOtherNodeIps = () => otherNodeAddresses },
                Pace = new AnnouncementPace { FramesPerSecond = arguments.Contains("--paced") ? 10 : null },
                GetNetwork = () => network,
                CacheUpdates = new CacheUpdateContext
                {
                    GetRanges = () => [Pool],
                    IsLoadBalancerIp = Pool.Contains,
                    IsNodeIp = address => otherNodeAddresses.Contains(address),
                    IsSpread = address => spread.Contains(address),
                    GetGateways = name => network?.GetGateways(name) ?? [],
                },
            },
            TimeProvider.System,
            loggers.CreateLogger<Layer2Announcer>(),
            OnOutcomes);
        var runTask = Task.WhenAll(monitor.RunAsync(stopSource.Token), announcer.RunAsync(stopSource.Token));
        await monitor.WaitForChangeAsync(null, stopSource.Token);
        Write("ready");
        while (await Console.In.ReadLineAsync(CancellationToken.None) is { } line)
            HandleCommand(line.Split(' ', StringSplitOptions.RemoveEmptyEntries), announcer, monitor);
        await stopSource.CancelAsync();
        await runTask;
        Write("ended");
        return 0;
    }

    private static void OnOutcomes(SnapshotDictionary<IpAddress, AnnouncementOutcome> outcomes)
    {
        if (isMeasuring)
            return;
        var addresses = requested.Select(item => item.Address).Union(outcomes.Keys).Where(outcomes.ContainsKey);
        Write($"outcome {string.Join(' ', addresses.Select(address => Format(outcomes[address])))}");
    }

    /// <summary>
    /// Announces consecutive addresses from 10.10.0.0, and the last 50 of them one at a time. Returns the fewest bytes
    /// that one step allocated, because the repeated announcements of earlier addresses allocate too.
    /// </summary>
    private static long MeasureNewAddress(Layer2Announcer announcer, int count)
    {
        isMeasuring = true;
        var addresses = SnapshotDictionary<IpAddress, AnnouncedAddress>.Empty;
        var fewestBytes = long.MaxValue;
        for (var i = 0; i < count; i++)
        {
            var address = IpAddress.ParseOrThrow($"10.10.{i / 256}.{i % 256}");
            addresses = addresses.SetItem(address, new AnnouncedAddress(address, []));
            if (i < count - 50)
                continue;
            var before = GC.GetTotalAllocatedBytes(precise: true);
            announcer.Announce(addresses);
            SpinWait.SpinUntil(() => announcer.View.Outcomes.ContainsKey(address));
            fewestBytes = Math.Min(fewestBytes, GC.GetTotalAllocatedBytes(precise: true) - before);
        }

        return fewestBytes;
    }

    private static void HandleCommand(string[] tokens, Layer2Announcer announcer, LinkMonitor monitor)
    {
        switch (tokens[0])
        {
            case "set":
                network = HostNetwork.Read(monitor.Current!, out _);
                requested = [.. tokens.Skip(1).Select(Parse)];
                announcer.Announce(requested.ToSnapshotDictionary(item => item.Address, item => item));
                break;
            case "cost":
                Write($"cost {MeasureNewAddress(announcer, int.Parse(tokens[1], null))}");
                break;
            case "nodes":
                otherNodeAddresses = [.. tokens.Skip(1).Select(IpAddress.ParseOrThrow)];
                break;
            case "held":
                previouslyAnnounced = [.. tokens.Skip(1).Select(IpAddress.ParseOrThrow)];
                break;
            case "moved":
                moved = [.. tokens.Skip(1).Select(IpAddress.ParseOrThrow)];
                break;
            case "spread":
                spread = [.. tokens.Skip(1).Select(IpAddress.ParseOrThrow)];
                break;
            case "counters":
                foreach (var (address, counters) in announcer.Counters.OrderBy(item => item.Key))
                {
                    Write($"counter {address} {counters.RequestsReceived} {counters.ResponsesSent} "
                        + $"{counters.GratuitousSent}");
                }

                break;
            case "unanswered":
                Write("unanswered "
                    + string.Join(
                        ' ', announcer.Unanswered.ByReason.Select(item => $"{item.Reason}={item.Count}")));
                break;
            case "settings":
                Write("settings " + string.Join("; ", ReadNetwork(monitor).FindProblems(announcer.View)
                    .Select(item => $"{item.Code} {item.Subject.Name}")));
                break;
            case "subnets":
                Write($"subnets {FormatSubnets(HostSectionBuilder.Build(ReadNetwork(monitor), announcer.View, []))}");
                break;
            case "unusable":
                Write($"unusable {announcer.View.NoInterfaceMessage ?? "-"}");
                break;
            case "state":
                Write($"state {announcer.NotReadyReason is null} {announcer.LastIteration.Nanoseconds} "
                    + $"{announcer.Unanswered.DroppedCount} {announcer.NotReadyReason}");
                break;
        }
    }

    private static HostNetwork ReadNetwork(LinkMonitor monitor) =>
        HostNetwork.Read(monitor.Current!, out _) ?? throw new IOException("Cannot read the addresses.");

    private static string FormatSubnets(HostSection host)
    {
        var interfaces = host.Interfaces
            .Select(item => string.Join(' ', [item.Name, .. item.Addresses, .. item.OnLinkPrefixes]));
        return $"{string.Join("; ", interfaces)} via {string.Join(' ', host.Gateways)}";
    }

    private static AnnouncedAddress Parse(string token)
    {
        var parts = token.Split('@');
        var address = IpAddress.ParseOrThrow(parts[0]);
        return new AnnouncedAddress(address, parts.Length == 1 ? [] : [.. parts[1].Split(',')])
        {
            IsNew = !previouslyAnnounced.Contains(address) && !moved.Contains(address),
            HasMoved = moved.Contains(address),
        };
    }

    private static string Format(AnnouncementOutcome outcome) =>
        $"{outcome.Address}@{string.Join(',', outcome.Interfaces)}"
        + string.Concat(outcome.UnusableInterfaces.Select(unusable => $"!{unusable.Name}:{unusable.Verdict}"))
        + string.Concat(outcome.Conflicts.Select(item =>
            $"~{item.Interface}:{(item.IsNode ? "node" : item.Mac)}{(item.IsDefended ? "+" : "")}"));

    private static void Write(string line) => Console.Out.WriteLine(line);
}
