using System.Text.Json.Nodes;
using Clarion.CommandLine;
using Clarion.Commands.Migrate;
using Clarion.Migration;
using Clarion.Model.Validation;
using Clarion.Primitives;
using Clarion.Testing.Sources;
using Command = Clarion.Testing.Processes.Command;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests the text report, the exit code and the files of <c>clarion migrate</c>.</summary>
public sealed class MigratePlanTests : IDisposable
{
    private const string Pool = "address-pools: [{name: a, protocol: layer2, addresses: [10.0.0.0/24]}]";

    private readonly string folder = Directory.CreateTempSubdirectory("clarion-migrate-").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Theory]
    [InlineData(MigrationOutcome.Unchanged, ExitCode.Success, LossImpact.Tuning)]
    [InlineData(MigrationOutcome.Unsupported, ExitCode.Success, LossImpact.Setting)]
    [InlineData(MigrationOutcome.NotChecked, ExitCode.Inconclusive, LossImpact.NotChecked, LossImpact.Setting)]
    [InlineData(MigrationOutcome.Unsupported, ExitCode.ProblemFound, LossImpact.NotChecked, LossImpact.FixedIP)]
    [InlineData(MigrationOutcome.Unsupported, ExitCode.RequestsBroken, LossImpact.NotChecked, LossImpact.StopsWorking)]
    public void Most_severe_impact_determines_the_outcome_and_the_conclusion(
        MigrationOutcome outcome, int exitCode, params LossImpact[] impacts)
    {
        var plan = CreatePlan(CreateReport(impacts));

        Assert.Equal(outcome, plan.Objects[0].Outcome);
        Assert.Equal(exitCode, plan.GetExitCode());
        Assert.Equal(exitCode == ExitCode.Success, Print(plan).Contains("No loss", StringComparison.Ordinal));
        Assert.Equal(exitCode != ExitCode.Success, Print(plan).Contains("incomplete", StringComparison.Ordinal));
        Assert.DoesNotContain("would lose an access control", Print(plan), StringComparison.Ordinal);
    }

    [Fact]
    public void Report_shows_every_impact_with_the_most_urgent_first()
    {
        var lines = Print(CreatePlan(CreateReport(Enum.GetValues<LossImpact>()))).Split('\n');
        Assert.Equal(
            ["AccessControl", "FixedIP", "Announcement", "Invalid", "StopsWorking", "NotChecked", "Setting", "Tuning"],
            lines.Where(line => line.StartsWith("  - ", StringComparison.Ordinal)).Select(line => line[4..^1]));
    }

    [Theory]
    [InlineData("")]
    [InlineData("a: [")]
    public async Task Input_without_readable_objects_is_inconclusive(string input)
    {
        var run = await CliRun.RunAsync(["migrate", "-"], input);
        Assert.Equal(ExitCode.Inconclusive, run.ExitCode);
        Assert.Contains("The result is incomplete", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Template_in_a_directory_is_not_checked()
    {
        await File.WriteAllTextAsync(GetPath("pool.yaml"), Pool, TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(GetPath("ingress.jsonnet"), "{}", TestContext.Current.CancellationToken);

        var run = await CliRun.RunAsync(["migrate", folder]);

        Assert.Equal(ExitCode.Inconclusive, run.ExitCode);
        Assert.Contains("ingress.jsonnet", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unreadable_file_does_not_hide_the_rest_of_its_directory()
    {
        File.CreateSymbolicLink(GetPath("dangling.yaml"), "missing");
        Write("pool.yaml", Pool);

        var run = await CliRun.RunAsync(["migrate", folder]);

        Assert.Equal(ExitCode.Inconclusive, run.ExitCode);
        Assert.Contains("kind: IPAddressPool", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Known_loss_takes_precedence_over_a_forbidden_list()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Add(CreateIngress(1, "server-snippet: 'internal;'")).Forbid("securitypolicies");
        Assert.Equal(ExitCode.RequestsBroken, (await RecordedCli.RunAsync(api, "migrate")).ExitCode);
    }

    [Theory]
    [InlineData("ssl-redirect: 'false'")]
    [InlineData("server-snippet: 'deny all;'")]
    [InlineData("proxy-cookie-path: / /NUMBER")]
    [InlineData("whitelist-source-range: 10.0.NUMBER/8")]
    public async Task Report_does_not_grow_with_repeated_objects(string annotation)
    {
        var small = await MigrateAsync(10);
        var large = await MigrateAsync(100);

        Assert.Equal(small.Split('\n').Length, large.Split('\n').Length);
        Assert.InRange(large.Length - small.Length, 0, 50);

        async Task<string> MigrateAsync(int count)
        {
            var ingresses = Enumerable.Range(0, count).Select(number => CreateIngress(number, annotation));
            return (await CliRun.RunAsync(["migrate", "-"], string.Join("\n---\n", ingresses))).Error;
        }
    }

    [Fact]
    [NeedsTools]
    public async Task Helm_accepts_the_values_file_and_the_manifest_is_valid()
    {
        var helm = TestTools.GetPath("helm");
        var ingress = CreateIngress(1, "auth-url: 'http://auth.login.svc.cluster.local/check'");
        var input = $"{Pool}\n---\ncontroller: {{config: {{use-gzip: true}}}}\n---\n{ingress}";

        var run = await CliRun.RunAsync(["migrate", "-", "--output-dir", folder], input);

        Assert.Equal("", run.Output);
        var chart = Path.Combine(SourceTree.Root, "deploy/chart");
        var rendered = await new Command(helm!, "template", chart, "-f", GetPath("values.yaml"))
            .RunOrThrowAsync(TestContext.Current.CancellationToken);
        Assert.Contains("kind: IngressClass", rendered, StringComparison.Ordinal);
        Assert.Contains("kind: TrafficPolicy", Read("resources.yaml"), StringComparison.Ordinal);
        Assert.Equal(ExitCode.Success, (await CliRun.RunAsync(["validate", GetPath("resources.yaml")])).ExitCode);
    }

    [Fact]
    public async Task Second_run_does_not_read_its_own_output()
    {
        Write("pool.yaml", Pool);
        for (var run = 0; run < 2; run++)
        {
            Assert.Equal(0, (await CliRun.RunAsync(["migrate", folder, "--output-dir", folder])).ExitCode);
            Assert.Contains("kind: IPAddressPool", Read("resources.yaml"), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Output_never_replaces_a_file_of_the_user()
    {
        Write("values.yaml", Pool);

        var run = await CliRun.RunAsync(["migrate", folder, "--output-dir", folder]);

        Assert.Equal(ExitCode.UsageError, run.ExitCode);
        Assert.Contains("values.yaml exists", run.Error, StringComparison.Ordinal);
        Assert.Equal(Pool, Read("values.yaml"));
    }

    [Fact]
    public async Task Second_run_never_drops_an_object_from_the_manifest()
    {
        await CliRun.RunAsync(["migrate", "-", "--output-dir", folder], Pool);

        var run = await CliRun.RunAsync(["migrate", "-", "--output-dir", folder], CreateIngress(1, "app-root: /a"));

        Assert.Equal(ExitCode.UsageError, run.ExitCode);
        Assert.Contains("kind: IPAddressPool", Read("resources.yaml"), StringComparison.Ordinal);
    }

    private string GetPath(string name) => Path.Combine(folder, name);

    private string Read(string name) => File.ReadAllText(GetPath(name));

    private void Write(string name, string text) => File.WriteAllText(GetPath(name), text);

    private static string CreateIngress(int number, string annotation) => $$"""
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: site-NUMBER
          namespace: team-NUMBER
          annotations:
            nginx.ingress.kubernetes.io/{{annotation}}
        spec:
          ingressClassName: nginx
          rules:
            - host: site-NUMBER.example
              http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80} } } }]}
        """.Replace("NUMBER", $"{number}", StringComparison.Ordinal);

    /// <summary>Creates a report with one loss for each impact. The detail is the name of the impact.</summary>
    private static ObjectReport CreateReport(params LossImpact[] impacts)
    {
        var report = new ObjectReport(new InputObject(new JsonObject()));
        var reason = ValidationReasons.Catalog[ValidationReason.SettingIgnored];
        foreach (var impact in impacts)
            report.Add(new LostSetting(new Diagnostic(reason, $"{impact}") { Fix = "" }, impact));
        return report;
    }

    private static MigrationPlan CreatePlan(params ObjectReport[] reports) =>
        new(new MigrationReport(reports, []), [], "metallb-system");

    private static string Print(MigrationPlan plan)
    {
        using var writer = new StringWriter();
        new MigrationPrinter(plan, null, writer).Print([]);
        return writer.ToString();
    }
}
