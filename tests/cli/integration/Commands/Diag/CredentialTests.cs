using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.Api.Meta;
using Clarion.CommandLine;
using Clarion.Commands;
using Clarion.Commands.Dashboard;
using Clarion.GatewayController.Ingresses;
using Clarion.Hosting.Metrics;
using Clarion.Inspection;
using Clarion.Kubernetes.Informers;
using Clarion.Kubernetes.Yaml;
using Clarion.Output;
using Clarion.Primitives;
using Clarion.Testing.Sources;
using Clarion.Tests.Integration.Commands.Dashboard;
using Clarion.Tests.Integration.Proxy.Support;

namespace Clarion.Tests.Integration.Commands.Diag;

/// <summary>
/// Searches everything that Clarion writes for the credentials in the folder Credentials, which start with a marker.
/// </summary>
public sealed class CredentialTests : IngressProxyTest
{
    /// <summary>Matches a credential, or the marker in Base64 at each of its three offsets.</summary>
    private static readonly Regex Marker = new(@"pw42[\w-]*|cHc0M|B3NDI|wdzQy");

    private static readonly string[] ExplainedKinds =
        ["Ingress", "IngressClass", "TrafficPolicy", "Gateway", "HTTPRoute"];

    private readonly string folder = Directory.CreateTempSubdirectory("clarion-credentials-").FullName;
    private readonly List<(string Place, string Text)> outputs = [];
    private readonly List<string> objects = [.. File.ReadAllText(GetPath("objects.yaml")).Split("---\n")];

    [Fact]
    [Slow]
    public async Task No_output_contains_a_credential()
    {
        var events = await RunProxyAsync();
        await using var api = await StartClusterAsync(events);
        await RunCommandsAsync(api);
        await OpenDashboardAsync(api);
        await CheckFilesAsync(api);

        // Without the controller's view, the commands show its Events.
        api.Remove("Secret", "clarion-gateway-viewer");
        await RunCommandsAsync(api);

        var leaks =
            from output in outputs
            from match in Marker.Matches(output.Text)
            group output.Place by match.Value into places
            select $"{places.Key} is in: {string.Join(", ", places.Distinct().Take(3))}";
        Assert.True(!leaks.Any(), string.Join('\n', leaks));

        // The search means something only if each kind of output reports the planted settings.
        AssertMentions("Events", "if on line 1, set on line 2, proxy_set_header on line 3");
        AssertMentions("Events", "Invalid value \"ann: (removed)\"");
        AssertMentions("conditions", "https://(removed)@keys.example/?(removed)");
        AssertMentions("logs", "Authorization server");
        AssertMentions("metrics", "shop/working");
        AssertMentions("warnings", "if on line 1");
        AssertMentions("explain", "/start?(removed)");
        AssertMentions("dashboard", "(removed). To keep a restriction");
        AssertMentions("bundle/objects/events-of-ingresses.yaml", "(removed). To keep a restriction");
        AssertMentions("bundle/objects/trafficpolicies.yaml", "X-Key");
        AssertMentions("validate", "the value is not a list");
        AssertMentions("migrate --list-open", "The value is \"X-Key: (removed)\".");
        AssertMentions("migrate --list-open", "It has auth_basic on line 1");
        AssertMentions("migrate --list-open", "https://(removed)@login.example/verify?(removed)");
    }

    public override ValueTask DisposeAsync()
    {
        Directory.Delete(folder, recursive: true);
        GC.SuppressFinalize(this);
        return base.DisposeAsync();
    }

    private static string GetPath(string name, [System.Runtime.CompilerServices.CallerFilePath] string source = "") =>
        Path.Combine(SourceTree.GetSourceFolder(source), "Credentials", name);

    private static JsonNode Parse(string yaml)
    {
        Assert.True(YamlText.TryParse(yaml, out var root, out var error), $"{error}");
        return root!;
    }

    private IEnumerable<(string Kind, ObjectKey Key)> GetNames() => objects.Select(Parse).Select(item => (
        $"{item["kind"]}", new ObjectKey($"{item["metadata"]!["namespace"]}", $"{item["metadata"]!["name"]}")));

