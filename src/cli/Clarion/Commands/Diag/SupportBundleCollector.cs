using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api.Views;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Yaml;
using Clarion.Schemas;
using Clarion.Translation.Views;

namespace Clarion.Commands.Diag;

/// <summary>
/// Collects the contents of a support bundle. If an item cannot be read, the collector records the error and continues.
/// </summary>
internal sealed class SupportBundleCollector(ClusterSession session, SupportBundle bundle)
{
    /// <summary>A non-interactive terminal, used to format output that is written to a file.</summary>
    public static readonly Terminal FileTerminal = new(TextReader.Null, TextWriter.Null, TextWriter.Null);

    /// <summary>The number of log lines per container. It covers a few hours and keeps the bundle small.</summary>
    private const int MaxLogLines = 5_000;

    private const string ProxyContainer = "gateway-proxy";

    private const string MetalLbGroup = "metallb.io";

    private static readonly string[] ConfigMapNames = ["config", "metallb-excludel2"];

    /// <summary>
    /// The resources to collect. BGPPeers come first, so that their passwords are redacted from everything that
    /// follows.
    /// </summary>
    private static readonly BundleResource[] Resources =
    [
        new BundleResource(MetalLbGroup, "v1beta2", "bgppeers"),
        new BundleResource(MetalLbGroup, "v1beta1", "ipaddresspools"),
        new BundleResource(MetalLbGroup, "v1beta1", "l2advertisements"),
        new BundleResource(MetalLbGroup, "v1beta1", "bgpadvertisements"),
        new BundleResource(MetalLbGroup, "v1beta1", "bfdprofiles"),
        new BundleResource(MetalLbGroup, "v1beta1", "communities"),
        new BundleResource(MetalLbGroup, "v1beta1", "servicel2statuses"),
        new BundleResource(MetalLbGroup, "v1beta1", "servicebgpstatuses"),
        new BundleResource(MetalLbGroup, "v1beta1", "configurationstates"),
        new BundleResource("clarion-lb.dev", "v1alpha1", "speakerreports"),
        new BundleResource("", "v1", "services") { IncludesAllNamespaces = true },
        new BundleResource("discovery.k8s.io", "v1", "endpointslices") { IncludesAllNamespaces = true },
        new BundleResource("", "v1", "nodes") { IncludesAllNamespaces = true },
        new BundleResource("", "v1", "namespaces") { IncludesAllNamespaces = true },
        new BundleResource("coordination.k8s.io", "v1", "leases") { IncludesGatewayNamespace = true },
        new BundleResource("", "v1", "pods") { IncludesOnlyClarion = true, IncludesGatewayNamespace = true },
        new BundleResource("apps", "v1", "deployments") { IncludesOnlyClarion = true, IncludesGatewayNamespace = true },
        new BundleResource("apps", "v1", "daemonsets") { IncludesOnlyClarion = true, IncludesGatewayNamespace = true },
        new BundleResource("", "v1", "events") { IncludesGatewayNamespace = true },
        new BundleResource("", "v1", "events")
        {
            FileName = "events-of-services", IncludesAllNamespaces = true,
            FieldSelector = "involvedObject.kind=Service",
        },
    ];

    /// <summary>The resources to collect in addition if the Gateway components are installed.</summary>
    private static readonly BundleResource[] GatewayResources =
    [
        new BundleResource("networking.k8s.io", "v1", "ingressclasses") { IncludesAllNamespaces = true },
        new BundleResource("networking.k8s.io", "v1", "ingresses") { IncludesAllNamespaces = true },
        new BundleResource("clarion-lb.dev", "v1alpha1", "trafficpolicies") { IncludesAllNamespaces = true },
        new BundleResource("", "v1", "events")
        {
            FileName = "events-of-ingresses", IncludesAllNamespaces = true,
            FieldSelector = $"source={GatewayReader.EventSource}",
        },
    ];

    private readonly Redactor redactor = new();
    private readonly List<string> missingItems = [];

    /// <summary>Gets the items that could not be collected, each with its error.</summary>
    public IReadOnlyList<string> MissingItems => missingItems;

