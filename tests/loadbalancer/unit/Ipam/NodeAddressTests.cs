using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Api.Reports;
using Clarion.Inputs;
using Clarion.Ipam;
using Clarion.Model.Hosts;
using Clarion.Model.Tracking;
using Clarion.Primitives;
using Clarion.Tests.Unit.Model;

namespace Clarion.Tests.Unit.Ipam;

/// <summary>Tests each source from which the allocator learns that a pool address belongs to a host.</summary>
public abstract class NodeAddressTests(string hostAddress, string nextAddress)
{
    private static readonly string[] Protected = ["InternalIP", "gateway", "API endpoint", "API VIP"];
    private static readonly string[] Unprotected = ["ExternalIP", "floating IP", "additional address", "subnet"];

    private readonly Cluster cluster = Cluster.Create();
    private readonly IpAddress address = IpAddress.ParseOrThrow(hostAddress);

    public sealed class WithIPv4() : NodeAddressTests("10.0.0.8", "10.0.0.9");

    public sealed class WithIPv6() : NodeAddressTests("fd00::8", "fd00::9");

    public static TheoryData<string> ProtectedSources => [.. Protected];

    public static TheoryData<string> UnprotectedSources => [.. Unprotected];

    public static TheoryData<string> AllSources => [.. Protected, .. Unprotected];

    private string Range => $"{hostAddress}-{nextAddress}";

    [Theory]
    [MemberData(nameof(AllSources))]
    public void Individually_named_address_is_assigned_like_any_other(string source)
    {
        Configure(source, $"{address}/{address.BitCount}", $"{nextAddress}-{nextAddress}");
        Assert.Equal((hostAddress, nextAddress), (Put("a"), Put("b")));
    }

    [Theory]
    [MemberData(nameof(ProtectedSources))]
    public void Protected_address_in_a_range_is_not_assigned_until_the_pool_names_it(string source)
    {
        Configure(source, Range);
        Assert.Equal("AddressReserved", Put("tenant", address));
        Assert.Equal((nextAddress, "PoolExhausted"), (Put("a"), Put("b")));
        Assert.Contains("/32 or /128", cluster.Outcomes["tenant"].GetFailure()!.Fix, StringComparison.Ordinal);
        Assert.Contains("/32 or /128", cluster.Outcomes["b"].GetFailure()!.Fix, StringComparison.Ordinal);

        Configure(source, $"{address}-{address}", $"{nextAddress}-{nextAddress}");
        Assert.Equal(hostAddress, cluster["tenant"]);
    }

    [Theory]
    [MemberData(nameof(UnprotectedSources))]
    public void Other_address_in_a_range_is_assigned_last_or_on_request(string source)
    {
        Configure(source, Range);
        Assert.Equal(hostAddress, Put("explicit", address));
        cluster.Delete("explicit");
        cluster.Advance(Allocator.HoldTime);
        Assert.Equal((nextAddress, hostAddress, "PoolExhausted"), (Put("a"), Put("b"), Put("c")));
    }

    [Theory]
    [MemberData(nameof(AllSources))]
    public void Adopted_address_is_kept_despite_a_conflict_and_a_restart(string source)
    {
        Configure(source, Range);
        cluster.Put("a", request => request with { Families = [address.Family], AssignedAddresses = [address] });
        ReportConflict();
        cluster.Restart(new Random(1));
        Assert.Equal(hostAddress, cluster["a"]);
    }

    [Theory]
    [MemberData(nameof(AllSources))]
    public void Unannounced_address_is_kept_when_it_later_appears_on_a_host(string source)
    {
        Configure("none", Range);
        Put("a");
        Configure(source, Range);
        Assert.Equal(hostAddress, cluster["a"]);
    }

    [Fact]
    public void Conflict_leaves_the_address_in_place_until_another_is_free()
    {
        Configure("none", Range);
        Put("a");
        Put("b");
        ReportConflict();
        Assert.Equal(hostAddress, cluster["a"]);
        Assert.Null(cluster.Outcomes["a"].LastLoss);

        cluster.Delete("b");
        Assert.Equal(nextAddress, cluster["a"]);
    }

    [Fact]
    public void Service_gets_its_own_external_IP_when_the_pool_has_no_other()
    {
        Configure("none", $"{address}-{address}");
        Assert.Equal(
            hostAddress,
            cluster.Put("a", request => request with { Families = [address.Family], ExternalAddresses = [address] }));
    }

    [Fact]
    public void Message_for_a_full_pool_names_the_external_IP_once_that_is_the_cause()
    {
        Configure("none", $"{address}-{address}");
        Put("holder");
        Put("pending");
        cluster.Put("internal", request => request with { IsLoadBalancer = false, ExternalAddresses = [address] });
        Assert.Equal("pool \"p\" is full", cluster.Outcomes["pending"].Detail);

        cluster.Delete("holder");
        var cause = $"{address} is in spec.externalIPs of Service shop/internal";
        var failure = cluster.Outcomes["pending"].GetFailure()!;
        Assert.Equal($"pool \"p\" is full ({cause})", failure.Detail);
        Assert.DoesNotContain("unused Services", failure.Fix, StringComparison.Ordinal);
    }

    private string Put(string name, params IpAddress[] requested) =>
        cluster.Put(name, request => request with { Families = [address.Family], RequestedAddresses = [.. requested] });

    private void ReportConflict()
    {
        cluster.Report("n1", cluster.Reports["n1"] with { Conflicts = [address] });
        cluster.Advance(Allocator.ConflictConfirmationTime);
    }

    private void Configure(string source, params string[] entries)
    {
        var metadata = new ObjectMeta { Name = "n1" };
        var node = new Node
        {
            Metadata = metadata,
            Status = new NodeStatus { Addresses = [new NodeAddress { Type = source, Address = hostAddress }] },
        };
        var slice = new EndpointSlice { Endpoints = [new Endpoint { Addresses = [hostAddress] }] };
        var serverHost = source == "API VIP" ? hostAddress : null;
        cluster.Configure(new ConfigurationTracker().Update(new ConfigurationInput
        {
            Pools = [Objects.CreatePool("p", 0, 1, entries)],
            HostAddresses = HostAddressReader.Read([node], source == "API endpoint" ? slice : null, serverHost),
        }));

        var interfaceAddress = source switch
        {
            "floating IP" or "API VIP" => $"{address}/{address.BitCount}",
            "additional address" or "InternalIP" => $"{address}/{address.BitCount - 8}",
            "subnet" => $"{address with { Value = address.Value + 3 }}/{address.BitCount - 3}",
            _ => "192.0.2.11/24",
        };
        var host = new HostSection
        {
            Interfaces = [new HostInterface { Name = "eth0", Addresses = [interfaceAddress] }],
            Gateways = source == "gateway" ? [hostAddress] : [],
        };
        cluster.Report("n1", NodeNetworkReader.Read(new SpeakerReport { Metadata = metadata, Host = host }).Network);
    }
}
