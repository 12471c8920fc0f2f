using System.Text.Json.Nodes;
using Clarion.Commands.Validate;
using Clarion.Kubernetes.Yaml;
using Clarion.Migration;
using Clarion.Model.Validation;
using Clarion.Schemas;

namespace Clarion.Commands.Migrate;

/// <summary>Implements <c>clarion migrate</c>, which checks and converts the configuration of other products.</summary>
internal sealed class MigrateCommand : DocumentedCommand
{
    private readonly Invocation invocation;
    private readonly ClusterConnectionSettings cluster = new();
    private readonly Setting<OutputFormat> output = OutputSetting.Create();
    private readonly Argument<string[]> paths = new("path")
    {
        Description = "Manifests, Helm values files, or directories that contain them. Use - for standard input. "
            + "Default: read the cluster.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    public MigrateCommand(Invocation invocation)
        : base(
            "migrate",
            "Check and convert the configuration of other load balancers and proxies.",
            "clarion migrate > resources.yaml",
            "clarion migrate values.yaml manifests/",
            "clarion migrate -o json")
    {
        this.invocation = invocation;
        Details =
        [
            "Reads the objects of MetalLB, FRR-K8s, Cilium, kube-vip, ingress-nginx, Envoy Gateway and Traefik, and "
            + "all Services and Ingresses. The report lists each object as unchanged, converted or unsupported, with "
            + "every setting that would be lost. The command changes nothing.",
            "The converted objects go to standard output, and the report goes to standard error. With --output json "
            + "or yaml, standard output has the report, which includes the objects.",
            "The exit code is 1 if an access control, an IP or an announcement would be lost, or if the input is "
            + "invalid. It is 3 if a resource that these checks need cannot be listed.",
        ];
        Add(paths);
        Add(output);
        cluster.AddTo(this);
        SetAction(RunAsync);
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var format = parsed.GetValue(output);
        if (parsed.GetValue(paths) is not { Length: > 0 } names)
        {
            return await cluster.RunInSessionAsync(
                parsed, invocation, session => MigrateClusterAsync(session, format, cancellationToken));
        }

        var reader = new MigrationReader();
        if (await reader.ReadPathsAsync(names, invocation.Terminal, cancellationToken) is { } error)
            return invocation.Fail(error, ExitCode.UsageError);
        var report = Migrate(reader, parsed.GetRequiredValue(cluster.Namespace), isCluster: false);
        return Print(report, reader.Gaps, format);
    }

    private async Task<int> MigrateClusterAsync(
        ClusterSession session, OutputFormat format, CancellationToken cancellationToken)
    {
        if (await session.ConnectAsync(cancellationToken) is { } error)
            return invocation.Print(CommandOutcome.Failed(error), format);
        var reader = new MigrationReader();
        await reader.ReadClusterAsync(session, cancellationToken);
        var report = Migrate(reader, session.Namespace, isCluster: true);
        reader.Gaps.AddRange(await MigrationDryRun.RunAsync(session, report, cancellationToken));
        session.Progress.Dispose();
        return Print(report, reader.Gaps, format);
    }

    private static MigrationReport Migrate(MigrationReader reader, string ns, bool isCluster) => Migrator.Run(
        new MigrationInput(reader.Objects, ns, ParseYaml, objects => Validate(objects, ns)) { IsCluster = isCluster });

    private int Print(MigrationReport report, List<InputGap> gaps, OutputFormat format)
    {
        new MigrationPrinter(report, gaps).Print(invocation.Terminal, format);
        var exitCode = report.HasProblem ? ExitCode.ProblemFound : ExitCode.Success;
        exitCode = gaps.Select(gap => gap.ExitCode).Append(exitCode).Max();
        return exitCode == ExitCode.Success && report.IsIncomplete ? ExitCode.Inconclusive : exitCode;
    }

    private static (JsonNode? Root, string? Error) ParseYaml(string text) =>
        YamlText.TryParse(text, out var root, out var error) ? (root, null) : (null, error.ToString());

    /// <summary>Runs the checks of <c>clarion validate</c> on objects that have no file.</summary>
    private static IEnumerable<(int Index, Diagnostic Diagnostic)> Validate(
        IReadOnlyList<JsonObject> objects, string ns)
    {
        var indexes = new Dictionary<string, int>(StringComparer.Ordinal);
        var manifests = new List<ManifestObject>();
        foreach (var (index, original) in objects.Index())
        {
            // The older object wins a conflict. Objects that are not in a cluster yet count as created in list order.
            var json = JsonNode.Parse(original.ToJsonString())!.AsObject();
            json.GetOrAddObject("metadata").SetDefault(
                "creationTimestamp", $"{DateTime.UnixEpoch.AddYears(1000).AddSeconds(index):s}Z");
            var label = $"input {index + 1}";
            indexes.Add(label, index);
            manifests.Add(new ManifestObject(label, new YamlLineMap(), "", json));
        }

        // A later source may still add the objects that these two warnings are about.
        return from finding in new ManifestValidator(ns).Validate(manifests)
               where finding.Diagnostic.Code
                   is not (nameof(ValidationReason.UnannouncedPool) or nameof(ValidationReason.UnknownReference))
               select (indexes[finding.File], finding.Diagnostic);
    }
}
