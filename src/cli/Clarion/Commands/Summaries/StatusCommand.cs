using System.Text.Json.Nodes;
using Clarion.Api.Meta;
using Clarion.Health;
using Clarion.Inspection.Findings;
using Clarion.Inspection.Sites;
using Clarion.Model.Validation;

namespace Clarion.Commands.Summaries;

/// <summary>Implements <c>clarion status</c>, which shows a one-screen overview of the installation.</summary>
internal static class StatusCommand
{
    /// <summary>
    /// The row limit that keeps the node and warning tables on one screen. JSON and YAML output has all rows.
    /// </summary>
    private const int MaxListedRows = 10;

    public static Command Create(Invocation invocation) => new QueryCommand(
        invocation,
        ("status", "Show an overview of the components, sites, Services, pools, nodes and warnings.",
            ["clarion status", "clarion status -w", "clarion status -o json"]),
        (session, _, cancellationToken) => Inspector.InspectAsync(
            session,
            async cluster => Report(
                cluster,
                await new GatewayReader(session, cancellationToken).ReadWithFailuresAsync(),
                await new VipReader(session, cluster).ReadAsync(cancellationToken)),
            cancellationToken));

    /// <summary>Returns the summary lines for the components, Services, routing and configuration.</summary>
    public static Fact[] GetSummaryFacts(ClusterView cluster, GatewayView gateways, VipView vips)
    {
        var speakers = cluster.Pods.Where(pod => pod.IsSpeaker).ToList();
        var minReadySpeakers = Math.Max(NodeFindings.IsAllocationOnly(cluster) ? 0 : 1, speakers.Count);
        List<Fact> facts =
        [
            new Fact("Controller", "controller", SummarizeController(cluster)),
            new Fact("Speakers", "speakers", SummarizePods(cluster, speakers, minReadySpeakers)),
            new Fact("Services", "services", SummarizeServices(cluster)),
        ];
        if (cluster.Snapshot.IsProxyOnly)
            facts = [new Fact("Load balancer", "loadBalancer", "another product, which was not checked")];
        var addresses = cluster.Health.Addresses.Values
            .Where(address => !address.Services.All(name => cluster.GetService(name).IsScaledToZero)).ToList();
        if (addresses.Count > 0)
            facts.Add(new Fact("IP health", "health", HealthCells.Summarize(addresses)));
        if (vips.Addresses.Count > 0)
            facts.Add(new Fact("API server VIP", "vips", SummarizeVips(vips)));
        else if (cluster.Snapshot.VipAgents.Error is not null)
            facts.Add(new Fact("API server VIP", "vips", new Cell("not checked (cannot list kube-system pods)", null)));
        if (gateways.Gateways.Count > 0)
            facts.Add(new Fact("Gateways", "gateways", SummarizeGateways(cluster, gateways)));
        else if (!gateways.IsListed("Gateway") || !gateways.IsListed("GatewayClass"))
            facts.Add(new Fact("Gateways", "gateways", new Cell("not checked", null)));
        if (gateways.IsIngressEnabled)
            facts.Add(new Fact("Ingresses", "ingresses", SummarizeIngresses(gateways)));
        else if (!gateways.IsListed("IngressClass"))
            facts.Add(new Fact("Ingresses", "ingresses", new Cell("not checked", null)));
        if (gateways.Gateways.Count > 0 || gateways.IsIngressEnabled)
            facts.Add(new Fact("Multi-tenancy", "multiTenancy", SummarizeTenancy(gateways)));
        if (gateways.TrafficPolicies.Count > 0)
            facts.Add(new Fact("TrafficPolicies", "trafficPolicies", SummarizePolicies(gateways)));
        if (gateways.MissingKinds.Count > 0)
            facts.Add(new Fact("No CRDs for", "absentKinds", Cell.FromList(gateways.MissingKinds)));
        facts.Add(new Fact("Configuration", "configuration", SummarizeConfiguration(cluster)));
        return [.. facts];
    }

