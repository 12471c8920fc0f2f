using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>Provides an API server with Clarion's manifests and the example objects applied.</summary>
public sealed class InstalledCrdsFixture : IAsyncLifetime
{
    private string? applyOutput;

    public DeployServer Server { get; } = new();

    /// <summary>
    /// The output of <c>kubectl apply</c> for the examples. Skips the test if the Kubernetes binaries are missing.
    /// </summary>
    public string ApplyOutput
    {
        get
        {
            Assert.SkipWhen(applyOutput is null, TestTools.KubernetesSkipReason);
            return applyOutput;
        }
    }

    public async ValueTask InitializeAsync()
    {
        await Server.InitializeAsync();
        if (!Server.IsRunning)
            return;
        await Server.RunKubectlAsync("apply", "-k", "deploy/manifests");
        await Server.RunKubectlAsync("apply", "-f", "deploy/manifests/clarion-vip-rbac.yaml");
        const string folder = "tests/cli/integration/Deploy/Examples";
        applyOutput = await Server.RunKubectlAsync(
            "apply", "--validate=strict", "-f", $"{folder}/layer2.yaml", "-f", $"{folder}/bgp.yaml");
    }

    public ValueTask DisposeAsync() => Server.DisposeAsync();
}
