using System.Text.Json.Nodes;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Commands.Migrate.Verify;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Processes.Differential;

/// <summary>Runs <c>clarion migrate verify</c> on a cluster whose Ingresses both Traefik and Clarion serve.</summary>
[NeedsApiServer]
public sealed class VerifyTraefikTests
{
    /// <summary>Settings of Traefik's file provider, which no object in the cluster reveals.</summary>
    private const string FileConfiguration = """
        http:
          middlewares:
            login: {basicAuth: {users: ["ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ="]}}
            office: {ipAllowList: {sourceRange: [10.0.0.0/8]}}
            frame: {headers: {frameDeny: true}}
          routers:
            office: {rule: Host(`office.example`), entryPoints: [web], priority: 999, service: web,
              middlewares: [office]}
            frame: {rule: Host(`frame.example`), entryPoints: [web], priority: 999, service: web, middlewares: [frame]}
            prefix: {rule: Host(`prefix.example`) && PathPrefix(`/api`), entryPoints: [web], service: web}
            mutual: {rule: Host(`mutual.tls.example`), entryPoints: [mutual], service: web, tls: {options: mutual}}
          services:
            web: {loadBalancer: {servers: [{url: "http://192.0.2.10:8080"}]}}
        tls:
          options:
            mutual: {clientAuth: {clientAuthType: RequireAnyClientCert}}
        """;

    private static readonly List<CaseIngress> Ingresses =
    [
        new CaseIngress("wiki.tls.example") { Tls = true },
        new CaseIngress("mutual.tls.example") { Tls = true },
        new CaseIngress("office.example"),
        new CaseIngress("frame.example"),
        new CaseIngress("prefix.example") { Paths = ["Prefix /api web"] },
        new CaseIngress("closed.example") { Annotations = { ["enable-modsecurity"] = "true" } },
        new CaseIngress("safe.example"),
        new CaseIngress("safe.example")
        {
            Paths = ["Prefix /admin web"],
            Annotations = { ["whitelist-source-range"] = "10.0.0.0/8" },
        },
        new CaseIngress("safe.example")
        {
            Paths = ["Prefix /staff web"],
            Annotations = { ["auth-type"] = "basic", ["auth-secret"] = "users", ["auth-realm"] = "Staff" },
        },
    ];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public Task Verify_finds_the_login_of_an_entry_point_and_other_planted_differences() =>
        RigNamespaces.RunAsync(nameof(VerifyTraefikTests), VerifyAsync);

    private static async Task<string> VerifyAsync(string folder)
    {
        await using var rig = new DifferentialRig(folder);
        await StartAsync(rig, folder);
        using var kubeconfig = TemporaryKubeconfig.Create(rig.Server);
        const int Port = DifferentialRig.ProxyHttpPort;
        var command = $"migrate verify --yes --rate 1000 --kubeconfig {kubeconfig.Path}";
        var clarion = $"--new 127.0.0.1:{Port},{Port + 1}";

        var all = await CliRun.RunAsync($"{command} {clarion} -o json");
        all.AssertExitCode(1);
        Assert.Contains("192.0.2.1:80,443 (from Service/default/traefik)", all.Error, StringComparison.Ordinal);
        all.AssertDifference("exposed", "https://wiki.tls.example/", "requires a login");
        all.AssertDifference("exposed", "http://office.example/", "403");
        all.AssertDifference("broken", "http://prefix.example/api-keys", "404 NoRoute. No rule matches");
        all.AssertDifference("broken", "http://closed.example/", "clarion warnings");
        all.AssertDifference("other", "http://frame.example/", "x-frame-options");

        var mutual = await CliRun.RunAsync($"{command} {clarion} --old 192.0.2.1:80,444 --host *.tls.example -o json");
        mutual.AssertDifference("exposed", "https://mutual.tls.example/", "client certificate");

        // Port 1 is closed, which leaves only HTTP, where Traefik has no login.
        var equal = await CliRun.RunAsync(
            $"{command} --old 192.0.2.1:80,1 --new 127.0.0.1:{Port},1 --host safe.example");
        equal.AssertExitCode(0, "(old: 200; Clarion: 400 AmbiguousRequest)");

        var text = await CliRun.RunAsync($"{command} {clarion}");
        Assert.Matches("(?s)^Refused by the old proxy.*\nStops working\n.*\nOther.*\nNot covered\n", text.Output);
        return text.ToString();
    }

    private static async Task StartAsync(DifferentialRig rig, string folder)
    {
        var file = Path.Combine(folder, "traefik.yaml");
        await File.WriteAllTextAsync(file, FileConfiguration, Cancellation);
        await rig.StartAsync(
            new CaseTable(Ingresses, [], []), $"--providers.file.filename={file}",
            "--entrypoints.websecure.http.middlewares=login@file", "--entrypoints.mutual.address=:444");
        var probe = new Probe("GET https://wiki.tls.example/", []);
        await Eventually.WaitUntilAsync(
            "Traefik requires the login", TimeSpan.FromMinutes(1),
            async _ => $"{(await rig.Traefik.ObserveAsync(probe))["status"]} {rig.Logs}",
            text => text.StartsWith("401", StringComparison.Ordinal), Cancellation);

        const string Services = "/api/v1/namespaces/default/services";
        const string Service = """
            {"metadata": {"name": "traefik", "labels": {"app.kubernetes.io/name": "traefik"}},
             "spec": {"type": "LoadBalancer", "ports": [{"port": 80}]}}
            """;
        var created = JsonNode.Parse(await rig.Server.SendAsync(HttpMethod.Post, Services, Service, Cancellation))!;
        created["status"] = JsonNode.Parse("""{"loadBalancer": {"ingress": [{"ip": "192.0.2.1"}]}}""");
        await rig.Server.SendAsync(HttpMethod.Put, $"{Services}/traefik/status", created.ToJsonString(), Cancellation);
    }
}
