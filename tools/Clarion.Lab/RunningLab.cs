using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Lab.Clients;
using Clarion.Lab.Networks;
using Clarion.Lab.Nodes;
using Clarion.Lab.Objects;
using Clarion.Lab.Processes;
using Clarion.Lab.Recording;
using Clarion.Lab.Routing;
using Clarion.Routing.Snapshots;

namespace Clarion.Lab;

/// <summary>Owns the network, processes and clients of a lab. <see cref="StartAsync"/> creates them.</summary>
internal sealed class RunningLab(
    LabOptions options, LabFolder folder, EventLog events, LabLogger log, TimeProvider time, Instant startedAt)
    : IAsyncDisposable
{
    public const string FirstService = "web";

    /// <summary>The timeout for every wait. It is generous enough for a busy machine.</summary>
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// The maximum time that the other speakers wait for the client's first response before they start. The response
    /// normally arrives sooner, even on two busy cores.
    /// </summary>
    private static readonly TimeSpan FirstSpeakerHeadStart = TimeSpan.FromSeconds(5);

    private readonly Stack<IAsyncDisposable> resources = new();
    private readonly CancellationTokenSource stopSource = new();
    private LabProcess? controller;
    private Task clientsTask = Task.CompletedTask;
    private Task otherSpeakersTask = Task.CompletedTask;
    private volatile string activity = "building the network";

    public LabOptions Options => options;

    public EventLog Events => events;

    public TimeProvider Time => time;

    public Instant StartedAt => startedAt;

    /// <summary>
    /// The current startup phase or tour step, for display. It is empty when the lab is idle and accepts commands.
    /// </summary>
    public string Activity
    {
        get => activity;
        set => activity = value;
    }

    /// <summary>Whether startup has progressed far enough for all of the following properties to be set.</summary>
    public bool IsStarted => OwnerMonitor is not null;

    /// <summary>An error message if an essential process has failed, or <c>null</c> otherwise.</summary>
    public string? Failure =>
        ApiServer?.Process.Failure ?? controller?.Failure ?? otherSpeakersTask.Exception?.InnerException?.Message;

    public LabNetwork Network { get; private set; } = null!;

    public LabApiServer ApiServer { get; private set; } = null!;

    public LabCluster Cluster { get; private set; } = null!;

    public LabServices Services => field ??= new(this);

    /// <summary>The LAN client that measures the availability of the first Service.</summary>
    public AvailabilityProbe Probe { get; private set; } = null!;

    public ArpScanner ArpScanner { get; private set; } = null!;

    /// <summary>Tracks which node announces the IP of the first Service.</summary>
    public OwnerMonitor OwnerMonitor { get; private set; } = null!;

    /// <summary>
    /// Builds the network and starts the processes. The Service may not be reachable yet when this method returns.
    /// </summary>
    /// <exception cref="LabException">A startup step failed.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        Network = Track(await LabNetwork.BuildAsync(options.Name, options.NodeCount));
        cancellationToken.ThrowIfCancellationRequested();
        EnterPhase("starting the API server");
        var programs = new LabPrograms(folder);
        ApiServer = Track(new LabApiServer(Network.Control, folder, programs, time));
        var nodes = Enumerable.Range(1, options.NodeCount)
            .Select(number => new LabNode(number, Network, programs)).ToList();
        nodes.ForEach(node => node.StartWebServer());
        await ApiServer.WriteKubeconfigsAsync(time, cancellationToken);
        EnterPhase("starting the controller");
        controller = Track(programs.StartController(Network.Control));
        await StartClusterAsync(nodes, cancellationToken);
        await Cluster.AddControllerPodAsync(cancellationToken);
        // As in a cluster, nodes are Ready before anything runs on them. A speaker that saw no Ready node would assume
        // a kubelet outage and freeze the placement for a while.
        await WaitUntilAsync(
            "all nodes to be Ready", () => Cluster.Kubelets.All(kubelet => kubelet.Health.IsReady), cancellationToken);
        EnterPhase("starting the speakers");
        nodes[0].StartSpeaker();
        StartClients();
        otherSpeakersTask = StartOtherSpeakersAsync(nodes.Skip(1), stopSource.Token);
    }

    /// <summary>
    /// Starts BGP on the router, which then balances connections across all advertising nodes with ECMP.
    /// </summary>
    /// <returns>True if the router runs FRR, and false if it runs the built-in BGP receiver.</returns>
    public async Task<bool> StartBgpAsync()
    {
        // Include the ports in the ECMP hash. By default, the kernel hashes only the addresses.
        await Network.Router.SetSysctlsAsync(("ipv4/fib_multipath_hash_policy", "1"));
        try
        {
            if (FrrDaemons.AreInstalled)
            {
                await FrrDaemons.StartAsync(Network.Router, folder);
                return true;
            }
        }
        catch (LabException exception) when (UserNamespace.IsRootless)
        {
            // FRR expects users, groups and folders that a user namespace may not provide.
            Events.Write("frr-failed", ("error", exception.Message));
        }

        Track(await BgpReceiver.StartAsync(Network.Router, time, log));
        return false;
    }

    /// <summary>Starts a Gateway proxy on the control machine.</summary>
    public LabProcess StartGateway(RoutingSnapshot snapshot) =>
        Track(new LabPrograms(folder).StartGatewayProxy(Network.Control, snapshot));

    /// <summary>Polls until a condition is true.</summary>
    /// <exception cref="LabException">
    /// The condition was not met within a minute, or an essential process has failed.
    /// </exception>
    public async Task WaitUntilAsync(string description, Func<bool> condition, CancellationToken cancellationToken)
    {
        var deadline = Instant.Now(time) + WaitTimeout;
        while (!condition())
        {
            if (Failure is { } failure)
                throw new LabException(failure);
            if (Instant.Now(time) > deadline)
            {
                var warning = log.LastWarning;
                throw new LabException($"timed out after {WaitTimeout.TotalSeconds:0} s waiting for: {description}"
                    + (warning is null ? "" : $"\nlast warning in the lab: {warning}"));
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await stopSource.CancelAsync();
        await clientsTask.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await otherSpeakersTask.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (resources.TryPop(out var resource))
            await resource.DisposeAsync();
        stopSource.Dispose();
    }

    private void EnterPhase(string phase)
    {
        Events.Write("phase", ("name", phase));
        Activity = phase;
    }

    private async Task StartClusterAsync(List<LabNode> nodes, CancellationToken cancellationToken)
    {
        if (!Kubeconfig.TryLoad([folder.KubeconfigPath], null, out var configuration, out var error))
            throw new LabException(error);
        var client = Track(KubernetesClient.Connect(configuration, time, log));
        Cluster = Track(new LabCluster(client, Network.Control, nodes, time, log));
        await WaitForApiServerAsync(cancellationToken);
        EnterPhase("creating the Kubernetes objects");
        Cluster.Start();
        await Task.WhenAll(
            Cluster.Api.CreateOrThrowAsync(LabKinds.IPAddressPool, Manifests.Pool(), cancellationToken),
            Cluster.Api.CreateOrThrowAsync(LabKinds.L2Advertisement, Manifests.Advertisement(), cancellationToken),
            Services.CreateAsync(FirstService, isDualStack: true, cancellationToken));
    }

    // The first response needs only one speaker. Starting the others at the same time would delay it by seconds,
    // because their JIT compilation competes for the same cores.
    private async Task StartOtherSpeakersAsync(IEnumerable<LabNode> nodes, CancellationToken cancellationToken)
    {
        await Task.WhenAny(Probe.FirstResponse, Task.Delay(FirstSpeakerHeadStart, time, cancellationToken));
        foreach (var node in nodes)
        {
            cancellationToken.ThrowIfCancellationRequested();
            node.StartSpeaker();
        }
    }

    private void StartClients()
    {
        Probe = new AvailabilityProbe(Network.Client, time);
        ArpScanner = new(Network.Client, IpAddress.ParseOrThrow(LabAddresses.Client), time);
        OwnerMonitor = new OwnerMonitor(ArpScanner, Cluster.Layer2Statuses, FirstService, Events, time);
        clientsTask = Supervisor.RunAsync("clients", RunClientsAsync, time, log, stopSource.Token);
    }

    private async Task RunClientsAsync(CancellationToken cancellationToken)
    {
        var addresses = await Services.WaitForAddressesAsync(FirstService, cancellationToken);
        var address = addresses.First(address => address.Family == IpFamily.IPv4);
        await Task.WhenAll(
            Probe.RunAsync(address.ToIPAddress(), cancellationToken),
            OwnerMonitor.RunAsync(address, cancellationToken));
    }

    /// <summary>Creates the namespaces, retrying until the API server accepts requests.</summary>
    private async Task WaitForApiServerAsync(CancellationToken cancellationToken)
    {
        var deadline = Instant.Now(time) + WaitTimeout;
        foreach (var name in (string[])[Manifests.ClarionNamespace, Manifests.ServiceNamespace])
        {
            while (await Cluster.Api.EnsureCreatedAsync(
                LabKinds.Namespace, Manifests.Namespace(name), cancellationToken)
                is { } error)
            {
                if (Failure is not null || Instant.Now(time) > deadline)
                    throw new LabException(Failure ?? $"the API server is not working: {error.Message}");
                await Task.Delay(PollInterval, time, cancellationToken);
            }
        }
    }

    private T Track<T>(T resource)
        where T : IAsyncDisposable
    {
        resources.Push(resource);
        return resource;
    }
}
