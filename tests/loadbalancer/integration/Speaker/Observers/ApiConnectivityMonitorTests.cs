using Clarion.Kubernetes.Informers;
using Clarion.Placement.Cluster;
using Clarion.Primitives;
using Clarion.Speaker.Observers;

namespace Clarion.Tests.Integration.Speaker.Observers;

/// <summary>
/// Tests how <see cref="ApiConnectivityMonitor"/> detects the start and the end of an API server outage.
/// </summary>
public sealed class ApiConnectivityMonitorTests
{
    private readonly FakeInformer nodes = new();
    private readonly FakeInformer pods = new();
    private readonly ApiConnectivityMonitor monitor;

    public ApiConnectivityMonitorTests()
    {
        monitor = new ApiConnectivityMonitor([nodes, pods]);
        PollAt(-1);
    }

    [Fact]
    public void Monitor_reports_no_outage_when_a_watch_reconnects_within_five_seconds()
    {
        nodes.ErrorMessage = "connection reset";
        Assert.Null(PollAt(0));
        Assert.Null(PollAt(4.999));
        nodes.ErrorMessage = null;
        Assert.Null(PollAt(5));
    }

    [Fact]
    public void Monitor_reports_an_outage_once_and_its_end_when_all_informers_have_recovered()
    {
        nodes.ErrorMessage = "refused";
        pods.ErrorMessage = "refused";
        PollAt(0);
        Assert.IsType<PlacementInput.ApiServerLost>(PollAt(5));
        Assert.Null(PollAt(6));
        nodes.ErrorMessage = null;
        Assert.Null(PollAt(7));
        pods.ErrorMessage = null;
        Assert.IsType<PlacementInput.ApiServerRecovered>(PollAt(8));
        Assert.Null(PollAt(9));
    }

    [Fact]
    public void Monitor_reports_an_outage_while_an_informer_has_only_snapshot_data()
    {
        nodes.ListCount = 0;
        var restarted = new ApiConnectivityMonitor([nodes, pods]);
        Assert.IsType<PlacementInput.ApiServerLost>(restarted.Check(Instant.Zero));
        nodes.ListCount = 1;
        Assert.IsType<PlacementInput.ApiServerRecovered>(restarted.Check(Instant.Zero));
    }

    private PlacementInput? PollAt(double seconds) =>
        monitor.Check(Instant.Zero + TimeSpan.FromSeconds(seconds));

    /// <summary>Implements an informer that sends no requests and whose state the test sets.</summary>
    private sealed class FakeInformer : IInformer
    {
        public string Resource => "nodes";

        public bool IsCrdMissing => false;

        public bool IsSynced => true;

        public int ListCount { get; set; } = 1;

        public InformerCounts Counts => default;

        public Instant LastIteration => Instant.Zero;

        public string? ErrorMessage { get; set; }

        public Task RunAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task WaitForSyncAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public void Save(Stream stream) => throw new NotSupportedException();

        public void Restore(string snapshotJson) => throw new NotSupportedException();
    }
}
