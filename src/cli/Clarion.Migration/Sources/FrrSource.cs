using System.Text.Json.Nodes;
using Clarion.Model.Legacy.Migration;
using Clarion.Model.Pools;
using Clarion.Schemas;

namespace Clarion.Migration.Sources;

/// <summary>Converts FRR-K8s's FRRConfigurations to BGPPeers, BFDProfiles and BGPAdvertisements.</summary>
internal sealed class FrrSource : IMigrationSource
{
    private const string KeepFrr = "Keep FRR-K8s for this setting; see "
        + "https://clarion-lb.dev/guides/bgp-peers/#other-daemons.";

    private static readonly string[] BfdFields =
    [
        "receiveInterval", "transmitInterval", "detectMultiplier", "echoInterval", "echoMode", "passiveMode",
        "minimumTtl",
    ];

    /// <summary>The fields of a neighbor that have the same name in a BGPPeer.</summary>
    private static readonly string[] SameFields =
    [
        "dynamicASN", "localASN", "interface", "holdTime", "keepaliveTime", "connectTime", "ebgpMultiHop",
        "bfdProfile", "enableGracefulRestart", "dualStackAddressFamily",
    ];

    private static readonly string[] OtherFields =
    [
        "asn", "address", "sourceaddress", "port", "password", "passwordSecret", "toAdvertise", "toReceive",
        "disableMP", "addressFamilies",
    ];

    public IReadOnlyList<SourceResource> Resources { get; } =
        [new SourceResource("frrk8s.metallb.io", "FRRConfiguration", "frrconfigurations", "v1beta1")];

    public IEnumerable<ObjectReport> Analyze(MigrationContext context) =>
        context.Find(Resources[0]).Select(item => Convert(context, item));

    private static ObjectReport Convert(MigrationContext context, InputObject item)
    {
        var report = new ObjectReport(item);
        var node = item.Spec.GetObject("nodeSelector").GetObject("matchLabels").GetString("kubernetes.io/hostname");
        if (item.Name == $"metallb-{node}")
        {
            report.Notes.Add("MetalLB generated this object from resources that Clarion reads. Delete it afterward.");
            return report;
        }

        var bgp = item.Spec.GetObject("bgp");
        report.LoseOtherFields(item.Spec, "spec", "bgp", "nodeSelector", "raw");
        report.LoseOtherFields(bgp, "spec.bgp", "routers", "bfdProfiles");
        if (item.Spec.GetObject("raw").GetString("rawConfig") is not null)
            report.Lose("spec.raw", "Clarion does not run FRR, so it cannot apply raw configuration.", KeepFrr);
        foreach (var (index, profile) in bgp.GetArray("bfdProfiles").EnumerateObjects().Index())
        {
            report.LoseOtherFields(profile, $"spec.bgp.bfdProfiles[{index}]", [.. BfdFields, "name"]);
            // Neighbors refer to the profile by name, so the profile must keep its name.
            var json = context.CreateObject("metallb.io/v1beta1", "BFDProfile", profile.GetString("name") ?? "");
            json["spec"] = profile.CopyFields(BfdFields);
            report.Output.Add(new MigratedObject(json, []));
        }

        foreach (var (index, router) in bgp.GetArray("routers").EnumerateObjects().Index())
        {
            var path = $"spec.bgp.routers[{index}]";
            report.LoseOtherFields(router, path, "asn", "id", "vrf", "neighbors", "prefixes");
            foreach (var (neighborIndex, neighbor) in router.GetArray("neighbors").EnumerateObjects().Index())
                ConvertNeighbor(context, report, new Neighbor(router, neighbor, $"{path}.neighbors[{neighborIndex}]"));
        }

        return report;
    }

    private static void ConvertNeighbor(MigrationContext context, ObjectReport report, Neighbor neighbor)
    {
        var (router, json, path) = neighbor;
        report.LoseOtherFields(json, path, [.. SameFields, .. OtherFields]);
        var received = json.GetObject("toReceive").GetObject("allowed");
        if (received.GetString("mode") == "all" || received.GetArray("prefixes") is { Count: > 0 })
        {
            report.Lose($"{path}.toReceive", "Clarion does not install the routes that it receives.",
                "Add static routes to the nodes, or keep FRR-K8s; see "
                    + "https://clarion-lb.dev/guides/bgp-peers/#other-daemons.");
        }

        if (json.GetArray("addressFamilies").EnumerateStrings().Any(family => family != "unicast"))
            report.Lose($"{path}.addressFamilies", "Clarion supports only unicast address families.", KeepFrr);

        var peerName = AddPeer(context, report, neighbor);
        var toAdvertise = json.GetObject("toAdvertise");
        report.LoseOtherFields(toAdvertise, $"{path}.toAdvertise", "allowed", "withLocalPref", "withCommunity");
        var allowed = toAdvertise.GetObject("allowed");
        var prefixes = (allowed.GetString("mode") == "all" ? router : allowed).GetArray("prefixes");
        foreach (var prefix in prefixes.EnumerateStrings())
            AddAdvertisement(context, report, neighbor, peerName, prefix);
    }

