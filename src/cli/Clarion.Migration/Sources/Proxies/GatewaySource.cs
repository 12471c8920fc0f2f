using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Migration.Sources.Ingresses;
using Clarion.Model.Validation;
using Clarion.Schemas;
using Clarion.Translation.Exposure;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Migration.Sources.Proxies;

/// <summary>Reports what the gateway controller would do with the Gateways and routes if it served them all.</summary>
internal sealed class GatewaySource : IMigrationSource
{
    private const string DefaultClass = "clarion";

    /// <summary>The namespace and name of <see cref="NewGateway"/>. It is invalid, so it cannot conflict.</summary>
    private const string NewGatewayName = "(new)";

    /// <summary>Stands in for the Gateway that the user adds to the parents of each route.</summary>
    private const string NewGateway = $$"""
        {"apiVersion": "gateway.networking.k8s.io/v1", "kind": "Gateway",
         "metadata": {"name": "{{NewGatewayName}}", "namespace": "{{NewGatewayName}}"},
         "spec": {"gatewayClassName": "{{DefaultClass}}", "listeners": []} }
        """;

    private static readonly SourceResource Classes = Create(Kinds.GatewayClass);

    /// <summary>The resources that get a report. Parents come before their children.</summary>
    private static readonly SourceResource[] Served =
    [
        Create(Kinds.Gateway), Create(Kinds.ListenerSet), Create(Kinds.HttpRoute), Create(Kinds.GrpcRoute),
        Create(Kinds.TlsRoute), Create(Kinds.TcpRoute), Create(Kinds.UdpRoute), Create(Kinds.BackendTlsPolicy),
    ];

    public IReadOnlyList<SourceResource> Resources { get; } = [Classes, .. Served];

    public IEnumerable<ObjectReport> Analyze(MigrationContext context)
    {
        var reports = Served.SelectMany(context.Find).Where(item => item.Name.Length > 0)
            .Select(context.GetReport).ToList();
        if (reports.Count == 0)
            return reports;
        Translate(context, reports);
        foreach (var report in reports)
        {
            if (report.Input.Kind == Kinds.Gateway.Kind)
            {
                report.HelmValues["gateway.enabled"] = true;
                CheckClass(context, report);
                CheckAddresses(context, report);
            }

            CheckExtensions(context, report);
            CheckParents(report, reports);
        }

        return reports;
    }

    private static SourceResource Create<T>(ObjectKind<T> kind)
        where T : class, IObject =>
        new SourceResource(kind.Group, kind.Kind, kind.Plural, [.. kind.Versions.Union(["v1beta1"])]);

    private static void Translate(MigrationContext context, List<ObjectReport> reports)
    {
        var references = context.Input.Objects.Where(item => item.Kind is "Service" or "Namespace" or "ReferenceGrant"
            || IsForeignPolicy(item)).Select(item => item.Json).ToList();
        List<JsonObject> objects = [.. reports.Select(report => MoveToClarion(report.Input)), .. references];
        var problems = context.Input.Translate(objects).Where(entry => entry.Index < reports.Count).ToList();
        if (context.Input.Objects.Any(IsForeignPolicy))
        {
            var known = problems.Select(entry => (entry.Index, entry.Diagnostic.Detail)).ToHashSet();
            problems.AddRange(FindBlockedRoutes(context, reports, references)
                .Where(entry => !known.Contains((entry.Index, entry.Diagnostic.Detail))));
        }

        foreach (var (index, problem) in problems)
            reports[index].Add(new LostSetting(problem, GetImpact(problem)));
    }

    private static bool IsForeignPolicy(InputObject item) =>
        ForeignPolicyKind.All.Any(kind => kind.Resource.Group == item.Group);

    private static bool IsRoute(InputObject item) => item.Kind.EndsWith("Route", StringComparison.Ordinal);

    /// <summary>Finds the routes that fail closed while they have both their Gateway and a new one.</summary>
    private static IEnumerable<(int Index, Diagnostic Diagnostic)> FindBlockedRoutes(
        MigrationContext context, List<ObjectReport> reports, List<JsonObject> references)
    {
        List<JsonObject> objects =
        [
            .. reports.Select(report => AttachToNewGateway(report.Input)), .. references,
            .. context.Find(Classes).Select(item => item.Json), JsonNode.Parse(NewGateway)!.AsObject(),
        ];
        return context.Input.Translate(objects).Where(entry => entry.Index < reports.Count
            && IsRoute(reports[entry.Index].Input)
            && entry.Diagnostic.Code == nameof(RoutingReason.ForeignPolicyBlocksTraffic));
    }

    private static JsonObject AttachToNewGateway(InputObject item)
    {
        var copy = item.Json.DeepClone().AsObject();
        JsonNode parent = new JsonObject { ["name"] = NewGatewayName, ["namespace"] = NewGatewayName };
        copy.GetObject("spec").GetArray("parentRefs")?.Add(parent);
        return copy;
    }

