using System.Diagnostics.Metrics;
using System.Net;
using System.Text.Json.Nodes;
using Clarion.Hosting.Http;
using Clarion.Kubernetes.Client;
using Clarion.Testing.Clocks;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Network;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration;

/// <summary>Serves a meter as a Clarion component would, and scrapes it as Prometheus would.</summary>
internal sealed class Scraper : IAsyncDisposable
{
    private readonly TestServer server;
    private readonly string ns;
    private readonly KubernetesClient client;
    private readonly CancellationTokenSource stop = new();
    private readonly HttpClient http = new(new HttpClientHandler
    {
        ServerCertificateCustomValidationCallback = (_, _, _, _) => true,
    });

    private readonly Uri address;
    private readonly Task serverTask;

    /// <param name="server">The API server that reviews tokens.</param>
    /// <param name="ns">The namespace for the scraper's ServiceAccounts.</param>
    /// <param name="meter">The meter to serve.</param>
    public Scraper(TestServer server, string ns, Meter meter)
    {
        this.server = server;
        this.ns = ns;
        var port = FreePorts.Take(1)[0];
        address = new Uri($"https://127.0.0.1:{port}{MetricsServer.Path}");
        // On a busy machine, the first review can exceed its timeout of three seconds.
        var time = new PatientTime(TimeSpan.FromSeconds(2));
        client = KubernetesClient.Connect(server.CreateConfiguration(), time, NullLoggerFactory.Instance);
        var authorizer = new MetricsAuthorizer(client.ReviewTokenAsync, TimeProvider.System);
        serverTask = new MetricsServer(IPAddress.Loopback, port, authorizer, meter, NullLogger.Instance)
            .RunAsync(stop.Token);
    }

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>Creates a ServiceAccount and returns a token for it.</summary>
    public async Task<string> CreateTokenAsync(string account)
    {
        var serviceAccountsPath = $"/api/v1/namespaces/{ns}/serviceaccounts";
        await server.SendAsync(
            HttpMethod.Post, serviceAccountsPath, $$$"""{"metadata":{"name":"{{{account}}}"}}""", Cancellation);
        var response =
            await server.SendAsync(HttpMethod.Post, $"{serviceAccountsPath}/{account}/token", "{}", Cancellation);
        return (string)JsonNode.Parse(response)!["status"]!["token"]!;
    }

    /// <summary>Requests the metrics with a bearer token, or without one if <c>token</c> is <c>null</c>.</summary>
    public async Task<(HttpStatusCode Code, string Text)> SendRequestAsync(string? token)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, address);
        if (token is not null)
            request.Headers.Authorization = new("Bearer", token);
        using var response = await http.SendAsync(request, Cancellation);
        return (response.StatusCode, await response.Content.ReadAsStringAsync(Cancellation));
    }

    /// <summary>Returns the value of each sample, keyed by its metric name and labels.</summary>
    public async Task<IReadOnlyDictionary<string, string>> ScrapeAsync() => (await GetTextAsync()).Split('\n')
        .Where(line => line.Length > 0 && line[0] != '#')
        .ToDictionary(line => line[..line.LastIndexOf(' ')], line => line[(line.LastIndexOf(' ') + 1)..]);

    /// <summary>Returns the metrics text, requested with an admin token.</summary>
    public async Task<string> GetTextAsync()
    {
        var (code, text) = await SendRequestAsync(server.Token);
        Assert.Equal(HttpStatusCode.OK, code);
        return text;
    }

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await serverTask;
        http.Dispose();
        stop.Dispose();
        await client.DisposeAsync();
    }
}
