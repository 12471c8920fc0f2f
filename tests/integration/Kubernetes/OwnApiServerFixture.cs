using Clarion.Testing.Kubernetes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Kubernetes;

/// <summary>An API server for the tests of one class, which do to it what others could not bear.</summary>
public sealed class OwnApiServerFixture : IAsyncLifetime
{
    private LocalApiServer? server;

    /// <summary>The API server; skips the test where the programs are missing.</summary>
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
        if (TestTools.TryFindKubernetes(out var programs))
            server = await LocalApiServer.StartAsync(programs);
    }

    public ValueTask DisposeAsync() => server?.DisposeAsync() ?? ValueTask.CompletedTask;
}
