using Clarion.Testing.Kubernetes;

namespace Clarion.Tests.Integration.Kubernetes;

/// <summary>Provides the kube-apiserver that this suite shares. The first test that needs it starts it.</summary>
public sealed class ApiServerFixture : ServerFixture
{
    private readonly Lazy<Task<LocalApiServer>> server;

    public ApiServerFixture() => server = new Lazy<Task<LocalApiServer>>(StartAsync);

    /// <summary>Returns the API server, or skips the test if the Kubernetes binaries are missing.</summary>
    public Task<LocalApiServer> GetApiServerAsync() => server.Value;

    /// <inheritdoc/>
    public override async Task<TestServer> GetServerAsync() => await server.Value;

    /// <inheritdoc/>
    protected override async ValueTask StopAsync()
    {
        if (server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
            await (await server.Value).DisposeAsync();
    }

    private async Task<LocalApiServer> StartAsync()
    {
        var apiServer = await LocalApiServer.StartAsync();
        await CustomResources.InstallAsync(apiServer);
        apiServer.IsShared = IsShared;
        return apiServer;
    }
}
