using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Vocabulary;
using Clarion.Migration.Sources.Ingresses;
using Clarion.Migration.Sources.Proxies;
using Clarion.Model.Pools;
using Clarion.Primitives.Selectors;
using Clarion.Schemas;

namespace Clarion.Migration.Sources;

/// <summary>Checks that Clarion would manage each LoadBalancer Service, and that the Service keeps its IPs.</summary>
internal sealed class ServiceSource : IMigrationSource
{
    /// <summary>The annotations that request IPs, in order of precedence.</summary>
    public static readonly string[] RequestAnnotations =
        ["metallb.io/loadBalancerIPs", "metallb.universe.tf/loadBalancerIPs", .. ForeignAnnotations.RequestedIPs];

    /// <summary>The annotation in which kube-vip records the announcing node. It is not a setting.</summary>
    private const string KubeVipHost = "kube-vip.io/vipHost";

    public IReadOnlyList<SourceResource> Resources { get; } =
        [new SourceResource("", "Service", "services", "v1")];

    public IEnumerable<ObjectReport> Analyze(MigrationContext context)
    {
        var pools = context.GetPools();
        var sharedAddresses = new SharedAddresses();
        foreach (var service in context.Find(Resources[0]))
        {
            var report = new ObjectReport(service);
            var checksAddresses = !context.Input.IsProxyOnly;
            if (checksAddresses && service.Spec.GetString("type") == "LoadBalancer")
            {
                CheckClass(report);
                CheckAnnotations(report, service.Annotations, "metadata.annotations");
                CheckAddresses(report, pools, context.ArePoolsKnown, sharedAddresses);
                if (!context.Input.IsCluster && ReadWithAssignedIPs(service) is { } assigned)
                    report.NewServices.Add(assigned);
            }
            else if (checksAddresses && service.Spec["type"] is null && ReadRequests(report).Count > 0)
            {
                report.MarkUnchecked("The Service requests an IP, but has no type.",
                    "Render the file if it is a patch.");
            }

            CheckProxyAnnotations(report);
            yield return report;
        }
    }

    /// <summary>Reports the annotations with which other proxies attach settings, such as plugins.</summary>
    public static void CheckProxyAnnotations(ObjectReport report)
    {
        foreach (var (name, _) in report.Input.Annotations)
        {
            // ingress-nginx reads annotations only from Ingresses, and most of Traefik's describe the backend.
            if (ProxyNames.Find(name) is { } product and not ProxyNames.IngressNginx)
            {
                report.Lose($"metadata.annotations[{name}]", $"Clarion ignores this annotation of {product}.",
                    "Check that you do not need it.",
                    product == ProxyNames.Traefik && !name.EndsWith("middlewares", StringComparison.Ordinal)
                        ? LossImpact.Setting
                        : LossImpact.NotChecked);
            }
        }
    }

    /// <summary>Reads a Service for the allocator. In a dump, the status can be the only record of its IPs.</summary>
    private static Service? ReadWithAssignedIPs(InputObject item)
    {
        if (IngressSimulation.Read(item.Json, Kinds.Service).Value is not { } service)
            return null;
        var assigned = item.GetStatusAddresses().Select(address => new LoadBalancerIngress(address));
        return service with { Status = new ServiceStatus { LoadBalancer = new LoadBalancerStatus([.. assigned]) } };
    }

    private static void CheckClass(ObjectReport report)
    {
        if (report.Input.Spec.GetString("loadBalancerClass") is not { } name)
            return;
        if (name.Contains("metallb", StringComparison.Ordinal) || name.Contains("clarion", StringComparison.Ordinal))
        {
            report.Notes.Add($"Clarion manages this Service only if its Helm value loadBalancerClass is \"{name}\".");
            return;
        }

        report.Lose("spec.loadBalancerClass",
            $"Clarion ignores Services of class \"{name}\" by default, so the Service would lose its IP when you "
                + "remove that load balancer.",
            "Recreate the Service without the class, or set Clarion's Helm value loadBalancerClass to it.",
            LossImpact.FixedIP);
    }

