using Clarion.Testing.Clusters;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Processes;

namespace Clarion.Tests.Release;

/// <summary>
/// Checks the images of a release. The arm64 executable runs in an emulator, with the libraries from its image.
/// </summary>
public sealed class PlatformTests : IAsyncLifetime
{
    private const string Arm64Platform = "linux/arm64";

    /// <summary>The timeout for one command. Commands take about ten times as long in the emulator.</summary>
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(2);

    private readonly string folder = Directory.CreateTempSubdirectory("clarion-release-").FullName;
    private ImageArchive archive = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => archive = await ImageArchive.OpenAsync(Cancellation);

    [Fact]
    public void Release_has_an_image_for_each_platform() =>
        Assert.Equal(["linux/amd64", Arm64Platform], archive.Platforms.Keys.Order());

    [Fact]
    public async Task Arm64_executable_prints_its_version_and_validates_a_manifest()
    {
        var root = await archive.UnpackAsync(Arm64Platform, Cancellation);
        Assert.Equal(Installation.Version, await CreateArm64Command(root, "--version").RunOrThrowAsync(Cancellation));
        var pools = Path.Combine(folder, "pools.yaml");
        await File.WriteAllTextAsync(pools, """
            apiVersion: metallb.io/v1beta1
            kind: IPAddressPool
            metadata: {name: first, namespace: metallb-system}
            spec: {addresses: [192.0.2.9-192.0.2.1]}
            """, Cancellation);
        var result = await CreateArm64Command(root, "validate", pools).RunAsync(Cancellation);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("is reversed. Use 192.0.2.1-192.0.2.9", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Arm64_executable_reads_from_an_API_server()
    {
        var root = await archive.UnpackAsync(Arm64Platform, Cancellation);
        await using var apiServer = await LocalEmbeddedApiServer.StartAsync(Cancellation);
        var kubeconfig = Path.Combine(folder, "kubeconfig");
        await File.WriteAllTextAsync(kubeconfig, LocalKubeconfig.Create(apiServer), Cancellation);
        var result = await CreateArm64Command(root, "pools", "--kubeconfig", kubeconfig).RunAsync(Cancellation);

        // The command prints this message only after it has listed the pools and pods of the empty server.
        Assert.Equal(1, result.ExitCode);
        Assert.StartsWith("clarion: Clarion is not installed", result.Error, StringComparison.Ordinal);
    }

    public ValueTask DisposeAsync()
    {
        archive.Dispose();
        Directory.Delete(folder, recursive: true);
        return ValueTask.CompletedTask;
    }

    /// <summary>
    /// Creates a command that runs the arm64 executable with the libraries below <paramref name="root"/>.
    /// </summary>
    private static Command CreateArm64Command(string root, params IEnumerable<string> arguments) =>
        new Command("qemu-aarch64", ["-L", root, $"{root}/usr/bin/clarion", .. arguments])
        {
            TimeLimit = CommandTimeout,
        };
}
