using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Lab.Networks;
using Clarion.Lab.Nodes;
using Clarion.Lab.Objects;
using Clarion.Lab.Proxying;
using Clarion.Lab.Recording;

namespace Clarion.Lab;

/// <summary>
/// The nodes of a lab, with simulations of the kubelets, the EndpointSlice controller and kube-proxy.
/// </summary>
internal sealed class LabCluster : IAsyncDisposable
{
    private readonly TimeProvider time;
    private readonly LabLogger log;
    private readonly Informer<BackendSlice> slices;
    private readonly EndpointController endpoints;
    private readonly ProxyLoop proxy;
    private readonly CancellationTokenSource stopSource = new();
    private Task loops = Task.CompletedTask;

    public LabCluster(
        KubernetesClient client, Machine controlPlane, IReadOnlyList<LabNode> nodes, TimeProvider time, LabLogger log)
    {
        Informer<T> CreateInformer<T>(ObjectKind<T> kind)
            where T : class, IObject => new Informer<T>(client, kind, InformerScope.All, time, log);
        this.time = time;
        this.log = log;
        Services = CreateInformer(LabKinds.ExposedService);
        slices = CreateInformer(LabKinds.BackendSlice);
        Layer2Statuses = CreateInformer(Kinds.ServiceL2Status);
        Api = new ClusterApi(client);
        Nodes = nodes;
        Kubelets = [.. nodes.Select(node => new Kubelet(node, controlPlane, Api, time))];
        endpoints = new EndpointController(Services, Kubelets, Api, time);
        proxy = new ProxyLoop(Services, slices, nodes, time);
    }

    public ClusterApi Api { get; }

    public IReadOnlyList<LabNode> Nodes { get; }

    public IReadOnlyList<Kubelet> Kubelets { get; }

    public Informer<ExposedService> Services { get; }

    public Informer<ServiceL2Status> Layer2Statuses { get; }

    /// <summary>Starts the loops. A loop that fails is restarted.</summary>
    public void Start()
    {
        Task Run(string name, Func<CancellationToken, Task> loop) =>
            Supervisor.RunAsync(name, loop, time, log, stopSource.Token);
        loops = Task.WhenAll([
            .. ((IInformer[])[Services, slices, Layer2Statuses])
                .Select(informer => Run(informer.Resource, informer.RunAsync)),
            .. Kubelets.Select(kubelet => Run(kubelet.Node.Name, token => kubelet.RunAsync(endpoints.Signal, token))),
            Run("endpoints", endpoints.RunAsync),
            Run("proxy", proxy.RunAsync),
        ]);
    }

    /// <summary>
    /// Creates a Ready pod object for the controller, because the CLI's inspection commands look for that pod.
    /// </summary>
    public async Task AddControllerPodAsync(CancellationToken cancellationToken)
    {
        const string ReadyStatusPatch =
            """{"status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}]}}""";
        await Api.CreateOrThrowAsync(LabKinds.Pod, Manifests.ControllerPod(), cancellationToken);
        await Api.MergePatchAsync(
            LabKinds.Pod, new ObjectKey(Manifests.ClarionNamespace, "controller"), ReadyStatusPatch, "status",
            cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await stopSource.CancelAsync();
        await loops.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(Nodes.Select(node => node.DisposeAsync().AsTask()));
        endpoints.Dispose();
        proxy.Dispose();
        stopSource.Dispose();
    }
}