    /// <summary>Reports the annotations of other load balancers that have no effect on a Service.</summary>
    public static void CheckAnnotations(ObjectReport report, JsonObject annotations, string path)
    {
        foreach (var (name, value) in annotations)
        {
            // Migrator validates the supported annotations with the controller's parser.
            var isHarmless = ForeignAnnotations.IsSupported(name) || name == KubeVipHost;
            if (isHarmless || ForeignAnnotations.FindProduct(name) is not { } product)
                continue;
            var field = $"{path}[{name}]";
            if (ParseAddresses($"{value}").Count > 0)
            {
                report.Lose(field, $"Clarion ignores {product}'s request for {value}.",
                    "Request the IP with the annotation metallb.io/loadBalancerIPs.", LossImpact.FixedIP);
            }
            else
            {
                report.Lose(field, $"Clarion ignores this annotation of {product}.", "Check that you do not need it.");
            }
        }
    }

    private static void CheckAddresses(
        ObjectReport report, List<AddressPool> pools, bool arePoolsKnown, SharedAddresses sharedAddresses)
    {
        var service = report.Input;
        var assigned = IpAddress.ParseDistinct(service.GetStatusAddresses());
        var addresses = ReadRequests(report)
            .Concat(assigned.Select(address => (Field: "status.loadBalancer.ingress", Address: address)))
            .DistinctBy(entry => entry.Address).ToList();
        var families = new HashSet<IpFamily>();
        foreach (var (field, address) in addresses)
        {
            sharedAddresses.Add(report, field, address);
            var pool = pools.Find(candidate => candidate.Contains(address));
            if (!families.Add(address.Family))
            {
                report.Lose(field, $"The Service would lose {address}, because it can have one IP of each family.",
                    "Request the same IP everywhere, or create a Service for each IP.", LossImpact.FixedIP);
            }
            else if (pool is null && arePoolsKnown)
            {
                report.Lose(field, $"No pool contains {address}, so the Service would lose this IP.",
                    $"Add {address}/{address.BitCount} to an IPAddressPool.", LossImpact.FixedIP);
            }
            else if (pool is not null && Excludes(pool, service))
            {
                report.Lose(field, $"Pool \"{pool.Name}\" contains {address}, but does not allow this Service.",
                    "Change the pool's serviceAllocation.", LossImpact.FixedIP);
            }
        }
    }

    /// <summary>Returns the requested IPs with their fields, and reports requests that are not addresses.</summary>
    private static List<(string Field, IpAddress Address)> ReadRequests(ObjectReport report)
    {
        var requests = RequestAnnotations
            .Select(name => (Field: $"metadata.annotations[{name}]", Text: report.Input.Annotations.GetString(name)))
            .Append((Field: "spec.loadBalancerIP", Text: report.Input.Spec.GetString("loadBalancerIP")));
        var result = new List<(string Field, IpAddress Address)>();
        foreach (var (field, text) in requests)
        {
            foreach (var part in text?.Split(',', StringSplitOptions.TrimEntries) ?? [])
            {
                if (!IpAddress.TryParse(part, out var address))
                {
                    report.Lose(field, $"\"{part}\" is not an IP address.", "Request an IP.", LossImpact.Invalid);
                }
                else if (address.Value == 0)
                {
                    report.Lose(field, $"\"{part}\" requests an address by DHCP, which Clarion does not support.",
                        "Exclude an IP from your DHCP server, add it to a pool and request it.", LossImpact.FixedIP);
                }
                else
                {
                    result.Add((field, address));
                }
            }
        }

        return result;
    }

    /// <summary>Returns whether a pool certainly rejects a Service. Namespace labels are not evaluated.</summary>
    private static bool Excludes(AddressPool pool, InputObject service)
    {
        if (pool.Allocation is not { } allocation)
            return false;
        var isOtherNamespace = service.Namespace.Length > 0 && allocation.NamespaceSelectors.IsEmpty
            && !allocation.Namespaces.IsEmpty && !allocation.Namespaces.Contains(service.Namespace);
        JsonObject labels = service.Json.GetObject("metadata").GetObject("labels") ?? [];
        var labelSet = LabelSet.From(labels.Select(label => KeyValuePair.Create(label.Key, $"{label.Value}")));
        return isOtherNamespace || !Selector.MatchesAnyOrEmpty(allocation.ServiceSelectors, labelSet);
    }

    /// <summary>Finds the addresses in a comma-separated list or a JSON array.</summary>
    private static List<IpAddress> ParseAddresses(string text) =>
        [.. IpAddress.ParseDistinct(text.Split([',', ' ', '"', '[', ']', '/'], StringSplitOptions.RemoveEmptyEntries))];
}
