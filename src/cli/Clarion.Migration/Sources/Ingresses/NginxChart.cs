using System.Text.Json.Nodes;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Schemas;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Derives the arguments, classes and Services that ingress-nginx's chart renders from its values.</summary>
internal static class NginxChart
{
    /// <summary>The name of the chart, which is also the usual name of its release and namespace.</summary>
    public const string Name = "ingress-nginx";

    private const string PodNamespace = "$(POD_NAMESPACE)";

    /// <summary>The top-level values that are read or that clients cannot notice.</summary>
    private static readonly string[] KnownValues =
    [
        "controller", "defaultBackend", "tcp", "udp", "global", "enabled", "nameOverride", "fullnameOverride",
        "namespaceOverride", "commonLabels", "revisionHistoryLimit", "rbac", "serviceAccount", "imagePullSecrets",
        "portNamePrefix", "dhParam", "podSecurityPolicy",
    ];

    /// <summary>The fields of <c>controller</c> that are read or that clients cannot notice.</summary>
    private static readonly string[] KnownControllerValues =
    [
        "config", "addHeaders", "proxySetHeaders", "extraArgs", "service", "scope", "ingressClass",
        "ingressClassResource", "ingressClassByName", "watchIngressWithoutClass", "enableTopologyAwareRouting",
        "hostNetwork", "hostPort", "extraContainers", "extraInitContainers", "extraVolumeMounts", "podLabels",
        "podAnnotations", "name", "image", "kind", "containerName", "containerPort", "configAnnotations", "dnsConfig",
        "dnsPolicy", "hostname", "runtimeClassName", "reportNodeInternalIp", "disableLeaderElection", "electionTTL",
        "electionID", "allowSnippetAnnotations", "enableAnnotationValidations", "networkPolicy", "podSecurityContext",
        "containerSecurityContext", "sysctls", "publishService", "maxmindLicenseKey", "extraEnvs", "extraVolumes",
        "annotations", "labels", "updateStrategy", "progressDeadlineSeconds", "minReadySeconds", "tolerations",
        "affinity", "topologySpreadConstraints", "terminationGracePeriodSeconds", "nodeSelector", "livenessProbe",
        "readinessProbe", "startupProbe", "healthCheckPath", "healthCheckHost", "replicaCount", "minAvailable",
        "maxUnavailable", "unhealthyPodEvictionPolicy", "resources", "resizePolicy", "autoscaling",
        "autoscalingTemplate", "keda", "enableMimalloc", "shareProcessNamespace", "admissionWebhooks", "metrics",
        "lifecycle", "priorityClassName", "opentelemetry", "existingPsp",
    ];

    /// <summary>The fields of <c>controller</c> that the chart reads, and that can change the requests.</summary>
    private static readonly string[] CustomizingValues =
        ["customTemplate", "extraModules", "configMapNamespace", "hostAliases", "tcp", "udp"];

    /// <summary>The values of Bitnami's and F5's charts, which a values file can also belong to.</summary>
    private static readonly string[] OtherChartsValues =
    [
        "config", "extraArgs", "args", "command", "sidecars", "service", "scope", "addHeaders", "proxySetHeaders",
        "customConfigMap", "globalConfiguration", "appprotect", "appprotectdos", "nginxplus", "watchNamespace",
        "networkPolicy", "extraVolumeMounts", "extraDeploy", "initContainers",
    ];

    /// <param name="path">The location of the values, which is empty or ends with a dot.</param>
    /// <param name="ns">The namespace of the release, if it is known.</param>
    public static NginxInstallation Read(
        ObjectReport report, JsonNode? node, string path, string? ns = null, string release = Name)
    {
        var values = node as JsonObject ?? [];
        var controller = values.GetObject("controller") ?? [];

        // The caller has reported the sources of values that it could not read.
        var isComplete = report.Lost.Count == 0 && controller.GetObject("extraArgs")?["configmap"] is null;
        ReportUnknownValues(report, values, path, KnownValues);
        ReportUnknownValues(report, controller, $"{path}controller.", KnownControllerValues);
        foreach (var name in (string[])["config", "extraArgs", "service"])
        {
            if (controller[name] is JsonObject || !IsSet(controller[name]))
                continue;
            NginxPod.ReportCustomization(report, $"{path}controller.{name}", "A value that is not a mapping");
            isComplete = false;
        }

        var pod = ReadPod(controller);
        pod.Report(report, $"{path}controller");

        var podNamespace = FindText(values, "namespaceOverride") ?? (ns is { Length: > 0 } ? ns : PodNamespace);
        var words = GetArguments(values, controller)
            .Select(word => word.Replace(PodNamespace, podNamespace, StringComparison.Ordinal));
        var resource = controller.GetObject("ingressClassResource");
        var className = FindText(resource, "name") ?? IngressClassSelector.NginxClassName;
        var hasClass = IsEnabled(resource, byDefault: true);
        var config = controller.GetObject("config") ?? [];
        var key = new ObjectKey(podNamespace == PodNamespace ? "" : podNamespace, GetServiceName(values, release));
        return new NginxInstallation(report.Input, config, $"{path}controller.config", values)
        {
            Report = report,
            IsConfigComplete = isComplete,
            ChartPod = podNamespace == PodNamespace ? null : CreatePod(values, podNamespace, release),
            UsesHostPorts = pod.UsesHostPorts,
            Ports =
            [
                .. NginxPort.ReadAll(values.GetObject("tcp"), $"{path}tcp", "TCP")
                    .Concat(NginxPort.ReadAll(values.GetObject("udp"), $"{path}udp", "UDP"))
                    .Select(port => port with { HostPort = pod.UsesHostPorts ? port.Port : null }),
            ],
            Arguments = new NginxArguments([.. words]),
            DeclaredClasses = hasClass ? [className, .. resource.GetArray("aliases").EnumerateStrings()] : [],
            DeclaresDefaultClass = hasClass && IsSet(resource?["default"]),
            Services = [.. GetServices(key, controller.GetObject("service"), $"{path}controller.service")],
        };
    }

