using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Commands.Bgp;
using Clarion.Commands.Decisions;
using Clarion.Commands.Summaries;
using Clarion.Health;
using Clarion.Inspection;
using Clarion.Output;

namespace Clarion.Tests.Integration.Inspection;

/// <summary>Uses clusters in which each node owns one IP on layer 2 and advertises all IPs over BGP.</summary>
public sealed class LargeClusterTests
{
    private const string Ready = """{"conditions": [{"type": "Ready", "status": "True"}]}""";

    [Fact]
    public void Node_and_route_tables_allocate_in_proportion_to_the_cluster()
    {
        static double MeasurePerNode(int size)
        {
            var snapshot = CreateSnapshot(size);
            var before = GC.GetAllocatedBytesForCurrentThread();
            var cluster = new ClusterView(snapshot);
            var nodes = NodesCommand.CreateTable(cluster);
            var routes = BgpSections.CreateRoutesTable(cluster, cluster.Services[1]);
            var bytes = GC.GetAllocatedBytesForCurrentThread() - before;

            Assert.All(cluster.Services, service => Assert.Equal(HealthState.Announced, service.Health.State));
            Assert.All(nodes.ToJson().AsArray(), node => Assert.Equal(size, (long)node!["services"]!));
            Assert.Equal("10.1.64.1/32", Assert.Single(routes.Rows)[0].Text);
            return (double)bytes / size;
        }

        MeasurePerNode(2);
        Assert.InRange(MeasurePerNode(800) / MeasurePerNode(50), 0, 1.5);
    }

    [Fact]
    public void Explanation_shortens_the_lists_of_nodes_only_in_the_table_format()
    {
        const int Size = 300;
        var cluster = new ClusterView(CreateSnapshot(Size));
        var service = cluster.Services[0];
        var document = new Document(
            HealthCells.CreateTable(service.Health.Addresses), DecisionSections.CreateNodesTable(cluster, service),
            BgpSections.CreateNodesTable(cluster, service, []));

        var text = new TableRenderer(new Terminal(TextReader.Null, TextWriter.Null, TextWriter.Null)).Write(document);

        Assert.Equal(3, text.AsSpan().Count("and 280 more"));
        Assert.InRange(text.AsSpan().Count('\n'), 40, 100);
        Assert.Equal(Size, document.ToJson()["nodes"]!.AsArray().Count);
        Assert.Equal(Size, document.ToJson()["health"]![0]!["bgpNodes"]!.AsArray().Count);
    }

    private static ClusterSnapshot CreateSnapshot(int size) => new("metallb-system", DateTimeOffset.UnixEpoch)
    {
        Pools = Create(Kinds.IPAddressPool, 1, _ => """ "spec": {"addresses": ["10.1.64.0/18"]}"""),
        L2Advertisements = Create(Kinds.L2Advertisement, 1, _ => """ "spec": {}"""),
        BgpAdvertisements = Create(Kinds.BgpAdvertisement, 1, _ => """ "spec": {}"""),
        BgpPeers = Create(Kinds.BgpPeer, 1, _ => """ "spec": {"myASN": 1, "peerASN": 2, "peerAddress": "10.1.0.1"}"""),
        Nodes = Create(Kinds.Node, size, _ => $""" "status": {Ready}"""),
        ClarionPods = Create(Kinds.Pod, size, i => $$""" "spec": {"nodeName": "n{{i}}"}, "status": {{Ready}}"""),
        EndpointSlices = Create(Kinds.EndpointSlice, size, i => $$""" "endpoints": [{"nodeName": "n{{i}}"}]"""),
        Services = Create(Kinds.Service, size, i => $$"""
            "spec": {"type": "LoadBalancer", "clusterIPs": ["10.96.0.1"], "ports": [{"port": 80}]},
            "status": {"loadBalancer": {"ingress": [{"ip": "{{GetAddress(64, i)}}"}]} }
            """),
        Reports = Create(Kinds.SpeakerReport, size, i => $$"""
            "speaker": {"pod": "n{{i}}"},
            "host": {"interfaces": [{"name": "eth0", "hasCarrier": true, "addresses": ["{{GetAddress(1, i)}}/16"]}]},
            "layer2": {"addresses": [{"address": "{{GetAddress(64, i)}}", "interfaces": ["eth0"]}]},
            "bgp": {"sessions": [{"peer": "n0", "state": "Established", "routes": [
                {"nextHop": "{{GetAddress(1, i)}}", "prefixes": ["10.1.64.0-{{GetAddress(64, size - 1)}}"]}]}]}
            """),
    };

    /// <summary>Creates objects named n0, n1 and so on, with the labels of a speaker pod and of a slice.</summary>
    private static ListResult<T> Create<T>(ObjectKind<T> kind, int count, Func<int, string> getProperties)
        where T : class, IObject
    {
        var documents = Enumerable.Range(0, count).Select(i => $$"""
            {"metadata": {"name": "n{{i}}", "namespace": "metallb-system",
                          "labels": {"component": "speaker", "kubernetes.io/service-name": "n{{i}}"} },
             {{getProperties(i)}} }
            """);
        return new ListResult<T>([.. documents.Select(json => JsonSerializer.Deserialize(json, kind.Json)!)], null);
    }

    private static string GetAddress(int block, int number) => $"10.1.{block + (number / 256)}.{number % 256}";
}
