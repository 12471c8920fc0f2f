using Clarion.Testing.Clusters;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>Provides a real API server for tests that change CRDs.</summary>
public sealed class DeployServer : SkippingFixture
{
    private LocalApiServer? apiServer;
    private HttpClient? httpClient;

    /// <summary>A client with the administrator's credentials.</summary>
    public HttpClient Api => GetOrSkip(httpClient);

    private LocalApiServer ApiServer => GetOrSkip(apiServer);

    protected override async Task StartAsync()
    {
        // With this flag, the API server looks up a webhook's endpoints and finds none, instead of calling an
        // unreachable ClusterIP.
        apiServer = await LocalApiServer.StartAsync("--enable-aggregator-routing");
        httpClient = new HttpClient(new HttpClientHandler
        {
            ServerCertificateCustomValidationCallback = HttpClientHandler.DangerousAcceptAnyServerCertificateValidator,
        });
        httpClient.BaseAddress = new Uri(Address);
        httpClient.DefaultRequestHeaders.Authorization = new("Bearer", LocalApiServer.AdminToken);
    }

    /// <summary>Creates a CRD, which is in effect on return.</summary>
    public Task CreateCrdAsync(string json) => ApiServer.SendAsync(
        HttpMethod.Post, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", json,
        TestContext.Current.CancellationToken);

    public override async ValueTask DisposeAsync()
    {
        httpClient?.Dispose();
        if (apiServer is not null)
            await apiServer.DisposeAsync();
    }

    /// <summary>
    /// Runs kubectl as an administrator in the repository root, and throws if it fails. CRDs, RBAC objects and webhook
    /// configurations are in effect on return.
    /// </summary>
    /// <returns>The standard output of kubectl.</returns>
    public Task<string> RunKubectlAsync(params string[] arguments) => RunAsync(
        "kubectl",
        ["--server", Address, "--token", LocalApiServer.AdminToken, "--insecure-skip-tls-verify"], arguments);

    /// <summary>Runs Helm in the metallb-system namespace, in the same way as <see cref="RunKubectlAsync"/>.</summary>
    public Task<string> RunHelmAsync(params string[] arguments) => RunAsync(
        "helm",
        ["-n", "metallb-system", "--kube-apiserver", Address, "--kube-token", LocalApiServer.AdminToken,
            "--kube-insecure-skip-tls-verify"], arguments);

    /// <summary>Applies Clarion's CRDs, replacing any existing ones.</summary>
    public Task InstallCrdsAsync() =>
        RunKubectlAsync("apply", "-f", "deploy/manifests/namespace.yaml", "-f", "deploy/chart/clarion-crds.yaml");

    /// <summary>Returns the minor version of the API server, such as 34 for Kubernetes 1.34.</summary>
    public Task<int> GetMinorVersionAsync() => ApiServer.GetMinorVersionAsync(TestContext.Current.CancellationToken);

    internal TemporaryKubeconfig CreateKubeconfig(string token) => TemporaryKubeconfig.Create(ApiServer, token: token);

    private string Address => $"https://127.0.0.1:{ApiServer.Port}";

    private async Task<string> RunAsync(string tool, string[] connectionFlags, string[] arguments)
    {
        var cancellation = TestContext.Current.CancellationToken;
        var output = await new Command(TestTools.GetPath(tool), [.. connectionFlags, .. arguments])
        {
            WorkingDirectory = LabFolder.Repository,
            // The default cache could contain the discovery document of an earlier API server with the same port.
            Environment = new Dictionary<string, string>
            {
                ["KUBECACHEDIR"] = Path.Combine(ApiServer.Folder, "kubectl"),
            },
        }.RunOrThrowAsync(cancellation);
        if (arguments[0] != "get")
            await ApiServer.WaitForAllWritesAsync(cancellation);
        return output;
    }
}
