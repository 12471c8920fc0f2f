using System.Text;
using Clarion.Commands.Dashboard;
using Clarion.Kubernetes.Client;
using Clarion.Output;
using Clarion.Sessions;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Network;
using Clarion.Testing.Waiting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Commands.Dashboard;

/// <summary>Tests the dashboard's pages while the API server is unreachable.</summary>
[Slow]
public sealed class StalePageTests
{
    private const string Stale = "<p id='stale'><strong>Stale: this page is ";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true, "has not responded")]
    [InlineData(false, "Cannot ")]
    public async Task Last_page_stays_with_its_age_until_the_API_server_returns(bool dropsPackets, string cause)
    {
        await using var apiServer = await LocalEmbeddedApiServer.StartAsync(Cancellation);
        await using var proxy = TcpProxy.Start(apiServer.Port);
        var time = TimeProvider.System;
        await using var session = new ClusterSession(
            KubernetesClient.Connect(apiServer.CreateConfiguration(proxy.Port), time, NullLoggerFactory.Instance),
            "default", "default", time,
            new ProgressLine(new Terminal(TextReader.Null, TextWriter.Null, TextWriter.Null), time, ""));
        await using var overview = new LiveOverview(session);
        Assert.Null(await overview.InitializeAsync(Cancellation));
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var loop = overview.RunAsync(stop.Token);
        await using var requests = new RecentRequests(session);
        var handler = new DashboardHandler(session, overview, requests);
        (string Page, string Query, string Content)[] pages =
            [("network", "", "Speakers"), ("explain", "?subject=192.0.2.1", "192.0.2.1")];
        foreach (var page in pages)
            await WaitForPageAsync(handler, page, html => !html.Contains(Stale, StringComparison.Ordinal));

        if (dropsPackets)
        {
            proxy.Traffic.Pause();
        }
        else
        {
            proxy.RefusesConnections = true;
            proxy.ResetAll();
        }

        foreach (var page in pages)
        {
            var html = await WaitForPageAsync(handler, page, html => html.Contains(Stale, StringComparison.Ordinal));
            Assert.Matches($@"(?s)<title>Stale.*{Stale}\d+s old.*{cause}.*{page.Content}", html);
        }

        proxy.Traffic.Resume();
        proxy.RefusesConnections = false;
        foreach (var page in pages)
            await WaitForPageAsync(handler, page, html => !html.Contains(Stale, StringComparison.Ordinal));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => loop);
    }

    private static Task<string> WaitForPageAsync(
        DashboardHandler handler, (string Page, string Query, string Content) page, Func<string, bool> accept) =>
        Eventually.WaitUntilAsync(
            $"the page {page.Page} has the expected state", TimeSpan.FromMinutes(2),
            async token =>
            {
                using var body = new MemoryStream();
                var context = new DefaultHttpContext { RequestAborted = token };
                context.Request.Method = HttpMethods.Get;
                context.Request.Host = new HostString("localhost");
                context.Request.Path = handler.RootPath + page.Page;
                context.Request.QueryString = new QueryString(page.Query);
                context.Response.Body = body;
                await handler.HandleAsync(context);
                return Encoding.UTF8.GetString(body.ToArray());
            },
            accept, Cancellation);
}
