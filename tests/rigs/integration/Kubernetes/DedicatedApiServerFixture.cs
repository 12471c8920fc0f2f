using Clarion.Testing.Kubernetes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Kubernetes;

/// <summary>Provides a dedicated kube-apiserver for a test class that would disrupt the shared server.</summary>
public sealed class DedicatedApiServerFixture : IAsyncLifetime
{
    private LocalApiServer? server;

    /// <summary>The API server. Skips the test if the Kubernetes binaries are missing.</summary>
    public LocalApiServer Server
    {
        get
        {
            if (server is null)
                Assert.Skip(TestTools.KubernetesSkipReason);
            return server;
        }
    }

    public async ValueTask InitializeAsync()
    {
        if (TestTools.TryFindKubernetes(out var binaries))
            server = await LocalApiServer.StartAsync(binaries);
    }

    public ValueTask DisposeAsync() => server?.DisposeAsync() ?? ValueTask.CompletedTask;
}
