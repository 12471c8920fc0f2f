using Clarion.Api.Reports;
using Clarion.Api.Vocabulary;
using Clarion.Checks.Evaluation;
using Clarion.Checks.Planning;
using Clarion.Checks.Probes;
using Clarion.Primitives;
using Clarion.Tests.Unit.Health;

namespace Clarion.Tests.Unit.Checks;

public sealed class ProbePlannerTests
{
    [Theory]
    [InlineData("n2", "n3 (eth0), n2 (eth0)")]
    [InlineData("n3", "n2 (eth0), n3 (eth0)")]
    public void Origins_exclude_the_owner_and_prefer_a_node_without_an_endpoint(string endpoint, string expected) =>
        Assert.Equal(expected, GetOrigins(CheckScenario.CreateLayer2("192.0.2.100", endpoint)));

    [Fact]
    public void Origin_is_on_the_subnet_of_the_IP_even_if_the_owner_replies_elsewhere()
    {
        var cluster = CheckScenario.CreateLayer2("203.0.113.100", "n1");
        CheckScenario.AddInterface(cluster, "n3", "vlan7", "203.0.113.13/24");

        Assert.Equal("n3 (vlan7)", GetOrigins(cluster));
    }

    [Fact]
    public void Subnet_on_the_owner_alone_is_probed_through_the_gateway()
    {
        var cluster = CheckScenario.CreateLayer2("203.0.113.100", "n1");
        CheckScenario.AddInterface(cluster, "n1", "eth1", "203.0.113.11/24");

        Assert.Equal("", GetOrigins(cluster));
        Assert.Equal(
            "router 192.0.2.1", Assert.Single(CheckScenario.Read(cluster).Planner.GetRouterPaths())[0].NextHopName);
    }

    [Fact]
    public void Interface_without_an_address_is_matched_by_name_and_uses_the_node_IP()
    {
        var cluster = new TestCluster("n1", "n2").AddL2Advertisement().AddService("web", "203.0.113.100", "n1")
            .Own("n1", new Layer2Address { Address = "203.0.113.100", Interfaces = ["eth1", "docker0"] });
        foreach (var node in cluster.Nodes.Keys)
        {
            CheckScenario.AddInterface(cluster, node, "docker0", "172.17.0.1/16");
            CheckScenario.AddInterface(cluster, node, "eth1");
        }

        var (target, planner) = CheckScenario.Read(cluster);

        var origin = Assert.Single(planner.GetNeighborOrigins());
        Assert.Equal(("eth1", "192.0.2.12"), (origin.Interface.Name, origin.FindSource(target).ToString()));
    }

    [Fact]
    public void Single_node_skips_the_probe()
    {
        var (target, planner) = CheckScenario.Read(
            new TestCluster("n1").AddL2Advertisement().AddService("web", "192.0.2.100", "n1")
                .Reply("n1", "192.0.2.100"));

        Assert.Empty(planner.GetNeighborOrigins());
        Assert.Equal(StepStatus.Skipped, StepPreconditions.DescribeSkippedResolution(target, planner).Status);
    }

    [Fact]
    public void Only_a_node_inside_the_source_ranges_sends_SYNs()
    {
        var cluster = CheckScenario.CreateLayer2("192.0.2.100", "n3").ChangeService("web", service => service with
        {
            Spec = service.Spec with { LoadBalancerSourceRanges = ["192.0.2.13/32"] },
        });
        var (target, planner) = CheckScenario.Read(cluster);

        var sources = planner.GetNeighborOrigins().Select(origin => origin.FindSource(target)?.ToString());

        Assert.Equal(["192.0.2.13", null], sources);
    }

    [Fact]
    public void Router_is_probed_only_from_a_node_that_does_not_announce_the_IP()
    {
        var paths = Assert.Single(CheckScenario.Read(CheckScenario.CreateBgp("n1", "n2")).Planner.GetRouterPaths());

        Assert.Equal(("n3", "router 192.0.2.2"), (Assert.Single(paths).Origin.Node.Name, paths[0].NextHopName));
        Assert.Empty(CheckScenario.Read(CheckScenario.CreateBgp("n1", "n2", "n3")).Planner.GetRouterPaths());
    }

    [Fact]
    public void Peer_address_from_a_Node_annotation_counts_as_a_router()
    {
        var cluster = new TestCluster("n1", "n2").AddPeer("router");
        var peer = cluster.Configuration.BgpPeers[0];
        var source = new Dictionary<string, string> { [Annotations.PeerAddressFrom] = "clarion-lb.dev/router" };
        peer = peer with { Metadata = peer.Metadata with { Annotations = source } };
        cluster.Configuration = cluster.Configuration with { BgpPeers = [peer] };
        var node = cluster.Nodes["n1"];
        var value = new Dictionary<string, string> { ["clarion-lb.dev/router"] = "192.0.2.7" };
        cluster.Nodes["n1"] = node with { Metadata = node.Metadata with { Annotations = value } };

        var addresses =
            CheckInputReader.ReadPeerAddresses(cluster.CreateInput().Cluster.Configuration.Peers, cluster.Nodes.Values);
        Assert.Contains(IpAddress.ParseOrThrow("192.0.2.7"), addresses);
    }

    [Fact]
    public void MAC_address_of_a_bond_member_identifies_its_node()
    {
        var bond = new HostInterface { Name = "bond0", MemberMacs = ["02:00:00:00:07:01"] };
        var cluster = CheckScenario.CreateLayer2("192.0.2.100", "n1").ChangeReport(
            "n1", report => report with { Host = report.Host with { Interfaces = [.. report.Host.Interfaces, bond] } });

        Assert.True(MacAddress.TryParse(bond.MemberMacs[0], out var mac));
        Assert.Equal("n1", CheckScenario.Read(cluster).Planner.FindNode(mac));
    }

    [Fact]
    public void BGP_node_is_probed_on_the_interface_of_its_next_hop()
    {
        var session = TestCluster.Established("router") with
        {
            Routes = [new BgpRouteGroup { Prefixes = ["203.0.113.0-203.0.113.9"], NextHop = "198.51.100.11" }],
        };
        var cluster = CheckScenario.CreateBgp()
            .ChangeReport("n1", report => report with { Bgp = new BgpSection { Sessions = [session] } });
        CheckScenario.AddInterface(cluster, "n1", "eth1", "198.51.100.11/24");
        CheckScenario.AddInterface(cluster, "n2", "eth1", "198.51.100.12/24");

        var path = Assert.Single(CheckScenario.Read(cluster).Planner.GetBgpNodePaths("n1"));

        Assert.Equal("n2 (eth1)", path.Origin.ToString());
        Assert.Equal("02:00:00:00:01:01", Assert.IsType<NextHop.AnnouncingNode>(path.NextHop).Mac.ToString());
    }

    [Fact]
    public void Node_that_sends_only_the_aggregate_is_not_probed_because_the_host_route_wins()
    {
        var cluster = CheckScenario.CreateBgp("n2", "n3")
            .AddSession("n1", TestCluster.Established("router", "203.0.113.0/24", "203.0.113.1/32"));

        Assert.Equal(["n1"], CheckScenario.Read(cluster).Target.BgpNodes);
    }

    private static string GetOrigins(TestCluster cluster) =>
        string.Join(", ", CheckScenario.Read(cluster).Planner.GetNeighborOrigins());
}
