using Clarion.Testing.Sources;
using Clarion.Tests.Integration.Deploy;

namespace Clarion.Tests.Integration.Schemas;

/// <summary>An API server with the CRDs of Gateway API's experimental channel.</summary>
public sealed class GatewayServer : IAsyncLifetime
{
    private readonly DeployServer server = new();
    private string? skipReason;

    /// <summary>The API server. Skips the test if the CRDs could not be installed.</summary>
    public DeployServer Server
    {
        get
        {
            if (skipReason is not null)
                Assert.Skip(skipReason);
            return server;
        }
    }

    public async ValueTask InitializeAsync()
    {
        if (TestTools.Find("gateway-api/experimental.yaml") is not { } crdPath)
        {
            skipReason = TestTools.GatewayApiSkipReason;
            return;
        }

        await server.InitializeAsync();
        if (!server.IsRunning)
            return;
        if (await server.GetMinorVersionAsync() < 32)
        {
            skipReason = "Gateway API's experimental channel needs Kubernetes 1.32 or later for its CEL rules.";
            return;
        }

        // The CRDs are too long for the annotation that "kubectl apply" writes.
        await server.RunKubectlAsync("create", "-f", crdPath);
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();
}
