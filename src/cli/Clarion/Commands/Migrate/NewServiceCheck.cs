using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Commands.Validate;
using Clarion.Ipam.Reasons;
using Clarion.Kubernetes.Yaml;
using Clarion.Migration;
using Clarion.Placement.Reasons;

namespace Clarion.Commands.Migrate;

/// <summary>Reports the <see cref="ObjectReport.NewServices"/> that would be pending or unannounced.</summary>
internal static class NewServiceCheck
{
    public static void RunOnFiles(MigrationReport report, IEnumerable<InputObject> input, string ns)
    {
        var invalid = report.Objects.Where(item => item.Lost.Exists(loss => loss.Impact == LossImpact.Invalid));
        var manifests = input.Except(invalid.Select(item => item.Input)).Select(item => item.Json)
            .Concat(report.Objects.SelectMany(item => item.Output).Select(output => output.Json))
            .Select(json => new ManifestObject("", new YamlLineMap(), "", json));
        var snapshot = AllocationValidator.CreateSnapshot([.. manifests], ns);
        if (snapshot.Pools.Items.Count > 0)
        {
            Run(report, snapshot);
            return;
        }

        foreach (var (item, service) in GetCandidates(report))
        {
            if (AllocationValidator.GetFixedIPs(service) is not { Count: > 0 } addresses)
                continue;
            var detail = $"The input has no pools in namespace {ns}, so {string.Join(',', addresses)} was not checked.";
            var diagnostic = new Diagnostic(AllocationReasons.Catalog[AllocationReason.NoPools], detail)
            {
                Fix = "Include the address pools, or run \"clarion migrate\" against the cluster.",
                Effect = DiagnosticEffect.NotChecked,
            };
            item.Add(new LostSetting(diagnostic, LossImpact.NotChecked));
        }
    }

    /// <summary>Checks the new Services in a migrated cluster, after the deletion of the old proxies.</summary>
    public static void Run(MigrationReport report, ClusterSnapshot snapshot)
    {
        var candidates = GetCandidates(report);
        if (candidates.Count == 0)
            return;
        var deleted = report.Objects.Where(item => item.IsProxyService)
            .Select(item => new ObjectKey(item.Input.Namespace, item.Input.Name)).ToHashSet();
        var gateways = candidates.Where(entry => entry.Item.Input.Kind == "Gateway")
            .Select(entry => new ObjectKey(entry.Service.Metadata.Key.Namespace, entry.Item.Input.Name)).ToHashSet();
        bool IsReplaced(Service service) => deleted.Contains(service.Metadata.Key)
            || service.Metadata.OwnerReferences?.Any(owner => owner.Kind == "Gateway"
                && gateways.Contains(new ObjectKey(service.Metadata.Key.Namespace, owner.Name))) == true;

        // Existing Services are in the snapshot if they come from a cluster, and are candidates otherwise.
        candidates.RemoveAll(entry => entry.Item.Input.Kind == "Service" && IsReplaced(entry.Service));
        var remaining = snapshot.Services.Items.Where(service => !IsReplaced(service));
        var migrated = snapshot with { Services = snapshot.Services with { Items = [.. remaining] } };
        var services = candidates.ConvertAll(entry => entry.Service);
        var problems = AllocationValidator.Validate(migrated, services);
        foreach (var (item, service) in candidates)
        {
            var prefix = item.Input.Kind == "Service" ? "" : $"The sites need Service {service.Metadata.Key}. ";
            foreach (var problem in problems[service.Metadata.Key])
            {
                var impact = GetImpact(item, service, problem);
                item.Add(new LostSetting(problem with { Field = "", Detail = prefix + problem.Message }, impact));
            }
        }
    }

    private static List<(ObjectReport Item, Service Service)> GetCandidates(MigrationReport report) =>
    [
        .. from item in report.Objects
           where item.Input.Kind != "Service"
               || !item.Lost.Exists(loss => loss.Impact is LossImpact.FixedIP or LossImpact.Invalid)
           from service in item.NewServices
           select (item, service),
    ];

    private static LossImpact GetImpact(ObjectReport item, Service service, Diagnostic problem)
    {
        if (problem.Code == nameof(PlacementReason.NoMatchingAdvertisement))
            return LossImpact.Announcement;

        // The pool may allow the namespace that is chosen when the file is applied.
        if (item.Input is { Namespace: "", Kind: "Service" or "Gateway" }
            && problem.Code is nameof(AllocationReason.PoolNotAllowed) or nameof(AllocationReason.NoMatchingPool))
            return LossImpact.NotChecked;
        return AllocationValidator.GetFixedIPs(service).Count > 0 ? LossImpact.FixedIP : LossImpact.Invalid;
    }
}
