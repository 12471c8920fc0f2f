using Clarion.Kubernetes.Client;
using Clarion.Testing.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Kubernetes;

/// <summary>
/// Provides the suite's shared API server, with MetalLB's CRDs installed. To run on both the embedded API server and
/// kube-apiserver, a test class takes this fixture and declares a nested subclass for each server.
/// A class that changes global state declares the fixture with <c>IClassFixture</c>, and gets a dedicated server.
/// </summary>
public abstract class ServerFixture : IAsyncDisposable
{
    /// <summary>Whether this is the assembly's fixture, which xUnit creates before it starts any test class.</summary>
    protected bool IsShared { get; } = TestContext.Current.TestClass is null;

    /// <summary>Returns the server and starts it on first use. Skips the test if the server is unavailable.</summary>
    public abstract Task<TestServer> GetServerAsync();

    /// <summary>Creates a client with admin permissions. The caller must dispose it.</summary>
    public async Task<KubernetesClient> CreateClientAsync()
    {
        var server = await GetServerAsync();
        return KubernetesClient.Connect(server.CreateConfiguration(), TimeProvider.System, NullLoggerFactory.Instance);
    }

    /// <summary>Creates a namespace that no other test uses.</summary>
    public async Task<string> CreateNamespaceAsync(CancellationToken cancellationToken)
    {
        var server = await GetServerAsync();
        return await server.CreateNamespaceAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        GC.SuppressFinalize(this);
    }

    /// <summary>Stops the server if it was started.</summary>
    protected abstract ValueTask StopAsync();
}
