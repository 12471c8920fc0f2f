using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Commands.Validate;
using Clarion.Ipam.Reasons;
using Clarion.Kubernetes.Yaml;
using Clarion.Migration;
using Clarion.Placement.Reasons;

namespace Clarion.Commands.Migrate;

/// <summary>Reports each <see cref="ObjectReport.NewService"/> that would be pending or unannounced.</summary>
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

        foreach (var item in GetCandidates(report))
        {
            if (AllocationValidator.GetFixedIPs(item.NewService!) is not { Count: > 0 } addresses)
                continue;
            var detail = $"The input has no pools in namespace {ns}, so {string.Join(',', addresses)} was not checked.";
            var diagnostic = new Diagnostic(AllocationReasons.Catalog[AllocationReason.NoPools], detail)
            {
                Fix = "Include the address pools, or run \"clarion migrate\" against the cluster.",
                Effect = DiagnosticEffect.NotChecked,
            };
            item.Lose(diagnostic, LossImpact.NotChecked);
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
        var gateways = candidates.Where(item => item.Input.Kind == "Gateway")
            .Select(item => new ObjectKey(item.NewService!.Metadata.Key.Namespace, item.Input.Name)).ToHashSet();
        bool IsReplaced(Service service) => deleted.Contains(service.Metadata.Key)
            || service.Metadata.OwnerReferences?.Any(owner => owner.Kind == "Gateway"
                && gateways.Contains(new ObjectKey(service.Metadata.Key.Namespace, owner.Name))) == true;

        // Existing Services are in the snapshot if they come from a cluster, and are candidates otherwise.
        candidates.RemoveAll(item => !IsForProxy(item) && IsReplaced(item.NewService!));
        var remaining = snapshot.Services.Items.Where(service => !IsReplaced(service));
        var migrated = snapshot with { Services = snapshot.Services with { Items = [.. remaining] } };
        var services = candidates.ConvertAll(item => item.NewService!);
        var problems = AllocationValidator.Validate(migrated, services);
        foreach (var item in candidates)
        {
            var prefix = IsForProxy(item) ? "Clarion creates a new Service for the sites. " : "";
            foreach (var problem in problems[item.NewService!.Metadata.Key])
                item.Lose(problem with { Field = "", Detail = prefix + problem.Message }, GetImpact(item, problem));
        }
    }

    private static bool IsForProxy(ObjectReport item) => item.IsProxyService || item.Input.Kind != "Service";

    private static List<ObjectReport> GetCandidates(MigrationReport report) =>
    [
        .. report.Objects.Where(item => item.NewService is not null).Where(item => item.Input.Kind != "Service"
            || !item.Lost.Exists(loss => loss.Impact is LossImpact.FixedIP or LossImpact.Invalid)),
    ];

    private static LossImpact GetImpact(ObjectReport item, Diagnostic problem)
    {
        if (problem.Code == nameof(PlacementReason.NoMatchingAdvertisement))
            return LossImpact.Announcement;

        // The pool may allow the namespace that is chosen when the file is applied.
        if (item.Input is { Namespace: "", Kind: "Service" or "Gateway" }
            && problem.Code is nameof(AllocationReason.PoolNotAllowed) or nameof(AllocationReason.NoMatchingPool))
            return LossImpact.NotChecked;
        return AllocationValidator.GetFixedIPs(item.NewService!).Count > 0 ? LossImpact.FixedIP : LossImpact.Invalid;
    }
}
