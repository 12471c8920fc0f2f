using System.Diagnostics.Metrics;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Reports;
using Clarion.Flows.Linux;
using Clarion.Flows.Planning;
using Clarion.Flows.Rules;
using Clarion.Hosting.Loops;
using Clarion.Inputs;
using Clarion.Inputs.Flows;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Membership;
using Clarion.Speaker.Gossip;
using Clarion.Speaker.Observers;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Flows;

/// <summary>
/// Runs the loops that implement <c>--stable-flows</c>. Without that option, the speaker creates no instance of the
/// types in this folder.
/// </summary>
internal sealed class StableFlows : IPlanConsumer
{
    /// <summary>The pause between iterations. Changes during the pause are combined into one transaction.</summary>
    private static readonly TimeSpan DebounceInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>The timeout of the API request at shutdown that checks whether Clarion is being uninstalled.</summary>
    private static readonly TimeSpan UninstallCheckTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long the first announcements wait for probe results. Only a node without rules from a previous speaker
    /// waits, and normally for one round trip.
    /// </summary>
    private static readonly TimeSpan InitialProbeTimeout = TimeSpan.FromMilliseconds(700);

    private readonly ClusterInformers informers;
    private readonly IGossip gossip;
    private readonly AddressSpreader spreader;
    private readonly KubernetesClient client;
    private readonly SpeakerOptions options;
    private readonly TimeProvider time;
    private readonly LoopSignal signal;
    private readonly ProbeLoop probes;
    private readonly FlowRuleReconciler ruleReconciler;
    private TaskCompletionSource? probeResult;
    private NodePlan? latestPlan;

    public StableFlows(
        ClusterInformers informers,
        IGossip gossip,
        AddressSpreader spreader,
        KubernetesClient client,
        SpeakerOptions options,
        TimeProvider time,
        ILogger logger)
    {
        this.informers = informers;
        this.gossip = gossip;
        this.spreader = spreader;
        this.client = client;
        this.options = options;
        this.time = time;
        signal = new LoopSignal(time);
        var gossipKeys = new GossipKeys(informers.UserGossipSecret, informers.ManagedGossipSecret);
        probes = new ProbeLoop(options.GossipPort, gossipKeys, OnPathsChanged, time);
        ruleReconciler = new FlowRuleReconciler(informers, probes, options, time, logger);
    }

    public IReadOnlyList<HostedLoop> Loops =>
    [
        new HostedLoop("stable flows", RunAsync) { LastIteration = () => signal.LastIteration },
        new HostedLoop("path probes", probes.RunAsync) { LastIteration = () => probes.LastIteration },
        new HostedLoop("spread addresses", spreader.RunAsync) { LastIteration = () => spreader.LastIteration },
    ];

    /// <summary>
    /// The condition to publish in the speaker's ConfigurationState, or <c>null</c> before the first check. Any thread
    /// may read it.
    /// </summary>
    public Condition? Condition => ruleReconciler.Report is { } report ? FlowNodes.CreateCondition(report) : null;

    /// <summary>The section for the speaker's report. Any thread may read it.</summary>
    public StableFlowsSection Section => ruleReconciler.Section;

    public void AddMetrics(Meter meter)
    {
        void AddCounter(string counter, string help) => meter.CreateObservableCounter(
            $"clarion_flows_{counter}_packets_total",
            () => FlowRuleReconciler.Families.Sum(family => NfTables.ReadCounter(family, counter)), null, help);
        AddCounter(FlowRules.ForwardedCounter, "Packets that this node forwarded to another node.");
        AddCounter(FlowRules.StrayCounter, "Packets that this node forwarded to find the node that tracks their flow.");
        AddCounter(FlowRules.LostCounter, "TCP packets that reached this node last and that no node had a flow for.");
    }

    public void ApplyPlan(NodePlan plan)
    {
        try
        {
            // Install the rules before the first BGP advertisement or ARP reply. A node without rules would reset the
            // connections that it attracts.
            if (latestPlan is null)
                InstallInitialRules();
        }
        finally
        {
            // From now on, the loop owns the rules, and a failure to update them does not delay announcements.
            Volatile.Write(ref latestPlan, plan);
            signal.Set();
        }
    }

