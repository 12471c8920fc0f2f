using Clarion.Api.Core;
using Clarion.Controller.Conditions;
using Clarion.Controller.Pools;
using Clarion.Controller.Reporting;
using Clarion.Controller.StatusUpdates;
using Clarion.Health;
using Clarion.Hosting.Loops;
using Clarion.Ipam;
using Clarion.Ipam.Outcomes;
using Clarion.Kubernetes.Events;
using Clarion.Model.Pools;
using Clarion.Model.Tracking;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller.Allocation;

/// <summary>
/// Runs the allocator for one leadership term: it feeds the allocator with changes from the API server and writes the
/// outcomes to the Services. The allocator starts empty in each term and adopts the existing addresses of all Services
/// before it assigns new ones.
/// </summary>
internal sealed class AllocationLoop : IDisposable
{
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private readonly LoopSignal signal;
    private readonly AllocatorEventSource eventSource;
    private readonly ServiceWriter writer;
    private readonly PoolStatusWriter poolStatusWriter;
    private readonly ConfigurationReporter reporter;
    private readonly Allocator allocator;
    private readonly HealthMonitor healthMonitor;
    private readonly FlowConditionReconciler flowConditions;
    private readonly Outbox<AllocationOutcome> outbox = new();
    private Configuration? configuration;
    private AllocationStatistics? statistics;
    private int loggedDuplicateCount;
    private bool isSynced;

    public AllocationLoop(
        ControllerInformers informers,
        ConfigurationMonitor configurations,
        LeaderClient client,
        EventRecorder events,
        ControllerOptions options,
        TimeProvider time,
        ILogger logger)
    {
        this.time = time;
        this.logger = logger;
        signal = new LoopSignal(time);
        allocator = new Allocator(options.OrphanGrace);
        allocator.Handle(
            new IngressAddressesReserved(options.GatewayNamespace ?? options.Namespace, options.IngressAddresses),
            Instant.Now(time), new Outbox<AllocationOutcome>());
        writer = new ServiceWriter(client, new ServiceReporter(events, logger), time, signal.Set, logger);
        poolStatusWriter = new PoolStatusWriter(informers.Configuration.Pools, () => Statistics, client, time, logger);
        reporter = new ConfigurationReporter(informers.Configuration, events, logger);
        healthMonitor = new HealthMonitor(informers, configurations, options, time, signal.Set, logger);
        flowConditions = new FlowConditionReconciler(informers, () => healthMonitor.Health, client, options, time);
        eventSource = new AllocatorEventSource(informers, configurations, options.LoadBalancerClass, signal.Set);
    }

    public Instant LastIteration => signal.LastIteration;

    /// <summary>
    /// Gets the current allocation statistics, or null before the initial sync. It is safe to read from any thread.
    /// </summary>
    public AllocationStatistics? Statistics => Volatile.Read(ref statistics);

    /// <summary>Gets the latest verdict, or null before the first. It is safe to read from any thread.</summary>
    public ClusterHealth? Health => healthMonitor.Health;

    /// <summary>Runs until it is canceled or one of its tasks fails.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => Supervisor.RunTogetherAsync(
        cancellationToken, RunLoopAsync, writer.RunAsync, poolStatusWriter.RunAsync, healthMonitor.RunAsync,
        flowConditions.RunAsync);

    public void Dispose()
    {
        eventSource.Dispose();
        signal.Dispose();
    }

    private async Task RunLoopAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            RunIteration(Instant.Now(time));
            var inputDeadline = Instant.Earliest(allocator.NextDeadline, eventSource.NextDeadline);
            await signal.WaitAsync(Instant.Earliest(inputDeadline, writer.NextDeadline), cancellationToken);
        }
    }

    private void RunIteration(Instant now)
    {
        var hasChanges = false;
        while (eventSource.TryTake(now, out var input, out var service))
        {
            hasChanges = true;
            allocator.Handle(input, now, outbox);
            DispatchEvent(input, service);
        }

        if (allocator.NextDeadline <= now)
            allocator.OnDeadline(now, outbox);
        foreach (ref readonly var outcome in outbox.Items)
            writer.SetDesired(outcome);
        hasChanges |= outbox.Count > 0;
        outbox.Clear();
        if (isSynced && hasChanges)
            PublishStatistics();
        while (healthMonitor.TakeUpdate() is { } update)
            writer.SetHealth(update, now);
        writer.ProcessQueue(now);
    }

    /// <summary>Passes an allocator event on to the Service writer and the configuration reporter.</summary>
    private void DispatchEvent(AllocatorEvent input, Service? service)
    {
        switch (input)
        {
            case ConfigurationChanged changed:
                configuration = changed.Configuration;
                reporter.Report(configuration);
                break;
            case ServiceChanged changed:
                writer.OnServiceUpdated(changed.Request.Name, service!);
                break;
            case UnmanagedServiceChanged unmanaged:
                writer.Remove(unmanaged.Service);
                break;
            case ServiceDeleted deleted:
                writer.Remove(deleted.Service);
                break;
            case Synced:
                isSynced = true;
                Log.InitialSyncComplete(logger, outbox.Count, configuration!.Pools.Length);
                break;
        }
    }

    private void PublishStatistics()
    {
        Volatile.Write(ref statistics, new AllocationStatistics(
            configuration!, allocator.Usage.ToDictionary(usage => usage.Pool), writer.WaitingCount,
            allocator.DuplicateCount));
        if (allocator.DuplicateCount > loggedDuplicateCount)
            Log.DuplicateAddressesFound(logger, allocator.DuplicateCount - loggedDuplicateCount);
        loggedDuplicateCount = allocator.DuplicateCount;
    }
}

/// <summary>Holds a snapshot of pool usage and the number of LoadBalancer Services that have no address.</summary>
/// <param name="DuplicateCount">
/// The number of times in this term that a Service's status contained another Service's address.
/// </param>
internal sealed record AllocationStatistics(
    Configuration Configuration, IReadOnlyDictionary<PoolName, PoolUsage> Pools, int WaitingCount, int DuplicateCount);
