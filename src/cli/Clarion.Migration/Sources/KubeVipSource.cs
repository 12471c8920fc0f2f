using System.Text.Json.Nodes;
using Clarion.Api.Meta;
using Clarion.Schemas;

namespace Clarion.Migration.Sources;

/// <summary>Converts the address ranges in the ConfigMap of kube-vip's cloud provider.</summary>
internal sealed class KubeVipSource : IMigrationSource
{
    private const string Global = "global";
    private const string CidrPrefix = "cidr-";
    private const string RangePrefix = "range-";
    private const string InterfacePrefix = "interface-";
    private const string SkipEnds = "skip-end-ips-in-cidr";

    public IReadOnlyList<SourceResource> Resources { get; } =
    [
        new SourceResource("", "ConfigMap", "configmaps", "v1") { Name = "kubevip" },
        new SourceResource("", "ConfigMap", "configmaps", "v1") { Name = "kube-vip-cloud-provider" },
    ];

    public IEnumerable<SourceResource> GetReferences(MigrationContext context) =>
        FindUsedKeys(context).Select(Resources[0].WithKey);

    public IEnumerable<ObjectReport> Analyze(MigrationContext context)
    {
        var usedKeys = FindUsedKeys(context).ToHashSet();
        foreach (var item in context.Find(Resources[0]))
        {
            var data = item.Json.GetObject("data") ?? [];
            var resemblesSettings = Resources.Any(resource => resource.Name == item.Name)
                || data.ContainsKey(CidrPrefix + Global) || data.ContainsKey(RangePrefix + Global);
            var isFromOperator = !context.Input.IsCluster || item.Namespace == Workload.SystemNamespace;
            if (usedKeys.Contains(new ObjectKey(item.Namespace, item.Name)) || (resemblesSettings && isFromOperator))
            {
                yield return Convert(context, item, data);
            }
            else if (resemblesSettings)
            {
                var report = new ObjectReport(item);
                report.Lose("", "The ConfigMap is not converted, because no cloud provider of kube-vip references it.",
                    "If you trust it, pass it as a file.", LossImpact.NotChecked);
                yield return report;
            }
        }
    }

    /// <summary>Returns the ConfigMaps of the cloud providers that the cluster operator has installed.</summary>
    private static IEnumerable<ObjectKey> FindUsedKeys(MigrationContext context) =>
        from workload in Workload.FindAll(context)
        from container in workload.Containers
        where $"{container["image"]}".Contains("kube-vip-cloud-provider", StringComparison.Ordinal)
            && workload.IsTrusted(context, "services")
        let variables = workload.GetEnvironment(container)
        select new ObjectKey(
            variables.GetValueOrDefault("KUBEVIP_NAMESPACE", Workload.SystemNamespace),
            variables.GetValueOrDefault("KUBEVIP_CONFIG_MAP", "kubevip"));

    private static ObjectReport Convert(MigrationContext context, InputObject item, JsonObject data)
    {
        var report = new ObjectReport(item);
        var entries = data.Where(entry => IsPoolKey(entry.Key)).Select(entry => CreateEntry(data, entry.Key)).ToList();

        // kube-vip allows overlapping ranges. Namespaces with the same settings share a pool, and in any other overlap
        // the addresses go to the first pool in this order.
        var groups = entries
            .OrderBy(entry => !entry.IsUsed)
            .ThenBy(entry => entry.Scope == Global)
            .ThenBy(entry => entry.Key, StringComparer.Ordinal)
            .GroupBy(entry => (entry.Value, entry.Interface, entry.IsUsed));
        var taken = new List<IpRange>();
        foreach (var group in groups)
        {
            var ranges = ReadRanges(group.First(), IsTrue(data[SkipEnds]), taken, report);
            if (ranges.Count > 0)
                AddPool(context, report, [.. group], ranges);
        }

        foreach (var (key, value) in data.Where(entry => !IsPoolKey(entry.Key) && entry.Key != SkipEnds))
            ReportOption(report, key, value, entries);
        if (report.Output.Count > 0)
        {
            report.Notes.Add("The output assumes kube-vip's ARP mode. For BGP mode, replace the L2Advertisements with "
                + "BGPAdvertisements and BGPPeers. If kube-vip provides the control plane's IP, keep it running "
                + "until you have moved that IP to \"clarion vip\".");
        }

        return report;
    }

    private static bool IsPoolKey(string key) =>
        key.StartsWith(CidrPrefix, StringComparison.Ordinal) || key.StartsWith(RangePrefix, StringComparison.Ordinal);

    private static bool IsTrue(JsonNode? value) => value?.ToString() is "true" or "True" or "TRUE" or "t" or "T" or "1";

