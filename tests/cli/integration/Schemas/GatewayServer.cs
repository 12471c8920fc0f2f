using Clarion.Testing.Sources;
using Clarion.Tests.Integration.Deploy;

namespace Clarion.Tests.Integration.Schemas;

/// <summary>An API server with the CRDs of Gateway API's experimental channel.</summary>
public sealed class GatewayServer : SkippingFixture
{
    private readonly DeployServer server = new();

    /// <summary>The API server. Skips the test if the CRDs could not be installed.</summary>
    public DeployServer Server => GetOrSkip(server);

    protected override async Task StartAsync()
    {
        var crdPath = TestTools.GetPath("gateway-api/experimental.yaml");
        await server.InitializeAsync();
        if (await server.GetMinorVersionAsync() < 32)
        {
            throw new MissingPrerequisiteException(
                "Gateway API's experimental channel needs Kubernetes 1.32 or later for its CEL rules.");
        }

        // The CRDs are too long for the annotation that "kubectl apply" writes.
        await server.RunKubectlAsync("create", "-f", crdPath);
    }

    public override ValueTask DisposeAsync() => server.DisposeAsync();
}
