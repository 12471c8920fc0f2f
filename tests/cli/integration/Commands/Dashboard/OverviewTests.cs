using System.Text.RegularExpressions;
using Clarion.Api;
using Clarion.Commands.Dashboard;
using Clarion.Commands.Explain;
using Clarion.Inspection;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Output;
using Clarion.Sessions;
using Clarion.Testing.Clocks;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Network;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Commands.Summaries;
using Clarion.Tests.Integration.Inspection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Commands.Dashboard;

/// <summary>Tests the dashboard states that the browser suite cannot produce in the lab.</summary>
public sealed class OverviewTests
{
    private static readonly Terminal NullTerminal = new(TextReader.Null, TextWriter.Null, TextWriter.Null);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Overview_lists_Gateways_and_routes_with_links_to_their_explanations()
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        var page = await CreatePageAsync(api, "routing");

        var routing = new Document(
            [.. page.Document.Sections.Where(section => section.Title is "Gateways" or "Routes")]);
        Golden.Verify("gateways", new TableRenderer(NullTerminal).Write(routing));
        Assert.Matches("subject=Gateway%2Fshop%2Ffront'.*subject=HTTPRoute%2Fshop%2F", ToHtml(page));
    }

    [Fact]
    public async Task Overview_shows_one_cause_of_many_Services_once_with_its_fix_on_a_separate_line()
    {
        await using var api = await WarningGroupTests.StartClusterAsync(_ => "eth0");

        var html = ToHtml(await CreatePageAsync(api));

        Assert.Equal(1, html.Split("Set net.ipv4.ip_forward").Length - 1);
        Assert.Contains("and 497 more). <span class='remedy'>Set net.ipv4.ip_forward", html, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Overview_shows_the_problem_of_an_identity_provider_with_its_fix(bool isBroken)
    {
        await using var api = await SignInCluster.StartAsync();
        if (isBroken)
            SignInCluster.BreakProvider(api);

        var html = ToHtml(await CreatePageAsync(api));

        Assert.Equal(isBroken, Regex.IsMatch(html, "(?s)TrafficPolicy/shop/defaults.*Correct client-id"));
        Assert.Equal(isBroken, html.Contains("Degraded", StringComparison.Ordinal));
        Assert.Contains(">sign-in<", html, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Overview_lists_Ingresses_and_policies_with_links_to_their_explanations()
    {
        await using var api = await RecordedApiServer.StartAsync("ingresses");
        var page = await CreatePageAsync(api.RemoveCrds("gateway.networking.k8s.io"), "routing");

        var routing = new Document(
            [.. page.Document.Sections.Where(section => section.Title is "Ingresses" or "TrafficPolicies")]);
        Golden.Verify("ingresses", new TableRenderer(NullTerminal).Write(routing));
        Assert.Matches("subject=Ingress%2Fshop%2Fwww'.*subject=TrafficPolicy%2Fshop%2F", ToHtml(page));
    }

    [Theory]
    [InlineData("secrets", "No problems found")]
    [InlineData("nodes", "Some checks could not be run")]
    [InlineData("pods/proxy", "Some checks could not be run")]
    public async Task Overview_reports_no_problems_only_when_all_checks_could_run(
        string forbiddenResource, string headline)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        Assert.Equal(headline, (await CreatePageAsync(api.Forbid(forbiddenResource))).Headline);
    }

    [Fact]
    public async Task Unverified_IP_has_a_warning_in_the_overview_and_in_its_explanation()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        await using var session = CreateSession(api);
        Assert.Equal(Tone.Good, await GetExplanationToneAsync());

        api.SetReport("n1", "host", VerdictTests.HostInOtherSubnet);

        Assert.Equal("Some IPs are unverified", (await CreatePageAsync(api)).Headline);
        Assert.Equal(Tone.Warning, await GetExplanationToneAsync());

        async Task<Tone> GetExplanationToneAsync() =>
            ExplanationPages.Summarize(await ExplainCommand.ExplainAsync(session, "shop/web", null, Cancellation)).Tone;
    }

    [Theory]
    [InlineData("192.0.2.1", "blog cart www")]
    [InlineData("192.0.2.2", "")]
    [InlineData("http://192.0.2.1:8080/", "blog cart www")]
    [InlineData("https://Cart.shop.example/items?id=1#top", "cart")]
    [InlineData("cart.shop.example:443", "cart")]
    [InlineData("https://cart.shop.example.org/", "")]
    [InlineData("https://a.preview.example/", "*")]
    [InlineData("shop/web", "")]
    public async Task Filter_finds_a_site_by_its_IP_or_a_URL(string filter, string expected)
    {
        await using var api = await EverydayCluster.StartAsync(cluster => cluster.Add("""
            {kind: Ingress, metadata: {name: preview, namespace: shop}, spec: {rules: [{host: "*.preview.example"}]}}
            """));
        var table = (await CreatePageAsync(api, "sites")).Document.Sections.OfType<TableSection>().First();

        var rows = RowSelector.Select(table, new PageQuery { Filter = filter, Sort = "sites.host" });

        Assert.Equal(expected, string.Join(' ', rows.Select(row => row[0].Text.Split('.')[0])));
    }

    [Theory]
    [InlineData("shop/web", false, "but targetPort 8080 was not tested. To test it, run clarion check shop/web.")]
    [InlineData("clarion-gateway/ingress-clarion", true, "Announced")]
    public async Task Page_of_a_Service_names_the_port_that_was_not_tested(string name, bool isGood, string ending)
    {
        await using var api = await EverydayCluster.StartAsync(_ => { });

        var page = await CreatePageAsync(api, PageQuery.ExplainPage, name);

        Assert.EndsWith(ending, page.Detail, StringComparison.Ordinal);
        Assert.All([page.Tone, page.Path!.Steps[^1].Tone], tone => Assert.Equal(isGood ? Tone.Good : Tone.Plain, tone));
    }

    [Fact]
    public void Long_table_is_truncated_with_problem_rows_first()
    {
        var rows = Enumerable.Range(0, 110).Select(i => new[] { ((Cell)i).WithTone(i == 109 ? Tone.Bad : Tone.Plain) });
        var html = new HtmlRenderer(new PageQuery());

        html.Write(new TableSection("numbers", [new Column("N", "n")], [.. rows]));

        Assert.Equal(
            Enumerable.Range(0, 99).Prepend(109).Select(i => $"{i}"),
            Regex.Matches($"{html}", @"\d+(?=</td>)").Select(match => match.Value));
        Assert.Contains("and 10 more", $"{html}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Cache_returns_an_error_instead_of_stale_objects_while_the_API_server_is_unavailable()
    {
        await using var apiServer = await LocalEmbeddedApiServer.StartAsync(Cancellation);
        await using var proxy = TcpProxy.Start(apiServer.Port);
        await using var client = Connect(apiServer.CreateConfiguration(proxy.Port));
        await using var cache = new WatchCache(client, TimeProvider.System, () => { });
        Assert.Null((await cache.ListAsync(Kinds.Namespace, new ListQuery(), Cancellation)).Error);

        proxy.RefusesConnections = true;
        proxy.ResetAll();
        await WaitForListAsync("the list request fails", list => !list.IsSuccess);

        var addedNamespace = await apiServer.CreateNamespaceAsync(Cancellation);
        proxy.RefusesConnections = false;
        await WaitForListAsync(
            "the list contains the namespace that was created during the outage",
            list => list.ValueOrThrow.Items.Any(ns => ns.Metadata.Name == addedNamespace));

        Task WaitForListAsync(
            string description, Func<ApiResult<Api.Meta.ObjectList<Api.Core.Namespace>>, bool> accept) =>
            Eventually.WaitUntilAsync(
                description, TimeSpan.FromMinutes(1), token => cache.ListAsync(Kinds.Namespace, new ListQuery(), token),
                accept, Cancellation);
    }

    private static KubernetesClient Connect(ClientConfiguration configuration) =>
        KubernetesClient.Connect(configuration, TimeProvider.System, NullLoggerFactory.Instance);

    internal static ClusterSession CreateSession(RecordedApiServer api)
    {
        Assert.True(
            ClientConfiguration.TryLoad(api.KubeconfigPath, null, out var clientConfiguration, out var error), error);
        var time = new ManualTime();
        return new ClusterSession(
            Connect(clientConfiguration), null, "default", time, new ProgressLine(NullTerminal, time, ""));
    }

    private static string ToHtml(PageContent page) => page.ToHtml("", new PageQuery());

    internal static async Task<PageContent> CreatePageAsync(
        RecordedApiServer api, string page = "", string subject = "")
    {
        await using var session = CreateSession(api);
        var cluster = new ClusterView((await new ClusterSnapshotReader(session).ReadAsync(Cancellation)).ValueOrThrow);
        var polled = await PolledState.QueryAsync(session, cluster, Cancellation);
        var overview = new Overview(cluster, polled, new ListResult<Api.Core.Event>([], null));
        return overview.FindPage(new PageQuery(page) { Subject = subject })!;
    }
}
