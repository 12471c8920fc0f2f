using Clarion.Testing.Clusters;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Documents;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Sites;

/// <summary>The base class of the tests that follow the tutorial "Your application with HTTPS and a login".</summary>
public abstract class HttpsTutorialTest(ClusterFixture fixture) : ClusterTest(fixture)
{
    protected const string Tutorial = "getting-started/https.md";
    protected const string SiteAddress = "10.89.0.250";
    protected const string ControlPlaneAddress = "10.89.0.2";

    /// <summary>The host that both the pods and the client can reach.</summary>
    protected static LabHost ControlPlane { get; } = new("cp");

    /// <summary>The folder with the values file, and with the names and the CA of the client.</summary>
    protected string Folder { get; } = Directory.CreateTempSubdirectory("clarion-login-").FullName;

    protected string OnClient => Visitor.CreatePrefix(Client, Folder);

    protected override async Task PrepareAsync()
    {
        RequestNewClusterAfterwards();
        await Clarion.UninstallAsync(Cancellation);
    }

    protected override Task CleanUpAsync()
    {
        Directory.Delete(Folder, recursive: true);
        return Task.CompletedTask;
    }

    /// <summary>Runs the six steps. The caller provides the image nginx.</summary>
    protected async Task PublishSiteWithPasswordAsync()
    {
        await RunShell(Guide.CreateUpgradeScript("defaultCertificate:", Tutorial, Folder));
        await AddDnsRecordAsync(SiteAddress, "app.example.com admin.example.com login.example.com id.example.com");
        await RequestCertificateAsync();
        await RunBlock("auth-type: basic");
        await WaitUntilCheckPassesAsync("returned 401");
    }

    /// <summary>Makes names resolve on the client and in the pods.</summary>
    protected async Task AddDnsRecordAsync(string address, string names)
    {
        await File.AppendAllTextAsync($"{Folder}/hosts", $"{address} {names}\n", Cancellation);
        await File.AppendAllTextAsync($"{LabFolder.State}/hosts", $"{address} {names}\n", Cancellation);
    }

    /// <summary>Adds the tutorial's line for the default policy to the values file, and repeats step 1.</summary>
    protected async Task SetDefaultPolicyAsync()
    {
        var page = await File.ReadAllTextAsync($"{LabFolder.Repository}/docs/{Tutorial}", Cancellation);
        var line = Assert.Single(
            page.Split('`').Where(code => code.StartsWith("defaultPolicy:", StringComparison.Ordinal)).Distinct());
        await RunShell($"sed -i '/^ingress:/a \\  {line}' {Folder}/values.yaml");
        await RunShell(Guide.FindBlock("deploy/chart", Tutorial).Replace(
            "values.yaml", $"{Folder}/values.yaml", StringComparison.Ordinal));
    }

    /// <summary>Runs the code block that contains a fragment, with values for its placeholders.</summary>
    protected Task<string> RunBlock(
        string fragment, string page = Tutorial, params (string Placeholder, string Value)[] values)
    {
        var block = Guide.FindBlock(fragment, page);
        foreach (var (placeholder, value) in values)
            block = block.Replace(placeholder, value, StringComparison.Ordinal);
        return RunShell(Guide.CreateScript(block, Folder));
    }

    /// <summary>Repeats step 6 until the check passes and its output contains an observation.</summary>
    protected Task<string> WaitUntilCheckPassesAsync(string observation, string host = "app.example.com")
    {
        var check = Guide.FindBlock("clarion check", Tutorial)
            .Replace("app.example.com", host, StringComparison.Ordinal);
        return Eventually.WaitUntilAsync(
            $"the check of {host} passes with \"{observation}\"", TimeSpan.FromSeconds(60),
            _ => RunShell($"{OnClient} {check}"),
            output => output.Contains(observation, StringComparison.Ordinal), Cancellation);
    }

    /// <summary>Runs step 4. The CRDs and the script issue-certificate stand in for step 3.</summary>
    private async Task RequestCertificateAsync()
    {
        await RunShell("kubectl create namespace cert-manager");
        await RunShell(SchemalessCrd.CreateInstallScript("cert-manager.io", "ClusterIssuer", "Cluster"));
        await RunShell(SchemalessCrd.CreateInstallScript("cert-manager.io", "Certificate", "Namespaced"));
        var step = RunBlock("kind: Certificate");
        await RunShell("kubectl wait --for=create certificate/wildcard -n clarion-gateway --timeout=60s");
        await RunShell($"nsenter --net={ControlPlane.NetworkNamespace} "
            + $"tests/system/e2e/Certificates/issue-certificate certificate/wildcard {SiteAddress} {Folder}/ca.crt");
        await step;
    }
}
