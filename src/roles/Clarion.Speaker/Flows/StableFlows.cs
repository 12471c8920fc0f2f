using System.Diagnostics.Metrics;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Flows.Linux;
using Clarion.Flows.Rules;
using Clarion.Hosting.Loops;
using Clarion.Inputs.Flows;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Membership;
using Clarion.Speaker.Gossip;
using Clarion.Speaker.Observing;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Flows;

/// <summary>The loop of <c>--stable-flows</c>; without that option nothing of this folder is made.</summary>
internal sealed class StableFlows(
    ClusterInformers informers,
    IGossip gossip,
    AddressSpreader spreader,
    KubernetesClient client,
    SpeakerOptions options,
    TimeProvider time,
    ILogger logger) : IPlanFollower
{
    /// <summary>What changes meanwhile goes into one transaction.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(1);

    private readonly RuleKeeper rules = new(informers, options, time, logger);
    private readonly LoopSignal signal = new(time);
    private NodePlan? latest;

    public IReadOnlyList<HostedLoop> Loops =>
    [
        new("stable flows", RunAsync) { LastIteration = () => signal.LastIteration },
        new("spread addresses", spreader.RunAsync) { LastIteration = () => spreader.LastIteration },
    ];

    /// <summary>What the speaker's ConfigurationState is to say; from any thread.</summary>
    public Condition? Condition => rules.Report is { } report ? FlowNodes.ConditionOf(report) : null;

    public void AddMetrics(Meter meter)
    {
        void Add(string counter, string help) => meter.CreateObservableCounter(
            $"clarion_flows_{counter}_packets_total",
            () => RuleKeeper.Families.Sum(family => NfTables.ReadCounter(family, counter)), null, help);
        Add(FlowRules.PassedCounter, "Packets that this node passed to another one.");
        Add(FlowRules.StrayCounter, "Those of them that went on in search of the node that tracks their flow.");
        Add(FlowRules.LostCounter, "TCP packets whose search ended here without success.");
    }

    public void Announce(NodePlan plan)
    {
        try
        {
            // Before the first route or answer: a node without rules would reset the connections that it attracts.
            if (latest is null)
                rules.Reconcile(gossip.State);
        }
        finally
        {
            // From here on the rules are the loop's, and no failure of theirs holds up announcements.
            Volatile.Write(ref latest, plan);
            signal.Set();
        }
    }

    public void Dispose() => signal.Dispose();

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await FollowAsync(cancellationToken);
        }
        finally
        {
            if (cancellationToken.IsCancellationRequested
                && (rules.Facts.IsTurnedOff(options.Node.Value) || await IsUninstalledAsync()))
                RuleKeeper.RemoveRules();
        }
    }

    private async Task FollowAsync(CancellationToken cancellationToken)
    {
        using var changes = new AnyChange(signal.Set);
        FlowServices.Watch(changes, informers.Services, informers.EndpointSlices);
        changes.Watch(informers.Nodes);
        changes.Watch(informers.SpeakerPods);
        changes.Watch(informers.ConfigurationStates!);
        MembershipState? heard = null;
        PlansInForce? inForce = null;
        while (true)
        {
            await signal.WaitAsync(null, cancellationToken);
            if (Volatile.Read(ref latest) is not { } current)
                continue;
            if (changes.Take() || !ReferenceEquals(heard, gossip.State) || Instant.Now(time) >= rules.NextCheck)
                inForce = rules.Reconcile(heard = gossip.State);
            spreader.Follow(inForce, current);
            await Task.Delay(Rest, time, cancellationToken);
        }
    }

    /// <summary>
    /// A pod ends the same way in a restart, but then its account and its permissions stay. One that is deleted by
    /// force loses them too, since its token names it; it is gone before it has ended.
    /// </summary>
    private async Task<bool> IsUninstalledAsync()
    {
        using var patience = new CancellationTokenSource(StopPatience, time);
        try
        {
            var own = await client.GetAsync(Kinds.Pod, new(options.Namespace, options.Pod), patience.Token);
            return own.Error?.Reason is ApiErrorReason.Unauthorized or ApiErrorReason.Forbidden
                && informers.SpeakerPods.Store.TryGet(new(options.Namespace, options.Pod), out _);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