    private void AssertMentions(string place, string text) => Assert.True(
        outputs.Exists(output => output.Place.StartsWith(place, StringComparison.Ordinal)
            && output.Text.Contains(text, StringComparison.Ordinal)),
        $"The output of {place} does not contain: {text}");

    /// <summary>Translates the objects and requests each site.</summary>
    /// <returns>The messages of the Events.</returns>
    private async Task<List<string>> RunProxyAsync()
    {
        await StartServiceAsync("shop/web");
        await StartServiceAsync("shop/down", handler: context =>
        {
            context.Abort();
            return Task.CompletedTask;
        });
        Cluster.PutService("shop/cart");
        Cluster.PutNamedSecret("shop/passwords", ("auth", "ann:pw42-secret\npw42-no-user\n"));
        var findPort = Cluster.FindProxyPort;
        var otherPorts = new Dictionary<(ObjectKey, int), int>();
        Cluster.FindProxyPort = (owner, port) =>
        {
            if (owner.Name.Contains("clarion", StringComparison.Ordinal))
                return findPort(owner, port);
            otherPorts.TryAdd((owner, port), Testing.Network.FreePorts.Take(1)[0]);
            return otherPorts[(owner, port)];
        };
        var informers = Cluster.Informers;
        Put(informers.Ingress.Ingresses);
        Put(informers.Ingress.Classes);
        Put(informers.TrafficPolicies);
        Put(informers.Classes);
        Put(informers.Gateways);
        Put(informers.HttpRoutes);
        Put(informers.BackendTlsPolicies);

        using var metrics = new MetricsText(Statistics.Meter);
        foreach (var (_, key) in GetNames().Where(name => name.Kind == "Ingress"))
        {
            foreach (var path in (string[])["a", "old", "text", "moved"])
                await GetOutcomeAsync($"http://{key.Name}.example/{path}");
        }

        var buffer = new ArrayBufferWriter<byte>();
        metrics.Write(buffer);
        outputs.Add(("metrics", Encoding.UTF8.GetString(buffer.WrittenSpan)));
        outputs.Add(("logs", string.Join('\n', Logs.Lines)));
        Logs.Clear();

        var result = Cluster.Translate();
        outputs.AddRange(GetNames().Select(
            name => ("conditions", DiagnosticText.Format(result.GetDiagnostics(name.Kind, name.Key)))));
        var scheduler = new IngressEventScheduler();
        var events = new List<string>();
        while (scheduler.TakeDue(result.Ingresses, default) is { Count: > 0 } due)
            events.AddRange(due.Select(entry => DiagnosticText.Format(entry.Problem)));
        outputs.AddRange(events.Select(message => ("Events", message)));
        return events;

        void Put<T>(Informer<T> informer)
            where T : class, IObject
        {
            foreach (var yaml in objects.Where(yaml => $"{Parse(yaml)["kind"]}" == informer.Kind.Kind))
                Cluster.Put(informer, yaml);
        }
    }

    private async Task<RecordedApiServer> StartClusterAsync(List<string> events)
    {
        var api = await RecordedApiServer.StartAsync("ingresses");
        objects.ForEach(yaml => api.Add(yaml));
        var earlierEvents = Parse(await File.ReadAllTextAsync(GetPath("events.yaml"), Cancellation)).AsArray();
        foreach (var (index, message) in earlierEvents.Select(item => $"{item}").Concat(events).Index())
        {
            api.Add($$"""
                kind: Event
                metadata: {name: event.{{index}}, namespace: shop}
                involvedObject: {kind: Ingress, namespace: shop, name: unsupported, uid: unsupported}
                source: {component: clarion-gateway-controller}
                type: Warning
                reason: Reason{{index}}
                message: {{JsonSerializer.Serialize(message)}}
                lastTimestamp: "2025-12-31T23:{{59 - index}}:00Z"
                """);
        }

        return api;
    }

