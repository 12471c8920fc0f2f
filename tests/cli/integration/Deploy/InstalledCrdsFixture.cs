namespace Clarion.Tests.Integration.Deploy;

/// <summary>Provides an API server with Clarion's manifests and the example objects applied.</summary>
public sealed class InstalledCrdsFixture : SkippingFixture
{
    private string? applyOutput;

    public DeployServer Server { get; } = new();

    /// <summary>
    /// The output of <c>kubectl apply</c> for the examples. Skips the test if the Kubernetes binaries are missing.
    /// </summary>
    public string ApplyOutput => GetOrSkip(applyOutput);

    protected override async Task StartAsync()
    {
        await Server.InitializeAsync();
        await Server.RunKubectlAsync("apply", "-k", "deploy/manifests");
        await Server.RunKubectlAsync("apply", "-f", "deploy/manifests/clarion-vip-rbac.yaml");
        const string folder = "tests/cli/integration/Deploy/Examples";
        applyOutput = await Server.RunKubectlAsync(
            "apply", "--validate=strict", "-f", $"{folder}/layer2.yaml", "-f", $"{folder}/bgp.yaml");
    }

    public override ValueTask DisposeAsync() => Server.DisposeAsync();
}
