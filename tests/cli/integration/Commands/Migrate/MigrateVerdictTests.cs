using System.Text.Json.Nodes;
using Clarion.CommandLine;
using static Clarion.Tests.Integration.Commands.Migrate.ClassScenarios;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests that the verdict on a site follows from its routes. In annotations, N/ is nginx's prefix.</summary>
public sealed class MigrateVerdictTests : IDisposable
{
    private const string Closed = "N/server-snippet: 'if ($arg_a) { return 403; }'";
    private const string Login = "N/auth-url: 'http://login.example/check'";

    private readonly string path = Path.GetTempFileName();

    public void Dispose() => File.Delete(path);

    [Theory]
    [InlineData("absent", 80, false)]
    [InlineData("web", 81, true)]
    public async Task Backend_is_an_outage_unless_its_Service_is_absent(string service, int port, bool isOutage)
    {
        await using var api = await StartClusterAsync();
        api.Add(CreateIngress("nginx").Replace("name: web", $"name: {service}", StringComparison.Ordinal)
            .Replace("number: 80", $"number: {port}", StringComparison.Ordinal));
        var run = await RecordedCli.RunAsync(api, "migrate -o json");
        Assert.Equal(isOutage, GetOutages(run.Output, "shop").Count > 0);
    }

    [Fact]
    public async Task Closed_login_server_is_one_entry_that_names_its_effects()
    {
        var text = await RunAsync();
        var json = await RunAsync("-o", "json");

        Assert.Contains("This also stops Ingress/edge/a, Ingress/edge/b, Ingress/edge/sibling.", text.Error);
        Assert.DoesNotContain("which rejects all requests", text.Error);
        Assert.All(["a", "b", "sibling"], name =>
            Assert.Equal("Ingress/edge/login", $"{Assert.Single(GetOutages(json.Output, name))["cause"]}"));
    }

    [Fact]
    public async Task Review_clears_a_closed_site_only_if_it_is_left_behind()
    {
        var open = (await RunAsync("--list-open")).Output;
        Assert.Matches("^# leave-behind:Ingress/edge/login [^\n]*\n$", open);
        await File.WriteAllTextAsync(path, open, TestContext.Current.CancellationToken);
        Assert.Equal(ExitCode.RequestsBroken, (await RunAsync()).ExitCode);
        await File.WriteAllTextAsync(path, open[2..], TestContext.Current.CancellationToken);

        var run = await RunAsync();

        Assert.Equal(ExitCode.Success, run.ExitCode);
        Assert.Contains("4 sites will be left behind", run.Error);
        Assert.DoesNotContain("Cut over:", run.Error);
    }

    private static List<JsonNode> GetOutages(string report, string name) =>
    [
        .. GetReports(report).Single(item => $"{item!["object"]}" == $"Ingress/edge/{name}")!["lost"]!.AsArray()
            .OfType<JsonNode>().Where(loss => $"{loss["impact"]}" == "stopsWorking"),
    ];

    private static string CreateSite(string name, string annotations, string sitePath = "/") => $$"""
        {apiVersion: networking.k8s.io/v1, kind: Ingress,
         metadata: {name: {{name}}, namespace: edge,
           annotations: { {{annotations.Replace("N/", Nginx, StringComparison.Ordinal)}} } },
         spec: {ingressClassName: nginx, rules: [{host: {{name}}.example, http: {paths: [{path: '{{sitePath}}',
           pathType: ImplementationSpecific, backend: {service: {name: {{name}}, port: {number: 80} } } }]} }]} }
        """;

    /// <summary>Migrates a login server that fails closed, two sites behind it, and another path of its host.</summary>
    private Task<CliRun> RunAsync(params string[] options) => CliRun.RunAsync(
        ["migrate", "-", "--reviewed", path, .. options],
        string.Join("\n---\n", Values, CreateSite("a", Login), CreateSite("b", Login), CreateSite("login", Closed),
            CreateSite("sibling", "", "/app").Replace("sibling.example", "login.example", StringComparison.Ordinal)));
}
