using Clarion.CommandLine;
using static Clarion.Tests.Integration.Commands.Migrate.ClassScenarios;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests that the report lists only what matters, and that the user can clear it.</summary>
public sealed class MigrateReviewTests : IDisposable
{
    private const string Doubts = """
        {apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: a, namespace: shop},
         spec: {gatewayClassName: other, listeners: [{name: http, port: 80, protocol: HTTP}]}}
        ---
        {apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: a, namespace: shop},
         spec: {parentRefs: [{name: a}], rules: [{backendRefs: [{name: web, port: 80}]}]}}
        ---
        {apiVersion: example.com/v1, kind: Backup, metadata: {name: a, resourceVersion: '17'},
         spec: {interval: daily}, status: {phase: Idle}}
        """;

    private readonly string path = Path.GetTempFileName();

    public void Dispose() => File.Delete(path);

    [Theory]
    [InlineData("Idle", "Running", ExitCode.Success)]
    [InlineData("'17'", "'18'", ExitCode.Success)]
    [InlineData("daily", "weekly", ExitCode.Inconclusive)]
    public async Task Reviewed_entry_returns_only_if_its_object_is_edited(string before, string after, int exitCode)
    {
        Assert.Equal(["Gateway/shop/a", "Backup/a"], await ReviewAllAsync(Doubts));

        var run = await RunReviewedAsync(Doubts.Replace(before, after, StringComparison.Ordinal));

        Assert.Equal(exitCode, run.ExitCode);
        Assert.Equal(exitCode != ExitCode.Success, run.Error.Contains("match no entry", StringComparison.Ordinal));
        Assert.DoesNotContain("No loss", run.Error);
    }

    [Theory]
    [InlineData("config: {http-snippet: 'deny all;'}", "")]
    [InlineData("config: {}, extraContainers: [{name: logs}]", "")]
    [InlineData("config: {}", "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, "
        + "metadata: {name: a, namespace: ingress-nginx}, spec: {ingress: [{from: [{ipBlock: {cidr: 10.0.0.0/8}}]}]}}")]
    public async Task Class_serves_after_its_only_entry_is_reviewed(string values, string other)
    {
        var input = string.Join(
            "\n---\n", $"controller: {{{values}, service: {{{FixedIP}}}}}", Pool, CreateIngress("nginx"), other);
        Assert.Contains("serves nothing", (await RunReviewedAsync(input)).Output);
        Assert.Single(await ReviewAllAsync(input));

        var run = await RunReviewedAsync(input);

        Assert.Equal(ExitCode.Success, run.ExitCode);
        Assert.Contains("  ingress.clarion-lb.dev/serve-classes: nginx", run.Output);
    }

    [Fact]
    public async Task Review_of_an_unparsable_file_covers_only_its_content()
    {
        await ReviewAllAsync("a: [");
        Assert.Equal(ExitCode.Success, (await RunReviewedAsync("a: [")).ExitCode);
        Assert.Equal(ExitCode.Inconclusive, (await RunReviewedAsync("b: [")).ExitCode);
    }

    [Fact]
    public async Task Line_without_an_ID_is_rejected()
    {
        await File.WriteAllTextAsync(path, "# Checked\nBackup/a", TestContext.Current.CancellationToken);
        var run = await RunReviewedAsync(Doubts);
        Assert.Equal(ExitCode.UsageError, run.ExitCode);
        Assert.Contains(":2: \"Backup/a\"", run.Error);
    }

    [Theory]
    [InlineData("kong", "logins", "ClusterRole", true)]
    [InlineData("kong", "logins", "Role", true)]
    [InlineData("metallb/speaker", "'*'", "ClusterRole", true)]
    [InlineData("unknown-proxy", "logins, ingresses/status", "ClusterRole", true)]
    [InlineData("kong", "services", "ClusterRole", false)]
    [InlineData("gitops", "'*'", "ClusterRole", false)]
    public async Task Unknown_kind_matters_only_if_the_old_product_may_read_it(
        string image, string resources, string role, bool matters)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        AddReader(api.Add("{apiVersion: example.com/v1, kind: Login, metadata: {name: a}}"), image, resources, role);
        var run = await RecordedCli.RunAsync(api, "migrate");
        Assert.Equal(matters, run.Error.Contains("Login/a", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Next_steps_name_the_release_and_the_cluster()
    {
        await using var api = await StartClusterAsync();
        api.Remove("DaemonSet").Add("""
            {kind: DaemonSet,
             metadata: {name: speaker, namespace: metallb-system, annotations: {meta.helm.sh/release-name: lb}}}
            """);

        var run = await RecordedCli.RunAsync(api, "migrate --context=c");

        Assert.Matches("1. .*: clarion migrate --context c .* --output-dir migration\n", run.Error);
        Assert.Matches("2. .* migration/values.yaml .* Helm release lb in namespace metallb-system ", run.Error);
        Assert.DoesNotContain("deploy/chart", run.Error);
        Assert.Matches("3. .*: kubectl apply -f migration/resources.yaml .* --context c\n", run.Error);
    }

    private Task<CliRun> RunReviewedAsync(string input) => CliRun.RunAsync(["migrate", "-", "--reviewed", path], input);

    /// <summary>Records all open entries as reviewed, and returns their objects.</summary>
    private async Task<IEnumerable<string>> ReviewAllAsync(string input)
    {
        var run = await CliRun.RunAsync(["migrate", "-", "--list-open"], input);
        await File.WriteAllTextAsync(path, run.Output, TestContext.Current.CancellationToken);
        return run.Output.TrimEnd().Split('\n').Select(line => line.Split(' ')[1]);
    }
}
