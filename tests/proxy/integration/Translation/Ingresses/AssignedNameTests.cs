using Clarion.Routing.Matching;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests that the most specific assignment of a name also applies to the wider hosts of Ingresses.</summary>
public sealed class AssignedNameTests : AnnotationTest
{
    [Theory]
    [InlineData("*.example")]
    [InlineData("")]
    public void Wider_rule_gets_no_traffic_for_an_unused_name_of_another_namespace(string host)
    {
        Cluster.PutIngress("a/wide", $"rules: [{IngressCluster.Rule(host, "Prefix / web")}]");
        Assert.True(IsServed("bank.example"));

        Cluster.AssignDomains("*=a", "bank.example=b", "shared.example=a+b");

        Assert.False(IsServed("Bank.example"));
        Assert.True(IsServed("shared.example"));
        Assert.True(IsServed("www.example"));
    }

    private bool IsServed(string host) =>
        Cluster.Translate().Snapshot.Ports.Any(port => new RouteTable(port).FindListener(host)!.Rules.Count > 0);
}
