using System.Text;
using System.Text.Json;
using Clarion.Api.Views;
using Clarion.GatewayController;
using Clarion.Hosting.Http;
using Clarion.Primitives;
using Clarion.Proxy.Telemetry;
using Clarion.Testing.Clocks;
using Clarion.Testing.Network;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Telemetry;

/// <summary>Tests the endpoint at which a proxy serves its recent failures to the CLI.</summary>
public sealed class FailuresEndpointTests : IDisposable
{
    private readonly DirectoryInfo credentials = Directory.CreateTempSubdirectory();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => credentials.Delete(recursive: true);

    [Fact]
    public async Task Failures_of_a_route_are_served_only_with_the_token_from_the_controller()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        await rig.SetEndpointsAsync();
        rig.Client.DefaultRequestHeaders.Add("build_id", "1");
        await rig.AssertFailureAsync(rig.GetAsync(), 503, "NoEndpoints");
        var endpoint = new FailuresEndpoint(
            rig.Statistics, credentials.FullName, () => new Dictionary<BackendId, string> { ["login"] = "Blocked." })
        {
            FindProviderProblems = () => [new ProviderProblemView("a/id", "Down.")],
        };
        var port = FreePorts.Take(1)[0];
        using var stopSource = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var server = new HealthServer(() => null, () => null, rig.Logs)
        {
            Handlers = { [ProxyFailuresView.Path] = endpoint.HandleAsync },
        }.RunAsync(System.Net.IPAddress.Loopback, port, "", stopSource.Token);

        var authority = ProxyAuthority.Renew(null, null, ManualTime.Start, Assert.Fail);
        var token = Encoding.ASCII.GetString(
            Convert.FromBase64String(authority.GetViewerData()[ProxyFailuresView.TokenEntry]));
        await Eventually.WaitUntilAsync(
            "a proxy without the hash rejects the token", UpstreamRig.WaitTimeout, _ => QueryAsync(port, token),
            response => response.Status == 503, Cancellation);
        foreach (var (name, value) in authority.GetProxyData(null, Assert.Fail))
        {
            await File.WriteAllBytesAsync(
                Path.Combine(credentials.FullName, name), Convert.FromBase64String(value), Cancellation);
        }

        Assert.Equal(401, (await QueryAsync(port, "")).Status);
        Assert.Equal(401, (await QueryAsync(port, token + "0")).Status);
        Assert.DoesNotContain("NoEndpoints", (await QueryAsync(port, token, "other")).Body, StringComparison.Ordinal);
        var view = JsonSerializer.Deserialize((await QueryAsync(port, token)).Body, ViewJson.Default.ProxyFailuresView);
        Assert.Equal("Backend pod has no ready endpoints.", Assert.Single(view!.Failures!).Detail);
        Assert.Equal("build_id", Assert.Single(view.DroppedHeaders!).Detail);
        Assert.Equal("Blocked.", view.UnresolvedBackends!["login"]);
        Assert.Equal([new ProviderProblemView("a/id", "Down.")], view.ProviderProblems!);
        Assert.Empty(view.QuietOutages!);
        Assert.Empty(view.SuccessAges!);
        Assert.Empty(view.Traffic!);
        Assert.Contains("\"traffic\":[", (await QueryAsync(port, token, "www&traffic")).Body, StringComparison.Ordinal);
        await stopSource.CancelAsync();
        await server;
    }

    /// <returns>The response, with status 0 if the server is not listening yet.</returns>
    private static async Task<(int Status, string Body)> QueryAsync(int port, string token, string route = "www")
    {
        using var client = new HttpClient();
        client.DefaultRequestHeaders.Add(TokenAuthorizer.ViewerTokenHeader, token);
        try
        {
            using var response = await client.GetAsync(
                new Uri($"http://127.0.0.1:{port}/failures?object=HTTPRoute%2Fa%2F{route}"), Cancellation);
            return ((int)response.StatusCode, await response.Content.ReadAsStringAsync(Cancellation));
        }
        catch (HttpRequestException exception)
        {
            return (0, exception.Message);
        }
    }
}
