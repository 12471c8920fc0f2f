using Clarion.CommandLine;
using Clarion.Output;
using Clarion.Testing.Kubernetes;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Commands.Diag;

public abstract class DiagCommandTests(ServerFixture api) : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("clarion-diag-").FullName;

    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : DiagCommandTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture api) : DiagCommandTests(api);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private string BundlePath => Path.Combine(folder, "fault.tar.gz");

    [Fact]
    public async Task Bundle_contains_the_configuration_but_no_secrets()
    {
        var server = await api.GetServerAsync();
        var ns = await api.CreateNamespaceAsync(Cancellation);
        await CreateObjectsWithSecretsAsync(server, ns);
        using var kubeconfig = TemporaryKubeconfig.Create(server);

        var run = await CliRun.RunAsync(
            ["diag", "--clarion-namespace", ns, "--kubeconfig", kubeconfig.Path, "--file", BundlePath]);

        Assert.Equal("", run.Error);
        var files = await TarGzReader.ReadAsync(BundlePath, Cancellation);
        Assert.Contains("name: router", files["fault/objects/bgppeers.yaml"], StringComparison.Ordinal);
        Assert.Contains("protocol: layer2", files["fault/configmaps/config/config"], StringComparison.Ordinal);
        Assert.StartsWith("clarion ", files["fault/versions.txt"], StringComparison.Ordinal);
        Assert.Contains("exit code ", files["fault/commands/status.txt"], StringComparison.Ordinal);
        Assert.DoesNotContain("fault/commands/check.txt", files.Keys);
        Assert.All(
            files.Where(file => file.Value.Contains("pw42-", StringComparison.OrdinalIgnoreCase)
                || file.Value.Contains(Convert.ToBase64String("pw42-data"u8), StringComparison.Ordinal)),
            file => Assert.Fail($"{file.Key} contains a secret:\n{file.Value}"));
        Assert.DoesNotContain(server.Token, string.Join('\n', files.Values), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Diag_command_does_not_overwrite_an_existing_file()
    {
        await File.WriteAllTextAsync(BundlePath, "existing content", Cancellation);
        using var kubeconfig = TemporaryKubeconfig.Create(await api.GetServerAsync());
        var run = await CliRun.RunAsync(["diag", "--kubeconfig", kubeconfig.Path, "--file", BundlePath]);
        Assert.Equal(ExitCode.UsageError, run.ExitCode);
        Assert.StartsWith($"clarion: Cannot write {BundlePath}: ", run.Error, StringComparison.Ordinal);
        Assert.Equal("existing content", await File.ReadAllTextAsync(BundlePath, Cancellation));
    }

    public void Dispose()
    {
        Directory.Delete(folder, recursive: true);
        GC.SuppressFinalize(this);
    }

    private static async Task CreateObjectsWithSecretsAsync(TestServer server, string ns)
    {
        Task PostAsync(string path, string json) => server.SendAsync(HttpMethod.Post, path, json, Cancellation);
        await PostAsync($"/api/v1/namespaces/{ns}/secrets",
            """{"metadata": {"name": "memberlist"}, "stringData": {"secretkey": "pw42-data"}}""");
        await PostAsync($"/apis/metallb.io/v1beta2/namespaces/{ns}/bgppeers", """
            {"apiVersion": "metallb.io/v1beta2", "kind": "BGPPeer",
             "metadata": {"name": "router", "annotations": {
                "kubectl.kubernetes.io/last-applied-configuration": "{\"spec\":{\"password\":\"pw42-copy\"}}"}},
             "spec": {"myASN": 1, "peerASN": 2, "peerAddress": "10.0.0.1", "password": "pw42-peer"}}
            """);
        await PostAsync($"/api/v1/namespaces/{ns}/configmaps", """
            {"metadata": {"name": "config"}, "data": {"config":
             "address-pools: [{name: a, protocol: layer2, addresses: [10.0.0.0/28]}]\npeers: [{password: pw42-map}]\n"}}
            """);
        await PostAsync($"/api/v1/namespaces/{ns}/configmaps",
            """{"metadata": {"name": "other"}, "data": {"frr.conf": "neighbor 10.0.0.1 password pw42-frr"}}""");
        await PostAsync($"/api/v1/namespaces/{ns}/pods", """
            {"metadata": {"name": "speaker-1", "labels": {"app": "metallb", "component": "speaker"}},
             "spec": {"containers": [{"name": "speaker", "image": "clarion", "env": [
                {"name": "METALLB_NAMESPACE", "value": "metallb-system"}, {"name": "KEY", "value": "pw42-env"}]}]}}
            """);
        await PostAsync($"/api/v1/namespaces/{ns}/events", $$"""
            {"metadata": {"name": "e1"},
             "involvedObject": {"kind": "BGPPeer", "name": "router", "namespace": "{{ns}}"},
             "reason": "Wrong", "message": "password pw42-peer is refused", "type": "Warning"}
            """);
    }
}