    private static PoolEntry CreateEntry(JsonObject data, string key)
    {
        var scope = key[(key.IndexOf('-') + 1)..];
        var isCidr = key.StartsWith(CidrPrefix, StringComparison.Ordinal);
        // kube-vip looks for cidr-NAMESPACE, cidr-global, range-NAMESPACE and range-global, in this order.
        var isUsed = isCidr || !(data.ContainsKey(CidrPrefix + scope) || data.ContainsKey(CidrPrefix + Global));
        var interfaceName = data.GetString(InterfacePrefix + scope) ?? data.GetString(InterfacePrefix + Global);
        return new PoolEntry(key, scope, $"{data[key]}", interfaceName, isUsed);
    }

    /// <summary>Returns the addresses of an entry that are not yet taken, and marks them as taken.</summary>
    private static List<IpRange> ReadRanges(PoolEntry entry, bool skipEnds, List<IpRange> taken, ObjectReport report)
    {
        var field = $"data.{entry.Key}";
        var ranges = new List<IpRange>();
        foreach (var text in entry.Value.Split(',', StringSplitOptions.TrimEntries))
        {
            var parsed = text.Split('-', StringSplitOptions.TrimEntries) is [var start, var stop]
                ? AddressRanges.ParseRange(start, stop)
                : AddressRanges.ParseCidr(text, skipEnds && !text.Contains(':'));
            if (parsed is not { } range)
            {
                report.Lose(field, $"Invalid address range \"{text}\".",
                    "Use a CIDR such as 192.0.2.0/28 or a range such as 192.0.2.10-192.0.2.20.", LossImpact.Invalid);
            }
            else if (range.Last.Value == 0)
            {
                report.Lose(field, $"\"{text}\" requests addresses by DHCP, which Clarion does not support.",
                    "Exclude a range from your DHCP server, and create an IPAddressPool for it.");
            }
            else
            {
                if (taken.Exists(range.Overlaps))
                {
                    report.Lose(field, $"\"{text}\" overlaps another key, and an address can be in only one pool.",
                        "Check that the remaining addresses are sufficient.");
                }

                ranges.AddRange(AddressRanges.Subtract(range, [.. taken, .. ranges]));
            }
        }

        taken.AddRange(ranges);
        return ranges;
    }

    private static void AddPool(
        MigrationContext context, ObjectReport report, List<PoolEntry> entries, List<IpRange> ranges)
    {
        // kube-vip never assigns IPv4 addresses that end in .0 or .255.
        var spec = new JsonObject { ["addresses"] = AddressRanges.Format(ranges), ["avoidBuggyIPs"] = true };
        var scopes = entries.Select(entry => entry.Scope).Distinct().ToList();
        var isGlobal = scopes.Contains(Global);
        if (!isGlobal)
            spec["serviceAllocation"] = new JsonObject { ["namespaces"] = MigrationContext.ToArray(scopes) };
        if (!entries[0].IsUsed)
        {
            spec["autoAssign"] = false;
            report.Notes.Add($"kube-vip prefers a cidr key to {entries[0].Key}, so that pool has autoAssign: false.");
        }

        var name = context.AddOutput(report, "IPAddressPool", $"kube-vip-{(isGlobal ? Global : scopes[0])}", spec);
        var advertisement = new JsonObject { ["ipAddressPools"] = MigrationContext.ToArray([name]) };
        if (entries[0].Interface is { } interfaceName)
            advertisement["interfaces"] = MigrationContext.ToArray([interfaceName]);
        context.AddOutput(report, "L2Advertisement", name, advertisement);
    }

    private static void ReportOption(ObjectReport report, string key, JsonNode? value, List<PoolEntry> entries)
    {
        var field = $"data.{key}";
        if (key.StartsWith("allow-share-", StringComparison.Ordinal))
        {
            if (IsTrue(value))
            {
                report.Lose(field, "Clarion does not put new Services on a shared IP automatically.",
                    "Give the Services the same value in the annotation metallb.io/allow-shared-ip.");
            }
        }
        else if (key.StartsWith(InterfacePrefix, StringComparison.Ordinal))
        {
            var scope = key[InterfacePrefix.Length..];
            if (!entries.Exists(entry => scope == Global || entry.Scope == scope))
            {
                report.Lose(field, $"Interface \"{value}\" is not converted, because \"{scope}\" has no addresses.",
                    "Create a pool for it, and an L2Advertisement with spec.interfaces.");
            }
        }
        else if (key != "search-order" || value?.ToString() == "desc")
        {
            // The value of an unknown key can be a password.
            var setting = key == "search-order" ? $"{key}: {value}" : key;
            report.Lose(field, $"Clarion has no equivalent of {setting}.", "Check that you do not need it.");
        }
    }

    /// <param name="Scope">The namespace, or <c>global</c>.</param>
    /// <param name="IsUsed">Whether kube-vip allocates from the entry, because no other key takes precedence.</param>
    private sealed record PoolEntry(string Key, string Scope, string Value, string? Interface, bool IsUsed);
}
