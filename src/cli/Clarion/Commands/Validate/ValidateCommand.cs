namespace Clarion.Commands.Validate;

/// <summary>Implements <c>clarion validate</c>, which validates manifests without contacting a cluster.</summary>
internal sealed class ValidateCommand : DocumentedCommand
{
    private static readonly Column[] Columns =
    [
        new Column("FILE", "file"), new Column("LINE", "line"), new Column("SEVERITY", "verdict"),
        new Column("OBJECT", "object"),
        new Column("FIELD", "field"), new Column("REASON", "reason"), new Column("MESSAGE", "message"),
        new Column("FIX", "remedy"),
    ];

    private readonly Invocation invocation;
    private readonly Setting<OutputFormat> output = OutputSetting.Create();
    private readonly Setting<string> clarionNamespace = ClusterOptions.CreateNamespaceSetting(
        ClusterOptions.DefaultNamespace);
    private readonly Argument<string[]> files = new("file")
    {
        Description = "YAML or JSON manifests. Use - for standard input.",
        Arity = ArgumentArity.OneOrMore,
    };

    public ValidateCommand(Invocation invocation)
        : base(
            "validate",
            "Validate configuration manifests without contacting a cluster.",
            "clarion validate pools.yaml",
            "kubectl get configmap config -n metallb-system -o yaml | clarion validate -",
            "clarion validate -o json deploy/*.yaml")
    {
        this.invocation = invocation;
        Details =
        [
            "Runs the same checks as the API server and Clarion on fields, addresses, selectors, overlapping pools "
            + "and references between objects. A legacy MetalLB ConfigMap is checked too. Configuration that is "
            + "reported as an error would not take effect. The exit code is 1 if there are errors.",
            "Gateway API objects, Ingresses and TrafficPolicies are translated as in the gateway controller. Secrets, "
            + "and other referenced objects that are not in the files, are assumed to be valid. The output lists them "
            + "under \"Not checked\", together with every kind that the command does not validate. A TLS Secret "
            + "whose PEM text is unusable gets a warning.",
        ];
        Add(files);
        Add(output);
        Add(clarionNamespace);
        SetAction(RunAsync);
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var findings = new List<ManifestDiagnostic>();
        var objects = new List<ManifestObject>();
        var fileNames = parsed.GetRequiredValue(files);
        foreach (var file in fileNames)
        {
            var (text, readError) = await TextFile.ReadAsync(file, invocation.Terminal, cancellationToken);
            if (text is null)
                return invocation.Fail(readError!, ExitCode.UsageError);
            objects.AddRange(ManifestReader.Read(file, text, findings));
        }

        var validator = new ManifestValidator(parsed.GetRequiredValue(clarionNamespace));
        findings.AddRange(validator.Validate(objects));
        if (!findings.Exists(finding => finding.Diagnostic.IsError))
            findings.AddRange(AllocationValidator.ValidateGateways(objects, parsed.GetRequiredValue(clarionNamespace)));
        var notChecked = new NotCheckedList();
        var translated = GatewayValidator.Validate(
            [.. objects.Where(item => !validator.RejectedPolicies.Contains(item))], findings, notChecked);
        foreach (var manifest in objects.Where(item => !translated.Contains(item) && !ManifestValidator.Checks(item)))
            notChecked.Add(manifest.Kind, $"{manifest.Namespace}/{manifest.Name}".TrimStart('/'));

        var ordered = findings.OrderBy(finding => Array.IndexOf(fileNames, finding.File)).ThenBy(
            finding => finding.Line);
        return invocation.Print(CreateReport([.. ordered], objects.Count, notChecked), parsed.GetValue(output));
    }

    private static CommandOutcome CreateReport(
        List<ManifestDiagnostic> findings, int objectCount, NotCheckedList notChecked)
    {
        var errorCount = findings.Count(finding => finding.Diagnostic.IsError);
        var warningCount = findings.Count - errorCount;
        var summary = $"{Cell.FormatCount(objectCount, "object")}, {Cell.FormatCount(errorCount, "error")}, "
            + $"{Cell.FormatCount(warningCount, "warning")}.";
        return CommandOutcome.FromDocument(
            new Document(
                new TextSection("lines", [.. findings.Select(CreateLine)]) { IsHumanReadableOnly = true },
                new TableSection("findings", Columns, [.. findings.Select(CreateRow)]) { IsMachineReadableOnly = true },
                notChecked.ToText(),
                notChecked.ToData(),
                new FactsSection("counts",
                [
                    new Fact("Objects", "objects", objectCount), new Fact("Errors", "errors", errorCount),
                    new Fact("Warnings", "warnings", warningCount),
                ])
                {
                    IsMachineReadableOnly = true,
                },
                new TextSection("summary", [((Cell)summary).WithTone(errorCount > 0 ? Tone.Bad : Tone.Good)])
                {
                    IsHumanReadableOnly = true,
                }),
            hasProblem: errorCount > 0);
    }

    private static Cell CreateLine(ManifestDiagnostic finding) =>
        ((Cell)finding.ToString()).WithTone(finding.Diagnostic.IsError ? Tone.Bad : Tone.Warning);

    private static Cell[] CreateRow(ManifestDiagnostic finding)
    {
        var (file, line, diagnostic) = finding;
        return
        [
            file, line, diagnostic.IsError ? "error" : "warning", diagnostic.Subject.ToString(), diagnostic.Field,
            diagnostic.Code, diagnostic.Message, diagnostic.Fix,
        ];
    }
}
