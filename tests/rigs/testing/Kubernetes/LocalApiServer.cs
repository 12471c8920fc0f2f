using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;

namespace Clarion.Testing.Kubernetes;

/// <summary>
/// Runs etcd and kube-apiserver on free loopback ports, with their data in a temporary directory that is deleted on
/// disposal. There is no controller manager, so there are no generated EndpointSlices, no garbage collection and no
/// namespace deletion.
/// </summary>
public sealed class LocalApiServer : TestServer
{
    /// <summary>The token of a user in system:masters.</summary>
    public const string AdminToken = "admin-token";

    /// <summary>The token of the user <c>bob</c>, who has no permissions until a test grants them.</summary>
    public const string BobToken = "bob-token";

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly string etcdPath = TestTools.GetPath("etcd");
    private readonly string serverPath = TestTools.GetPath("kube-apiserver");
    private readonly string kubectlPath = TestTools.GetPath("kubectl");
    private readonly int etcdPort;
    private readonly int peerPort;
    private readonly IReadOnlyList<string> extraFlags;
    private ServerProcess? etcd;
    private ServerProcess? server;

    private LocalApiServer(IReadOnlyList<string> extraFlags)
    {
        this.extraFlags = extraFlags;
        Folder = ServerFolder.Create();
        var ports = FreePorts.Take(3);
        etcdPort = ports[0];
        peerPort = ports[1];
        Port = ports[2];
    }

    /// <inheritdoc/>
    public override int Port { get; }

    /// <inheritdoc/>
    public override string Token => AdminToken;

    /// <inheritdoc/>
    public override string CaFile => Path.Combine(Folder, "certificates", "apiserver.crt");

    /// <summary>The directory that contains the data, keys and logs.</summary>
    public string Folder { get; }

    /// <summary>The CA whose client certificates the API server accepts.</summary>
    public ClientCertificateAuthority ClientCa => new(Folder);

    /// <summary>Starts etcd and the API server and waits until they are ready.</summary>
    /// <param name="extraFlags">Additional flags for the API server.</param>
    public static async Task<LocalApiServer> StartAsync(params string[] extraFlags)
    {
        var apiServer = new LocalApiServer(extraFlags);
        apiServer.WriteKeys();
        apiServer.StartEtcd();
        await apiServer.StartServerAsync();
        await apiServer.WaitForSystemNamespacesAsync();
        return apiServer;
    }

    /// <summary>Returns the minor version of the API server, such as 34 for Kubernetes 1.34.</summary>
    public async Task<int> GetMinorVersionAsync(CancellationToken cancellationToken)
    {
        var version = await AdminClient.GetStringAsync(new Uri("/version", UriKind.Relative), cancellationToken);
        var gitVersion = JsonNode.Parse(version)!["gitVersion"]!.GetValue<string>();
        return int.Parse(gitVersion.Split('.')[1], CultureInfo.InvariantCulture);
    }

    /// <summary>
    /// Runs kubectl as the administrator in the default namespace, and returns its output or throws. The CRDs, RBAC
    /// objects and webhook configurations that kubectl reports are in effect on return.
    /// </summary>
    /// <param name="arguments">The arguments in shell syntax.</param>
    /// <param name="input">The standard input, or null.</param>
    /// <param name="cancellationToken">Ends kubectl.</param>
    public async Task<string> RunKubectlAsync(string arguments, string? input, CancellationToken cancellationToken)
    {
        var command = Command.Bash(
            $"{kubectlPath} --server https://127.0.0.1:{Port} --token {Token} -n default "
            + $"--insecure-skip-tls-verify --cache-dir {Folder}/kubectl {arguments}");
        var output = await (command with { Input = input }).RunOrThrowAsync(cancellationToken);
        await WaitForWritesAsync(output, cancellationToken);
        return output;
    }

    /// <summary>
    /// Waits until all CRDs, RBAC objects and webhook configurations are in effect. Call it after an external program
    /// such as Helm has written them.
    /// </summary>
    public Task WaitForAllWritesAsync(CancellationToken cancellationToken) => WaitForWritesAsync(
        $"{WriteBarrier.CrdGroup} {WriteBarrier.RbacGroup} {WriteBarrier.AdmissionGroup}", cancellationToken);

