using Clarion.Testing.Clusters;
using Clarion.Testing.Processes;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Documents;

/// <summary>
/// Runs the commands for a custom image and a custom namespace unchanged, in a folder with a copy of deploy/. The
/// kubeadm suite runs the installation, upgrade and uninstall pages.
/// </summary>
[SecondCluster]
public sealed class InstallDocumentTests(ClusterFixture fixture) : ClusterTest(fixture)
{
    /// <summary>
    /// Text that marks a block as skipped because it needs a registry, kind or k3s.
    /// InstallCommandTests in the integration suite runs deploy/install with a registry.
    /// </summary>
    private static readonly string[] SkippedBlockMarkers = ["skopeo copy", "deploy/install"];

    private static readonly string CustomImage = $"registry.example/clarion:{Installation.Version}";

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("clarion-install-");
    private readonly HashSet<string> executedBlocks = [];

    [Fact]
    public async Task Documented_commands_install_with_a_custom_image_and_in_a_custom_namespace()
    {
        var document = await InstallDocument.ReadAsync(Cancellation);
        await Clarion.InstallAsync(Cancellation);
        await RunSection(document, "Create an address pool");
        await WaitUntilServiceIsReachable();
        await InstallWithCustomImage(document);
        await RunOnNode(Assert.Single(document.GetBlocks("Import without a registry")));

        await Clarion.UninstallAsync(Cancellation);
        await WaitUntilUnannounced(FirstAddress);
        await InstallInCustomNamespace(document);
        Assert.DoesNotContain(document.AllBlocks, block =>
            !executedBlocks.Contains(block)
                && !SkippedBlockMarkers.Any(marker => block.Contains(marker, StringComparison.Ordinal)));
    }

    protected override async Task PrepareAsync()
    {
        await Clarion.UninstallAsync(Cancellation);
        var source = Path.Combine(LabFolder.Repository, "deploy");
        await new Command("cp", "-r", source, folder.FullName).RunOrThrowAsync(Cancellation);
        File.Copy(Installation.ImageArchive, Path.Combine(folder.FullName, "clarion.tar"));
        await LabCluster.PushImageAsync(CustomImage, Installation.ImageArchive, Cancellation);
        await RunShell($"kubectl create deploy keeper -n default --image={WebServerImage.Name}");
        await RunShell("kubectl expose deploy keeper -n default --type=LoadBalancer --port=80");
    }

    protected override async Task CleanUpAsync()
    {
        await RunShell("kubectl delete svc,deploy -n default keeper --ignore-not-found");
        folder.Delete(recursive: true);
    }

    private async Task InstallWithCustomImage(InstallDocument document)
    {
        foreach (var block in document.GetBlocks("Use the image with manifests"))
            await RunBlock(block);
        await WaitForPodsWithImage(CustomImage);
        Assert.Equal(
            "registry registry",
            await RunShell("kubectl get sa -n metallb-system controller speaker "
                + "-o jsonpath='{.items[*].imagePullSecrets[*].name}'"));
    }

    private async Task InstallInCustomNamespace(InstallDocument document)
    {
        const string CustomNamespace = "load-balancer";
        var installation = new Installation(Cluster, CustomNamespace);
        await RunBlock(Assert.Single(document.GetBlocks("Set the namespace with kustomize")));
        try
        {
            await installation.WaitUntilReadyAsync(Cancellation);
            var pool = Assert.Single(document.GetBlocks("Create an address pool"))
                .Replace("metallb-system", CustomNamespace, StringComparison.Ordinal);
            await RunShell(pool);
            await WaitUntilServiceIsReachable();
            Assert.Equal("", await RunShell("kubectl get ns metallb-system -o name --ignore-not-found"));
        }
        finally
        {
            await Cluster.RunShellAsync($"kubectl delete -k {folder.FullName}/elsewhere", CancellationToken.None);
        }
    }

    private async Task WaitUntilServiceIsReachable()
    {
        await Eventually.WaitUntilAsync(
            "Service keeper has its load balancer IP", TimeSpan.FromSeconds(15), _ => GetServiceAddress(),
            address => address == FirstAddress, Cancellation);
        await WaitForResponse(Client, FirstAddress);
        await GetAnnouncer(FirstAddress);
    }

    private Task<string> GetServiceAddress() =>
        RunShell("kubectl get svc -n default keeper -o jsonpath={.status.loadBalancer.ingress[*].ip}");

    private Task<IReadOnlyList<PodSummary>> WaitForPodsWithImage(string image) => Eventually.WaitUntilAsync(
        $"all pods run {image} and are Ready", TimeSpan.FromSeconds(60), Clarion.GetPodsAsync,
        pods => pods.Count == 4 && pods.All(pod => pod.Image == image && pod.IsReady), Cancellation);

    private async Task RunSection(InstallDocument document, string heading)
    {
        foreach (var block in document.GetBlocks(heading))
            await RunBlock(block);
    }

    private async Task RunBlock(string block)
    {
        executedBlocks.Add(block);
        var command = Cluster.CreateShellCommand("set -e\n" + block) with { WorkingDirectory = folder.FullName };
        await command.RunOrThrowAsync(Cancellation);
    }

    private async Task RunOnNode(string block)
    {
        executedBlocks.Add(block);

        // An external cluster has already received all of its images this way.
        if (ExternalCluster.IsUsed)
            return;
        var line = $"cd {folder.FullName} && {block}";
        await LabCluster.RunClusterToolAsync(["run", Cluster.Nodes[0].Name, "bash", "-c", line], Cancellation);
    }
}
