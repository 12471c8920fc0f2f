using System.Text.Json.Nodes;
using Clarion.Schemas;

namespace Clarion.Migration.Sources;

/// <summary>Converts Cilium's IP pools and L2 announcement policies, and reports its BGP resources.</summary>
internal sealed class CiliumSource : IMigrationSource
{
    private static readonly SourceResource Pools = Create("CiliumLoadBalancerIPPool", "ciliumloadbalancerippools");

    private static readonly SourceResource Policies =
        Create("CiliumL2AnnouncementPolicy", "ciliuml2announcementpolicies");

    private static readonly (SourceResource Resource, string Alternative)[] BgpResources =
    [
        (Create("CiliumBGPClusterConfig", "ciliumbgpclusterconfigs"),
            "Create a BGPPeer for each peer, with myASN, peerASN, peerAddress and nodeSelectors."),
        (Create("CiliumBGPPeerConfig", "ciliumbgppeerconfigs"),
            "Set holdTime, keepaliveTime, passwordSecret, ebgpMultiHop and enableGracefulRestart in each BGPPeer."),
        (Create("CiliumBGPAdvertisement", "ciliumbgpadvertisements"),
            "Create a BGPAdvertisement for load balancer IPs. Keep Cilium's BGP for pod CIDRs and cluster IPs."),
        (Create("CiliumBGPNodeConfigOverride", "ciliumbgpnodeconfigoverrides"),
            "Create a BGPPeer with nodeSelectors, routerID and sourceAddress for the node."),
        (Create("CiliumBGPPeeringPolicy", "ciliumbgppeeringpolicies"),
            "Create a BGPPeer for each neighbor, and a BGPAdvertisement. Keep Cilium's BGP for pod CIDRs."),
    ];

    public IReadOnlyList<SourceResource> Resources { get; } =
        [Pools, Policies, .. BgpResources.Select(entry => entry.Resource)];

    public IEnumerable<ObjectReport> Analyze(MigrationContext context)
    {
        var reports = context.Find(Pools).Select(pool => ConvertPool(context, pool)).ToList();
        var poolNames = reports.SelectMany(report => report.Output)
            .Select(output => new InputObject(output.Json).Name).ToList();
        var policies = context.Find(Policies).Select(policy => ConvertPolicy(context, policy, poolNames)).ToList();
        if (!policies.Exists(policy => policy.Output.Count > 0))
        {
            foreach (var report in reports.Where(report => report.Output.Count > 0))
                report.Notes.Add("The output does not announce this pool. Add an L2Advertisement or BGPAdvertisement.");
        }

        reports.AddRange(policies);
        foreach (var (resource, alternative) in BgpResources)
        {
            foreach (var item in context.Find(resource))
            {
                var report = new ObjectReport(item);
                var isLost = AnnouncesServices(context, item) && !context.FindAccepted("BGPAdvertisement").Any();
                report.Lose("", "Clarion does not read Cilium's BGP resources.", alternative,
                    isLost ? LossImpact.Announcement : LossImpact.Setting);
                reports.Add(report);
            }
        }

        return reports;
    }

    private static bool AnnouncesServices(MigrationContext context, InputObject item) =>
        FlatField.FindAll(context, item).Exists(setting => setting.Value == "LoadBalancerIP")
        || item.Spec.GetArray("virtualRouters").EnumerateObjects().Any(router => router["serviceSelector"] is not null);

    private static SourceResource Create(string kind, string plural) =>
        new SourceResource("cilium.io", kind, plural, "v2", "v2alpha1");

    private static ObjectReport ConvertPool(MigrationContext context, InputObject pool)
    {
        var report = new ObjectReport(pool);
        report.LoseOtherFields(
            pool.Spec, "spec", "blocks", "cidrs", "allowFirstLastIPs", "disabled", "serviceSelector");
        var ranges = ReadRanges(pool.Spec, report);
        if (ranges.Count == 0)
        {
            report.Lose("spec.blocks", "The pool has no valid addresses.", "Add a block.", LossImpact.Invalid);
            return report;
        }

        var spec = new JsonObject { ["addresses"] = AddressRanges.Format(ranges) };
        if (pool.Spec.GetBoolean("disabled") == true)
        {
            spec["autoAssign"] = false;
            report.Notes.Add("The pool is disabled, so autoAssign is false. Services can still request its IPs.");
        }

        var selector = new CiliumServiceSelector(pool.Spec.GetObject("serviceSelector"));
        if (selector.SelectsByName)
        {
            spec["autoAssign"] = false;
            report.Lose("spec.serviceSelector",
                $"A pool cannot select Services by {CiliumServiceSelector.NameKey}, so autoAssign is false.",
                "Request the pool with the annotation metallb.io/address-pool, or select the Services by label.");
        }

        if (CreateAllocation(selector) is { Count: > 0 } allocation)
            spec["serviceAllocation"] = allocation;
        context.AddOutput(report, "IPAddressPool", pool.Name, spec);
        return report;
    }