    private static CommandOutcome Report(ClusterView cluster, GatewayView gateways, VipView vips)
    {
        var findings = Finding.FindAll(cluster, gateways, vips);
        var notChecked = cluster.CreateNotCheckedSection(
        [
            .. cluster.DescribeMissingController(), .. cluster.GetUncheckedHealth(), .. gateways.ReadErrors,
            .. vips.Unchecked,
        ]);
        var problems = findings.Count(finding => finding.IsError);
        var isComplete = notChecked.IsEmpty;
        var nodes = LimitRows(NodesCommand.CreateTable(cluster), "Nodes", "clarion nodes");
        var summary = new FactsSection("summary",
        [
            .. GetSummaryFacts(cluster, gateways, vips),
            new Fact("Warnings", "warnings", SummarizeWarnings(problems, findings.Count - problems, isComplete)),
        ]);
        return CommandOutcome.FromDocument(
            new Document(
                summary,
                PathSections.CreateSitesTable(cluster, gateways, Site.FindAll(cluster, gateways)),
                PoolsCommand.CreateTable(cluster) with { Title = "Pools" },
                cluster.Snapshot.IsProxyOnly ? nodes with { Rows = [], EmptyText = null } : nodes,
                LimitRows(WarningsCommand.CreateTable(findings), "Warnings", "clarion warnings"),
                notChecked,
                ClusterView.CreateUntestedPathSection(problems > 0)),
            problems > 0);
    }

    private static TableSection LimitRows(TableSection table, string title, string fullListCommand) =>
        table with { Title = title, Limit = (MaxListedRows, fullListCommand) };

    private static Cell SummarizeWarnings(int problems, int notices, bool isComplete)
    {
        var countText = problems + notices == 0 ? "none"
            : $"{Cell.FormatCount(problems, "problem")}, {Cell.FormatCount(notices, "notice")}";
        var text = isComplete ? countText : $"{countText}, but some checks could not be run (see below)";
        var tone = Tone.Good;
        if (problems > 0)
            tone = Tone.Bad;
        else if (notices > 0 || !isComplete)
            tone = Tone.Warning;
        return new Cell(text, new JsonObject { ["problems"] = problems, ["notices"] = notices }) { Tone = tone };
    }

    private static Cell SummarizeController(ClusterView cluster)
    {
        var cell = SummarizePods(cluster, [.. cluster.Pods.Where(pod => !pod.IsSpeaker)], minReady: 1);
        if (cell.Value is not { } value)
            return cell;
        var leader = cluster.Snapshot.Lease.Single?.Spec.HolderIdentity;
        value["leader"] = leader;
        return string.IsNullOrEmpty(leader) ? cell : cell with { Text = $"{cell.Text}, leader {leader}" };
    }

    private static Cell SummarizePods(ClusterView cluster, List<ComponentPod> pods, int minReady)
    {
        if (!cluster.Snapshot.ClarionPods.IsLoaded)
            return new Cell("unknown", null);
        var ready = pods.Count(pod => pod.IsReady);
        var versions = ComponentPod.GetVersions(pods);
        var versionText = versions.Count == 0 ? "" : $", version {string.Join(" and ", versions)}";
        return new Cell($"{ready} of {pods.Count} ready{versionText}", new JsonObject
        {
            ["ready"] = ready, ["total"] = pods.Count, ["versions"] = new JsonArray([.. versions]),
        })
        {
            Tone = ready >= minReady ? Tone.Good : Tone.Bad,
        };
    }

    private static Cell SummarizeServices(ClusterView cluster)
    {
        var services = cluster.Services;
        var pending = services.Count(service => !service.HasAddress);
        var allocated = services.Count(service => service.HasAddress);
        var unannounced = services.Count(service => service is
            { HasAddress: true, Health.State: HealthState.Down, IsAnnounced: false, IsScaledToZero: false });
        var scaledToZero = services.Count(service => service.IsScaledToZero);
        var otherClass = cluster.UnmanagedServices.Count(
            service => UnmanagedServiceFindings.IsWaiting(cluster, service));
        var leftToCilium = cluster.UnmanagedServices.Count(cluster.IsLeftToCilium);
        var text = $"{services.Count} total, {allocated} with an address"
            + (pending > 0 ? $", {pending} pending" : "")
            + (unannounced > 0 ? $", {unannounced} not announced" : "")
            + (scaledToZero > 0 ? $", {scaledToZero} scaled to zero" : "")
            + (otherClass > 0 ? $", and {otherClass} of another class without an address" : "")
            + (leftToCilium > 0 ? $", and {leftToCilium} more with an address from Cilium" : "");
        return new Cell(text, new JsonObject
        {
            ["total"] = services.Count, ["withAddress"] = allocated, ["waiting"] = pending,
            ["notAnnounced"] = unannounced,
        })
        {
            Tone = pending + unannounced + otherClass > 0 ? Tone.Bad : Tone.Plain,
        };
    }