    /// <returns>The name of the BGPPeer for the neighbor.</returns>
    private static string AddPeer(MigrationContext context, ObjectReport report, Neighbor neighbor)
    {
        var (router, json, _) = neighbor;
        var spec = json.CopyFields(SameFields);
        spec.SetCopy("myASN", router["asn"]);
        spec.SetCopy("peerASN", json["asn"]);
        spec.SetCopy("peerAddress", json["address"]);
        spec.SetCopy("peerPort", json["port"]);
        spec.SetCopy("sourceAddress", json["sourceaddress"]);
        spec.SetCopy("routerID", router["id"]);
        spec.SetCopy("vrf", router["vrf"]);
        spec.SetSelector("nodeSelectors", report.Input.Spec["nodeSelector"]);

        // FRR-K8s merges configurations, so a neighbor often only adds settings to the session of a BGPPeer.
        string[] identity = ["peerAddress", "interface", "vrf"];
        var existing = context.FindAccepted("BGPPeer").FirstOrDefault(peer =>
            identity.All(field => peer.Spec.GetString(field) == spec.GetString(field))
            && (peer.Spec["nodeSelectors"] is null || spec["nodeSelectors"] is null
                || JsonNode.DeepEquals(peer.Spec["nodeSelectors"], spec["nodeSelectors"])));
        if (existing is not null)
        {
            report.IsAlreadyConverted = true;
            report.Notes.Add($"{existing.Title} already defines the session of {neighbor.Path}. Compare its settings.");
            return existing.Name;
        }

        var baseName = $"{report.Input.Name}-{json.GetString("address") ?? json.GetString("interface")}";
        var name = context.AddOutput(report, "BGPPeer", baseName, spec);
        if (json.GetString("password") is { } password)
        {
            var secret = context.CreateObject("v1", "Secret", $"{name}-password");
            secret["type"] = "kubernetes.io/basic-auth";
            secret["stringData"] = new JsonObject { ["password"] = password };
            report.Output.Add(new MigratedObject(secret, []));
            spec["passwordSecret"] = new JsonObject { ["name"] = $"{name}-password" };
        }
        else if (json.GetObject("passwordSecret").GetString("name") is { } secretName)
        {
            spec["passwordSecret"] = new JsonObject { ["name"] = secretName };
            report.Notes.Add($"Secret \"{secretName}\" must exist in namespace {context.Input.Namespace}.");
        }

        report.Notes.Add($"BGPPeer \"{name}\" also receives the routes of every BGPAdvertisement without spec.peers.");
        return name;
    }

    private static void AddAdvertisement(
        MigrationContext context, ObjectReport report, Neighbor neighbor, string peerName, string text)
    {
        var isValid = Prefix.TryParse(text, out var prefix);
        List<AddressPool> pools = isValid ? context.GetPools().FindAll(pool => Covers(prefix, pool)) : [];
        if (pools.Count == 0)
        {
            report.Lose($"{neighbor.Path}.toAdvertise",
                $"Prefix \"{text}\" contains no whole IPAddressPool, and Clarion advertises only load balancer IPs.",
                KeepFrr);
            return;
        }

        var spec = new JsonObject
        {
            ["ipAddressPools"] = MigrationContext.ToArray(pools.Select(pool => pool.Name.Value)),
            ["peers"] = MigrationContext.ToArray([peerName]),
        };
        spec.SetSelector("nodeSelectors", report.Input.Spec["nodeSelector"]);
        if (pools is [var only] && only.Ranges.Contains(IpRange.FromPrefix(prefix)))
        {
            spec[prefix.Network.Family == IpFamily.IPv4 ? "aggregationLength" : "aggregationLengthV6"] = prefix.Length;
            report.Notes.Add($"Clarion advertises {text} only while a Service has an IP in it.");
        }
        else
        {
            report.Notes.Add($"Clarion advertises a route for each load balancer IP instead of {text}.");
        }

        IEnumerable<JsonNode> FindValues(string list, string name) =>
            neighbor.Json.GetObject("toAdvertise").GetArray(list).EnumerateObjects()
                .Where(entry => entry.GetArray("prefixes").EnumerateStrings().Contains(text))
                .Select(entry => entry[name]).OfType<JsonNode>();

        spec.SetCopy("localPref", FindValues("withLocalPref", "localPref").FirstOrDefault());
        var communities = FindValues("withCommunity", "community").Select(value => $"{value}").Distinct().ToList();
        if (communities.Count > 0)
            spec["communities"] = MigrationContext.ToArray(communities);
        context.AddOutput(report, "BGPAdvertisement", peerName, spec);
    }

    /// <summary>Returns whether a prefix contains all of a pool's addresses of the same family.</summary>
    private static bool Covers(Prefix prefix, AddressPool pool)
    {
        var ranges = pool.Ranges.Where(range => range.Family == prefix.Network.Family).ToList();
        return ranges.Count > 0
            && ranges.TrueForAll(range => prefix.Contains(range.First) && prefix.Contains(range.Last));
    }

    private sealed record Neighbor(JsonObject Router, JsonObject Json, string Path);
}
