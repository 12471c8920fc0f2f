using System.Globalization;
using Clarion.EmbeddedApiServer;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Testing.Processes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.EmbeddedApiServer;

public sealed class EmbeddedApiServerStartupTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("clarion-lab-").FullName;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public async Task Start_makes_all_files_accessible_only_to_their_owner()
    {
        await using (await StartAsync())
        {
        }

        var tokenPath = Path.Combine(folder, "admin.token");
        await new Command("chmod", "o+r", tokenPath).RunOrThrowAsync(Cancellation);
        await using var server = await StartAsync();
        foreach (var file in Directory.EnumerateFiles(folder))
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, new FileInfo(file).UnixFileMode);
    }

    [Fact]
    public async Task Restart_keeps_the_token_and_CA_and_uses_higher_resourceVersions()
    {
        string token, caPem;
        long version;
        await using (var first = await StartAsync())
        {
            token = first.AdminToken;
            caPem = first.CaCertificatePem;
            version = await GetResourceVersionAsync(first);
        }

        await using var second = await StartAsync();
        Assert.Equal((token, caPem), (second.AdminToken, second.CaCertificatePem));
        Assert.True(await GetResourceVersionAsync(second) > version);
    }

    [Fact]
    public async Task Start_fails_while_another_server_uses_the_directory()
    {
        await using (var server = await StartAsync())
        {
            var kubeconfig = await File.ReadAllTextAsync(server.AdminKubeconfigPath, Cancellation);
            var error = await Assert.ThrowsAsync<EmbeddedApiServerStartException>(StartAsync);
            Assert.Equal(
                $"Directory {folder} is in use by another embedded API server. "
                + "Stop that server, or choose another directory with --directory.",
                error.Message);
            Assert.Equal(kubeconfig, await File.ReadAllTextAsync(server.AdminKubeconfigPath, Cancellation));
        }

        await using var restarted = await StartAsync();
    }

    [Theory]
    [InlineData("ca.crt", "")]
    [InlineData("ca.key", "nonsense")]
    public async Task Start_fails_and_suggests_a_fix_when_the_CA_is_corrupt(string file, string text)
    {
        await using (await StartAsync())
        {
        }

        await File.WriteAllTextAsync(Path.Combine(folder, file), text, Cancellation);
        var error = await Assert.ThrowsAsync<EmbeddedApiServerStartException>(StartAsync);
        Assert.Equal(
            $"{folder}/ca.crt and {folder}/ca.key are not a valid certificate and key pair. Delete both files to "
            + "generate a new CA and new kubeconfig files.",
            error.Message);
        File.Delete(Path.Combine(folder, "ca.crt"));
        await using var restarted = await StartAsync();
    }

    [Fact]
    public async Task Start_fails_when_the_directory_is_world_writable()
    {
        await new Command("chmod", "o+w", folder).RunOrThrowAsync(Cancellation);
        var error = await Assert.ThrowsAsync<EmbeddedApiServerStartException>(StartAsync);
        Assert.StartsWith(
            $"Directory {folder} is world-writable", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Start_fails_and_suggests_a_fix_when_the_port_is_in_use()
    {
        await using var server = await StartAsync();
        var error = await Assert.ThrowsAsync<EmbeddedApiServerStartException>(() =>
            EmbeddedApiServerHost.StartAsync(
                new EmbeddedApiServerOptions(Path.Combine(folder, "other")) { Port = server.Address.Port },
                Cancellation));
        Assert.StartsWith(
            $"Cannot listen on 127.0.0.1 port {server.Address.Port}: ", error.Message, StringComparison.Ordinal);
        Assert.Contains("--port", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Start_fails_and_suggests_a_fix_when_the_directory_is_not_writable()
    {
        var error = await Assert.ThrowsAsync<EmbeddedApiServerStartException>(() =>
            EmbeddedApiServerHost.StartAsync(new EmbeddedApiServerOptions("/proc/clarion-lab"), Cancellation));
        Assert.StartsWith(
            "Cannot write to directory /proc/clarion-lab: ", error.Message, StringComparison.Ordinal);
        Assert.Contains("--directory", error.Message, StringComparison.Ordinal);
    }

    private Task<EmbeddedApiServerHost> StartAsync() =>
        EmbeddedApiServerHost.StartAsync(new EmbeddedApiServerOptions(folder), Cancellation);

    private static async Task<long> GetResourceVersionAsync(EmbeddedApiServerHost server)
    {
        Assert.True(
            ClientConfiguration.TryLoad(server.AdminKubeconfigPath, null, out var configuration, out var error), error);
        await using var client = KubernetesClient.Connect(
            configuration, TimeProvider.System, NullLoggerFactory.Instance);
        var list = (await client.ListAsync(Clarion.Api.Kinds.Namespace, ListQuery.All, Cancellation)).ValueOrThrow;
        return long.Parse(list.Metadata.ResourceVersion!, CultureInfo.InvariantCulture);
    }
}
