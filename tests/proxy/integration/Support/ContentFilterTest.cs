using System.Net;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>The base class for tests of filters that change responses.</summary>
public abstract class ContentFilterTest : ProxyTest
{
    /// <summary>The key of the backend that runs the test's handler.</summary>
    protected const string App = "a/app:80";

    private TestBackend? app;

    /// <param name="time">The clock of the proxy, or null for the system clock.</param>
    protected ContentFilterTest(long? memoryBytes = null, TimeProvider? time = null)
        : base(time ?? TimeProvider.System, memoryBytes: memoryBytes)
    {
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        if (app is not null)
            await app.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    protected static Task<string> ReadAsync(HttpResponseMessage response) =>
        response.Content.ReadAsStringAsync(Cancellation);

    /// <summary>Returns the values of a response header as they were sent, or null if it is missing.</summary>
    protected static string? GetHeader(HttpResponseMessage response, string name) =>
        response.Headers.NonValidated.TryGetValues(name, out var values)
        || response.Content.Headers.NonValidated.TryGetValues(name, out values)
            ? values.ToString()
            : null;

    /// <summary>Serves a rule that forwards to a handler. The backend <c>pod</c> echoes requests.</summary>
    protected async Task ServeAppAsync(ProxyPolicy policy, RequestDelegate handler, bool usesHttp2 = false)
    {
        app = await TestBackend.StartAsync(handler);
        var rule = CreateRule() with
        {
            Backends = [new WeightedBackend(App, 1, [], usesHttp2)],
            Policies = ["a/policy"],
        };
        var endpoints = new Dictionary<string, IReadOnlyList<string>>
        {
            [App] = [usesHttp2 ? app.Http2Endpoint : app.Endpoint],
            ["pod"] = [Backend.Endpoint],
        };
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot([CreatePort(rule)], endpoints)
        {
            Policies = new Dictionary<string, ProxyPolicy> { ["a/policy"] = policy },
        });
    }

    /// <summary>Sends a request, and returns when the response headers have arrived.</summary>
    /// <param name="headers">The request headers, each as <c>Name: value</c>.</param>
    protected async Task<HttpResponseMessage> SendAsync(
        string target, string[] headers, string method = "GET", bool usesHttp2 = false)
    {
        using var request = new HttpRequestMessage(HttpMethod.Parse(method), $"http://127.0.0.1:{Port}{target}")
        {
            Version = usesHttp2 ? HttpVersion.Version20 : HttpVersion.Version11,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        request.Headers.Host = "a.example";
        foreach (var header in headers.Select(line => line.Split(": ", 2)))
            Assert.True(request.Headers.TryAddWithoutValidation(header[0], header[1]));
        return await Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Cancellation);
    }

    /// <summary>Sends a GET request without changing its target, and returns the whole response.</summary>
    protected Task<string> GetRawAsync(string target, string headers = "") =>
        SendRawAsync($"GET {target} HTTP/1.1\r\nHost: a.example\r\n{headers}Connection: close\r\n\r\n");

    protected async Task WaitForLogAsync(string text)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        timeout.CancelAfter(TimeSpan.FromSeconds(60));
        while (!Logs.Lines.Any(line => line.Contains(text, StringComparison.Ordinal)))
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, timeout.Token);
    }
}
