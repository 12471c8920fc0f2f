using Clarion.Commands.Dashboard;
using Clarion.Inspection;
using Clarion.Sessions;
using Clarion.Testing.Clocks;
using Clarion.Testing.Waiting;
using static Clarion.Tests.Integration.Support.LoggingCluster;

namespace Clarion.Tests.Integration.Commands.Dashboard;

public sealed class RecentRequestsTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Site_page_shows_its_own_requests_newest_first_and_its_top_clients_as_text()
    {
        await using var cluster = await StartAsync();
        cluster.Log(First, 30, "/first", """ "status":500,"client":"192.0.2.9" """);
        cluster.Log(Second, 20, "/other", """ "host":"api.example.com" """);
        cluster.Log(Second, 15, "/second");
        cluster.Log(First, 10, "/third", """ "userAgent":"<script>alert(1)</script>" """);
        await using var site = await SiteView.OpenAsync(cluster, "www.example.com");

        var html = await site.GetHtmlAsync();

        Assert.Matches("Recent requests.*/third.*/second.*/first.*Top clients.*192.0.2.1.*192.0.2.9", html);
        Assert.DoesNotMatch("/other|<script>alert", html);
        Assert.Contains("They contain 3 requests for this site.", html, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Wildcard_site_omits_the_requests_of_more_specific_sites()
    {
        await using var cluster = await StartAsync();
        cluster.AddSite("wildcard", "*.example.com", "web");
        cluster.Log(First, 20, "/exact");
        cluster.Log(First, 10, "/wild", """ "host":"any.example.com" """);
        await using var site = await SiteView.OpenAsync(cluster, "*.example.com");

        var html = await site.GetHtmlAsync();

        Assert.Contains("GET any.example.com/wild", html, StringComparison.Ordinal);
        Assert.DoesNotContain("/exact", html, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Large_logs_are_read_only_at_their_end_and_once_per_interval()
    {
        await using var cluster = await StartAsync();
        for (var i = RecentRequests.MaxLines; i > 0; i--)
            cluster.Log(First, i, "/a");
        await using var site = await SiteView.OpenAsync(cluster, "www.example.com");

        await site.GetHtmlAsync();
        cluster.Log(Second, 0, "/new");
        Assert.Contains("They contain 2500 requests", await site.GetHtmlAsync(), StringComparison.Ordinal);
        Assert.Equal(2, cluster.Api.Requests.Count(request => request.Contains("/log?", StringComparison.Ordinal)));

        site.Time.Advance(LiveOverview.RefreshInterval);
        await Eventually.WaitUntilAsync(
            "the page shows the new request", TimeSpan.FromMinutes(1), _ => site.GetHtmlAsync(),
            html => html.Contains("GET /new", StringComparison.Ordinal), Cancellation);
    }

    [Theory]
    [InlineData(true, "grant verb &quot;get&quot; on resource &quot;pods/log&quot;")]
    [InlineData(false, "The access log is off on all proxies.")]
    public async Task Log_that_is_forbidden_or_off_leaves_the_rest_of_the_page(bool isForbidden, string note)
    {
        await using var cluster = await StartAsync();
        cluster.SetArgument(First, "--access-log-format=off");
        cluster.SetArgument(Second, "--access-log-format=off");
        cluster.Api.Forbid(isForbidden ? ["pods/log"] : []);
        await using var site = await SiteView.OpenAsync(cluster, "www.example.com");

        var html = await site.GetHtmlAsync();

        Assert.Contains(note, html, StringComparison.Ordinal);
        Assert.Matches("Path of the traffic.*Rules", html);
        Assert.DoesNotMatch("Recent requests|They contain", html);
    }

    [Fact]
    public async Task Stale_page_keeps_its_last_requests()
    {
        await using var cluster = await StartAsync();
        cluster.Log(First, 10, "/last");
        await using var site = await SiteView.OpenAsync(cluster, "www.example.com");
        await site.GetHtmlAsync();

        site.Time.Advance(TimeSpan.FromHours(1));
        cluster.Api.Forbid("pods");

        Assert.Contains("GET /last", await site.GetHtmlAsync(isStale: true), StringComparison.Ordinal);
        Assert.Contains("Cannot list the proxy pods", await site.GetHtmlAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Page_does_not_wait_for_a_log_that_hangs()
    {
        await using var cluster = await StartAsync();
        cluster.Kubelet.Gate = new TaskCompletionSource().Task;
        await using var site = await SiteView.OpenAsync(cluster, "www.example.com");

        var first = site.GetHtmlAsync();
        site.Time.Advance(TimeSpan.FromMilliseconds(300));

        Assert.Contains("Reading the logs", await first, StringComparison.Ordinal);
        Assert.Contains("Reading the logs", await site.GetHtmlAsync(), StringComparison.Ordinal);
    }

    private sealed class SiteView(ClusterSession session, Overview overview, string host) : IAsyncDisposable
    {
        private readonly RecentRequests requests = new(session);

        public ManualTime Time => (ManualTime)session.Time;

        public static async Task<SiteView> OpenAsync(LoggingCluster cluster, string host)
        {
            var session = OverviewTests.CreateSession(cluster.Api);
            var view = new ClusterView((await new ClusterSnapshotReader(session).ReadAsync(Cancellation)).ValueOrThrow);
            var polled = await PolledState.QueryAsync(session, view, Cancellation);
            return new SiteView(session, new Overview(view, polled, new ListResult<Api.Core.Event>([], null)), host);
        }

        public async Task<string> GetHtmlAsync(bool isStale = false)
        {
            var query = new PageQuery(PageQuery.ExplainPage) { Subject = host };
            var page = await requests.AddToAsync(overview.FindPage(query)!, overview.Sites, isStale, Cancellation);
            return page.ToHtml("", query);
        }

        public async ValueTask DisposeAsync()
        {
            await requests.DisposeAsync();
            await session.DisposeAsync();
        }
    }
}
