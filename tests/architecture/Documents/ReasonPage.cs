using System.Text;
using Clarion.Checks.Evaluation;
using Clarion.Flows.Planning;
using Clarion.Health.Addresses;
using Clarion.Health.Bgp;
using Clarion.Health.General;
using Clarion.Health.Layer2;
using Clarion.Health.Membership;
using Clarion.Inspection.Findings;
using Clarion.Ipam.Reasons;
using Clarion.Model.Validation;
using Clarion.Neighbors.Interfaces;
using Clarion.Placement.Reasons;
using Clarion.Primitives;
using Clarion.Translation.Reasons;
using Clarion.Vip;

namespace Clarion.Tests.Architecture.Documents;

/// <summary>Renders docs/reference/reasons.md from the reason catalogs.</summary>
internal static class ReasonPage
{
    public const string Path = "docs/reference/reasons.md";

    /// <summary>Marks a section whose codes appear in no condition or metric, or belong to stable flows.</summary>
    public const string NotStable = "These codes can change in any release.";

    public static string Render()
    {
        var page = new StringBuilder();
        page.Append("""
            # Reasons

            When Clarion rejects, withholds or changes something, it reports a reason code in Events, conditions and
            logs. You can use the codes in scripts and alerts, unless their section states that they can change. Each
            entry describes the cause and the fix.

            <!-- Generated from the code. Update it with `CLARION_UPDATE=1 ./test --suite architecture`. -->

            """);
        AppendSection(page, "Invalid configuration", """
            These reasons explain why a configuration object, or one of its entries, does not take effect. They appear
            in an Event on the object and in the log. Until you fix the object, its last valid version stays in
            effect. If there is no valid version, Services keep the IPs already allocated from that object, and no
            new IPs are allocated from it.
            """, ValidationReasons.Catalog);
        AppendSection(page, "Address allocation", """
            These reasons appear in the `clarion-lb.dev/AddressAllocated` condition of a Service. If a Service
            requests a different IP and the request cannot be met, the Service keeps its current IP until another
            Service needs it.
            """, AllocationReasons.Catalog);
        AppendSection(page, "Lost addresses", """
            These reasons explain why a Service lost its load balancer IP. They appear in the `ClearAssignment` Event
            of the Service.
            """, LossReasons.Catalog, isStable: false);
        AppendSection(page, "Announcement", """
            These reasons explain why a particular node announces a Service, or why no node does. Speakers log them.
            If no node announces the Service, the reason also appears in its `clarion-lb.dev/Announced` condition.
            """, PlacementReasons.Catalog);
        AppendSection(page, "Nodes", """
            These reasons explain whether a node announces a Service. `clarion explain NAMESPACE/NAME` lists one for
            each node.
            """, NodeReasons.Catalog, isStable: false);
        AppendSection(page, "L2Advertisements", """
            These reasons explain whether an L2Advertisement applies to a Service. `clarion explain NAMESPACE/NAME`
            lists them.
            """, AdvertisementReasons.Catalog, isStable: false);
        AppendSection(page, "Stable flows", """
            These reasons appear in the `clarion-lb.dev/StableFlows` condition of a Service. See [Stable
            flows](../guides/stable-flows.md#how-it-works).
            """, FlowReasons.Catalog, isStable: false);
        AppendSection(page, "Dead endpoints", """
            These reasons explain why the controller does or does not mark the pods of a dead node as not ready. See
            [Remove dead endpoints](../guides/high-availability.md#dead-endpoints).
            """, DeadEndpointReasons.Catalog);
        AppendSection(page, "Gateways and routes", """
            These reasons explain why a Gateway, a listener or a route is not fully in effect. They appear in the
            status conditions of the object. For an Ingress or IngressClass, they appear in Warning Events.
            """, RoutingReasons.Catalog);
        AppendSection(page, "Network interfaces", """
            These reasons explain why a speaker does not announce on an interface. They appear in the speaker's
            `/readyz` response, in `clarion nodes`, and in the `noUsableInterface` Event on the speaker's pod.
            """, InterfaceVerdicts.Catalog, isStable: false);
        AppendSection(page, "Node settings", """
            These reasons identify node settings that interfere with layer 2 mode. The speaker logs each one once, and
            `clarion warnings` lists them.
            """, HostProblems.Catalog);
        AppendSection(page, "CLI findings", """
            `clarion status`, `clarion warnings` and `clarion explain` detect these problems in addition to the
            problems that the controller and the speakers report.
            """, FindingReasons.Catalog, isStable: false);
        AppendHealthSections(page);
        AppendSection(page, "Path checks", """
            These reasons explain why a step of [`clarion check`](../operations/check.md) did not pass.
            """, CheckReasons.Catalog, isStable: false);
        AppendSection(page, "Virtual IP", """
            `clarion vip status` reports these problems of the API server's [VIP](../guides/control-plane-vip.md).
            """, VipReasons.Catalog, isStable: false);
        return page.ToString();
    }

    private static void AppendHealthSections(StringBuilder page)
    {
        AppendSection(page, "Health", """
            These reasons explain the [health](../concepts/health.md) of a load balancer IP. They appear in the
            `clarion-lb.dev/Healthy` condition of a Service, in Events, in metrics and in the CLI.
            """, HealthReasons.Catalog);
        AppendSection(page, "Health: addresses", """
            These health findings concern the IPs that Services have or request.
            """, AddressHealthReasons.Catalog);
        AppendSection(page, "Health: layer 2", """
            These health findings concern ARP and NDP announcements.
            """, Layer2HealthReasons.Catalog);
        AppendSection(page, "Health: failure detection", """
            These health findings concern the probes and the gossip between nodes.
            """, MembershipHealthReasons.Catalog);
        AppendSection(page, "Health: BGP", """
            These health findings concern BGP sessions and routes.
            """, BgpHealthReasons.Catalog);
    }

    private static void AppendSection<TReason>(
        StringBuilder page, string title, string introduction, ReasonCatalog<TReason> catalog, bool isStable = true)
        where TReason : struct, Enum
    {
        page.Append($"\n## {title}\n\n{introduction}\n");
        if (!isStable)
            page.Append($"\n{NotStable}\n");
        foreach (var text in catalog.All)
            page.Append($"\n### {text.Code}\n\n{text.Sentence}\n\n{text.Remedy}\n");
    }
}
