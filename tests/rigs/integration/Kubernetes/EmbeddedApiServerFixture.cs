using Clarion.Testing.Kubernetes;

namespace Clarion.Tests.Integration.Kubernetes;

/// <summary>Provides the embedded API server that this suite shares.</summary>
public sealed class EmbeddedApiServerFixture : ServerFixture
{
    private readonly Lazy<Task<LocalEmbeddedApiServer>> server;

    public EmbeddedApiServerFixture() => server = new Lazy<Task<LocalEmbeddedApiServer>>(StartAsync);

    /// <inheritdoc/>
    public override async Task<TestServer> GetServerAsync() => await server.Value;

    /// <inheritdoc/>
    protected override async ValueTask StopAsync()
    {
        if (server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
            await (await server.Value).DisposeAsync();
    }

    private async Task<LocalEmbeddedApiServer> StartAsync()
    {
        var apiServer = await LocalEmbeddedApiServer.StartAsync(CancellationToken.None);
        apiServer.IsShared = IsShared;
        return apiServer;
    }
}