    private static List<IpRange> ReadRanges(JsonObject spec, ObjectReport report)
    {
        var ranges = new List<IpRange>();
        foreach (var field in (string[])["blocks", "cidrs"])
        {
            // YAML reads an unquoted No as false. The versions with "cidrs" always reserved both ends.
            var skipEnds = spec["allowFirstLastIPs"] is { } allow
                ? allow.ToString() is "No" or "false"
                : field == "cidrs";
            foreach (var (index, node) in (spec.GetArray(field) ?? []).Index())
            {
                var block = node as JsonObject;
                var start = block.GetString("start");
                var parsed = block.GetString("cidr") is { } cidr
                    ? AddressRanges.ParseCidr(cidr, skipEnds)
                    : AddressRanges.ParseRange(start, block.GetString("stop") ?? start);
                if (parsed is { } range)
                {
                    ranges.AddRange(AddressRanges.Subtract(range, ranges));
                }
                else
                {
                    report.Lose($"spec.{field}[{index}]", $"Invalid block {node?.ToJsonString()}.",
                        "Use a CIDR, or start and stop addresses in ascending order.", LossImpact.Invalid);
                }
            }
        }

        return ranges;
    }

    private static JsonObject CreateAllocation(CiliumServiceSelector selector)
    {
        var allocation = new JsonObject();
        if (selector.NamespaceExpressions is [JsonObject only] && only.GetString("operator") == "In")
        {
            allocation.SetCopy("namespaces", only["values"]);
        }
        else if (selector.NamespaceExpressions.Count > 0)
        {
            allocation.SetSelector(
                "namespaceSelectors", new JsonObject { ["matchExpressions"] = selector.NamespaceExpressions });
        }

        allocation.SetSelector("serviceSelectors", selector.Labels);
        return allocation;
    }

    private static ObjectReport ConvertPolicy(MigrationContext context, InputObject policy, List<string> poolNames)
    {
        var report = new ObjectReport(policy);
        report.LoseOtherFields(
            policy.Spec, "spec", "serviceSelector", "nodeSelector", "interfaces", "externalIPs", "loadBalancerIPs");
        if (policy.Spec.GetBoolean("externalIPs") == true)
        {
            var isUsed = context.Input.Objects.Any(
                item => item.Kind == "Service" && item.Spec.GetArray("externalIPs") is { Count: > 0 });
            report.Lose("spec.externalIPs", "Clarion does not announce the addresses in a Service's spec.externalIPs.",
                "Use type LoadBalancer, and request each address with the annotation metallb.io/loadBalancerIPs.",
                isUsed ? LossImpact.Announcement : LossImpact.Setting);
        }

        if (policy.Spec.GetBoolean("loadBalancerIPs") != true)
        {
            report.Lose("spec.loadBalancerIPs", "The policy announces no load balancer IPs, so it is not converted.",
                "Create an L2Advertisement if you need one.");
            return report;
        }

        // Without these conditions, the advertisement would expose more Services on the network.
        var selector = new CiliumServiceSelector(policy.Spec.GetObject("serviceSelector"));
        if (selector.SelectsByName || selector.NamespaceExpressions.Count > 0)
        {
            report.Lose("spec.serviceSelector",
                "An L2Advertisement cannot select Services by namespace or name, so the policy is not converted.",
                "Create an L2Advertisement that selects the Services by label, or that names a pool for them.",
                context.FindAccepted("L2Advertisement").Any() ? LossImpact.Setting : LossImpact.Announcement);
            return report;
        }

        var spec = new JsonObject();
        if (poolNames.Count > 0)
            spec["ipAddressPools"] = MigrationContext.ToArray(poolNames);
        spec.SetSelector("serviceSelectors", selector.Labels);
        spec.SetSelector("nodeSelectors", policy.Spec["nodeSelector"]);
        var patterns = policy.Spec.GetArray("interfaces").EnumerateStrings().ToList();
        if (patterns.Find(pattern => InterfacePatterns.GetNames(pattern) is null) is { } openPattern)
        {
            report.Lose("spec.interfaces",
                $"The regular expression \"{openPattern}\" is not a list of exact names, so the L2Advertisement "
                    + "is not restricted to any interfaces.",
                "To restrict it, list the interface names in its spec.interfaces.");
        }
        else if (patterns.Count > 0)
        {
            var names = patterns.SelectMany(pattern => InterfacePatterns.GetNames(pattern)!);
            spec["interfaces"] = MigrationContext.ToArray(names.Distinct());
        }

        if (poolNames.Count == 0)
        {
            report.Notes.Add("No Cilium pool was converted, so the L2Advertisement announces all IPAddressPools, "
                + "including those meant only for BGP. To restrict it, list the pools in its spec.ipAddressPools.");
        }

        context.AddOutput(report, "L2Advertisement", policy.Name, spec);
        return report;
    }
}
