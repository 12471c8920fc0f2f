using System.Globalization;
using System.Text.Json.Nodes;
using Clarion.Commands.Validate;
using Clarion.GatewayController.Certificates;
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
    private readonly Setting<string> outputDirectory = new(
        "--output-dir", null,
        "Directory in which to write the Helm values (values.yaml) and the converted objects (resources.yaml). "
            + "Default: print them.",
        "", OptionParsers.ParseText)
    {
        HelpName = "DIR",
    };

    private readonly Setting<string> reviewFile = new(
        "--reviewed", null, "File with the lines from --list-open that you accept. Default: none.",
        "", OptionParsers.ParseText)
    {
        HelpName = "FILE",
    };

    private readonly Option<bool> listsOpenEntries = new("--list-open")
    {
        Description = "Print one line for each open entry, instead of the report.",
    };

    private readonly Option<bool> isProxyOnly = new("--proxy-only")
    {
        Description = "Migrate only the proxy, and keep the load balancer that provides the IPs, such as Cilium.",
    };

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
            "clarion migrate --output-dir migration",
            "clarion migrate values.yaml manifests/",
            "clarion migrate -o json")
    {
        this.invocation = invocation;
        Details =
        [
            "Reads the objects of MetalLB, FRR-K8s, Cilium, kube-vip, ingress-nginx, Envoy Gateway and Traefik, and "
            + "all Services and Ingresses. The report groups the settings that would be lost by cause, with the most "
            + "urgent first. The command changes nothing in the cluster.",
            "The report goes to standard error. Without --output-dir, it includes the Helm values, and the converted "
            + "objects go to standard output. With --output json or yaml, standard output has the report, the values "
            + "and the objects.",
            "The exit code is 1 if an access control, an IP or an announcement would be lost, or if a setting is "
            + "invalid. Otherwise, it is 5 if something stops working, and 4 if a part of the input was not checked. "
            + "A reviewed entry does not count until its object changes.",
        ];
        Add(paths);
        Add(output);
        Add(outputDirectory);
        Add(reviewFile);
        Add(listsOpenEntries);
        Add(isProxyOnly);
        cluster.AddTo(this);
        SetAction(RunAsync);
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        if (parsed.GetValue(listsOpenEntries) && parsed.GetValue(output) != OutputFormat.Table)
            return invocation.Fail("--list-open has its own format. Remove --output.", ExitCode.UsageError);
        var (reviewed, reviewError) =
            await ReviewFile.ReadAsync(parsed.GetValue(reviewFile) ?? "", invocation.Terminal, cancellationToken);
        if (reviewError is not null)
            return invocation.Fail(reviewError, ExitCode.UsageError);
        if (parsed.GetValue(paths) is not { Length: > 0 } names)
        {
            return await cluster.RunInSessionAsync(
                parsed, invocation, session => MigrateClusterAsync(session, parsed, reviewed, cancellationToken));
        }

        var reader = new MigrationReader();
        if (await reader.ReadPathsAsync(names, GetFiles(parsed), invocation.Terminal, cancellationToken) is { } error)
            return invocation.Fail(error, ExitCode.UsageError);
        var ns = parsed.GetRequiredValue(cluster.Namespace);
        var input = CreateInput(reader, ns, parsed, reviewed);
        var report = Migrator.Run(input);
        if (!input.IsProxyOnly)
            NewServiceCheck.RunOnFiles(report, reader.Objects, ns);
        return Print(new MigrationPlan(report, reader.Gaps, ns), parsed, reviewed);
    }

    private async Task<int> MigrateClusterAsync(
        ClusterSession session, ParseResult parsed, HashSet<string> reviewed, CancellationToken cancellationToken)
    {
        if (await session.ConnectAsync(cancellationToken) is { } error)
            return invocation.Print(CommandOutcome.Failed(error), parsed.GetValue(output));
        var reader = new MigrationReader();
        var input = await reader.ReadClusterAsync(
            session, CreateInput(reader, session.Namespace, parsed, reviewed), cancellationToken);
        var report = Migrator.Run(await reader.ReadReferencesAsync(session, input, cancellationToken));
        if (!input.IsProxyOnly)
            reader.Gaps.AddRange(await MigrationDryRun.RunAsync(session, input, report, cancellationToken));
        session.Progress.Dispose();
        return Print(new MigrationPlan(report, reader.Gaps, session.Namespace), parsed, reviewed);
    }

    private MigrationInput CreateInput(
        MigrationReader reader, string ns, ParseResult parsed, HashSet<string> reviewed) =>
        new(reader.Objects, ns, ParseYaml, objects => Validate(objects, ns), Translate)
        {
            Reviewed = reviewed,
            IsProxyOnly = parsed.GetValue(isProxyOnly),
            Certificates = CertificateReader.Parser,
        };

    private MigrationFiles? GetFiles(ParseResult parsed) =>
        parsed.GetValue(outputDirectory) is { Length: > 0 } path ? new MigrationFiles(path) : null;

    private int Print(MigrationPlan plan, ParseResult parsed, HashSet<string> reviewed)
    {
        plan.ApplyReviews(reviewed);
        var format = parsed.GetValue(output);
        var files = GetFiles(parsed);
        if (files?.Write(plan) is { } error)
            return invocation.Fail(error, ExitCode.UsageError);
        var terminal = invocation.Terminal;
        if (parsed.GetValue(listsOpenEntries))
        {
            terminal.Output.Write(ReviewFile.FormatOpenEntries(plan));
        }
        else if (format == OutputFormat.Table)
        {
            if (files is null && plan.HasOutput)
                terminal.Output.Write(MigrationFiles.FormatManifest(plan));
            var words = parsed.Tokens.Select(token => token.Value).ToList();
            var steps = new MigrationSteps(plan, files, invocation.ProgramName, words);
            new MigrationPrinter(plan, files, terminal.Error).Print(steps.Create());
        }
        else
        {
            terminal.Output.Write(DocumentWriter.Write(MigrationDocument.Create(plan), format, terminal));
        }

        return plan.GetExitCode();
    }

    private static (JsonNode? Root, string? Error) ParseYaml(string text, IReadOnlySet<string>? typedKeys) =>
        YamlText.TryParse(text, out var root, out var error, typedKeys) ? (root, null) : (null, error.ToString());

    private static IEnumerable<(int Index, Diagnostic Diagnostic)> Translate(IReadOnlyList<JsonObject> objects)
    {
        var manifests = objects.Select((json, index) => new ManifestObject($"{index}", new YamlLineMap(), "", json));
        var findings = new List<ManifestDiagnostic>();
        GatewayValidator.Validate([.. manifests], findings, new NotCheckedList());
        return findings.Select(finding => (int.Parse(finding.File, CultureInfo.InvariantCulture), finding.Diagnostic));
    }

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
