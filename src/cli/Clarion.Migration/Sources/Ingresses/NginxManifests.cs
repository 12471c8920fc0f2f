using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Schemas;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Finds ingress-nginx's controllers, and follows their arguments to their ConfigMaps.</summary>
internal sealed class NginxManifests
{
    private const string Executable = "nginx-ingress-controller";

    /// <summary>The names of ingress-nginx's ConfigMaps in older manifests, minikube and MicroK8s.</summary>
    private static readonly string[] LegacyNames =
        ["nginx-configuration", "nginx-load-balancer-microk8s-conf", "tcp-services", "udp-services"];

    private static readonly SourceResource ConfigMaps = new("", "ConfigMap", "configmaps", "v1");

    private readonly MigrationContext context;
    private readonly HashSet<ObjectKey> referencedKeys = [];

    public NginxManifests(MigrationContext context)
    {
        this.context = context;
        foreach (var workload in Workload.FindAll(context))
        {
            if (workload.Containers.FirstOrDefault(IsController) is { } container)
                Read(workload, container);
        }

        // The user has chosen the files, so a ConfigMap is converted if they describe no controller.
        Installations.AddRange(NginxReleases.FindAll(context));
        var convertsUnreferenced = !context.Input.IsCluster && Installations.Count == 0;
        foreach (var item in context.Find(ConfigMaps).Where(ResemblesSettings))
        {
            if (!referencedKeys.Contains(new ObjectKey(item.Namespace, item.Name)))
                ReadUnreferenced(item, convertsUnreferenced);
        }
    }

    /// <summary>The resources to list. ConfigMaps are listed only to report those that no controller uses.</summary>
    public static IReadOnlyList<SourceResource> Resources { get; } =
        [.. Workload.Resources, ConfigMaps with { Labels = "app.kubernetes.io/component=controller" }];

    public List<NginxInstallation> Installations { get; } = [];

    /// <summary>The reports on objects that resemble parts of ingress-nginx, but that a tenant could create.</summary>
    public List<ObjectReport> Ignored { get; } = [];

    /// <summary>The ConfigMaps that the controllers use.</summary>
    public IEnumerable<SourceResource> References => referencedKeys.Select(ConfigMaps.WithKey);

    private static List<string> GetCommandLine(JsonObject container) =>
        [.. container.GetArray("command").EnumerateStrings(), .. container.GetArray("args").EnumerateStrings()];

    private static bool IsExecutable(string word) => word is Executable or $"/{Executable}";

    private static bool IsController(JsonObject container) => GetCommandLine(container).Exists(IsExecutable)
        || $"{container["image"]}".Contains("ingress-nginx/controller", StringComparison.Ordinal);

    /// <summary>Checks the keys too, because dashboards and alert rules are also named after nginx.</summary>
    private static bool ResemblesSettings(InputObject item) =>
        item.Json.GetObject("data") is { Count: > 0 } data
        && (LegacyNames.Contains(item.Name)
            || (NginxInstallation.BelongsToNginx(item) && item.Name.Split('-')[^1] is "tcp" or "udp")
            || (NginxInstallation.BelongsToNginx(item) && data.Any(entry => IsSetting(entry.Key, $"{entry.Value}"))));

    private static bool IsSetting(string key, string value)
    {
        if (key.EndsWith(".yaml", StringComparison.Ordinal))
            return value.Contains("controller:", StringComparison.Ordinal);
        return key is "hsts" or "plugins"
            || (key.Contains('-', StringComparison.Ordinal)
                && key.All(character => character is '-' or (>= 'a' and <= 'z') or (>= '0' and <= '9')));
    }

    private static NginxArguments ReadArguments(Workload workload, JsonObject container)
    {
        var words = GetCommandLine(container);
        var variables = workload.GetEnvironment(container);
        variables.TryAdd("POD_NAMESPACE", workload.Item.Namespace);
        foreach (var (name, value) in variables)
            words = words.ConvertAll(word => word.Replace($"$({name})", value, StringComparison.Ordinal));
        return new NginxArguments(words[(words.FindIndex(IsExecutable) + 1)..]);
    }

    private static NginxPod ReadPod(Workload workload, JsonObject container) => new(
        workload.Containers.Where(other => other != container),
        workload.PodSpec.GetArray("initContainers"),
        container.GetArray("volumeMounts"),
        [workload.PodMetadata.GetObject("labels"), workload.PodMetadata.GetObject("annotations")],
        workload.PodSpec.GetBoolean("hostNetwork") == true
            || container.GetArray("ports").EnumerateObjects().Any(port => port.GetInt64("hostPort") > 0));