    /// <summary>Kills the API server. etcd keeps running.</summary>
    public async Task KillServerAsync()
    {
        ThrowIfShared();
        await server!.DisposeAsync();
        server = null;
    }

    /// <summary>
    /// Sends SIGTERM to the API server and waits until it refuses new connections. Existing watches stay open, without
    /// events, for another minute.
    /// </summary>
    public async Task TerminateServerAsync()
    {
        ThrowIfShared();
        server!.Terminate();
        using var timeout = new CancellationTokenSource(StartTimeout);
        while (await AcceptsConnectionsAsync(timeout.Token))
            await Task.Delay(PollInterval, TimeProvider.System, timeout.Token);
    }

    /// <summary>Suspends the API server. Its connections stay open, but it does not respond.</summary>
    public void FreezeServer()
    {
        ThrowIfShared();
        server!.Freeze();
    }

    /// <summary>Resumes a suspended API server.</summary>
    public void ThawServer() => server!.Thaw();

    /// <summary>Starts the API server and waits until it is ready.</summary>
    public async Task StartServerAsync()
    {
        server = ServerProcess.Start(
            serverPath,
            Path.Combine(Folder, "apiserver.log"),
            [.. GetServerFlags(), .. extraFlags]);
        using var timeout = new CancellationTokenSource(StartTimeout);
        while (!await IsReadyAsync(timeout.Token))
            await Task.Delay(PollInterval, TimeProvider.System, timeout.Token);
    }

    /// <summary>
    /// Copies the current etcd data and returns the path of the copy. This restarts etcd and the API server.
    /// </summary>
    public async Task<string> BackUpAsync()
    {
        var backup = Path.Combine(Folder, "backup");
        await WithEtcdStoppedAsync(() => Copy(Path.Combine(Folder, "etcd"), backup));
        return backup;
    }

    /// <summary>Restores a backup, which moves resource versions backward.</summary>
    public Task RestoreAsync(string backup) => WithEtcdStoppedAsync(() =>
    {
        Directory.Delete(Path.Combine(Folder, "etcd"), recursive: true);
        Copy(backup, Path.Combine(Folder, "etcd"));
    });

    /// <summary>
    /// Writes objects directly to etcd in one revision. The API server serves them as if it had written them.
    /// </summary>
    /// <param name="objects">
    /// The etcd key and the JSON of each object. There may be at most 128, with distinct keys.
    /// </param>
    /// <param name="cancellationToken">Cancels the request.</param>
    public async Task PutIntoEtcdAsync(
        IEnumerable<(string Key, string Json)> objects, CancellationToken cancellationToken)
    {
        static string ToBase64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
        var puts = objects.Select(
            item => $$$"""{"requestPut":{"key":"{{{ToBase64(item.Key)}}}","value":"{{{ToBase64(item.Json)}}}"} }""");
        await PostToEtcdAsync("/v3/kv/txn", "{\"success\":[" + string.Join(',', puts) + "]}", cancellationToken);
    }

    /// <inheritdoc/>
    public override async Task CompactAsync(CancellationToken cancellationToken)
    {
        ThrowIfShared();
        var range = await PostToEtcdAsync("/v3/kv/range", """{"key":"AA=="}""", cancellationToken);
        var revision = range["header"]!["revision"]!.GetValue<string>();
        var body = "{\"revision\":\"" + revision + "\",\"physical\":true}";
        await PostToEtcdAsync("/v3/kv/compaction", body, cancellationToken);
    }

    /// <inheritdoc/>
    protected override Task WaitForWritesAsync(string text, CancellationToken cancellationToken) =>
        new WriteBarrier(this, cancellationToken).WaitAsync(text);

    /// <inheritdoc/>
    protected override async ValueTask StopAsync()
    {
        if (server is not null)
            await server.DisposeAsync();
        if (etcd is not null)
            await etcd.DisposeAsync();
        Directory.Delete(Folder, recursive: true);
    }

