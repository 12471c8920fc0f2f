using Clarion.Api.Reports;
using Clarion.Checks.Planning;
using Clarion.Model.Services;
using Clarion.Primitives;
using Clarion.Tests.Unit.Health;

namespace Clarion.Tests.Unit.Checks;

/// <summary>The target and the planner for the Service "web" of a test cluster.</summary>
internal sealed record CheckScenario(CheckTarget Target, ProbePlanner Planner)
{
    /// <summary>Creates three nodes, of which n1 replies for the IP.</summary>
    public static TestCluster CreateLayer2(string address, params string[] endpointNodes) =>
        new TestCluster("n1", "n2", "n3").AddL2Advertisement().AddService("web", address, endpointNodes)
            .Reply("n1", address);

    /// <summary>Creates three nodes, of which the given ones advertise 203.0.113.1 to the peer 192.0.2.2.</summary>
    public static TestCluster CreateBgp(params string[] announcers)
    {
        var cluster = new TestCluster("n1", "n2", "n3").AddBgpAdvertisement().AddService("web", "203.0.113.1", "n1");
        var session = TestCluster.Established("router", "203.0.113.0/24") with { Address = "192.0.2.2:179" };
        foreach (var node in announcers)
            cluster.AddSession(node, session);
        return cluster;
    }

    public static void AddInterface(TestCluster cluster, string node, string name, params string[] addresses)
    {
        var link = new HostInterface
        {
            Name = name,
            Mac = $"02:00:00:00:01:0{node[^1]}",
            HasCarrier = true,
            Addresses = addresses,
        };
        cluster.ChangeReport(
            node, report => report with { Host = report.Host with { Interfaces = [.. report.Host.Interfaces, link] } });
    }

    public static CheckScenario Read(TestCluster cluster)
    {
        var reader = new CheckInputReader(
            cluster.Evaluate(), new HashSet<IpAddress> { IpAddress.ParseOrThrow("192.0.2.2") });
        var service = cluster.Services["web"];
        var request = ServiceParser.Parse(service);
        var target = reader.ReadTarget(
            service, request, request.AssignedAddresses[0], cluster.Slices.SelectMany(slice => slice.Endpoints!));
        return new CheckScenario(target, new ProbePlanner(target, reader.Nodes));
    }
}
