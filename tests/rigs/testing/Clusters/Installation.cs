using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.Testing.Waiting;

namespace Clarion.Testing.Clusters;

/// <summary>Installs and inspects Clarion in a cluster, using the shipped manifests.</summary>
/// <param name="cluster">The cluster.</param>
/// <param name="ns">The namespace that Clarion runs in.</param>
public sealed partial class Installation(LabCluster cluster, string ns = Installation.DefaultNamespace)
{
    public const string DefaultNamespace = "metallb-system";
    public const string NamespaceManifest = "deploy/manifests/namespace.yaml";
    public const string Manifest = "deploy/manifests/clarion.yaml";

    private static readonly TimeSpan ReadyTimeout = TimeSpan.FromSeconds(60);

    /// <summary>The image reference in the manifest.</summary>
    public static string Image { get; } =
        ImageLineRegex().Match(File.ReadAllText(Path.Combine(LabFolder.Repository, Manifest))).Groups[1].Value;

    /// <summary>The version of this checkout.</summary>
    public static string Version => Image.Split(':')[1];

    /// <summary>The path of the image archive that <c>./test</c> built.</summary>
    public static string ImageArchive => Environment.GetEnvironmentVariable("CLARION_IMAGE") is { Length: > 0 } path
        ? path
        : throw new InvalidOperationException(
            "CLARION_IMAGE is not set. Run deploy/image/build --output FILE and set CLARION_IMAGE to FILE.");

    /// <summary>The number of controller replicas that <see cref="WaitUntilReadyAsync"/> expects.</summary>
    public int ControllerCount { get; init; } = 1;

    /// <summary>
    /// Applies the manifests and waits until all pods are ready. A pod whose container has already restarted is
    /// replaced, because the kubelet would delay its next restart (CrashLoopBackOff).
    /// </summary>
    public async Task InstallAsync(CancellationToken cancellation)
    {
        // Most tests apply the manifests again. Patching with OpenAPI schemas would add over 1 s of CPU time.
        await cluster.RunShellAsync(
            $"kubectl apply --openapi-patch=false -f {NamespaceManifest} -f {Manifest}", cancellation);
        var pods = await WaitUntilReadyAsync(cancellation);
        var restarted = pods.Where(pod => pod.Restarts > 0).Select(pod => pod.Name).ToList();
        if (restarted.Count > 0)
        {
            await cluster.RunShellAsync($"kubectl delete pod -n {ns} {string.Join(' ', restarted)}", cancellation);
            await WaitUntilReadyAsync(cancellation);
        }
    }

    /// <summary>Deletes all resources, including the address pools, and waits until they are gone.</summary>
    public Task UninstallAsync(CancellationToken cancellation) => cluster.RunShellAsync(
        $"kubectl delete --ignore-not-found -f {Manifest} && kubectl delete --ignore-not-found -f {NamespaceManifest}",
        cancellation);

    /// <summary>Uninstalls the Helm release clarion, if it exists, and waits until its pods are gone.</summary>
    /// <remarks>
    /// <c>helm uninstall --wait</c> sometimes returns while objects still exist. With background deletion, the objects
    /// of the release are gone when Helm exits, and only their dependents remain for the garbage collector.
    /// </remarks>
    public async Task UninstallChartAsync(CancellationToken cancellation)
    {
        var release = await cluster.RunShellAsync($"helm list -n {ns} --short --filter '^clarion$'", cancellation);
        if (release.Length == 0)
            return;
        await cluster.RunShellAsync($"helm uninstall clarion -n {ns} --cascade=background", cancellation);
        await Eventually.WaitUntilAsync(
            "the pods of the Helm release are gone", ReadyTimeout, GetPodsAsync, pods => pods.Count == 0, cancellation);
    }

    /// <summary>Waits until the only pods are the controllers and one speaker per node, and all are Ready.</summary>
    public Task<IReadOnlyList<PodSummary>> WaitUntilReadyAsync(CancellationToken cancellation) =>
        Eventually.WaitUntilAsync(
            "a controller and a speaker on every node are Ready", ReadyTimeout, GetPodsAsync,
            pods => pods.All(pod => pod.IsReady)
                && pods.Count(pod => pod.Component == "controller") == ControllerCount
                && pods.Where(pod => pod.Component == "speaker").Select(pod => pod.Node).Order()
                    .SequenceEqual(cluster.Nodes.Select(node => node.Name)),
            cancellation);

