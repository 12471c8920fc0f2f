using Clarion.Migration.Sources;
using Clarion.Migration.Sources.Ingresses;
using Clarion.Migration.Sources.Proxies;
using Clarion.Model.Legacy.Migration;

namespace Clarion.Migration;

/// <summary>Runs all sources on the input, and removes any output that would be rejected or cause harm.</summary>
public static class Migrator
{
    /// <summary>The sources that provide pools. They run before those that depend on the pools.</summary>
    private static readonly IMigrationSource[] LoadBalancerSources =
        [new MetalLbSource(), new LegacyMetalLbSource(), new CiliumSource(), new KubeVipSource(), new FrrSource()];

    private static readonly IMigrationSource[] Sources =
    [
        .. LoadBalancerSources,
        new PodPolicySource(),
        new ServiceSource(),
        new IngressSource(),
        new EnvoyGatewaySource(),
        new TraefikSource(),
        new ProxySource(),
        new GatewaySource(),
        new UnrecognizedSource(),
        new ServiceNameSource(),
    ];

    /// <summary>The resources of all sources.</summary>
    public static IEnumerable<SourceResource> Resources => Sources.SelectMany(source => source.Resources).Distinct();

    /// <summary>Returns the resources to read from a cluster. The report is incomplete without one of them.</summary>
    public static IEnumerable<SourceResource> GetResources(MigrationInput input) =>
        GetSources(input).SelectMany(source => source.Resources).Distinct();

    /// <summary>Returns whether the input has a workload of another product's proxy.</summary>
    public static bool HasProxy(MigrationInput input) => Workload.FindProxies(new MigrationContext(input)).Count > 0;

    /// <summary>Returns the single objects that the input references. Those can reference further objects.</summary>
    public static IEnumerable<SourceResource> GetReferences(MigrationInput input) =>
        GetSources(input).SelectMany(source => source.GetReferences(new MigrationContext(input)));

    public static MigrationReport Run(MigrationInput input)
    {
        var context = new MigrationContext(input);
        var reports = context.Reports;
        foreach (var source in GetSources(input))
        {
            var sourceReports = source.Analyze(context).Except(reports).ToList();
            RemoveNameConflicts(context, sourceReports);
            Validate(context, sourceReports);
            context.AddReports(sourceReports);
        }

        if (input.IsProxyOnly && reports.Find(report => report.HelmValues.Count > 0) is { } proxy)
        {
            proxy.HelmValues["controller.enabled"] = false;
            proxy.HelmValues["speaker.enabled"] = false;
        }

        var checkedObjects = reports.Select(report => report.Input).ToHashSet();
        return new MigrationReport(reports, [.. input.Objects.Where(item => !checkedObjects.Contains(item))]);
    }

    internal static bool ConfiguresLoadBalancer(InputObject item) => LoadBalancerSources
        .SelectMany(source => source.Resources).Any(known => known.Group == item.Group && known.Kind == item.Kind);

    private static IEnumerable<IMigrationSource> GetSources(MigrationInput input) =>
        input.IsProxyOnly ? Sources.Except(LoadBalancerSources) : Sources;

    /// <summary>Ensures that applying the output overwrites neither an input object nor other output.</summary>
    private static void RemoveNameConflicts(MigrationContext context, List<ObjectReport> reports)
    {
        var existing = new Dictionary<(string Kind, string Namespace, string Name), InputObject>();
        foreach (var item in context.Accepted)
        {
            var ns = item.Namespace.Length == 0 ? context.Input.Namespace : item.Namespace;
            existing.TryAdd((item.Kind, ns, item.Name), item);
        }

        foreach (var report in reports)
        {
            var hasConflict = false;
            foreach (var output in report.Output.ToList())
            {
                var item = new InputObject(output.Json);
                var key = (item.Kind, item.Namespace, item.Name);
                if (existing.TryAdd(key, item))
                    continue;
                if (item.Json["spec"] is not null && MigrationContext.HasSpec(existing[key], item.Spec))
                {
                    report.Output.Remove(output);
                    report.IsAlreadyConverted = true;
                    report.Notes.Add($"{item.Title} already exists, so it is not in the output.");
                    continue;
                }

                hasConflict = true;
                report.Lose("", $"The output would overwrite {item.Title}, which has different settings.",
                    "Rename one of the two, or migrate them separately.", LossImpact.Invalid);
            }

            // The remaining output could refer to the other object by name.
            if (hasConflict)
            {
                report.Output.Clear();
                report.IsAlreadyConverted = false;
            }
        }
    }

    /// <summary>Validates the objects that stay and the output together with the objects accepted so far.</summary>
    private static void Validate(MigrationContext context, List<ObjectReport> reports)
    {
        var candidates = new List<(ObjectReport Report, InputObject Item, MigratedObject? Output)>();
        foreach (var report in reports)
        {
            // A lost setting must not hide that the object is invalid.
            if (report.Outcome != MigrationOutcome.Converted)
                candidates.Add((report, report.Input, null));
            foreach (var output in report.Output)
                candidates.Add((report, new InputObject(output.Json), output));
        }

        if (candidates.Count == 0)
            return;
        var offset = context.Accepted.Count;
        var objects = context.Accepted.Concat(candidates.Select(candidate => candidate.Item));
        var problems = context.Input.Validate([.. objects.Select(item => item.Json)])
            .ToLookup(problem => problem.Index - offset, problem => problem.Diagnostic);
        foreach (var (index, (report, item, output)) in candidates.Index())
        {
            var isUnsupported = output is null && report.Outcome == MigrationOutcome.Unsupported;
            foreach (var problem in problems[index].Where(problem => !isUnsupported || IsNewError(report, problem)))
                Record(report, output is null ? null : item, problem);
            if (!isUnsupported && !problems[index].Any(problem => problem.IsError))
                context.Accepted.Add(item);
            else if (output is not null)
                report.Output.Remove(output);
        }
    }

    /// <summary>Returns whether a problem is an error in a field that the source has not reported as invalid.</summary>
    private static bool IsNewError(ObjectReport report, Diagnostic problem) => problem.IsError && !report.Lost.Exists(
        setting => setting.Impact is LossImpact.Invalid or LossImpact.StopsWorking
            && setting.Diagnostic.Field == problem.Field);

    /// <param name="output">The output object that has the problem, or null if the input object has it.</param>
    private static void Record(ObjectReport report, InputObject? output, Diagnostic problem)
    {
        if (!problem.IsError)
        {
            report.Notes.Add($"{output?.Title} {DiagnosticText.Format(problem, DiagnosticPrefix.Field)}".TrimStart());
        }
        else if (output is null)
        {
            report.Add(new LostSetting(problem, LossImpact.Invalid));
        }
        else
        {
            report.Lose("", $"{output.Title} is omitted because {problem.Field} would be rejected. {problem.Message}",
                problem.Fix, LossImpact.Invalid);
        }
    }
}

/// <summary>The result of a migration.</summary>
/// <param name="Objects">The reports, in the order in which to apply their output.</param>
/// <param name="Skipped">The input objects that are not relevant to the migration.</param>
public sealed record MigrationReport(IReadOnlyList<ObjectReport> Objects, IReadOnlyList<InputObject> Skipped);