    private static JsonObject MoveToClarion(InputObject item)
    {
        if (item.Kind != Kinds.Gateway.Kind)
            return item.Json;
        var copy = item.Json.DeepClone().AsObject();
        var spec = copy.GetOrAddObject("spec");
        spec["gatewayClassName"] = DefaultClass;
        spec.GetObject("infrastructure")?.Remove("parametersRef");
        return copy;
    }

    private static LossImpact GetImpact(Diagnostic problem) => problem switch
    {
        { Effect: DiagnosticEffect.FailsClosed } or { IsError: true } => LossImpact.StopsWorking,
        { Code: nameof(ValidationReason.Duplicate) } => LossImpact.NotChecked,
        // An ignored option of a listener can require client certificates.
        { Code: nameof(RoutingReason.SettingIgnored), Subject.Kind: "Gateway" or "ListenerSet" } =>
            LossImpact.NotChecked,
        { Effect: DiagnosticEffect.Ignored } => LossImpact.Setting,
        _ => LossImpact.NotChecked,
    };

    private static void CheckClass(MigrationContext context, ObjectReport report)
    {
        var name = report.Input.Spec.GetString("gatewayClassName");
        var classSpec = context.Find(Classes).FirstOrDefault(item => item.Name == name)?.Spec;
        var isClarion = classSpec.GetString("controllerName") is { } controller
            ? controller == ControllerNames.Gateway
            : name == DefaultClass;
        if (report.Input.Spec.GetObject("infrastructure").GetObject("parametersRef") is { } reference)
        {
            report.Lose("spec.infrastructure.parametersRef",
                $"Clarion does not read {reference["kind"]} \"{reference["name"]}\", which configures the Gateway.",
                "Move its fixed IPs to spec.addresses, and its source ranges to a TrafficPolicy.",
                LossImpact.NotChecked);
        }

        if (isClarion)
            return;
        report.Notes.Add($"Create a copy of the Gateway with the class {DefaultClass} and without a parametersRef. "
            + "The copy gets a new IP unless it requests the current one.");
        report.Lose("spec.gatewayClassName",
            $"The installation-wide settings of the controller for GatewayClass \"{name}\" were not checked.",
            "Check its ConfigMap and its class parameters, and compare both proxies with \"clarion migrate verify\".",
            LossImpact.NotChecked);
        ProxyServiceSettings.ReportMove(context, report, "", report.Input.GetStatusAddresses());
    }

    private static void CheckAddresses(MigrationContext context, ObjectReport report)
    {
        var item = report.Input;

        // Some controllers copy the Gateway's own annotations to its Service.
        var annotations = item.Annotations
            .Select(entry => new FlatField($"metadata.annotations.{entry.Key}", $"{entry.Value}")).ToList();
        ProxyServiceSettings.Report(report, annotations);
        var copied = item.Spec.GetObject("infrastructure").GetObject("annotations") ?? [];
        if (!context.Input.IsProxyOnly)
            ServiceSource.CheckAnnotations(report, copied, "spec.infrastructure.annotations");
        var specValues = FlatField.FindAll(context, item).Select(setting => setting.Value);
        foreach (var request in annotations.Where(ProxyServiceSettings.IsRequestedIP)
            .ExceptBy(specValues, setting => setting.Value))
        {
            report.Lose(request.Path, $"Clarion ignores the request for {request.Value} in a Gateway's metadata.",
                "Use spec.addresses in the Gateway.", LossImpact.FixedIP);
        }

        if (IngressSimulation.Read(item.Json, Kinds.Gateway).Value is { } gateway
            && gateway.Spec.Addresses.All(address => address is not null))
        {
            var listeners = gateway.Spec.Listeners.Where(listener => listener is not null);
            report.NewServices.Add(GatewayService.Build(gateway, ExposedPort.FromListeners(listeners)));
        }
    }

    private static void CheckExtensions(MigrationContext context, ObjectReport report)
    {
        var settings = FlatField.FindAll(context, report.Input);
        foreach (var name in settings.Where(setting => setting.PathEndsWith("extensionRef.name")))
        {
            report.Lose(name.Path, $"The ExtensionRef filter \"{name.Value}\" may restrict access.",
                "Attach an equivalent TrafficPolicy to a copy of the route without the filter.",
                LossImpact.AccessControl);
        }

        ServiceSource.CheckProxyAnnotations(report);
    }

    private static void CheckParents(ObjectReport report, List<ObjectReport> reports)
    {
        var item = report.Input;
        var references = item.Spec.GetArray("parentRefs").EnumerateObjects().Append(item.Spec.GetObject("parentRef"))
            .OfType<JsonObject>().ToList();
        if (references.Count == 0 && IsRoute(item))
            report.MarkUnchecked("The route has no parentRefs.", "Name a Gateway, or render the patch.");
        foreach (var reference in references)
        {
            var hasParent = reports.Exists(other => other.Input.Kind == (reference.GetString("kind") ?? "Gateway")
                && other.Input.Name == reference.GetString("name")
                && other.Input.Namespace == (reference.GetString("namespace") ?? item.Namespace));
            if (!hasParent)
            {
                report.MarkUnchecked("The parent Gateway is not in the input, so its policies are unknown.",
                    "Include the Gateway with its namespace, or run \"clarion migrate\" against the cluster.");
            }
        }
    }
}