    /// <summary>Runs each command that only reads the cluster, and collects a support bundle.</summary>
    private async Task RunCommandsAsync(RecordedApiServer api)
    {
        var terminal = new Terminal(TextReader.Null, TextWriter.Null, TextWriter.Null);
        var root = CommandTree.Create(new Invocation(terminal, TimeProvider.System, Invocation.ExecutableName));
        var lists = root.Subcommands.SelectMany(command => command.Subcommands.Prepend(command)).OfType<QueryCommand>()
            .Where(command => !command.SendsProbes)
            .Where(command => command.Arguments.All(argument => argument.Arity.MinimumNumberOfValues == 0))
            .Select(command => CommandText.GetPath(command, "").Trim());
        var explanations = GetNames().Where(name => ExplainedKinds.Contains(name.Kind))
            .Select(name => $"explain {name.Kind}/{name.Key} --verbose")
            .Concat(["explain http://working.example/a --verbose", "explain http://unsupported.example/ --verbose"]);
        foreach (var command in lists.Concat(explanations))
        {
            foreach (var line in (string[])[command, $"{command} -o json"])
            {
                var run = await RecordedCli.RunAsync(api, line);
                Assert.True(run.ExitCode != ExitCode.UsageError, $"{line}: {run}");
                outputs.Add((line, run.ToString()));
            }
        }

        var bundle = Path.Combine(folder, "bundle.tar.gz");
        outputs.Add(("diag", (await RecordedCli.RunAsync(api, $"diag --file {bundle}")).ToString()));
        outputs.AddRange((await TarGzReader.ReadAsync(bundle, Cancellation)).Select(file => (file.Key, file.Value)));
        File.Delete(bundle);
    }

    private async Task OpenDashboardAsync(RecordedApiServer api)
    {
        await using var session = OverviewTests.CreateSession(api);
        var cluster = new ClusterView((await new ClusterSnapshotReader(session).ReadAsync(Cancellation)).ValueOrThrow);
        var events = (await session.ListAsync(Api.Kinds.Event, new(), Cancellation)).ValueOrThrow.Items;
        var overview = new Overview(
            cluster, await PolledState.QueryAsync(session, cluster, Cancellation), new(events, null));
        var sites = GetNames().Select(
            name => new PageQuery(PageQuery.ExplainPage) { Subject = $"{name.Key.Name}.example" });
        foreach (var query in PageQuery.Tabs.Select(tab => new PageQuery(tab.Page)).Concat(sites))
            outputs.Add(($"dashboard {query.ToUrl()}", overview.FindPage(query)?.ToHtml("", query) ?? ""));
    }

    /// <summary>Runs validate and migrate. Only the converted objects may contain credentials.</summary>
    private async Task CheckFilesAsync(RecordedApiServer api)
    {
        var files = await File.ReadAllTextAsync(GetPath("files.yaml"), Cancellation);
        var manifests = string.Join("---\n", [files, .. objects]);
        string[] inputs =
        [
            manifests, manifests.Replace("ClassName: clarion", "ClassName: nginx", StringComparison.Ordinal),
            "{kind: BGPPeer, spec: {password: *pw42-file-alias}}", "{kind: BGPPeer, spec: {password: \"pw42-open}}",
        ];
        foreach (var input in inputs)
        {
            outputs.Add(("validate", $"{await CliRun.RunAsync(["validate", "-"], input)}"));
            outputs.Add(("validate -o json", $"{await CliRun.RunAsync(["validate", "-", "-o", "json"], input)}"));
            await MigrateAsync(options => CliRun.RunAsync($"migrate -{options}".Split(' '), input));
        }

        await MigrateAsync(options => RecordedCli.RunAsync(api, $"migrate{options}"));
    }

    private async Task MigrateAsync(Func<string, Task<CliRun>> migrate)
    {
        outputs.Add(("migrate", (await migrate("")).Error));
        outputs.Add(("migrate --list-open", $"{await migrate(" --list-open")}"));
        var run = await migrate(" -o json");
        var report = run.Output.Length > 0 ? JsonNode.Parse(run.Output) : null;
        foreach (var item in report?["objects"]?.AsArray() ?? [])
            item!.AsObject().Remove("output");
        outputs.Add(("migrate -o json", $"{report}{run.Error}"));
    }
}
