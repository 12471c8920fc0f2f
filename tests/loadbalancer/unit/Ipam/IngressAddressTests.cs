using Clarion.Ipam;
using Clarion.Model.Services;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Ipam;

/// <summary>Tests the address that the Helm values reserve for the Ingress.</summary>
public sealed class IngressAddressTests
{
    private const string Reserved = "10.0.0.1";

    private static readonly IpAddress Address = IpAddress.ParseOrThrow(Reserved);

    private static readonly ServiceRequest Ingress = Cluster.CreateRequest("ingress") with
    {
        Name = new ServiceName("edge", "ingress"),
        RequestedAddresses = [Address],
    };

    private readonly Cluster cluster = Cluster.Create();

    [Theory]
    [InlineData("10.0.0.1-10.0.0.2", false, "10.0.0.2")]
    [InlineData("10.0.0.1-10.0.0.1", false, "PoolExhausted")]
    [InlineData("10.0.0.1-10.0.0.2", true, "AddressInUse")]
    public void Waiting_Service_does_not_get_the_address(string range, bool isRequested, string outcome)
    {
        Reserve();
        cluster.Put("traefik", request => request with { RequestedAddresses = isRequested ? [Address] : [] });

        cluster.SetPools(Cluster.CreatePool("p", range));
        cluster.Put(Ingress);

        Assert.Equal((outcome, Reserved), (cluster["traefik"], cluster["ingress"]));
    }

    [Fact]
    public void Service_keeps_the_address_until_it_is_deleted()
    {
        cluster.SetPools(Cluster.CreatePool("p", "10.0.0.1-10.0.0.1"));
        cluster.Put("traefik");
        cluster.Put("waiting");

        Reserve();
        cluster.Put(Ingress);
        Assert.Equal((Reserved, "AddressInUse"), (cluster["traefik"], cluster["ingress"]));

        cluster.Delete("traefik");
        Assert.Equal(("PoolExhausted", Reserved), (cluster["waiting"], cluster["ingress"]));
    }

    [Theory]
    [InlineData("tenant", "10.0.0.2", "AddressInUse")]
    [InlineData("traefik", Reserved, "10.0.0.2")]
    public void Ingress_gives_up_its_old_address_only_for_the_new_one(string name, string ingress, string outcome)
    {
        var previous = IpAddress.ParseOrThrow("10.0.0.2");
        cluster.SetPools(Cluster.CreatePool("p", "10.0.0.1-10.0.0.2"));
        cluster.Put("traefik");
        cluster.Put(Ingress with { RequestedAddresses = [previous] });
        Reserve();
        cluster.Put(Ingress);

        cluster.Put(name, request => request with { RequestedAddresses = [previous] });

        Assert.Equal((ingress, outcome), (cluster["ingress"], cluster[name]));
    }

    private void Reserve() => cluster.Send(new IngressAddressesReserved("edge", [Address]));
}