    private static Cell SummarizeVips(VipView view)
    {
        var texts = view.Addresses.Select(vip => vip.Owners switch
        {
            null => $"{vip.Address} (owner not checked)",
            [] => $"{vip.Address} (no owner)",
            var owners => $"{vip.Address} on {string.Join(" and ", owners)}",
        });
        var values = view.Addresses.Select(vip => new JsonObject
        {
            ["address"] = vip.Address.ToString(),
            ["owners"] = vip.Owners is null ? null : new JsonArray([.. vip.Owners]),
        });
        return new Cell(string.Join(", ", texts), new JsonArray([.. values]))
        {
            Tone = view.Findings.Count > 0 ? Tone.Bad : Tone.Plain,
        };
    }

    private static Cell SummarizeGateways(ClusterView cluster, GatewayView view)
    {
        var total = view.Gateways.Count;
        var withProblems = view.Gateways.Count(gateway => GatewayFindings.FindForGateway(view, gateway).Any()
            || UnmanagedServiceFindings.FindForOwner(cluster, view, gateway.Metadata.Key.ToObjectId("Gateway"))
                .Any(finding => finding.IsError));
        var staleText = view.Gateways.Any(GatewayFindings.HasStaleProxy) ? ", at least one proxy is stale" : "";
        return SummarizeObjects(total, withProblems, DescribeProxies(view) + staleText);
    }

    private static Cell SummarizeIngresses(GatewayView view)
    {
        if (!view.IsListed("Ingress"))
            return new Cell("unknown", null);
        var failingClosed = view.Ingresses.Count(FailsClosed);
        var withProblems = view.Ingresses.Count(
            ingress => FailsClosed(ingress) || IngressFindings.FindUnacknowledged(view, ingress).Any());
        var closedText = failingClosed > 0 ? $", {failingClosed} failing closed" : "";
        var cell = SummarizeObjects(view.Ingresses.Count, withProblems, closedText + DescribeProxies(view));
        cell.Value!["failingClosed"] = failingClosed;
        return cell;

        bool FailsClosed(IObject ingress) => view.FailsClosed(ingress.Metadata.Key.ToObjectId("Ingress"));
    }

    private static Cell SummarizeTenancy(GatewayView view)
    {
        if (view.Served.View is not { } served)
            return new Cell("not checked", null);
        return served.DomainCount is { } count
            ? new Cell($"on, {Cell.FormatCount(count, "domain")} assigned", JsonValue.Create(true))
            : new Cell("off (namespaces trust each other)", JsonValue.Create(false));
    }

    private static Cell SummarizePolicies(GatewayView view) => SummarizeObjects(
        view.TrafficPolicies.Count,
        view.TrafficPolicies.Count(policy => TrafficPolicyFindings.FindForPolicy(view, policy).Any()),
        "");

    private static string DescribeProxies(GatewayView view)
    {
        var proxies = view.Pods?.Where(pod => pod.Component == "gateway-proxy").ToList();
        return proxies is null ? "" : $", {proxies.Count(pod => pod.IsReady)} of {proxies.Count} proxies ready";
    }

    private static Cell SummarizeObjects(int total, int withProblems, string suffix)
    {
        var text = $"{total} total{(withProblems > 0 ? $", {withProblems} with problems" : "")}{suffix}";
        return new Cell(text, new JsonObject { ["total"] = total, ["withProblems"] = withProblems })
        {
            Tone = withProblems > 0 ? Tone.Bad : Tone.Plain,
        };
    }

    private static Cell SummarizeConfiguration(ClusterView cluster)
    {
        var isLegacy = cluster.Configuration.Warnings
            .Any(warning => warning.Code == nameof(ValidationReason.LegacyConfigMapInUse));
        var pools = cluster.Configuration.Pools.Length;
        var l2Advertisements = cluster.Configuration.L2Rules.Length;
        var bgpAdvertisements = cluster.Configuration.BgpRules.Length;
        var peers = cluster.Configuration.Peers.Length;
        var objects = isLegacy ? $"ConfigMap config (legacy): {Cell.FormatCount(pools, "pool")}"
            : $"{Cell.FormatCount(pools, "IPAddressPool")}, {Cell.FormatCount(l2Advertisements, "L2Advertisement")}";
        if (bgpAdvertisements + peers > 0)
            objects += $", {Cell.FormatCount(bgpAdvertisements, "BGPAdvertisement")}, "
                + $"{Cell.FormatCount(peers, "BGPPeer")}";
        return new Cell(objects, new JsonObject
        {
            ["isLegacy"] = isLegacy,
            ["pools"] = pools,
            ["l2Advertisements"] = l2Advertisements,
            ["bgpAdvertisements"] = bgpAdvertisements,
            ["bgpPeers"] = peers,
        });
    }
}
