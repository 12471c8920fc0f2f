using Clarion.Testing.Clusters;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>A real API server with kubectl, whose definitions of kinds the tests here change.</summary>
public sealed class DeployServer : IAsyncLifetime
{
    private LocalApiServer? local;
    private string programs = "";

    /// <summary>Speaks to the API server as an administrator.</summary>
    public HttpClient Api { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        if (!TestTools.TryFindKubernetes(out var folder))
            Assert.Skip(TestTools.KubernetesSkipReason);
        programs = folder;
        // It looks for the pods of a webhook and finds none, instead of calling a ClusterIP that leads nowhere.
        local = await LocalApiServer.StartAsync(programs, "--enable-aggregator-routing");
        Api = new(new HttpClientHandler
        {
            ServerCertificateCustomValidationCallback = HttpClientHandler.DangerousAcceptAnyServerCertificateValidator,
        });
        Api.BaseAddress = new(Address);
        Api.DefaultRequestHeaders.Authorization = new("Bearer", LocalApiServer.AdminToken);
    }

    public async ValueTask DisposeAsync()
    {
        Api?.Dispose();
        if (local is not null)
            await local.DisposeAsync();
    }

    /// <summary>Runs kubectl as an administrator, in the root of the checkout; it must succeed.</summary>
    /// <returns>What it wrote to standard output.</returns>
    public Task<string> KubectlAsync(params string[] arguments) => new Command(
        Path.Combine(programs, "kubectl"),
        ["--server", Address, "--token", LocalApiServer.AdminToken, "--insecure-skip-tls-verify",
            "--cache-dir", Path.Combine(local!.Folder, "kubectl"), .. arguments])
    {
        WorkingDirectory = LabFolder.Repository,
    }.RunOrThrowAsync(TestContext.Current.CancellationToken);

    /// <summary>Runs helm as an administrator, for namespace metallb-system; it must succeed.</summary>
    public Task<string> HelmAsync(params string[] arguments) => new Command(
        Path.Combine(programs, "helm"),
        ["-n", "metallb-system", "--kube-apiserver", Address, "--kube-token", LocalApiServer.AdminToken,
            "--kube-insecure-skip-tls-verify", .. arguments])
    {
        WorkingDirectory = LabFolder.Repository,
    }.RunOrThrowAsync(TestContext.Current.CancellationToken);

    /// <summary>Applies the definitions of all kinds over whatever is there and waits until they serve.</summary>
    public async Task InstallDefinitionsAsync()
    {
        await KubectlAsync("apply", "-f", "deploy/manifests/namespace.yaml", "-f", "deploy/chart/clarion-crds.yaml");
        await KubectlAsync("wait", "--for=condition=Established", "crd", "--all");
    }

    /// <summary>Returns the minor version of the API server, such as 34 for Kubernetes 1.34.</summary>
    public Task<int> GetMinorVersionAsync() => local!.GetMinorVersionAsync(TestContext.Current.CancellationToken);

    private string Address => $"https://127.0.0.1:{local!.Port}";
}
