using System.Text;
using Clarion.Flows.Planning;
using Clarion.Inspection.Findings;
using Clarion.Ipam.Reasons;
using Clarion.Model.Refusals;
using Clarion.Neighbors.Interfaces;
using Clarion.Placement.Reasons;
using Clarion.Primitives;
using Clarion.Routing.Reasons;

namespace Clarion.Tests.Architecture.Documents;

/// <summary>docs/reasons.md, made from the catalogues: the text about a reason stands in the code alone.</summary>
internal static class ReasonPage
{
    public const string Path = "docs/reasons.md";

    public static string Render()
    {
        var page = new StringBuilder();
        page.Append("""
            # Reasons

            Whenever Clarion rejects, withholds or changes something, it gives one of these reasons in events,
            conditions and logs. Each entry says what happened and what to do about it.

            <!-- Generated from src/core. Update it with `CLARION_UPDATE=1 ./test --suite architecture`. -->

            """);
        Chapter(page, "Invalid configuration", """
            Why an object, or one of its entries, does not take effect. The reason is in an event on the object and
            in the log. Until the object is fixed, its last valid version stays in effect. If there is none, Services
            keep the addresses they already have from it, and no new ones are assigned.
            """, RefusalReasons.Catalogue);
        Chapter(page, "Address allocation", """
            The reason of a Service's `clarion-lb.dev/AddressAllocated` condition. If a Service requests another
            address and cannot have it, it keeps the one it has, and the reason says why.
            """, AllocationReasons.Catalogue);
        Chapter(page, "Lost addresses", """
            Why a Service lost an address, as given in its `ClearAssignment` event.
            """, LossReasons.Catalogue);
        Chapter(page, "Pools", """
            Why a pool does or does not serve a Service, as listed by `clarion explain NAMESPACE/NAME`.
            """, PoolReasons.Catalogue);
        Chapter(page, "Announcement", """
            Why a Service is announced from a particular node, or not at all. The speakers log it; if no node
            announces the Service, it is also the reason of its `clarion-lb.dev/Announced` condition.
            """, PlacementReasons.Catalogue);
        Chapter(page, "Nodes", """
            Why a node does or does not announce a Service, as listed by `clarion explain NAMESPACE/NAME`.
            """, NodeReasons.Catalogue);
        Chapter(page, "L2Advertisements", """
            Why an L2Advertisement does or does not apply to a Service, as listed by
            `clarion explain NAMESPACE/NAME`.
            """, AdvertisementReasons.Catalogue);
        Chapter(page, "Stable flows", """
            The reason of a Service's `clarion-lb.dev/StableFlows` condition; see [flows.md](flows.md).
            """, FlowReasons.Catalogue);
        Chapter(page, "Gateways and routes", """
            Why a Gateway, one of its listeners or an HTTPRoute does not do all that it asks for, as given in the
            conditions of its status.
            """, RoutingReasons.Catalogue);
        Chapter(page, "Network interfaces", """
            Why a speaker does not announce on an interface, as given by its `/readyz`, `clarion nodes` and the
            `noUsableInterface` event on its pod.
            """, InterfaceVerdicts.Catalogue);
        Chapter(page, "Node settings", """
            Settings of a node that layer 2 mode does not work well with. Its speaker logs each once, and
            `clarion warnings` lists them.
            """, HostProblems.Catalogue);
        Chapter(page, "Findings of the command line", """
            What `clarion status`, `warnings` and `explain` detect beyond what the controller and speakers report.
            """, FindingReasons.Catalogue);
        return page.ToString();
    }

    private static void Chapter<TReason>(
        StringBuilder page, string title, string about, ReasonCatalogue<TReason> catalogue)
        where TReason : struct, Enum
    {
        page.Append($"\n## {title}\n\n{about}\n");
        foreach (var text in catalogue.All)
            page.Append($"\n### {text.Code}\n\n{text.Sentence}\n\n{text.Remedy}\n");
    }
}
