using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Access;
using Clarion.EmbeddedApiServer.GarbageCollection;
using Clarion.EmbeddedApiServer.Http;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Proxy;
using Clarion.EmbeddedApiServer.Services;
using Clarion.EmbeddedApiServer.Storage;
using Clarion.EmbeddedApiServer.Writes;
using Microsoft.Extensions.Logging;

namespace Clarion.EmbeddedApiServer;

/// <summary>
/// An in-memory Kubernetes API server for the lab and for tests. It serves the resources that Clarion uses over TLS and
/// authenticates clients with bearer tokens. Disposing the server stops it and discards all objects.
/// </summary>
public sealed class EmbeddedApiServerHost : IAsyncDisposable
{
    private readonly ServerStateDirectory directory;
    private readonly ObjectStore store;
    private readonly UserCredentials credentials;
    private readonly ILogger logger;
    private readonly CancellationTokenSource stoppingSource = new();
    private readonly PodProxy proxy;
    private ApiServerListener? listener;
    private Task garbageCollectionTask = Task.CompletedTask;

    private EmbeddedApiServerHost(
        ServerStateDirectory directory, ObjectStore store, UserCredentials credentials, ILogger logger)
    {
        this.directory = directory;
        this.store = store;
        this.credentials = credentials;
        this.logger = logger;
        proxy = new PodProxy(store);
    }

    /// <summary>The URL of the server, for example <c>https://127.0.0.1:6443/</c>.</summary>
    public Uri Address => listener!.Address;

    /// <summary>The PEM-encoded CA certificate that clients must trust.</summary>
    public string CaCertificatePem { get; private init; } = "";

    public string AdminToken => credentials.GetToken("admin");

    /// <summary>The path of the administrator's kubeconfig file.</summary>
    public string AdminKubeconfigPath => directory.GetPath("admin.kubeconfig");

    /// <summary>Starts a server and writes its kubeconfig files to the state directory.</summary>
    /// <exception cref="EmbeddedApiServerStartException">
    /// The port is in use, or the state directory is unusable or locked by another server.
    /// </exception>
    public static async Task<EmbeddedApiServerHost> StartAsync(
        EmbeddedApiServerOptions options, CancellationToken cancellationToken)
    {
        var directory = ServerStateDirectory.Open(options.Directory);
        EmbeddedApiServerHost? server = null;
        try
        {
            using var authority = new ServerCertificateAuthority(directory, TimeProvider.System);
            var tokens = new TokenTable(TimeProvider.System);
            var credentials = new UserCredentials(directory, tokens);
            var store = new ObjectStore(ResourceVersions.ReserveInitialVersion(directory));
            server = new EmbeddedApiServerHost(
                directory, store, credentials, options.LoggerFactory.CreateLogger("Clarion.EmbeddedApiServer"))
            {
                CaCertificatePem = authority.Pem,
            };
            await server.StartAsync(
                options, authority.IssueServingCertificate(options.ListenAddress), tokens, cancellationToken);
            credentials.WriteKubeconfigs(server.Address, authority.Pem);
        }
        catch
        {
            if (server is not null)
                await server.DisposeAsync();
            directory.Dispose();
            throw;
        }

        server.logger.Listening(server.Address, options.Directory);
        return server;
    }

    /// <summary>
    /// Discards the change history, like an etcd compaction. Clients with an older resourceVersion or continue token
    /// must relist.
    /// </summary>
    public void Compact() => store.Compact();

    public async ValueTask DisposeAsync()
    {
        await stoppingSource.CancelAsync();
        await garbageCollectionTask.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (listener is not null)
        {
            await listener.DisposeAsync();
            logger.Stopped();
        }

        proxy.Dispose();
        stoppingSource.Dispose();
        directory.Dispose();
    }

    /// <summary>Creates the standard Kubernetes namespaces, and Clarion's namespace and service accounts.</summary>
    private static void CreateInitialObjects(ObjectWriter writer)
    {
        var options = new WriteOptions(false, FieldValidation.Strict);
        void Create(ServedKind kind, string ns, string name)
        {
            var body = new JsonObject { ["metadata"] = new JsonObject { ["name"] = name } };
            if (!writer.Create(new WriteTarget(kind, ns, "", options), body).TryGetValue(out _, out var failure))
                throw new InvalidOperationException($"Cannot create {kind.Kind} {name}: {failure.Message}");
        }

        foreach (var name in (string[])["default", "kube-node-lease", "kube-public", "kube-system"])
            Create(CoreKinds.Namespace, "", name);
        Create(CoreKinds.Namespace, "", ApiUser.ClarionNamespace);
        foreach (var name in (string[])["clarion-viewer", "controller", "speaker"])
            Create(CoreKinds.ServiceAccount, ApiUser.ClarionNamespace, name);
    }

    private async Task StartAsync(
        EmbeddedApiServerOptions options, X509Certificate2 certificate, TokenTable tokens,
        CancellationToken cancellationToken)
    {
        // CA5394: the choice of a cluster IP is not security sensitive.
#pragma warning disable CA5394
        var serviceAllocator = new ServiceNetworkAllocator(
            ServiceCidrs.Default, new Random(RandomNumberGenerator.GetInt32(int.MaxValue)));
#pragma warning restore CA5394
        var time = TimeProvider.System;
        var committer = new WriteCommitter(store, serviceAllocator);
        var writer = new ObjectWriter(store, committer, time);
        var deleter = new ObjectDeleter(store, committer, time);
        var resources = new ResourceHandlers(
            new Reads.ReadHandler(store, time), new Watches.WatchHandler(store, time, stoppingSource.Token),
            new WriteHandler(writer), new DeleteHandler(store, deleter), new Reviews.ReviewHandler(store, tokens),
            proxy, time);
        CreateInitialObjects(writer);
        listener = await ApiServerListener.StartAsync(
            options, certificate, new ApiRequestDispatcher(resources, tokens, logger), cancellationToken);
        garbageCollectionTask = new GarbageCollector(store, writer, deleter, committer, time, logger).RunAsync(
            stoppingSource.Token);
    }
}
