using Clarion.Testing.Clusters;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;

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

    public async ValueTask DisposeAsync()
    {
        httpClient?.Dispose();
        if (apiServer is not null)
            await apiServer.DisposeAsync();
    }

    /// <summary>Runs kubectl as an administrator in the repository root, and throws if it fails.</summary>
    /// <returns>The standard output of kubectl.</returns>
    public Task<string> RunKubectlAsync(params string[] arguments) => new Command(
        Path.Combine(TestTools.Folder, "kubectl"),
        ["--server", Address, "--token", LocalApiServer.AdminToken, "--insecure-skip-tls-verify",
            "--cache-dir", Path.Combine(ApiServer.Folder, "kubectl"), .. arguments])
    {
        WorkingDirectory = LabFolder.Repository,
    }.RunOrThrowAsync(TestContext.Current.CancellationToken);

    /// <summary>Runs Helm as an administrator in the metallb-system namespace, and throws if it fails.</summary>
    public Task<string> RunHelmAsync(params string[] arguments) => new Command(
        Path.Combine(TestTools.Folder, "helm"),
        ["-n", "metallb-system", "--kube-apiserver", Address, "--kube-token", LocalApiServer.AdminToken,
            "--kube-insecure-skip-tls-verify", .. arguments])
    {
        WorkingDirectory = LabFolder.Repository,
        // Ports are reused, so the default cache could contain the discovery document of an earlier API server.
        Environment = new Dictionary<string, string> { ["KUBECACHEDIR"] = Path.Combine(ApiServer.Folder, "kubectl") },
    }.RunOrThrowAsync(TestContext.Current.CancellationToken);

    /// <summary>Applies Clarion's CRDs, replacing any existing ones, and waits until they are established.</summary>
    public async Task InstallCrdsAsync()
    {
        await RunKubectlAsync("apply", "-f", "deploy/manifests/namespace.yaml", "-f", "deploy/chart/clarion-crds.yaml");
        await WaitForCrdsAsync();
    }

    /// <summary>
    /// Waits until all CRDs are established. <c>kubectl wait</c> is repeated, because it fails instead of waiting if a
    /// new CRD has no conditions yet.
    /// </summary>
    public Task WaitForCrdsAsync() => Eventually.WaitUntilAsync(
        "all CRDs are established", TimeSpan.FromSeconds(60),
        _ => RunKubectlAsync("wait", "--for=condition=Established", "crd", "--all"), _ => true,
        TestContext.Current.CancellationToken);

    /// <summary>Returns the minor version of the API server, such as 34 for Kubernetes 1.34.</summary>
    public Task<int> GetMinorVersionAsync() => ApiServer.GetMinorVersionAsync(TestContext.Current.CancellationToken);

    private string Address => $"https://127.0.0.1:{ApiServer.Port}";
}