    private static Workload CreatePod(JsonObject values, string ns, string release)
    {
        var labels = new JsonObject
        {
            ["app.kubernetes.io/name"] = FindText(values, "nameOverride") ?? Name,
            ["app.kubernetes.io/instance"] = release,
            ["app.kubernetes.io/component"] = "controller",
        };
        var controller = values.GetObject("controller");
        JsonObject?[] additions =
            [values.GetObject("commonLabels"), controller.GetObject("labels"), controller.GetObject("podLabels")];
        foreach (var (name, value) in additions.SelectMany(entries => entries ?? []))
            labels.SetCopy(name, value);
        var metadata = new JsonObject { ["namespace"] = ns, ["labels"] = labels };
        return new Workload(new InputObject(new JsonObject { ["metadata"] = metadata }));
    }

    private static NginxPod ReadPod(JsonObject controller) => new(
        controller.GetArray("extraContainers").EnumerateObjects(),
        controller.GetArray("extraInitContainers"),
        controller.GetArray("extraVolumeMounts"),
        [controller.GetObject("podLabels"), controller.GetObject("podAnnotations")],
        IsSet(controller["hostNetwork"]) || IsEnabled(controller.GetObject("hostPort")));

    private static IEnumerable<string> GetArguments(JsonObject values, JsonObject controller)
    {
        yield return $"--controller-class={controller.GetObject("ingressClassResource")?["controllerValue"]}";
        yield return $"--ingress-class={controller.GetString("ingressClass")}";
        yield return $"--ingress-class-by-name={IsSet(controller["ingressClassByName"])}";
        yield return $"--watch-ingress-without-class={IsSet(controller["watchIngressWithoutClass"])}";
        yield return $"--enable-topology-aware-routing={IsSet(controller["enableTopologyAwareRouting"])}";
        if (IsEnabled(controller.GetObject("publishService"), byDefault: true))
            yield return "--publish-service=controller";
        if (IsEnabled(values.GetObject("defaultBackend")))
            yield return "--default-backend-service=defaultBackend";
        var scope = controller.GetObject("scope");
        yield return IsEnabled(scope)
            ? $"--watch-namespace={FindText(scope, "namespace") ?? PodNamespace}"
            : $"--watch-namespace-selector={scope?["namespaceSelector"]}";
        foreach (var (name, value) in controller.GetObject("extraArgs") ?? [])
            yield return $"{value}".Length == 0 ? $"--{name}" : $"--{name}={value}";
    }

    private static string GetServiceName(JsonObject values, string release)
    {
        var chart = FindText(values, "nameOverride") ?? Name;
        var prefix = release.Contains(chart, StringComparison.Ordinal) ? release : $"{release}-{chart}";
        var component = FindText(values.GetObject("controller"), "name") ?? "controller";
        return $"{FindText(values, "fullnameOverride") ?? prefix}-{component}";
    }

    private static IEnumerable<ControllerService> GetServices(ObjectKey key, JsonObject? service, string path)
    {
        if (!IsEnabled(service, byDefault: true))
            yield break;
        var type = FindText(service, "type") ?? "LoadBalancer";
        if (IsEnabled(service.GetObject("external"), byDefault: true))
            yield return new ControllerService(key, path, type, service, service.GetObject("annotations"));
        if (service.GetObject("internal") is { } second && IsEnabled(second))
        {
            yield return new ControllerService(
                new ObjectKey(key.Namespace, $"{key.Name}-internal"), $"{path}.internal",
                FindText(second, "type") ?? type, second, second.GetObject("annotations"));
        }
    }

    private static void ReportUnknownValues(ObjectReport report, JsonObject values, string path, string[] known)
    {
        foreach (var (name, value) in values)
        {
            // F5's chart has a mapping in controller.ingressClass.
            var isF5Class = name == "ingressClass" && value is JsonObject;
            if (!IsSet(value) || (known.Contains(name) && !isF5Class))
                continue;

            // A parent chart passes a nested mapping with the field controller to ingress-nginx's chart.
            if (isF5Class || CustomizingValues.Contains(name) || OtherChartsValues.Contains(name)
                || (value as JsonObject)?["controller"] is not null)
                NginxPod.ReportCustomization(report, path + name, "This Helm value");
            else
                report.Notes.Add($"ingress-nginx's chart ignores the value {path}{name}, so you can remove it.");
        }

        // These arguments replace the ConfigMaps that the chart creates from the values.
        foreach (var (name, _) in values.GetObject("extraArgs") ?? [])
        {
            if (name.EndsWith("configmap", StringComparison.Ordinal))
                NginxPod.ReportCustomization(report, $"{path}extraArgs.{name}", "A ConfigMap outside the chart");
        }
    }

    private static string? FindText(JsonObject? parent, string name) =>
        parent.GetString(name) is { Length: > 0 } text ? text : null;

    private static bool IsEnabled(JsonObject? feature, bool byDefault = false) =>
        feature?["enabled"] is { } value ? IsSet(value) : byDefault;

    /// <summary>Returns whether a value, or any value in a mapping, is true in a Helm template's condition.</summary>
    private static bool IsSet(JsonNode? value) => value switch
    {
        JsonObject mapping => mapping.Any(entry => IsSet(entry.Value)),
        _ => value?.ToJsonString() is not (null or "false" or "0" or "\"\"" or "[]"),
    };
}
