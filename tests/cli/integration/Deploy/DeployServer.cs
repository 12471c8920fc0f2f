using Clarion.Testing.Clusters;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Tests.Integration.Commands.Reading;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>
/// Provides a real API server for tests that change CRDs. If the Kubernetes binaries are missing, using the fixture
/// skips the calling test. Initialization must not skip, because xUnit reports every exception from a fixture as a
/// failure.
/// </summary>
public sealed class DeployServer : IAsyncLifetime
{
    private LocalApiServer? apiServer;
    private HttpClient? httpClient;

    /// <summary>Whether the Kubernetes binaries were found and the API server was started.</summary>
    public bool IsRunning => apiServer is not null;

    /// <summary>A client with the administrator's credentials.</summary>
    public HttpClient Api
    {
        get
        {
            Assert.SkipWhen(httpClient is null, TestTools.KubernetesSkipReason);
            return httpClient;
        }
    }

    private LocalApiServer ApiServer
    {
        get
        {
            Assert.SkipWhen(apiServer is null, TestTools.KubernetesSkipReason);
            return apiServer;
        }
    }

    public async ValueTask InitializeAsync()
    {
        if (!TestTools.TryFindKubernetes(out var folder))
            return;
        // With this flag, the API server looks up a webhook's endpoints and finds none, instead of calling an
        // unreachable ClusterIP.
        apiServer = await LocalApiServer.StartAsync(folder, "--enable-aggregator-routing");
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

    public async ValueTask DisposeAsync()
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
        var output = await new Command(Path.Combine(TestTools.Folder, tool), [.. connectionFlags, .. arguments])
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
