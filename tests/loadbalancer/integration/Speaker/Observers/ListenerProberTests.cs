using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Inputs;
using Clarion.Model.Advertisements;
using Clarion.Model.Pools;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Placement.Bgp;
using Clarion.Placement.Cluster;
using Clarion.Primitives;
using Clarion.Speaker.Observers;
using Clarion.Testing.Clocks;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Speaker.Observers;

/// <summary>Probes real sockets. The node <c>self</c> has a terminating pod with two ports.</summary>
public sealed class ListenerProberTests : IDisposable
{
    private static readonly NodeName Self = new("self");

    private static readonly AddressPool Pool = PoolParser.Parse(new IPAddressPool
    {
        Metadata = new ObjectMeta { Name = "p" },
        Spec = new IPAddressPoolSpec { Addresses = ["10.0.0.0/24"] },
    }).Value!;

    private readonly ManualTime time = new();
    private readonly Channel<bool> endedProbes = Channel.CreateUnbounded<bool>();
    private readonly Socket first = Bind();
    private readonly Socket second = Bind();
    private readonly ListenerProber prober;
    private ClusterState cluster = ClusterState.Empty;

    public ListenerProberTests() =>
        prober = new ListenerProber(Self, time, () => endedProbes.Writer.TryWrite(true), NullLogger.Instance);

    private NodeName? NodeWithClosedListeners =>
        cluster.Endpoints.Values.Single().Values.Single().NodeWithClosedListeners;

    public void Dispose()
    {
        first.Dispose();
        second.Dispose();
    }

    [Fact]
    public async Task Node_refuses_once_all_ports_do_and_an_update_keeps_that_result()
    {
        second.Listen();
        var update = CreateSlice("third");
        Iterate(CreateService(), CreateSlice("other"));
        await WaitForProbeAsync();
        Assert.Null(NodeWithClosedListeners);
        Assert.Equal(Instant.Now(time) + ListenerProber.Interval, prober.NextDeadline);

        second.Close();
        time.Advance(ListenerProber.Interval);
        Iterate();
        await WaitForProbeAsync();
        Assert.Equal(Self, NodeWithClosedListeners);

        Iterate(update);
        Assert.Equal(Self, NodeWithClosedListeners);
        Assert.Null(prober.NextDeadline);
    }

    [Fact]
    public void Route_stays_until_the_other_node_has_ended_its_join_delay()
    {
        var configuration = Configuration.Empty with { BgpRules = [new BgpRule("all")], Pools = [Pool] };

        Iterate(new PlacementInput.ConfigurationUpdated(configuration), CreateService(), CreateSlice("other"));

        Assert.Equal(Instant.Now(time) + JoinDelay.Delay, prober.NextDeadline);
    }

    [Fact]
    public async Task Timeout_is_not_a_refusal()
    {
        // The kernel drops the SYNs for a full accept queue.
        first.Listen(0);
        using var queued = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await queued.ConnectAsync(first.LocalEndPoint!, TestContext.Current.CancellationToken);

        Iterate(CreateService(), CreateSlice("other"));
        time.Advance(ListenerProber.Interval);
        await WaitForProbeAsync();

        Assert.Null(NodeWithClosedListeners);
    }

    [Theory]
    [InlineData(ExternalTrafficPolicy.Local, "other", "TCP", true)]
    [InlineData(ExternalTrafficPolicy.Cluster, "other", "TCP", false)]
    [InlineData(ExternalTrafficPolicy.Local, "self", "TCP", false)]
    [InlineData(ExternalTrafficPolicy.Local, null, "TCP", false)]
    [InlineData(ExternalTrafficPolicy.Local, "other", "UDP", false)]
    public void Pod_is_probed_only_if_another_node_could_take_over(
        ExternalTrafficPolicy policy, string? readyNode, string protocol, bool isProbed)
    {
        first.Listen();

        Iterate(CreateService(policy), CreateSlice(readyNode, protocol));

        Assert.Equal(isProbed, first.Poll(TimeSpan.FromSeconds(isProbed ? 30 : 0.2), SelectMode.SelectRead));
    }

    /// <summary>Returns a socket that refuses connections until it listens.</summary>
    private static Socket Bind()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return socket;
    }

    private static PlacementInput.ServiceUpdated CreateService(
        ExternalTrafficPolicy policy = ExternalTrafficPolicy.Local) => new(
        new ServiceFacts(new ServiceName("a", "web"), [IpAddress.ParseOrThrow("10.0.0.1")]) { TrafficPolicy = policy });

    /// <summary>Creates the input from an EndpointSlice, as the speaker's cache holds it.</summary>
    private PlacementInput.EndpointsUpdated CreateSlice(string? readyNode, string protocol = "TCP")
    {
        var terminating = new Endpoint(Self.Value, ["127.0.0.1"], new EndpointConditions(false, true, true));
        var slice = new EndpointSlice
        {
            Metadata = new ObjectMeta
            {
                Name = "web-1",
                Namespace = "a",
                Labels = new Dictionary<string, string> { [EndpointSlice.ServiceNameLabel] = "web" },
            },
            Endpoints = readyNode is null ? [terminating] : [terminating, new Endpoint(readyNode, ["10.1.0.1"])],
            Ports = [CreatePort(first), CreatePort(second)],
        };
        return new PlacementInput.EndpointsUpdated(FactsReader.Read(new ObjectCompactor().Compact(slice))!);

        EndpointPort CreatePort(Socket socket) => new(null, protocol, ((IPEndPoint)socket.LocalEndPoint!).Port);
    }

    private void Iterate(params PlacementInput[] inputs)
    {
        cluster = cluster.With(prober.AddResults(inputs));
        prober.StartProbes(cluster, Instant.Now(time));
    }

    private async Task WaitForProbeAsync()
    {
        var cancellation = TestContext.Current.CancellationToken;
        await endedProbes.Reader.ReadAsync(cancellation).AsTask().WaitAsync(TimeSpan.FromMinutes(1), cancellation);
        Iterate();
    }
}
