using System.Diagnostics.Metrics;
using Clarion.Api.Views;
using Clarion.Hosting.Loops;
using Clarion.Inputs;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Membership;
using Clarion.Model.Services;
using Clarion.Primitives;
using Clarion.Speaker;
using Clarion.Speaker.Lifecycle;
using Clarion.Speaker.Observers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Speaker;

/// <summary>Tests when <see cref="SpeakerLoop"/> passes plans to the announcement protocols.</summary>
public sealed class SpeakerLoopTests
{
    /// <summary>
    /// An empty cache must not be mistaken for a cluster without Services, or BGP would withdraw every route.
    /// </summary>
    [Theory]
    [InlineData(MembershipPhase.Syncing)]
    [InlineData(MembershipPhase.Connected)]
    public async Task Protocols_receive_no_plan_before_the_informers_have_synced(MembershipPhase phase)
    {
        // No server listens on this port, so the informers never sync.
        var unreachableServer = new ClientConfiguration { Server = new Uri("https://127.0.0.1:1") };
        await using var client = KubernetesClient.Connect(
            unreachableServer, TimeProvider.System, NullLoggerFactory.Instance);
        var options = new SpeakerOptions(new NodeName("a"), "speaker-a", "metallb-system");
        var informers = new ClusterInformers(client, options, TimeProvider.System, NullLoggerFactory.Instance);
        using var configurations = new ConfigurationView(informers.Configuration, () => { });
        using var protocol = new CountingProtocol();
        var gossip = new FakeGossip();
        gossip.SetPhase(phase);
        using var loop = new SpeakerLoop(
            informers, configurations, [protocol], gossip, options, TimeProvider.System, NullLogger.Instance);
        using var stop = new CancellationTokenSource();
        var runTask = loop.RunAsync(stop.Token);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => runTask);
        Assert.Equal(0, protocol.PlanCount);
    }

    /// <summary>Implements a protocol that only counts the plans that it receives.</summary>
    private sealed class CountingProtocol : IAnnouncementProtocol
    {
        public int PlanCount { get; private set; }

        public string Name => "none";

        public IEnumerable<(ServiceName Service, IpAddress Address)> Announced => [];

        public IReadOnlyList<HostedLoop> Loops => [];

        public string? NotReadyReason => null;

        public string ViewPath => "/none";

        public SpeakerView View => new Layer2View();

        public void AddMetrics(Meter meter)
        {
        }

        public void ApplyPlan(NodePlan plan) => PlanCount++;

        public void PrepareStop(StopReason reason)
        {
        }

        public void Dispose()
        {
        }
    }
}