    /// <summary>
    /// Collects the ConfigMaps, Kubernetes objects, pod logs, command output and speaker state. Sources that can
    /// contain passwords are read first, so that the passwords can be redacted from the later files.
    /// </summary>
    public async Task CollectAsync(RootCommand root, CancellationToken cancellationToken)
    {
        await CollectConfigMapsAsync(cancellationToken);
        var gatewayPods = await GatewayNamespace.ListPodsAsync(session, cancellationToken);
        var gatewayNamespace = gatewayPods is [var gatewayPod, ..] ? gatewayPod.Metadata.Namespace : null;
        JsonArray pods = [];
        foreach (var resource in gatewayNamespace is null ? Resources : [.. Resources, .. GatewayResources])
        {
            session.Progress.Report($"reading {resource.Plural}");
            var ns = resource.IncludesAllNamespaces ? null : session.Namespace;
            if (await ListAsync(resource, ns, cancellationToken) is not { } items)
                continue;
            if (resource.IncludesGatewayNamespace && gatewayNamespace is not null && gatewayNamespace != ns)
            {
                foreach (var item in await ListAsync(resource, gatewayNamespace, cancellationToken) ?? [])
                    items.Add(item?.DeepClone());
            }

            if (resource.Plural == "pods")
                pods = items;
            Add($"objects/{resource.FileName}.yaml", YamlText.Write(items));
        }

        foreach (var pod in pods.EnumerateObjects().Where(pod => pod["spec"]?["nodeName"] is not null))
            await CollectPodLogsAsync(pod, cancellationToken);
        foreach (var pod in gatewayPods ?? [])
            await CollectProxyMessagesAsync(new ComponentPod(pod), cancellationToken);
        await CollectCommandOutputAsync(root, cancellationToken);
        await CollectSpeakerStateAsync(cancellationToken);
    }

    /// <summary>Adds a file to the bundle after redacting all secrets found so far.</summary>
    public void Add(string name, string text) => bundle.Add(name, redactor.Redact(text));

    /// <summary>Records that an item could not be collected.</summary>
    public void RecordMissing(string itemName, string error) => missingItems.Add($"{itemName}: {error}");

    private async Task<JsonArray?> ListAsync(BundleResource resource, string? ns, CancellationToken cancellationToken)
    {
        var result = await session.Client.Raw.ListAsync(
            resource.Group, resource.Version, resource.Plural, ns, resource.FieldSelector, cancellationToken);
        var items = GetRedactedItems(resource.FileName, result);
        if (resource.Plural == "trafficpolicies")
        {
            foreach (var policy in items ?? [])
                PolicyRedactor.RedactSpec(policy?["spec"]);
        }

        if (resource.IncludesOnlyClarion)
            items?.RemoveAll(item => item?["metadata"]?["labels"]?["app"]?.ToString() != "metallb");
        return items;
    }

    private async Task CollectConfigMapsAsync(CancellationToken cancellationToken)
    {
        session.Progress.Report("reading configmaps");
        foreach (var name in ConfigMapNames)
        {
            var result = await session.Client.Raw.ListAsync(
                "", "v1", "configmaps", session.Namespace, $"metadata.name={name}", cancellationToken);
            if (GetRedactedItems("configmaps", result) is not { } items)
                return;
            foreach (var (key, value) in items.EnumerateObjects().SelectMany(map => map.GetObject("data") ?? []))
                bundle.Add($"configmaps/{name}/{key}", redactor.RedactYaml(value?.ToString() ?? ""));
        }
    }

    /// <summary>
    /// Returns the redacted items of a list response. If the request failed, records the error and returns null.
    /// </summary>
    private JsonArray? GetRedactedItems(string itemName, ApiResult<JsonNode> result)
    {
        if (!result.TryGet(out var node, out var error))
        {
            RecordMissing(itemName, error.Message);
            return null;
        }

        redactor.Redact(node);
        return node["items"] as JsonArray ?? [];
    }

    private async Task CollectPodLogsAsync(JsonObject pod, CancellationToken cancellationToken)
    {
        var name = (string)pod["metadata"]!["name"]!;
        var key = new Api.Meta.ObjectKey((string?)pod["metadata"]!["namespace"] ?? session.Namespace, name);
        var restartedContainers = pod.GetObject("status").GetArray("containerStatuses").EnumerateObjects()
            .Where(status => status.GetInt64("restartCount") > 0).Select(status => status.GetString("name"))
            .ToHashSet();
        session.Progress.Report($"reading the log of {name}");
        foreach (var container in pod["spec"]!["containers"]!.AsArray().Select(item => (string)item!["name"]!))
        {
            await CollectContainerLogAsync(key, container, isPreviousInstance: false, cancellationToken);
            if (restartedContainers.Contains(container))
                await CollectContainerLogAsync(key, container, isPreviousInstance: true, cancellationToken);
        }
    }