    private void Read(Workload workload, JsonObject container)
    {
        var arguments = ReadArguments(workload, container);
        if (!workload.IsTrusted(context, "ingresses/status") && !IsInstalledWithClass(workload, arguments))
        {
            Ignore(workload.Item,
                "The controller is not converted, because no ClusterRoleBinding or IngressClass shows that the cluster "
                    + "operator installed it.",
                "If you trust it, pass its manifests and its Ingresses as files.");
            return;
        }

        var report = new ObjectReport(workload.Item);
        var pod = ReadPod(workload, container);
        pod.Report(report, "spec.template");
        var hostIPs = container.GetArray("ports").EnumerateObjects().Select(port => port.GetString("hostIP"));
        foreach (var hostIP in hostIPs.Where(address => address is not (null or "" or "0.0.0.0" or "::")).Distinct())
        {
            report.Lose("spec.template", $"A host port listens only on {hostIP}, but the class has its own IP.",
                "Give the class an IP that only the same clients can reach.", LossImpact.AccessControl);
        }

        var ports = new List<NginxPort>();
        foreach (var protocol in (string[])["TCP", "UDP"])
        {
            var name = $"{protocol.ToLowerInvariant()}-services-configmap";
            var data = FindConfigMap(report, arguments, name)?.Json.GetObject("data");
            ports.AddRange(NginxPort.ReadAll(data, $"--{name} data", protocol));
        }

        var lossCount = report.Lost.Count;
        var configMap = FindConfigMap(report, arguments, "configmap");
        var config = configMap?.Json.GetObject("data") ?? [];
        foreach (var key in (string[])["add-headers", "proxy-set-headers"])
        {
            if (config.GetString(key)?.Split('/') is [var ns, var name])
                referencedKeys.Add(new ObjectKey(ns, name));
        }

        var published = arguments.FindKey("publish-service");
        var services = context.Input.Objects.Where(workload.IsSelectedBy)
            .OrderByDescending(service => service.Name == published?.Name)
            .ThenByDescending(service => service.Spec.GetString("type") == "LoadBalancer")
            .Select(ControllerService.Read);
        Installations.Add(new NginxInstallation(configMap ?? workload.Item, config, "data")
        {
            Report = report,
            IsConfigComplete = report.Lost.Count == lossCount,
            Arguments = arguments,
            UsesHostPorts = pod.UsesHostPorts,
            Ports = ports.ConvertAll(port => port.AddContainer(container, workload.PodSpec)),
            Services = [.. services],
        });
    }

    private void ReadUnreferenced(InputObject item, bool converts)
    {
        const string Fix = "If it is in use, run the command on the cluster, or add the controller's manifests.";
        var data = item.Json.GetObject("data") ?? [];
        if (!converts || item.Name.Split('-')[^1] is "services" or "headers" or "tcp" or "udp")
        {
            Ignore(item, "The ConfigMap is not converted, because no controller of ingress-nginx references it.", Fix);
            return;
        }

        var report = new ObjectReport(item);
        report.Lose("", "The class, the arguments and the Service of this ConfigMap's controller are unknown.", Fix,
            LossImpact.NotChecked);
        Installations.Add(
            new NginxInstallation(item, data, "data") { Report = report, Arguments = new NginxArguments([]) });
    }

    /// <summary>Returns whether the Helm release of the controller's class is in the workload's namespace.</summary>
    private bool IsInstalledWithClass(Workload workload, NginxArguments arguments) =>
        IngressSimulation.ReadAll(context, Kinds.IngressClass).Where(arguments.Selects).Any(entry =>
            entry.Metadata.Annotations?.GetValueOrDefault("meta.helm.sh/release-namespace") == workload.Item.Namespace);

    private InputObject? FindConfigMap(ObjectReport report, NginxArguments arguments, string name)
    {
        if (arguments.Find(name) is not { } text)
            return null;
        var key = arguments.FindKey(name) ?? new ObjectKey("", text);
        referencedKeys.Add(key);
        var versions = context.Find(ConfigMaps)
            .Where(item => item.Name == key.Name && item.Namespace == key.Namespace).ToList();
        if (versions.Count != 1 && !context.Input.AbsentReferences.Contains(ConfigMaps.WithKey(key)))
        {
            var problem = versions.Count == 0 ? "was not read" : "has several versions in the input";
            report.Lose($"--{name}", $"ConfigMap {text} {problem}, so its settings were not checked.",
                "Pass one version of it, or run the command on the cluster with permission to list it.",
                LossImpact.NotChecked);
        }

        return versions.FirstOrDefault();
    }

    private void Ignore(InputObject item, string detail, string fix)
    {
        var report = new ObjectReport(item);
        report.Lose("", detail, fix, LossImpact.NotChecked);
        Ignored.Add(report);
    }
}
