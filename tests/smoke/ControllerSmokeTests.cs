using System.Text.Json.Nodes;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Smoke;

/// <summary>Runs <c>clarion controller</c> against the embedded API server.</summary>
public sealed class ControllerSmokeTests : IDisposable
{
    private const string Services = "/api/v1/namespaces/default/services";

    private readonly string kubeconfig = Path.GetTempFileName();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("IPv4", "192.0.2.10", "192.0.2.11")]
    [InlineData("IPv6", "2001:db8::10", "2001:db8::11")]
    public async Task Each_Service_gets_a_different_IP_from_the_pool(string family, string firstIp, string lastIp)
    {
        await using var server = await LocalEmbeddedApiServer.StartAsync(Cancellation);
        await File.WriteAllTextAsync(kubeconfig, LocalKubeconfig.Create(server), Cancellation);
        await using var controller = new ComponentProcess(
            "controller", $"--kubeconfig={kubeconfig}", "--namespace=default", "--port=0",
            $"--addresses={firstIp}-{lastIp}");
        await controller.WaitUntilReadyAsync(Cancellation);

        Assert.Equal(firstIp, await RequestAddressAsync(server, "shop", family));
        Assert.Equal(lastIp, await RequestAddressAsync(server, "blog", family));
    }

    public void Dispose() => File.Delete(kubeconfig);

    /// <summary>Creates a Service of type LoadBalancer, and returns the IP that appears in its status.</summary>
    private static async Task<string?> RequestAddressAsync(TestServer server, string name, string family)
    {
        var manifest = $$"""
            {
              "metadata": {"name": "{{name}}"},
              "spec": {"type": "LoadBalancer", "ipFamilies": ["{{family}}"], "ports": [{"port": 80}]}
            }
            """;
        await server.SendAsync(HttpMethod.Post, Services, manifest, Cancellation);
        var service = await Eventually.WaitUntilAsync(
            $"the Service {name} has an IP", ComponentProcess.WaitTimeout,
            token => server.SendAsync(HttpMethod.Get, $"{Services}/{name}", null, token),
            json => FindIp(json) is not null, Cancellation);
        return FindIp(service);
    }

    private static string? FindIp(string service) =>
        (string?)JsonNode.Parse(service)?["status"]?["loadBalancer"]?["ingress"]?[0]?["ip"];
}
