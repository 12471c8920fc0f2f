using System.Net;
using System.Text.Json.Nodes;
using Clarion.Api.Views;
using Clarion.Hosting.Http;
using Clarion.Kubernetes.Client;
using Clarion.Output;
using Clarion.Speaker.Views;
using Clarion.Testing.Clocks;
using Clarion.Testing.Kubernetes;
using Clarion.Tests.Integration.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Inspection;

/// <summary>
/// Tests a request from the CLI through the pod proxy to a speaker. It runs only on the embedded API server, because
/// kube-apiserver does not proxy to loopback addresses. The e2e suite covers a real cluster.
/// </summary>
public sealed class SpeakerQueryTests(EmbeddedApiServerFixture api)
{
    private const string Address = "127.77.0.1";
    private const int Port = 17472;

    /// <summary>Extends the timeouts of the query and of the token review, which last three seconds.</summary>
    private static readonly PatientTime Time = new(TimeSpan.FromSeconds(2));

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Speaker_serves_its_state_only_to_requests_with_a_viewer_token()
    {
        var server = await api.GetServerAsync();
        var ns = await CreateSpeakerObjectsAsync(server);
        await using var client = KubernetesClient.Connect(
            server.CreateConfiguration(), Time, NullLoggerFactory.Instance);
        using var stopSource = new CancellationTokenSource();
        var serverTask = RunViewServerAsync(client, ns, stopSource.Token);

        var nodes = await RunNodesCommandAsync(server, ns);
        Assert.Equal("10.7.0.1", (string?)nodes["announced"]![0]!["address"]);
        Assert.Equal(42, (long)nodes["announced"]![0]!["requestsReceived"]!);
        Assert.DoesNotContain("not queried", nodes["notChecked"]!.ToJsonString(), StringComparison.Ordinal);

        Assert.Equal(HttpStatusCode.Unauthorized, await SendRequestAsync(Layer2View.Path, null));
        Assert.Equal(HttpStatusCode.Unauthorized, await SendRequestAsync(Layer2View.Path, server.Token));
        Assert.Equal(
            HttpStatusCode.Unauthorized,
            await SendRequestAsync(Layer2View.Path, await CreateTokenAsync(server, ns, "default", "clarion")));
        Assert.Equal(
            HttpStatusCode.Unauthorized,
            await SendRequestAsync(
                Layer2View.Path, await CreateTokenAsync(server, ns, ViewerAuthorizer.ServiceAccount, "other")));
        Assert.Equal(
            HttpStatusCode.OK,
            await SendRequestAsync(
                Layer2View.Path, await CreateTokenAsync(server, ns, ViewerAuthorizer.ServiceAccount, "clarion")));
        Assert.Equal(HttpStatusCode.NotFound, await SendRequestAsync("/healthz", null));
        Assert.Equal(HttpStatusCode.MethodNotAllowed, await SendRequestAsync(Layer2View.Path, null, HttpMethod.Post));
        await stopSource.CancelAsync();
        await serverTask;
    }

    private static Task RunViewServerAsync(KubernetesClient client, string ns, CancellationToken stopToken)
    {
        var view = new Layer2View
        {
            Node = $"{ns}-n1",
            Interfaces = ["eth0"],
            Addresses = [new AddressView() { Address = "10.7.0.1", Interfaces = ["eth0"], RequestsReceived = 42 }],
        };
        var authorizer = new ViewerAuthorizer(client, ns, TimeProvider.System);
        var views = new Dictionary<string, Func<SpeakerView>> { [Layer2View.Path] = () => view };
        return new ViewServer(IPAddress.Parse(Address), Port, authorizer, views, NullLogger.Instance).RunAsync(
            stopToken);
    }

    private static async Task<string> CreateSpeakerObjectsAsync(TestServer server)
    {
        var ns = await server.CreateNamespaceAsync(Cancellation);
        var root = $"/api/v1/namespaces/{ns}";
        foreach (var name in new[] { ViewerAuthorizer.ServiceAccount, "default" })
        {
            var path = $"{root}/serviceaccounts";
            var accountListJson = await server.SendAsync(HttpMethod.Get, path, null, Cancellation);
            if (!accountListJson.Contains($"\"{name}\"", StringComparison.Ordinal))
                await server.SendAsync(
                    HttpMethod.Post, path, $$$"""{"metadata":{"name":"{{{name}}}"}}""", Cancellation);
        }

        await server.SendAsync(
            HttpMethod.Post, "/api/v1/nodes", $$$"""{"metadata":{"name":"{{{ns}}}-n1"}}""", Cancellation);
        await server.SendAsync(HttpMethod.Post, $"{root}/pods", $$$"""
            {"metadata":{"name":"speaker-1","labels":{"app":"metallb","component":"speaker"}},
             "spec":{"nodeName":"{{{ns}}}-n1","containers":[{"name":"speaker","image":"clarion"}]}}
            """, Cancellation);
        var pod = JsonNode.Parse(await server.SendAsync(HttpMethod.Get, $"{root}/pods/speaker-1", null, Cancellation))!;
        pod["status"] = new JsonObject { ["podIP"] = Address, ["phase"] = "Running" };
        await server.SendAsync(HttpMethod.Put, $"{root}/pods/speaker-1/status", pod.ToJsonString(), Cancellation);
        return ns;
    }

    private static async Task<JsonNode> RunNodesCommandAsync(TestServer server, string ns)
    {
        using var kubeconfig = TemporaryKubeconfig.Create(server);
        var run = await CliRun.RunAsync(
            ["nodes", "-o", "json", "--clarion-namespace", ns, "--kubeconfig", kubeconfig.Path], time: Time);
        return JsonNode.Parse(run.Output)!;
    }

    private static async Task<string> CreateTokenAsync(TestServer server, string ns, string account, string audience)
    {
        var response = await server.SendAsync(
            HttpMethod.Post, $"/api/v1/namespaces/{ns}/serviceaccounts/{account}/token",
            $$$"""{"spec":{"audiences":["{{{audience}}}"]}}""", Cancellation);
        return (string)JsonNode.Parse(response)!["status"]!["token"]!;
    }

    private static async Task<HttpStatusCode> SendRequestAsync(string path, string? token, HttpMethod? method = null)
    {
        using var http = new HttpClient();
        using var request = new HttpRequestMessage(method ?? HttpMethod.Get, $"http://{Address}:{Port}{path}");
        if (token is not null)
            request.Headers.Add(TokenAuthorizer.ViewerTokenHeader, token);
        using var response = await http.SendAsync(request, Cancellation);
        return response.StatusCode;
    }
}
