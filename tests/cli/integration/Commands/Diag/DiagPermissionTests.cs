using Clarion.CommandLine;
using Clarion.Output;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Commands.Diag;

/// <summary>
/// Tests of <c>clarion diag</c> that need a real kube-apiserver, because it supports impersonation and serves every
/// resource that the command collects.
/// </summary>
[NeedsApiServer]
public sealed class DiagPermissionTests(ApiServerFixture api) : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("clarion-diag-").FullName;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private string BundlePath => Path.Combine(folder, "fault.tar.gz");

    [Fact]
    public async Task Diag_command_reports_forbidden_resources_and_still_writes_the_bundle()
    {
        var server = await api.GetServerAsync();
        var ns = await api.CreateNamespaceAsync(Cancellation);
        using var kubeconfig = TemporaryKubeconfig.Create(server);
        await File.WriteAllTextAsync(
            kubeconfig.Path,
            (await File.ReadAllTextAsync(kubeconfig.Path, Cancellation))
                .Replace("\"token\"", "\"as\": \"nobody\", \"as-groups\": [\"system:authenticated\"], \"token\"",
                    StringComparison.Ordinal),
            Cancellation);
        var run = await CliRun.RunAsync(
            ["diag", "--clarion-namespace", ns, "--kubeconfig", kubeconfig.Path, "--file", BundlePath]);
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
        Assert.Contains("Not collected", run.Output, StringComparison.Ordinal);
        Assert.Contains("services: cannot list services: ", run.Output, StringComparison.Ordinal);
        Assert.Contains(
            "services: cannot list services: ",
            (await TarGzReader.ReadAsync(BundlePath, Cancellation))["fault/summary.txt"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("table")]
    [InlineData("json")]
    [InlineData("yaml")]
    public async Task Diag_command_prints_the_bundle_path_in_each_output_format(string format)
    {
        var server = await api.GetServerAsync();
        var ns = await api.CreateNamespaceAsync(Cancellation);
        using var kubeconfig = TemporaryKubeconfig.Create(server);
        var run = await CliRun.RunAsync(
            ["diag", "--clarion-namespace", ns, "--kubeconfig", kubeconfig.Path, "--file", BundlePath, "-o", format]);
        Golden.Verify($"diag.{format}", run.ToString().Replace(folder, "FOLDER", StringComparison.Ordinal));
    }

    public void Dispose() => Directory.Delete(folder, recursive: true);
}
