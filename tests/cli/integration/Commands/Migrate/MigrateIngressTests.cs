using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.CommandLine;
using Clarion.Kubernetes.Yaml;
using Clarion.Output;
using static Clarion.Tests.Integration.Commands.Migrate.ClassScenarios;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests the reports on Ingresses and ingress-nginx. In annotations, N/ is ingress-nginx's prefix.</summary>
public sealed class MigrateIngressTests
{
    [Theory]
    [InlineData("N/auth-type: basic, N/auth-secret: users", "Secrets were not checked")]
    [InlineData("N/websocket-services: web", "ingress-nginx ignores it too")]
    public async Task Supported_Ingress_works_unchanged_and_names_its_requirements(string annotations, string note)
    {
        var (exitCode, reports) = await MigrateIngressesAsync(CreateIngress(annotations));
        Assert.Equal("[]", reports[0]!["lost"]!.ToJsonString());
        Assert.Equal("unchanged", (string?)reports[0]!["outcome"]);
        Assert.Contains(note, GetNotes(reports[0]), StringComparison.Ordinal);
        Assert.Equal(ExitCode.Success, exitCode);
    }

    [Theory]
    [InlineData("gate", "http://gate.default.svc.cluster.local/check", true)]
    [InlineData("gate", "https://id.example/check", true)]
    [InlineData("my-authelia", "https://other.example/check", true)]
    [InlineData("gate", "http://gate.other.svc.cluster.local/check", false)]
    [InlineData("gate", "https://shop.example/check", false)]
    public async Task Ingress_of_a_login_server_gets_a_note_on_its_headers(string service, string url, bool expected)
    {
        var login = CreateIngress("").Replace("name: web", $"name: {service}", StringComparison.Ordinal)
            .Replace("shop.example", "id.example", StringComparison.Ordinal);
        var (_, reports) = await MigrateIngressesAsync(login, CreateIngress($"N/auth-url: '{url}'", name: "b"));
        Assert.Equal(expected, GetNotes(reports[0]).Contains("headers.preserve", StringComparison.Ordinal));
        Assert.DoesNotContain("headers.preserve", GetNotes(reports[1]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nginx", "N/server-snippet: 'internal;'", "stopsWorking")]
    [InlineData("nginx", "N/server-snippet: x, clarion-lb.dev/acknowledge-unsupported: server-snippet@2d711642b726b044",
        "setting")]
    [InlineData("nginx", "N/whitelist-source-range: 10.0.0/8", "stopsWorking")]
    [InlineData("nginx", "N/auth-type: basic, N/auth-secret: other/users", "stopsWorking")]
    [InlineData("nginx", "N/proxy-cookie-path: / /shop", "stopsWorking")]
    [InlineData("traefik", "traefik.ingress.kubernetes.io/router.middlewares: login@file", "stopsWorking")]
    [InlineData("nginx", "appprotect.f5.com/app-protect-enable: 'True'", "")]
    [InlineData("f5", "appprotect.f5.com/app-protect-enable: 'True'", "stopsWorking")]
    [InlineData("tailscale", "", "notChecked")]
    [InlineData("nginx", "N/force-ssl-redirect: 'true'", "")]
    public async Task Unsupported_Ingress_fails_the_command_only_if_it_would_reject_all_requests(
        string className, string annotations, string impacts)
    {
        var (exitCode, reports) = await MigrateIngressesAsync(CreateIngress(annotations, className));
        Assert.Equal(impacts, GetImpacts(reports[0]));
        Assert.Equal(impacts.Contains("stopsWorking", StringComparison.Ordinal), exitCode == ExitCode.RequestsBroken);
    }

    [Theory]
    [InlineData("websecure", "shop.example", "")]
    [InlineData("websecure", "other.example", "setting setting")]
    [InlineData("internal", "shop.example", "stopsWorking")]
    public async Task Tls_section_without_a_Secret_replaces_only_the_HTTPS_entry_point_of_Traefik(
        string entryPoint, string tlsHost, string impacts)
    {
        var ingress = CreateIngress($"traefik.ingress.kubernetes.io/router.entrypoints: {entryPoint}", "clarion");
        var (_, reports) = await MigrateIngressesAsync($"{ingress}\n  tls: [{{hosts: [{tlsHost}]}}]", """
            {apiVersion: networking.k8s.io/v1, kind: IngressClass, spec: {controller: clarion-lb.dev/ingress},
             metadata: {name: clarion, annotations: {ingress.clarion-lb.dev/default-certificate: a/b}}}
            """);
        Assert.Equal(impacts, GetImpacts(reports[0]));
    }

    [Fact]
    public async Task Text_report_mentions_the_missing_ConfigMap_once()
    {
        var input = $"{CreateIngress("")}\n---\n{CreateIngress("", name: "b")}";
        Assert.Single(Regex.Matches((await CliRun.RunAsync(["migrate", "-"], input)).Error, "installation-wide"));
    }

    [Fact]
    public async Task Ingresses_conflict_within_a_class_but_not_with_another_version_of_themselves()
    {
        var (_, reports) = await MigrateIngressesAsync(
            CreateIngress(""), CreateIngress(""), CreateIngress("", name: "b"), CreateIngress("", "clarion", "c"));
        Assert.Equal(["", "", "setting", ""], reports.Select(GetImpacts));
    }

    [Theory]
    [InlineData("apiVersion: extensions/v1beta1, metadata: {name: a}")]
    [InlineData("apiVersion: networking.k8s.io/v1, metadata: {name: a}, spec: {rules: [null]}")]
    [InlineData("apiVersion: networking.k8s.io/v1, metadata: {name: a}, spec: {rules: text}")]
    public async Task Invalid_Ingress_does_not_affect_other_Ingresses(string fields)
    {
        var (_, reports) = await MigrateIngressesAsync($"{{kind: Ingress, {fields}}}", CreateIngress(""));
        Assert.Equal(["invalid", ""], reports.Select(GetImpacts));
    }

    [Theory]
    [InlineData("use-forwarded-headers: true, proxy-real-ip-cidr: '10.0.0.1, 10.1.0.0/16', forwarded-for-header: CF",
        "clientIP: {trustedProxies: [10.0.0.1/32, 10.1.0.0/16], proxyProtocol: Disabled, header: CF, "
            + "forwardedHost: true}",
        "")]
    [InlineData("use-proxy-protocol: 'true', forwarded-for-header: CF",
        "clientIP: {trustedProxies: [0.0.0.0/0], proxyProtocol: Required, header: None}", "setting")]
    [InlineData("use-proxy-protocol: true, enable-real-ip: true, proxy-real-ip-cidr: 10.0.0.0/8",
        "clientIP: {trustedProxies: [10.0.0.0/8], proxyProtocol: Required, header: None}", "")]
    [InlineData("use-proxy-protocol: true, use-forwarded-headers: true",
        "clientIP: {trustedProxies: [0.0.0.0/0], proxyProtocol: Required, header: None}", "setting")]
    [InlineData("use-proxy-protocol: true, use-forwarded-headers: true, proxy-real-ip-cidr: 10.0.0.0/8",
        "clientIP: {trustedProxies: [10.0.0.0/8], proxyProtocol: Required, header: None}", "accessControl")]
    [InlineData("hsts-max-age: 60, hide-headers: Server",
        "headers: {response: {remove: [Server]}, hsts: {maxAgeSeconds: 60, includeSubdomains: true}}", "")]
    [InlineData("hsts: 'false', hsts-max-age: 60, enable-brotli: 'true', brotli-level: 6", "compression: {}", "tuning")]
    [InlineData("use-gzip: true, gzip-types: text/css", "compression: {contentTypes: [text/html, text/css]}", "")]
    [InlineData("enable-underscores-in-headers: true", "headers: {allowUnderscores: true}", "")]
    [InlineData("client-body-timeout: 300", "limits: {bodyTimeout: 300s}", "")]
    [InlineData("block-user-agents: 'a.b, ~*GPTBot*,\"~^c d\"'",
        @"blockedUserAgents: ['(?i)\Qa.b\E', '(?i).*(?:GPTBot*).*', '.*(?:^c d).*']", "")]
    [InlineData("use-gzip: true, block-user-agents: '~(?!a)'", "compression: {}", "accessControl")]
    [InlineData("client-body-timeout: 0", "limits: {bodyTimeout: 1s}", "setting")]
    [InlineData("ssl-protocols: TLSv1.3", "tls: {minVersion: '1.3'}", "")]
    [InlineData("ssl-ciphers: 'ECDHE-RSA-AES128-GCM-SHA256:DHE-RSA-AES128-SHA'",
        "tls: {cipherSuites: [TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256]}", "setting")]
    [InlineData("proxy-body-size: 8m, proxy-read-timeout: 600",
        "limits: {bodySize: 8Mi}, upstream: {readTimeout: 600s}, ingressOverrides: {bodySize: true}", "")]
    [InlineData("whitelist-source-range: 10.0.0.0/8, block-cidrs: 10.0.0.1",
        "sourceRanges: {allow: [10.0.0.0/8], deny: [10.0.0.1/32]}, ingressOverrides: {allowList: true}", "")]
    [InlineData("global-auth-url: 'http://auth.login.svc/check', global-auth-signin: 'https://login.example/'",
        "externalAuth: {backendRef: {name: auth, namespace: login, port: 80}, path: /check, "
            + "signInURL: 'https://login.example/'}, ingressOverrides: {acmeChallenges: true}", "")]
    [InlineData("use-gzip: true, global-auth-url: 'https://login.example/'", "compression: {}", "accessControl")]
    [InlineData("use-gzip: true, global-auth-url: 'http://auth.login.svc/$uri'", "compression: {}", "accessControl")]
    [InlineData("use-gzip: true, whitelist-source-range: 10.0.0/8", "compression: {}", "accessControl")]
    [InlineData("use-gzip: true, http-snippet: x, block-referers: bot, enable-modsecurity: true, "
        + "no-auth-locations: /a, log-format-upstream: x", "compression: {}",
        "accessControl accessControl accessControl setting tuning")]
    public async Task Nginx_configuration_is_converted_to_a_policy(string config, string spec, string impacts)
    {
        var (_, reports) = await MigrateAsync($"controller: {{config: {{{config}}}, service: {{{FixedIP}}}}}", Pool);
        Assert.Equal(impacts, GetImpacts(reports[0]));
        AssertPolicy(spec, reports[0]);
    }

    [Fact]
    public async Task Helm_values_report_ports_and_the_IP()
    {
        var (exitCode, reports) = await MigrateAsync("""
            {apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: ingress-nginx},
             spec: {values: {tcp: {'22': git/ssh:22}, controller: {addHeaders: {X-Frame-Options: DENY},
              service: {loadBalancerIP: 192.0.2.7, loadBalancerSourceRanges: [10.0.0.0/8]}}}}}
            """);
        Assert.Equal(ExitCode.RequestsBroken, exitCode);
        Assert.Equal("stopsWorking notChecked", GetImpacts(reports[0]));
        AssertPolicy("headers: {response: {set: [{name: X-Frame-Options, value: DENY}]}}", reports[0]);
        Assert.Contains("192.0.2.7", reports[0]!["lost"]!.ToJsonString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("config: {}", "is not set")]
    [InlineData("allowSnippetAnnotations: true, config: {allow-snippet-annotations: 'false'}", "is false.")]
    [InlineData("allowSnippetAnnotations: true", "annotations-risk-level")]
    [InlineData("allowSnippetAnnotations: true, config: {annotations-risk-level: Critical}", null)]
    public async Task Simple_snippets_work_unchanged_with_a_note_if_they_were_disabled(string values, string? cause)
    {
        const string Snippets = "N/auth-url: 'http://login.default.svc/check', "
            + "N/auth-snippet: 'proxy_set_header X-Forwarded-Method $request_method;', "
            + "N/configuration-snippet: 'add_header X-Robots-Tag none;', N/server-snippet: 'client_body_timeout 20m;'";

        var (exitCode, reports) = await MigrateAsync(
            $"controller: {{{values}, service: {{{FixedIP}}}}}", Pool, CreateIngress(Snippets));

        var ingress = reports.Single(report => $"{report!["object"]}".Split('/')[0] == "Ingress");
        Assert.Equal(ExitCode.Success, exitCode);
        Assert.Equal("", GetImpacts(ingress));
        Assert.Equal(cause is not null, Regex.IsMatch(GetNotes(ingress), $"Snippets are disabled.*{cause}"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Forced_redirect_becomes_an_annotation_of_the_class(bool isForced)
    {
        var (_, reports) = await MigrateAsync(
            $"controller: {{config: {{force-ssl-redirect: '{isForced}'}}, service: {{{FixedIP}}}}}", Pool);

        Assert.Equal("", GetImpacts(reports[0]));
        var output = reports[0]!["output"]!.ToJsonString();
        Assert.Equal(isForced, output.Contains("/force-ssl-redirect\":\"true\"", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Global_authorization_through_an_ExternalName_names_the_required_consent()
    {
        var (_, reports) = await MigrateAsync(
            "controller: {config: {global-auth-url: 'http://auth.login.svc/a'}}",
            "{apiVersion: v1, kind: Service, metadata: {name: auth, namespace: login}, "
                + "spec: {type: ExternalName, externalName: sso.lan}}");
        Assert.Contains("allowExternalNames", $"{reports[^1]!["lost"]}", StringComparison.Ordinal);
        Assert.Null(reports.Root["helmValues"]!["gateway"]);
    }

    [Fact]
    public async Task Global_authorization_reports_that_the_server_receives_fewer_headers()
    {
        var (_, reports) = await MigrateAsync("controller: {config: {global-auth-url: 'http://auth.login.svc/a'}}");
        Assert.Matches("not all of its headers.*requestHeaders", GetNotes(reports[0]));
    }

    [Theory]
    [InlineData("HelmRelease", "valuesFrom: [{kind: Secret, name: values}]", "spec.valuesFrom")]
    [InlineData("HelmRelease", "chart: {spec: {valuesFiles: [a.yaml]}}", "spec.chart.spec.valuesFiles")]
    [InlineData("HelmRelease", "valuesFrom: []", null)]
    [InlineData("Application", "source: {chart: ingress-nginx, helm: {valuesObject: {}, valueFiles: [a.yaml]}}",
        "spec.source.helm.valueFiles")]
    [InlineData("Application", "source: {chart: ingress-nginx, helm: {parameters: [{name: a, value: b}]}}",
        "spec.source.helm.parameters")]
    [InlineData("Application", "source: {chart: ingress-nginx, helm: {values: 'a: ['}}", "spec.source.helm.values")]
    [InlineData("Application", "sources: [{ref: git}, {chart: ingress-nginx, helm: {valueFiles: [$git/a.yaml]}}]",
        "spec.sources[1].helm.valueFiles")]
    [InlineData("Application", "source: {chart: ingress-nginx, helm: {values: 'controller: {}'}}", null)]
    public async Task Helm_values_that_are_not_read_fail_the_command(string kind, string spec, string? field)
    {
        var (exitCode, reports) = await MigrateAsync(
            $"{{apiVersion: example.com/v1, kind: {kind}, metadata: {{name: ingress-nginx}}, spec: {{{spec}}}}}");
        var lost = reports[0]!["lost"]!.AsArray();
        Assert.Equal(field, (string?)lost.SingleOrDefault()?["field"]);
        Assert.Equal(field is null ? ExitCode.Success : ExitCode.Inconclusive, exitCode);
    }

    [Theory]
    [InlineData("HelmRelease", $"values: {{controller: {{service: {{{FixedIP}}}}}}}")]
    [InlineData("Application",
        $"source: {{chart: ingress-nginx, helm: {{values: 'controller: {{service: {{{FixedIP}}}}}'}}}}")]
    public async Task Inline_Helm_values_with_an_IP_pass(string kind, string spec)
    {
        var (exitCode, _) = await MigrateAsync(
            $"{{apiVersion: example.com/v1, kind: {kind}, metadata: {{name: ingress-nginx}}, spec: {{{spec}}}}}", Pool);
        Assert.Equal(ExitCode.Success, exitCode);
    }

    [Theory]
    [InlineData("ingress-nginx-dashboard", "nginx.json: '{}'", false)]
    [InlineData("grafana-ingress-nginx-controller", "request-handling.json: '{}'", false)]
    [InlineData("ingress-nginx-alerts", "rules.yaml: 'groups: []'", false)]
    [InlineData("ingress-nginx-errors", "'404': Not found", false)]
    [InlineData("ingress-nginx-leader", "", false)]
    [InlineData("ingress-nginx-config", "whitelist-source-range: 10.0.0.0/8", true)]
    [InlineData("ingress-nginx-config", "hsts: 'false'", true)]
    [InlineData("ingress-nginx-values", "values.yaml: 'controller: {}'", true)]
    public async Task ConfigMap_counts_as_settings_only_if_its_keys_fit(string name, string data, bool isSettings)
    {
        var (_, reports) = await MigrateAsync(
            $"{{apiVersion: v1, kind: ConfigMap, metadata: {{name: {name}}}, data: {{{data}}}}}", CreateIngress(""));
        Assert.Equal(isSettings ? $"ConfigMap/{name}" : "Ingress/a", (string?)reports[0]!["object"]);
        Assert.Single(reports, report => GetImpacts(report).Contains("notChecked", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("enabled: true, loadBalancerIP: 10.0.0.7", true, "fixedIP")]
    [InlineData("enabled: true, annotations: {metallb.io/loadBalancerIPs: 10.0.0.7}", true, "fixedIP")]
    [InlineData("enabled: true, loadBalancerIP: 10.0.0.7", false, "notChecked")]
    [InlineData("enabled: true, loadBalancerSourceRanges: [10.0.0.0/8]", true, "")]
    [InlineData("enabled: false, loadBalancerSourceRanges: [10.0.0.0/8]", true, "")]
    public async Task Internal_Service_needs_a_pool_with_its_IP(string fields, bool hasExternal, string impacts)
    {
        var external = hasExternal ? "" : "enabled: false";
        var (_, reports) = await MigrateAsync(
            $"controller: {{config: {{}}, service: {{{FixedIP}, external: {{{external}}}, internal: {{{fields}}}}}}}",
            hasExternal ? Pool : "");
        Assert.Equal(impacts, GetImpacts(reports[0]));
        Assert.Equal(
            fields.Contains("10.0.0.7", StringComparison.Ordinal),
            reports[0]!.ToJsonString().Contains("10.0.0.7", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("/admin", "N/allowlist-source-range: 192.0.2.0/24", "")]
    [InlineData("/", "N/limit-rps: '5'", "setting")]
    [InlineData("/", "N/allowlist-source-range: 192.0.2.0/24", "accessControl")]
    public async Task Impact_of_sharing_a_host_depends_on_what_is_lost(string path, string annotations, string impact)
    {
        var newer = CreateIngress(annotations, "clarion", "b\n  namespace: login")
            .Replace("path: /,", $"path: {path},", StringComparison.Ordinal);

        var (_, reports) = await MigrateAsync(CreateIngress("", "clarion"), newer);

        Assert.Equal(impact, string.Concat(reports.Select(GetImpacts)));
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("N/auth-type: basic, N/auth-secret: users", true)]
    public async Task Login_server_in_another_class_is_checked(string annotations, bool failsClosed)
    {
        var login = CreateIngress(annotations, "nginx-external", "b\n  namespace: login")
            .Replace("shop.example", "login.example", StringComparison.Ordinal);

        var (_, reports) = await MigrateAsync(CreateIngress("N/auth-url: 'http://login.example/check'"), login);

        Assert.Equal(failsClosed, GetImpacts(reports[0]).Contains("stopsWorking", StringComparison.Ordinal));
    }

    private static string CreateIngress(string annotations, string className = "nginx", string name = "a") => $$"""
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: {{name}}
          annotations: { {{annotations.Replace("N/", "nginx.ingress.kubernetes.io/", StringComparison.Ordinal)}} }
        spec:
          ingressClassName: {{className}}
          rules:
            - host: shop.example
              http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {name: http} } } }]}
        """;

    private static async Task<(int ExitCode, JsonArray Reports)> MigrateAsync(params string[] documents)
    {
        var run = await CliRun.RunAsync(["migrate", "-", "-o", "json"], string.Join("\n---\n", documents));
        Assert.Equal("", run.Error);
        return (run.ExitCode, GetReports(run.Output));
    }

    /// <summary>Adds a default installation of ingress-nginx, and returns only the reports on Ingresses.</summary>
    private static async Task<(int ExitCode, List<JsonNode?> Reports)> MigrateIngressesAsync(params string[] documents)
    {
        var (exitCode, reports) = await MigrateAsync([Values, .. documents]);
        return (exitCode, [.. reports.Where(report => $"{report!["object"]}".Split('/')[0] == "Ingress")]);
    }

    private static void AssertPolicy(string expectedSpec, JsonNode? report)
    {
        Assert.True(YamlText.TryParse($"{{{expectedSpec}}}", out var expected, out _));

        // MigrateControllerSettingsTests asserts the defaults.
        var spec = report!["output"]!.AsArray()[^1]!["spec"]!.AsObject();
        string[] defaults =
        [
            "limits.bodySize", "ingressOverrides.bodySize", "headers.hsts", "upstream.connectTimeout",
            "upstream.readTimeout", "upstream.sendTimeout",
        ];
        foreach (var path in defaults.Select(path => path.Split('.')))
        {
            if (expected![path[0]]?[path[1]] is null && spec[path[0]]?.AsObject() is { } section
                && section.Remove(path[1]) && section.Count == 0)
                spec.Remove(path[0]);
        }

        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(expected!.ToJsonString()), spec), $"{spec}");
    }

    private static string GetImpacts(JsonNode? report) =>
        string.Join(' ', report!["lost"]!.AsArray().Select(setting => (string?)setting!["impact"]));

    private static string GetNotes(JsonNode? report) => string.Join('\n', report!["notes"]!.AsArray());
}