    private async Task CollectContainerLogAsync(
        Api.Meta.ObjectKey pod, string container, bool isPreviousInstance, CancellationToken cancellationToken)
    {
        Func<string, bool>? filter = container == ProxyContainer ? AccessLogFilter.IsOwnMessage : null;
        var result = await session.Client.Raw.GetLogAsync(
            pod, container, isPreviousInstance, MaxLogLines, filter, cancellationToken);
        var name = $"logs/{pod.Name}.{container}{(isPreviousInstance ? ".before" : "")}.log";
        if (result.TryGet(out var text, out var error))
            Add(name, Redactor.RedactLog(text));
        else
            RecordMissing(name, error.Message);
    }

    /// <summary>Adds the messages from a proxy's memory, which can be older than the kubelet's log file.</summary>
    private async Task CollectProxyMessagesAsync(ComponentPod pod, CancellationToken cancellationToken)
    {
        if (await ProxyFailures.QueryMessagesAsync(session, pod, cancellationToken) is [_, ..] messages)
            Add($"logs/{pod.Name}.messages.log", Redactor.RedactLog(string.Join('\n', messages) + "\n"));
    }

    /// <summary>
    /// Collects the output of each query command that has no required arguments and sends no probes. The commands share
    /// this session, so that a kubeconfig credential plugin does not run again.
    /// </summary>
    private async Task CollectCommandOutputAsync(RootCommand root, CancellationToken cancellationToken)
    {
        var commands =
            root.Subcommands.Concat(root.Subcommands.SelectMany(command => command.Subcommands)).OfType<QueryCommand>()
            .Where(command => !command.SendsProbes)
            .Where(command => command.Arguments.All(argument => argument.Arity.MinimumNumberOfValues == 0));
        foreach (var command in commands)
        {
            var name = CommandText.GetPath(command, "").Trim();
            session.Progress.Report($"running {name}");
            var outcome = await command.QueryWithDefaultsAsync(session, cancellationToken);
            var table = outcome.Document is { } document
                ? DocumentWriter.Write(document, OutputFormat.Table, FileTerminal)
                : "";
            var failure = outcome.ErrorMessage is { } text
                ? $"{Invocation.ExecutableName}: {TextWidth.Sanitize(text)}\n"
                : "";
            Add($"commands/{name.Replace(' ', '-')}.txt", $"{table}{failure}exit code {outcome.ExitCode}\n");
        }
    }

    private async Task CollectSpeakerStateAsync(CancellationToken cancellationToken)
    {
        var result = await new ClusterSnapshotReader(session).ReadAsync(cancellationToken);
        if (!result.TryGet(out var snapshot, out var error))
        {
            RecordMissing("speakers", error.Message);
            return;
        }

        var speakers = await Layer2QueryResult.QueryAllAsync(session, new ClusterView(snapshot), cancellationToken);
        foreach (var view in speakers.Responses)
        {
            var json = JsonSerializer.SerializeToNode(view, ViewJson.Default.Layer2View);
            Add($"speakers/{view.Node}.json", DocumentWriter.ToJsonText(json!));
        }

        foreach (var queryError in speakers.Errors)
            RecordMissing("speakers", queryError);
    }
}

/// <summary>Selects the Kubernetes objects for one file of a support bundle.</summary>
/// <param name="Group">The API group, or an empty string for the core group.</param>
internal sealed record BundleResource(string Group, string Version, string Plural)
{
    /// <summary>
    /// Gets the file name without its extension. One resource can have several files with different selectors.
    /// </summary>
    public string FileName { get; init; } = Plural;

    /// <summary>Gets whether to list objects in all namespaces rather than only in Clarion's namespace.</summary>
    public bool IncludesAllNamespaces { get; init; }

    /// <summary>Gets whether to list the objects in the namespace of the Gateway components too.</summary>
    public bool IncludesGatewayNamespace { get; init; }

    /// <summary>
    /// Gets whether to keep only objects with the label <c>app=metallb</c>. Other applications can share Clarion's
    /// namespace.
    /// </summary>
    public bool IncludesOnlyClarion { get; init; }

    /// <summary>
    /// Gets a field selector such as <c>involvedObject.kind=Service</c>, or null to select all objects.
    /// </summary>
    public string? FieldSelector { get; init; }
}