    public void Dispose() => signal.Dispose();

    /// <summary>
    /// Installs the rules, and briefly waits until they include the paths to the carriers. Until then, the rules would
    /// start a new flow for each datagram of an existing UDP session.
    /// </summary>
    private void InstallInitialRules()
    {
        Instant? deadline = null;
        while (true)
        {
            var nextResult = new TaskCompletionSource();
            Volatile.Write(ref probeResult, nextResult);
            ruleReconciler.Reconcile(gossip.State);
            deadline ??= Instant.Now(time) + InitialProbeTimeout;
            var remaining = deadline.Value - Instant.Now(time);
            if (!ruleReconciler.HasPendingPath || remaining <= TimeSpan.Zero || !nextResult.Task.Wait(remaining))
                return;
        }
    }

    private void OnPathsChanged()
    {
        Volatile.Read(ref probeResult)?.TrySetResult();
        signal.Set();
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ReconcileLoopAsync(cancellationToken);
        }
        finally
        {
            if (cancellationToken.IsCancellationRequested
                && (ruleReconciler.FlowNodes.IsStableFlowsDisabledOn(options.Node.Value) || await IsUninstalledAsync()))
                FlowRuleReconciler.RemoveRules();
        }
    }

    private async Task ReconcileLoopAsync(CancellationToken cancellationToken)
    {
        using var changes = new ChangeDetector(signal.Set);
        FlowServices.Watch(changes, informers.Services, informers.EndpointSlices);
        changes.Watch(informers.Nodes, AffectsFlows);
        changes.Watch(informers.SpeakerPods);
        changes.Watch(informers.ConfigurationStates!);
        MembershipState? membership = null;
        IReadOnlyDictionary<IpAddress, PathStatus>? paths = null;
        ActiveFlowPlans? activePlans = null;
        while (true)
        {
            await signal.WaitAsync(null, cancellationToken);
            if (Volatile.Read(ref latestPlan) is not { } nodePlan)
                continue;
            ruleReconciler.DetectNetworkChange();
            if (changes.ConsumeChanges() || !ReferenceEquals(membership, gossip.State)
                || !ReferenceEquals(paths, probes.Paths) || Instant.Now(time) >= ruleReconciler.NextCheck)
            {
                paths = probes.Paths;
                membership = gossip.State;
                activePlans = ruleReconciler.Reconcile(membership);
            }
            spreader.Update(activePlans, nodePlan);
            await Task.Delay(DebounceInterval, time, cancellationToken);
        }
    }

    /// <summary>Returns false for a kubelet's periodic status update, which changes nothing that flows use.</summary>
    private bool AffectsFlows(ObjectChange<Node> change) => change is not { Before: { } before, After: { } after }
        || before.Spec.Unschedulable != after.Spec.Unschedulable
        || FactsReader.Read(before, options.Eligibility) != FactsReader.Read(after, options.Eligibility)
        || !FlowNodes.GetInternalAddresses(before).SequenceEqual(FlowNodes.GetInternalAddresses(after));

    /// <summary>
    /// Returns whether Clarion is being uninstalled. An uninstall revokes the speaker's API permissions, whereas a
    /// restart leaves the ServiceAccount and its permissions in place. A force-deleted pod also loses API access,
    /// because its token is bound to the pod. In that case the Pod object is already gone, so it does not count as an
    /// uninstall.
    /// </summary>
    private async Task<bool> IsUninstalledAsync()
    {
        using var timeout = new CancellationTokenSource(UninstallCheckTimeout, time);
        try
        {
            var response =
                await client.GetAsync(Kinds.Pod, new ObjectKey(options.Namespace, options.Pod), timeout.Token);
            return response.Error?.Reason is ApiErrorReason.Unauthorized or ApiErrorReason.Forbidden
                && informers.SpeakerPods.Store.TryGet(new ObjectKey(options.Namespace, options.Pod), out _);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
