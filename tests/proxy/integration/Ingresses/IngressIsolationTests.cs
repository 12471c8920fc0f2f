using Clarion.Api.Core;
using Clarion.GatewayController;
using Clarion.Translation;
using static Clarion.Tests.Integration.Proxy.Ingresses.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Ingresses;

/// <summary>Tests that one namespace cannot weaken the Ingresses of another namespace or the proxies.</summary>
public sealed class IngressIsolationTests : IngressProxyTest
{
    public IngressIsolationTests() => Cluster.ShareHosts();

    public override async ValueTask InitializeAsync() => await StartServicesAsync("a/web", "a/admin", "b/web");

    [Theory]
    [InlineData("Exact /admin", "Prefix /admin", "/admin", "/admin/users")]
    [InlineData("Exact /admin/", "Exact /admin", "/admin/", "/admin")]
    [InlineData("Prefix /admin", "ImplementationSpecific /admin", "/admin/users", "/admin.php")]
    public async Task Path_that_loses_a_conflict_keeps_the_requests_that_the_older_path_does_not_match(
        string olderPath, string newerPath, string contested, string uncontested)
    {
        Cluster.PutIngress("b/older", $"rules: [{Rule("shop", $"{olderPath} web")}]");
        Cluster.PutIngress("a/site", $"rules: [{Rule("shop", "Prefix / web")}]");
        Cluster.PutIngress("a/admin", $"rules: [{Rule("shop", $"{newerPath} admin")}]");

        await AssertOutcomesAsync($"http://shop{contested} -> b/web", $"http://shop{uncontested} -> a/admin");
        Assert.StartsWith("IngressConflict:", Assert.Single(Cluster.GetProblems("a/admin")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Other_namespace_cannot_change_the_precedence_between_the_paths_of_one_namespace()
    {
        Cluster.PutIngress("b/older", $"rules: [{Rule("shop", "Exact /admin web")}]");
        Cluster.PutIngress("a/site", $"rules: [{Rule("shop", "Prefix /admin web", "Exact /admin/ admin")}]");

        await AssertOutcomesAsync("http://shop/admin/ -> a/admin", "http://shop/admin/x -> a/web");
    }

    [Fact]
    public void Ports_of_a_class_list_its_IPs_so_that_an_ExternalName_cannot_form_a_loop()
    {
        var service = Cluster.Translate().Ingresses.Classes["clarion"].Service.BuildService();
        var status = new LoadBalancerStatus([new LoadBalancerIngress("192.0.2.1")]);
        Cluster.Put(Cluster.Informers.Services, service with
        {
            Spec = service.Spec with { ClusterIPs = ["10.96.0.7"] },
            Status = new ServiceStatus { LoadBalancer = status },
        });

        var result = Translator.Translate(new InputReader(Cluster.Informers).Read(isFullTranslation: true) with
        {
            AllowsExternalNames = true,
            FindProxyPort = Cluster.FindProxyPort,
        });

        Assert.Equal(2, result.Snapshot.Ports.Count);
        Assert.All(result.Snapshot.Ports, port => Assert.Equal(["192.0.2.1", "10.96.0.7"], port.Addresses));
        Assert.Equal(["192.0.2.1"], result.Ingresses.Classes["clarion"].Addresses);
    }

    [Fact]
    public void First_snapshot_waits_only_for_the_Secrets_of_the_first_translation()
    {
        var secrets = Cluster.Informers.NamedSecrets;
        secrets.Find(new("a", "users"));
        secrets.RemoveUnused();
        Assert.True(secrets.IsLoading);

        secrets.Find(new("b", "new-in-each-translation"));
        secrets.RemoveUnused();

        Assert.False(secrets.IsLoading);
    }
}
