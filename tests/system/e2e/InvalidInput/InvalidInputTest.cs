using Clarion.Testing.Clusters;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.InvalidInput;

/// <summary>
/// The base class of tests that apply invalid input and then check that everything else keeps working.
/// </summary>
public abstract class InvalidInputTest(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    private const string ListEventsCommand = "kubectl get events -A "
        + "-o jsonpath='{range .items[*]}{.involvedObject.name}: {.message}{\"\\n\"}{end}'";

    private IReadOnlyList<PodSummary> podsBefore = [];
    private string serviceVersionBefore = "";

    protected override async Task PrepareAsync()
    {
        await base.PrepareAsync();
        podsBefore = await Clarion.GetPodsAsync(Cancellation);
        serviceVersionBefore = await GetWebServiceResourceVersion();
    }

    /// <summary>Applies an invalid object.</summary>
    /// <returns>
    /// The error output of kubectl if the API server rejected the object, or an empty string if it accepted it.
    /// </returns>
    protected async Task<string> ApplyInvalid(string yaml)
    {
        var result =
            await Cluster.CreateShellCommand($"kubectl apply -f - <<'EOF'\n{yaml}\nEOF").RunAsync(Cancellation);
        return result.Succeeded ? "" : result.Error;
    }

    /// <summary>
    /// Waits for a line that contains all fragments. Searches the kubectl error if there is one, and otherwise the
    /// Events and the controller's log.
    /// </summary>
    protected Task<string> WaitForMessage(string kubectlError, params string[] fragments) => Eventually.WaitUntilAsync(
        $"one line contains all of: {string.Join(", ", fragments)}", TimeSpan.FromSeconds(10),
        async _ => kubectlError.Length > 0
            ? kubectlError
            : await RunShell(ListEventsCommand) + "\n"
                + await RunShell("kubectl logs -n metallb-system deploy/controller"),
        text =>
            text.Split('\n').Any(line => fragments.All(fragment => line.Contains(fragment, StringComparison.Ordinal))),
        Cancellation);

    /// <summary>
    /// Asserts that no pod restarted, the existing Service is unchanged, and a new Service gets an IP.
    /// </summary>
    protected async Task AssertOtherServicesUnaffected()
    {
        await CreateService("another");
        await WaitForAddresses("another", "10.89.0.201");
        Assert.Equal(podsBefore, await Clarion.GetPodsAsync(Cancellation));
        Assert.Equal(serviceVersionBefore, await GetWebServiceResourceVersion());
        await AssertReachable(Client, FirstAddress);
    }

    /// <summary>Replaces the controller's pod, as an upgrade or a node drain does.</summary>
    protected async Task RestartController()
    {
        await RunShell("kubectl delete pod -n metallb-system -l component=controller");
        await Clarion.WaitUntilReadyAsync(Cancellation);
    }
}
