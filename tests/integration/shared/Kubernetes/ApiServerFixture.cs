using Clarion.Testing.Kubernetes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Kubernetes;

/// <summary>Provides the kube-apiserver that this suite shares. The first test that needs it starts it.</summary>
public sealed class ApiServerFixture : ServerFixture
{
    private readonly Lazy<Task<LocalApiServer>> server = new(StartAsync);

    /// <summary>Returns the API server, or skips the test if the Kubernetes binaries are missing.</summary>
    public Task<LocalApiServer> GetApiServerAsync() => server.Value;

    /// <inheritdoc/>
    public override async Task<TestServer> GetServerAsync()
    {
        var local = await GetApiServerAsync();
        await CustomResources.InstallAsync(local);
        return local;
    }

    /// <inheritdoc/>
    protected override async ValueTask StopAsync()
    {
        if (server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
            await (await server.Value).DisposeAsync();
    }

    private static async Task<LocalApiServer> StartAsync()
    {
        if (!TestTools.TryFindKubernetes(out var binaries))
            Assert.Skip(TestTools.KubernetesSkipReason);
        return await LocalApiServer.StartAsync(binaries);
    }
}
