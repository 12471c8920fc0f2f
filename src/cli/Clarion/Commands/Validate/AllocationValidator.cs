using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Commands.Planning;
using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Reasons;
using Clarion.Model.Advertisements;
using Clarion.Model.Services;
using Clarion.Placement.Reasons;
using Clarion.Translation.Exposure;

namespace Clarion.Commands.Validate;

/// <summary>Runs the allocator on Services that do not exist yet, such as those of Gateways.</summary>
internal static class AllocationValidator
{
    /// <summary>Warns about Clarion's Gateways that the pools in valid manifests would not serve.</summary>
    public static IEnumerable<ManifestDiagnostic> ValidateGateways(IReadOnlyList<ManifestObject> objects, string ns)
    {
        var manifests = new GatewayManifests(objects, []);
        var classes = manifests.Read(Kinds.GatewayClass)
            .Where(item => item.Spec.ControllerName == ControllerNames.Gateway)
            .Select(item => item.Metadata.Name).Append(GatewayValidator.DefaultClass).ToList();
        var gateways = manifests.Read(Kinds.Gateway)
            .FindAll(gateway => gateway.Metadata.Name.Length > 0 && classes.Contains(gateway.Spec.GatewayClassName));
        if (gateways.Count == 0 || CreateSnapshot(objects, ns) is not { Pools.Items.Count: > 0 } snapshot)
            return [];
        var problems = Validate(snapshot, gateways.ConvertAll(
            gateway => GatewayService.Build(gateway, ExposedPort.FromListeners(gateway.Spec.Listeners))));

        // The cluster may have more pools and advertisements.
        return from gateway in gateways
               from problem in problems[GatewayService.GetKey(gateway)]
               select manifests.Find(Kinds.Gateway.Kind, gateway.Metadata.Key)!
                   .Locate(problem with { Field = "spec", Severity = DiagnosticSeverity.Warning });
    }

    /// <summary>Creates a cluster that has only the configuration and the Namespaces in valid manifests.</summary>
    public static ClusterSnapshot CreateSnapshot(IReadOnlyList<ManifestObject> objects, string ns) =>
        new ClusterSnapshot(ns, DateTimeOffset.UnixEpoch)
        {
            Namespaces = new ListResult<Namespace>(new GatewayManifests(objects, []).Read(Kinds.Namespace), null),
        }.WithManifests([.. objects.Where(CrdValidator.IsInMetalLbGroup)]);

    /// <summary>Returns why Services would be pending or unannounced if they were added to a cluster.</summary>
    public static ILookup<ObjectKey, Diagnostic> Validate(ClusterSnapshot snapshot, IReadOnlyList<Service> services)
    {
        var all = snapshot.Services.Items.Concat(services.Select(AddClusterIPs))
            .DistinctBy(service => service.Metadata.Key).ToList();
        var namespaces = all.Select(service => service.Metadata.Key.Namespace).Distinct()
            .Select(name => CreateNamespace(snapshot, name));
        var cluster = new ClusterView(snapshot with
        {
            Services = new ListResult<Service>(all, null),
            Namespaces = new ListResult<Namespace>([.. namespaces], null),
        });
        var outcomes = new DryRun(cluster).Allocate();
        var problems =
            from service in cluster.Services
            where outcomes.ContainsKey(service.Name)
            from problem in FindProblems(service, outcomes[service.Name])
            select (service.Object.Metadata.Key, Problem: problem);
        return problems.ToLookup(entry => entry.Key, entry => entry.Problem);
    }

    /// <summary>Returns the IPs that a Service requests in any way, or else those that it has.</summary>
    public static List<IpAddress> GetFixedIPs(Service service)
    {
        var request = ServiceParser.Parse(service);
        var addresses = request.RequestedAddresses.Concat(request.ForeignRequest?.Addresses ?? []);
        return [.. addresses.Concat(request.AssignedAddresses).DistinctBy(address => address.Family)];
    }

    private static IEnumerable<Diagnostic> FindProblems(ServiceView service, AllocationOutcome outcome)
    {
        var allocated = Enumerable.Range(0, outcome.Addresses.Count).Select(index => outcome.Addresses[index]).ToList();
        var missing = GetFixedIPs(service.Object).Except(allocated).ToList();
        var configuration = service.Cluster.Configuration;
        var pools = configuration.Pools.Where(pool => allocated.Concat(missing).Any(ip => pool.Contains(ip))).ToList();
        if (allocated.Count == 0 || missing.Count > 0)
        {
            var failure = outcome.GetFailure()
                ?? new Diagnostic(AllocationReasons.Catalog[AllocationReason.AddressNotInPool]);
            var wanted = missing.Count > 0 ? string.Join(" and ", missing) : "an IP";
            var selectors = pools.SelectMany(pool => pool.Allocation?.ServiceSelectors ?? []).ToList();
            var hint = selectors.Count > 0 ? $" The pool selects the labels {string.Join(" or ", selectors)}." : "";
            yield return failure with { Detail = $"The Service would not get {wanted}. {failure.Message}{hint}" };
        }

        // A pool without any advertisement may be routed statically.
        var rules = configuration.L2Rules.Concat<AdvertisementRule>(configuration.BgpRules)
            .Where(rule => pools.Exists(pool => rule.SelectsPool(pool.Name, pool.Labels))).ToList();
        if (rules.Count > 0 && !rules.Exists(rule => rule.SelectsService(service.Request.Labels)))
        {
            var selectors = string.Join(" or ", rules.SelectMany(rule => rule.ServiceSelectors));
            yield return new Diagnostic(PlacementReasons.Catalog[PlacementReason.NoMatchingAdvertisement],
                $"The Service would not be announced, because the advertisements select the labels {selectors}.")
            {
                Fix = "Change the serviceSelectors, or add the labels, for a Gateway in spec.infrastructure.labels.",
                Effect = DiagnosticEffect.Down,
            };
        }
    }

    /// <summary>Assigns cluster IPs as the API server would, in a cluster that has every required family.</summary>
    private static Service AddClusterIPs(Service service)
    {
        var spec = service.Spec;
        var families = spec.IpFamilies ?? GetFixedIPs(service).ConvertAll(ip => ip.BitCount == 32 ? "IPv4" : "IPv6");
        if (families.Count == 0)
            families = ["IPv4", "IPv6"];
        return service with
        {
            Spec = spec with
            {
                ClusterIPs = [.. families.Select(family => family == "IPv6" ? "fd00::1" : "10.96.0.1")],
                IpFamilyPolicy = spec.IpFamilyPolicy == "RequireDualStack" ? spec.IpFamilyPolicy : "PreferDualStack",
                LoadBalancerClass = null,
            },
        };
    }

    private static Namespace CreateNamespace(ClusterSnapshot snapshot, string name)
    {
        var existing = snapshot.Namespaces.Items.FirstOrDefault(item => item.Metadata.Name == name);
        var labels = existing?.Metadata.Labels?.ToDictionary() ?? [];
        labels["kubernetes.io/metadata.name"] = name;
        return new Namespace { Metadata = new ObjectMeta { Name = name, Labels = labels } };
    }
}
