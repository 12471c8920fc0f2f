using Clarion.Api.Core;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests that one namespace cannot weaken the Ingresses of another namespace or the proxies.</summary>
public sealed class IngressIsolationTests : IngressProxyTest
{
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

        Cluster.AllowsExternalNames = true;

        var result = Cluster.TranslateFromScratch();

        Assert.Equal(2, result.Snapshot.Ports.Count);
        Assert.All(result.Snapshot.Ports, port => Assert.Equal(["192.0.2.1", "10.96.0.7"], port.Addresses));
        Assert.Equal(["192.0.2.1"], result.Ingresses.Classes["clarion"].Addresses);
    }

    [Fact]
    public void First_snapshot_waits_only_for_the_Secrets_of_the_first_translation()
    {
        var secrets = Cluster.Informers.NamedSecrets;
        secrets.Find(new("a", "users"));
        secrets.RemoveUnused(_ => true);
        Assert.True(secrets.IsLoading);

        secrets.Find(new("b", "new-in-each-translation"));
        secrets.RemoveUnused(key => key.Namespace == "b");

        Assert.False(secrets.IsLoading);
    }
}
