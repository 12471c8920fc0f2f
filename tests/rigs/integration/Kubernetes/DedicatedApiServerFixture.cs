using Clarion.Testing.Kubernetes;

namespace Clarion.Tests.Integration.Kubernetes;

/// <summary>Provides a dedicated kube-apiserver for a test class that would disrupt the shared server.</summary>
public sealed class DedicatedApiServerFixture : SkippingFixture
{
    private LocalApiServer? server;

    /// <summary>The API server. Skips the test if the Kubernetes binaries are missing.</summary>
    public LocalApiServer Server => GetOrSkip(server);

    protected override async Task StartAsync() => server = await LocalApiServer.StartAsync();

    public override ValueTask DisposeAsync() => server?.DisposeAsync() ?? ValueTask.CompletedTask;
}
