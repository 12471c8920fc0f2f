using Clarion.Api.Core;
using Clarion.Ipam.Reasons;
using Clarion.Model.Services;
using Clarion.Tests.Unit.Model;

namespace Clarion.Tests.Unit.Ipam;

/// <summary>Tests the annotations of Cilium and kube-vip with the parser and the allocator together.</summary>
public sealed class ForeignRequestTests
{
    private const string CiliumIps = "lbipam.cilium.io/ips";
    private const string CiliumKey = "lbipam.cilium.io/sharing-key";
    private const string CiliumNamespaces = "lbipam.cilium.io/sharing-cross-namespace";
    private const string KubeVipIps = "kube-vip.io/loadbalancerIPs";
    private const string MetalLbIps = "metallb.io/loadBalancerIPs";
    private const string MetalLbKey = "metallb.io/allow-shared-ip";

    private static readonly ServiceSpec SingleStack = new() { Type = "LoadBalancer", ClusterIPs = ["10.96.0.1"] };

    private static readonly ServiceSpec DualStack =
        SingleStack with { ClusterIPs = ["10.96.0.1", "fd96::1"], IpFamilyPolicy = "PreferDualStack" };

    private readonly Cluster cluster = Cluster.Create(
        Cluster.CreatePool("p", "10.0.0.0/28", "fd00::/124"), Cluster.CreatePool("q", "10.0.1.0/28"));

    [Theory]
    [InlineData(CiliumIps)]
    [InlineData("io.cilium/lb-ipam-ips")]
    [InlineData(KubeVipIps)]
    public void New_Service_gets_the_requested_address(string annotation)
    {
        Assert.Equal("10.0.0.5", Put("shop/a", 80, $"{annotation}=10.0.0.5"));
        Assert.Null(cluster.Outcomes["a"].ForeignRequestMismatch);
    }

    [Fact]
    public void Assigned_address_stays_until_the_MetalLB_annotation_applies_the_request()
    {
        Assert.Equal("10.0.0.0", Put("shop/a", 80));
        Assert.Equal("10.0.0.0", Put("shop/a", 80, $"{CiliumIps}=10.0.0.5"));
        cluster.Restart(new Random(1));
        Assert.Equal(("10.0.0.0", AllocationReason.Allocated), (cluster["a"], cluster.GetReason("a")));
        Assert.Contains(
            $"set {MetalLbIps} to \"10.0.0.5\"", cluster.Outcomes["a"].ForeignRequestMismatch?.ToString(),
            StringComparison.Ordinal);

        Assert.Equal("10.0.0.5", Put("shop/a", 80, $"{CiliumIps}=10.0.0.5", $"{MetalLbIps}=10.0.0.5"));
        Assert.Null(cluster.Outcomes["a"].ForeignRequestMismatch);
    }

    [Fact]
    public void Recreated_Service_gets_the_requested_address_instead_of_its_held_one()
    {
        Put("shop/a", 80);
        cluster.Delete("a");
        Assert.Equal("10.0.0.5", Put("shop/a", 80, $"{CiliumIps}=10.0.0.5"));
    }

    [Theory]
    [InlineData($"{MetalLbIps}=10.0.0.7", "10.0.0.7")]
    [InlineData("metallb.io/address-pool=q", "10.0.1.0")]
    [InlineData("metallb.io/address-pool=p", "10.0.0.5")]
    public void MetalLB_annotations_take_precedence(string annotation, string expected)
    {
        Assert.Equal(expected, Put("shop/a", 80, $"{CiliumIps}=10.0.0.5", annotation));
        Assert.Equal(expected == "10.0.0.5", cluster.Outcomes["a"].ForeignRequestMismatch is null);
    }

    [Theory]
    [InlineData(null, "10.0.0.5", "10.0.0.5")]
    [InlineData("10.0.0.5", "10.0.0.5,fd00::5", "10.0.0.5, fd00::5")]
    [InlineData("10.0.0.7", "10.0.0.5,fd00::5", "10.0.0.7, fd00::5")]
    public void Dual_stack_Service_gets_only_the_requested_families(string? specIP, string value, string expected) =>
        Assert.Equal(expected, Put("shop/a", 80, DualStack with { LoadBalancerIP = specIP }, $"{KubeVipIps}={value}"));