    /// <summary>
    /// Waits until a pod is Ready with a new container. After a crash, the pod's status stays Ready until the kubelet
    /// updates it.
    /// </summary>
    public Task<PodSummary> WaitForRestartAsync(
        PodSummary podBeforeRestart, double timeoutSeconds, CancellationToken cancellation) =>
        Eventually.WaitUntilAsync(
            $"{podBeforeRestart.Name} is Ready after its restart", TimeSpan.FromSeconds(timeoutSeconds),
            async token => (await GetPodsAsync(token)).Single(pod => pod.Name == podBeforeRestart.Name),
            pod => pod.IsReady && pod.ContainerId != podBeforeRestart.ContainerId, cancellation);

    /// <summary>Returns all Clarion pods, sorted by name.</summary>
    public async Task<IReadOnlyList<PodSummary>> GetPodsAsync(CancellationToken cancellation)
    {
        var list = await cluster.RunShellAsync($"kubectl get pod -n {ns} -l app=metallb -o json", cancellation);
        return [.. JsonNode.Parse(list)!["items"]!.AsArray().Select(item => ParsePod(item!)).OrderBy(pod => pod.Name)];
    }

    public async Task<PodSummary> GetControllerAsync(CancellationToken cancellation) =>
        (await GetPodsAsync(cancellation)).Single(pod => pod.Component == "controller");

    public async Task<PodSummary> GetSpeakerAsync(LabHost node, CancellationToken cancellation) =>
        (await GetPodsAsync(cancellation)).Single(pod => pod.Component == "speaker" && pod.Node == node.Name);

    /// <summary>Returns resources, Events and recent pod logs to include in a failure message.</summary>
    public async Task<string> GetDiagnosticsAsync(CancellationToken cancellation)
    {
        var result = await cluster.CreateShellCommand(
            $"""
             kubectl get node,pod,svc,ipaddresspool,l2advertisement,servicel2status -A -o wide 2>&1
             echo; kubectl get events -A --sort-by=.metadata.creationTimestamp 2>&1 | tail -n 30
             for pod in $(kubectl get pod -n {ns} -l app=metallb -o name); do
                 echo; echo "== $pod"
                 kubectl logs -n {ns} $pod --previous --tail=15 2>/dev/null && echo "-- restarted --"
                 kubectl logs -n {ns} $pod --tail=30 2>&1
             done
             true
             """).RunAsync(cancellation);
        return result.Output;
    }

    /// <summary>Saves the cluster's objects and the logs of all pods and Kubernetes components in a folder.</summary>
    public Task SaveDiagnosticsAsync(string folder, CancellationToken cancellation) => cluster.CreateShellCommand(
        $"""
         mkdir -p '{folder}' && cd '{folder}' || exit
         exec 2>errors.txt
         kinds=$(kubectl get crd -o name | cut -d / -f 2 | paste -s -d ,)
         kubectl get "nodes,all,endpointslices,leases,configmaps,$kinds" -A -o yaml >objects.yaml
         kubectl get events -A --sort-by=.metadata.creationTimestamp -o wide >events.txt
         if [ -d {LabFolder.State} ]; then
             # The files are readable without the API server, and include the logs of restarted containers.
             cp -r {LabFolder.State}/log kubernetes
             mkdir pods && cp -r {LabFolder.State}/node/*/disk/var/log/pods/* pods
         else
             kubectl cluster-info dump -A --output-directory=pods
         fi
         chmod -R a+rX .
         """).RunAsync(cancellation);

    private static PodSummary ParsePod(JsonNode pod)
    {
        var status = pod["status"]!["containerStatuses"]?[0];
        var isReady = status?["ready"]?.GetValue<bool>() == true && pod["metadata"]!["deletionTimestamp"] is null;
        return new PodSummary(
            (string)pod["metadata"]!["name"]!,
            (string?)pod["metadata"]!["labels"]?["component"] ?? "",
            (string?)pod["spec"]!["nodeName"] ?? "",
            isReady,
            (int?)status?["restartCount"] ?? 0,
            (string?)status?["containerID"] ?? "",
            (string)pod["spec"]!["containers"]![0]!["image"]!);
    }

    [GeneratedRegex(@"^\s+image: (\S+)$", RegexOptions.Multiline)]
    private static partial Regex ImageLineRegex();
}
