using Clarion.Tests.Integration.Deploy;

namespace Clarion.Tests.Integration.Schemas;

/// <summary>An API server with the kinds of the Gateway API.</summary>
public sealed class GatewayServer : IAsyncLifetime
{
    public DeployServer Server { get; } = new();

    /// <summary>False for Kubernetes 1.31, which rejects the CEL rules of the experimental channel.</summary>
    public bool HasDefinitions { get; private set; }

    public async ValueTask InitializeAsync()
    {
        await Server.InitializeAsync();
        HasDefinitions = await Server.GetMinorVersionAsync() >= 32;
        if (!HasDefinitions)
            return;
        // Created, not applied: the definitions are too long for the annotation of the latter.
        await Server.KubectlAsync("create", "-f", GatewayDefinitions.PathOf("experimental"));
        await Server.KubectlAsync("wait", "--for=condition=Established", "crd", "--all");
    }

    public ValueTask DisposeAsync() => Server.DisposeAsync();
}
