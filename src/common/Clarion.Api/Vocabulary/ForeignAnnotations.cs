namespace Clarion.Api.Vocabulary;

/// <summary>
/// Recognizes the Service annotations that configure other load balancers. They remain after a migration, or come with
/// a Helm chart. Only those with which Cilium and kube-vip request or share an IP have an effect in Clarion.
/// </summary>
public static class ForeignAnnotations
{
    /// <summary>The names of the annotations that request IPs, in order of precedence.</summary>
    public static readonly ImmutableArray<string> RequestedIPs =
        ["lbipam.cilium.io/ips", "io.cilium/lb-ipam-ips", KubeVipLoadBalancerIPs];

    /// <summary>The current and the older name of Cilium's sharing key.</summary>
    public static readonly ImmutableArray<string> CiliumSharingKey =
        ["lbipam.cilium.io/sharing-key", "io.cilium/lb-ipam-sharing-key"];

    /// <summary>The current and the older name of the namespace list for Cilium's sharing key.</summary>
    public static readonly ImmutableArray<string> CiliumSharingNamespaces =
        ["lbipam.cilium.io/sharing-cross-namespace", "io.cilium/lb-ipam-sharing-cross-namespace"];

    /// <summary>Requests IPs in kube-vip, where all Services that request the same IP share it.</summary>
    public const string KubeVipLoadBalancerIPs = "kube-vip.io/loadbalancerIPs";

    private static readonly ImmutableArray<(string Prefix, string Product)> Prefixes =
    [
        ("lbipam.cilium.io/", "Cilium"),
        ("io.cilium/lb-ipam-", "Cilium"),
        ("kube-vip.io/", "kube-vip"),
        ("purelb.io/", "PureLB"),
        ("lb.kubesphere.io/", "OpenELB"),
        ("eip.openelb.kubesphere.io/", "OpenELB"),
        ("protocol.openelb.kubesphere.io/", "OpenELB"),
        ("projectcalico.org/loadBalancerIPs", "Calico"),
        ("projectcalico.org/ipv4pools", "Calico"),
        ("projectcalico.org/ipv6pools", "Calico"),
        ("loxilb.io/", "LoxiLB"),
        ("svccontroller.k3s.cattle.io/", "K3s ServiceLB"),
        ("service.beta.kubernetes.io/aws-load-balancer-", "AWS"),
        ("service.beta.kubernetes.io/azure-", "Azure"),
        ("service.beta.kubernetes.io/do-loadbalancer-", "DigitalOcean"),
        ("service.beta.kubernetes.io/linode-loadbalancer-", "Linode"),
        ("service.beta.kubernetes.io/oci-load-balancer-", "Oracle Cloud"),
        ("service.beta.kubernetes.io/alibaba-cloud-loadbalancer-", "Alibaba Cloud"),
        ("service.beta.kubernetes.io/openstack-internal-load-balancer", "OpenStack"),
        ("loadbalancer.openstack.org/", "OpenStack"),
        ("cloud.google.com/load-balancer-type", "Google Cloud"),
        ("networking.gke.io/", "Google Cloud"),
        ("load-balancer.hetzner.cloud/", "Hetzner Cloud"),
    ];

    /// <summary>Returns whether Clarion implements an annotation of another load balancer.</summary>
    public static bool IsSupported(string annotation) => RequestedIPs.Contains(annotation)
        || CiliumSharingKey.Contains(annotation) || CiliumSharingNamespaces.Contains(annotation);

    /// <summary>Returns the name of the product that an annotation belongs to, or null if it is not known.</summary>
    public static string? FindProduct(string annotation)
    {
        foreach (var (prefix, product) in Prefixes)
        {
            if (annotation.StartsWith(prefix, StringComparison.Ordinal))
                return product;
        }

        return null;
    }
}
