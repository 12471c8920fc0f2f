using Clarion.Flows.Linux;
using Clarion.Flows.Planning;
using Clarion.Flows.Probing;
using Clarion.Linux.Interop;
using Clarion.Speaker.Gossip;

namespace Clarion.Speaker.Flows;

/// <summary>
/// Runs the path probes on a dedicated thread, so that a long rule update does not delay the acks. The sockets of an IP
/// family are open only while the node has flow rules in that family.
/// </summary>
/// <param name="gossipKeys">The source of the keys that authenticate the probes. Only this loop may use it.</param>
/// <param name="onChanged">Called on the loop's thread after <see cref="Paths"/> has changed.</param>
internal sealed class ProbeLoop(ushort gossipPort, GossipKeys gossipKeys, Action onChanged, TimeProvider time)
{
    /// <summary>The longest wait. It keeps the liveness check satisfied while no probe is due.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1);

    private readonly SocketLoop loop = new("path probes", time);
    private IReadOnlyList<ProbePlan> plans = [];
    private Dictionary<IpAddress, PathStatus> paths = [];
    private ImmutableArray<byte[]> secrets = [];
    private ProbeKeys keys = new([]);
    private volatile bool isRunning;

    /// <summary>The status of each probed path. Every change creates a new instance. Any thread may read it.</summary>
    public IReadOnlyDictionary<IpAddress, PathStatus> Paths => Volatile.Read(ref paths);

    /// <summary>The start time of the latest iteration, or <c>null</c> while the loop is not running.</summary>
    public Instant? LastIteration => isRunning ? loop.LastIteration : null;

    /// <summary>Replaces the plans, of which there is at most one per IP family. Any thread may call it.</summary>
    public void Update(IReadOnlyList<ProbePlan> next)
    {
        Volatile.Write(ref plans, next);
        loop.Signal();
    }

    public Task RunAsync(CancellationToken cancellationToken) => loop.RunAsync(Run, cancellationToken);

    private void Run(SocketPoller poller, CancellationToken cancellationToken)
    {
        var probers = new Dictionary<IpFamily, PathProber>();
        IReadOnlyList<ProbePlan>? appliedPlans = null;
        try
        {
            while (!cancellationToken.IsCancellationRequested)
            {
                var now = loop.BeginIteration();
                isRunning = true;
                UpdateKeys(probers.Values);
                var currentPlans = Volatile.Read(ref plans);
                if (!ReferenceEquals(currentPlans, appliedPlans))
                {
                    ApplyPlans(currentPlans, probers, now);
                    poller.Watch([.. probers.Values.Select(prober => prober.Socket)]);
                    appliedPlans = currentPlans;
                }

                foreach (var prober in probers.Values)
                    prober.Poll(now);
                Publish(probers.Values.SelectMany(prober => prober.Statuses).ToDictionary());
                var deadline = Instant.Earliest(probers.Values.Min(prober => prober.NextRound), now + MaxWait)!.Value;
                poller.Wait((int)Math.Max(0, Math.Ceiling((deadline - now).TotalMilliseconds)));
            }
        }
        finally
        {
            isRunning = false;
            foreach (var prober in probers.Values)
                prober.Dispose();
        }
    }

    private void UpdateKeys(IEnumerable<PathProber> probers)
    {
        var currentSecrets = gossipKeys.Read();
        if (currentSecrets == secrets)
            return;
        secrets = currentSecrets;
        keys = new ProbeKeys(secrets);
        foreach (var prober in probers)
            prober.SetKeys(keys);
    }

    private void ApplyPlans(IReadOnlyList<ProbePlan> next, Dictionary<IpFamily, PathProber> probers, Instant now)
    {
        foreach (var family in probers.Keys.Except(next.Select(plan => plan.Address.Family)).ToList())
        {
            probers[family].Dispose();
            probers.Remove(family);
        }

        foreach (var plan in next)
        {
            var family = plan.Address.Family;
            if (!probers.TryGetValue(family, out var prober))
            {
                prober = new PathProber(family, gossipPort, keys);
                probers[family] = prober;
            }

            prober.SetPlan(plan, now);
        }
    }

    private void Publish(Dictionary<IpAddress, PathStatus> next)
    {
        if (next.Count == paths.Count && next.All(paths.Contains))
            return;
        Volatile.Write(ref paths, next);
        onChanged();
    }
}