    private static void Copy(string source, string destination)
    {
        Directory.CreateDirectory(destination);
        foreach (var file in Directory.EnumerateFiles(source))
            File.Copy(file, Path.Combine(destination, Path.GetFileName(file)));
        foreach (var folder in Directory.EnumerateDirectories(source))
            Copy(folder, Path.Combine(destination, Path.GetFileName(folder)));
    }

    private void WriteKeys()
    {
        using var key = RSA.Create(2048);
        File.WriteAllText(Path.Combine(Folder, "sa.key"), key.ExportRSAPrivateKeyPem());
        File.WriteAllText(Path.Combine(Folder, "sa.pub"), key.ExportSubjectPublicKeyInfoPem());
        ClientCa.Create();
        File.WriteAllText(
            Path.Combine(Folder, "tokens.csv"), $"{AdminToken},admin,1,\"system:masters\"\n{BobToken},bob,2\n");
    }

    private void StartEtcd()
    {
        var clientUrl = $"http://127.0.0.1:{etcdPort}";
        var peerUrl = $"http://127.0.0.1:{peerPort}";
        etcd = ServerProcess.Start(etcdPath, Path.Combine(Folder, "etcd.log"), [
            "--data-dir", Path.Combine(Folder, "etcd"), "--unsafe-no-fsync",
            "--listen-client-urls", clientUrl, "--advertise-client-urls", clientUrl,
            "--listen-peer-urls", peerUrl, "--initial-advertise-peer-urls", peerUrl, "--initial-cluster",
            $"default={peerUrl}",
        ]);
    }

    private string[] GetServerFlags() =>
    [
        $"--etcd-servers=http://127.0.0.1:{etcdPort}", $"--secure-port={Port}", "--bind-address=127.0.0.1",
        // Without this flag, the server needs a default route, which the network namespace of the tests does not have.
        "--advertise-address=192.0.2.1",
        $"--cert-dir={Path.Combine(Folder, "certificates")}",
        "--service-cluster-ip-range=10.0.0.0/16,fd00:10::/108",
        "--service-account-issuer=https://kubernetes.default.svc",
        $"--service-account-key-file={Path.Combine(Folder, "sa.pub")}",
        $"--service-account-signing-key-file={Path.Combine(Folder, "sa.key")}",
        $"--client-ca-file={ClientCa.CertificateFile}",
        "--authorization-mode=RBAC", $"--token-auth-file={Path.Combine(Folder, "tokens.csv")}",
        "--disable-admission-plugins=ServiceAccount", "--allow-privileged=true",
    ];

    private async Task<JsonNode> PostToEtcdAsync(string path, string json, CancellationToken cancellationToken)
    {
        using var content = new StringContent(json, Encoding.UTF8, new MediaTypeHeaderValue("application/json"));
        // etcd 3.4 rejects the administrator's bearer token, even though its authentication is disabled.
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var response = await client.PostAsync(
            new Uri($"http://127.0.0.1:{etcdPort}{path}"), content, cancellationToken);
        var body = await response.Content.ReadAsStringAsync(cancellationToken);
        return response.IsSuccessStatusCode
            ? JsonNode.Parse(body)!
            : throw new HttpRequestException($"etcd {path}: {(int)response.StatusCode} {body}");
    }

    private async Task WithEtcdStoppedAsync(Action action)
    {
        await KillServerAsync();
        await etcd!.DisposeAsync();
        action();
        StartEtcd();
        await StartServerAsync();
    }

    /// <summary>Waits for the four system namespaces, which the server can create after it has become ready.</summary>
    private async Task WaitForSystemNamespacesAsync() => await Eventually.WaitUntilAsync(
        "the system namespaces exist", StartTimeout,
        token => SendAsync(HttpMethod.Get, "/api/v1/namespaces", null, token),
        list => JsonNode.Parse(list)!["items"]!.AsArray().Count >= 4, CancellationToken.None);

    private async Task<bool> AcceptsConnectionsAsync(CancellationToken cancellationToken)
    {
        try
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(IPAddress.Loopback, Port, cancellationToken);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private async Task<bool> IsReadyAsync(CancellationToken cancellationToken)
    {
        try
        {
            using var response = await AdminClient.GetAsync(new Uri("/readyz", UriKind.Relative), cancellationToken);
            return response.StatusCode == HttpStatusCode.OK;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