    [Theory]
    [InlineData("0.0.0.0", "DHCP")]
    [InlineData("::", "DHCP")]
    [InlineData("web.example.com", "is not an IP address")]
    [InlineData("10.0.0.5,10.0.0.6", "more than one")]
    public void Unsupported_request_keeps_a_new_Service_pending_and_an_assigned_one_allocated(string value, string text)
    {
        Assert.Equal("InvalidRequest", Put("shop/new", 80, $"{KubeVipIps}={value}"));
        Assert.Contains(text, cluster.Outcomes["new"].Detail, StringComparison.Ordinal);

        Put("shop/old", 80);
        Assert.Equal("10.0.0.0", Put("shop/old", 80, $"{KubeVipIps}={value}"));
        Assert.Equal(AllocationReason.Allocated, cluster.GetReason("old"));
        Assert.Contains(text, cluster.Outcomes["old"].ForeignRequestMismatch?.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData($"{CiliumKey}=k", "io.cilium/lb-ipam-sharing-key=k", true)]
    [InlineData($"{CiliumKey}=k", $"{CiliumKey}=other", false)]
    [InlineData($"{CiliumKey}=k", $"{MetalLbKey}=k", false)]
    [InlineData($"{KubeVipIps}=10.0.0.5", $"{KubeVipIps}=10.0.0.5", true)]
    [InlineData($"{KubeVipIps}=10.0.0.5", $"{MetalLbKey}=kube-vip", false)]
    [InlineData("unrelated=1", $"{KubeVipIps}=10.0.0.5", false)]
    public void Address_is_shared_only_within_one_scope(string first, string second, bool isShared)
    {
        Put("shop/a", 80, $"{MetalLbIps}=10.0.0.5", first);
        Assert.Equal(isShared ? "10.0.0.5" : "AddressInUse", Put("shop/b", 81, $"{MetalLbIps}=10.0.0.5", second));
    }

    [Theory]
    [InlineData("", "", false)]
    [InlineData("*", "", false)]
    [InlineData("", "shop", false)]
    [InlineData("other", "shop", false)]
    [InlineData("other,blog", "shop", true)]
    [InlineData("*", "*", true)]
    public void Cilium_key_crosses_namespaces_only_with_mutual_consent(string first, string second, bool isShared)
    {
        Put("shop/a", 80, $"{CiliumIps}=10.0.0.5", $"{CiliumKey}=k", $"{CiliumNamespaces}={first}");
        var result = Put("blog/b", 81, $"{CiliumIps}=10.0.0.5", $"{CiliumKey}=k", $"{CiliumNamespaces}={second}");
        Assert.Equal(isShared ? "10.0.0.5" : "AddressInUse", result);
    }

    [Fact]
    public void Cilium_key_joins_a_shared_address_although_an_earlier_one_is_free()
    {
        Put("shop/a", 80, $"{CiliumIps}=10.0.1.5", $"{CiliumKey}=k");
        Assert.Equal("10.0.1.5", Put("shop/b", 81, $"{CiliumKey}=k"));
        Assert.Equal("10.0.0.0", Put("shop/c", 81, $"{CiliumKey}=k"));
    }

    [Fact]
    public void Dual_stack_Service_gets_only_the_family_in_the_Cilium_annotation() =>
        Assert.Equal("10.0.0.5", Put("shop/a", 80, DualStack, $"{CiliumIps}=10.0.0.5"));

    private string Put(string key, int port, params string[] annotations) => Put(key, port, SingleStack, annotations);

    /// <param name="annotations">The annotations as <c>NAME=VALUE</c>.</param>
    private string Put(string key, int port, ServiceSpec spec, params string[] annotations)
    {
        var name = new ServiceName(key.Split('/')[0], key.Split('/')[1]);
        var service = Objects.CreateService(
            spec, [.. annotations.Select(text => text.Split('=')).Select(parts => (parts[0], parts[1]))]);
        var parsed = ServiceParser.Parse(service);
        return cluster.Put(name.Name, previous => parsed with
        {
            Name = name,
            Ports = [new PortKey(TransportProtocol.Tcp, port)],
            AssignedAddresses = previous.AssignedAddresses,
            Record = previous.Record,
        });
    }
}
