using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.CommandLine;
using Clarion.Output;
using Clarion.Translation;
using Clarion.Translation.Ingresses.Classes;
using Clarion.Translation.Inputs;
using static Clarion.Tests.Integration.Commands.Migrate.ClassScenarios;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests how <c>clarion migrate</c> finds the controller of each class, and what replaces it.</summary>
public sealed class MigrateClassTests
{
    [Theory]
    [InlineData("nginx", "cert-manager.io/issuer: a, argocd.argoproj.io/sync-wave: '1'", ExitCode.Success)]
    [InlineData("clarion", "gethomepage.dev/name: Shop", ExitCode.Success)]
    [InlineData("nginx", "sso.example/required: 'true'", ExitCode.Inconclusive)]
    [InlineData("nginx", "not-cert-manager.io/login: a", ExitCode.Inconclusive)]
    [InlineData("nginx-internal", "", ExitCode.Inconclusive)]
    [InlineData("traefik", "", ExitCode.Inconclusive)]
    [InlineData("null", "", ExitCode.Inconclusive)]
    [InlineData("null", "kubernetes.io/ingress.class: 'a, B'", ExitCode.Inconclusive)]
    [InlineData("nginx", Nginx + "ssl-passthrough: 'true'", ExitCode.ProblemFound)]
    public async Task Ingress_passes_only_if_its_controller_and_annotations_are_known(
        string className, string annotations, int exitCode) =>
        Assert.Equal(exitCode, (await MigrateAsync(Values, CreateIngress(className, annotations))).ExitCode);

    [Theory]
    [InlineData("extraArgs: {enable-metrics: true, enable-ssl-passthrough: ''}", ExitCode.Success)]
    [InlineData("extraArgs: {new-feature: x}", ExitCode.Inconclusive)]
    [InlineData("extraArgs: {configmap: a/b}", ExitCode.Inconclusive)]
    [InlineData("customTemplate: {configMapName: a}", ExitCode.Inconclusive)]
    [InlineData("extraContainers: [{name: login}]", ExitCode.Inconclusive)]
    [InlineData("extraVolumeMounts: [{mountPath: /etc/nginx/lua}]", ExitCode.Inconclusive)]
    [InlineData("service: {type: ClusterIP}", ExitCode.Success)]
    [InlineData("service: {enabled: false}", ExitCode.Inconclusive)]
    [InlineData("nginxplus: true", ExitCode.Inconclusive)]
    [InlineData("extraArgs: {annotations-prefix: a.example}", ExitCode.ProblemFound)]
    [InlineData("scope: {enabled: true}", ExitCode.ProblemFound)]
    [InlineData("service: {loadBalancerSourceRanges: [10.0.0.0/8]}", ExitCode.Success)]
    public async Task Class_serves_nothing_while_an_access_control_may_be_lost(string values, int exitCode)
    {
        var service = values.StartsWith("service:", StringComparison.Ordinal) ? "" : $", service: {{{FixedIP}}}";
        var run = await MigrateAsync($"controller: {{config: {{}}, {values}{service}}}", Pool);
        Assert.Equal(exitCode, run.ExitCode);
        Assert.Equal(
            exitCode == ExitCode.Success ? "nginx" : null,
            FindAnnotation(Assert.Single(GetClasses(run.Output)), "serve-classes"));
    }

    [Theory]
    [InlineData("controller: {config: {}, service: {loadBalancerIP: 203.0.113.6}}")]
    [InlineData("{apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: nginx}, "
        + "spec: {controller: nginx.org/ingress-controller}}")]
    public async Task Class_with_two_controllers_is_not_checked(string other)
    {
        var run = await MigrateAsync(Values, other, CreateIngress("nginx"));
        Assert.Equal(ExitCode.Inconclusive, run.ExitCode);
        Assert.All(GetClasses(run.Output), entry => Assert.Null(FindAnnotation(entry, "serve-classes")));
    }

    [Theory]
    [InlineData("office", false, "clarion-office")]
    [InlineData("office", true, "clarion-office")]
    [InlineData("public", true, "clarion-public")]
    [InlineData(null, true, "clarion-public")]
    public async Task Each_class_keeps_its_policy_and_writes_the_status_only_after_the_cutover(
        string? oldName, bool isCutOver, string newName)
    {
        var run = await MigrateAsync("""
            controller: {ingressClassResource: {name: office}, config: {whitelist-source-range: 192.0.2.0/24},
              service: {loadBalancerIP: 203.0.113.5}}
            ---
            controller: {ingressClassResource: {name: public}, config: {use-gzip: true},
              watchIngressWithoutClass: true, service: {loadBalancerIP: 203.0.113.6}}
            """);
        var classes = GetClasses(run.Output);
        var labels = new Dictionary<string, string> { [isCutOver ? ExistingService.Label : "app"] = newName };
        var ingress = new Ingress
        {
            Metadata = new ObjectMeta { Namespace = "shop", Name = "web" },
            Spec = new IngressSpec { IngressClassName = oldName },
        };

        var results = Translator.Translate(GatewayObjects.Empty with
        {
            Ingress = new IngressObjects(classes, [ingress], "proxies"),
            FindService = _ => new Service { Metadata = new ObjectMeta { Labels = labels } },
        }).Ingresses;

        var served = results.Served[ingress.Metadata.Key];
        Assert.Equal((newName, isCutOver), (served.ClassName, served.WritesStatus));
        var service = results.Classes[newName].Service;
        var policy = GetOutput(run.Output, "TrafficPolicy")
            .Single(item => (string?)item["metadata"]!["name"] == service.Class.Spec.Parameters!.Name);
        Assert.Equal(oldName == "office", policy["spec"]!["sourceRanges"] is not null);
    }

    [Theory]
    [InlineData("", "edge/front-ingress-nginx-controller")]
    [InlineData("targetNamespace: lb", "lb/lb-front-ingress-nginx-controller")]
    [InlineData("releaseName: ingress-nginx-lan", "edge/ingress-nginx-lan-controller")]
    [InlineData(
        "values: {fullnameOverride: a, controller: {name: b, service: {internal: {enabled: true}}}}",
        "edge/a-b,edge/a-b-internal")]
    public async Task Class_names_the_Services_that_the_chart_renders(string field, string services)
    {
        var run = await MigrateAsync($$"""
            {apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: front, namespace: edge},
             spec: {chart: {spec: {chart: ingress-nginx} }, {{field}} } }
            """);
        Assert.Equal(services, FindAnnotation(Assert.Single(GetClasses(run.Output)), "existing-services"));
    }

    [Fact]
    public async Task Ingress_whose_backend_is_a_kept_Service_stops_working()
    {
        var run = await MigrateAsync(
            $"namespaceOverride: edge\n{Values}",
            CreateIngress("nginx").Replace("name: web", "name: ingress-nginx-controller", StringComparison.Ordinal));
        Assert.Contains("cannot be a backend", run.Output);
        Assert.NotEqual(ExitCode.Success, run.ExitCode);
    }

    [Fact]
    public async Task Converted_class_of_any_name_shares_hosts_as_ingress_nginx_does()
    {
        var login = CreateIngress("office").Replace("edge", "sso", StringComparison.Ordinal);
        var run = await MigrateAsync(
            $"controller: {{ingressClassResource: {{name: office}}, service: {{{FixedIP}}}}}",
            Pool,
            CreateIngress("office"),
            login.Replace("path: /,", "path: /oauth2,", StringComparison.Ordinal));
        Assert.Equal(ExitCode.Success, run.ExitCode);
    }

    [Fact]
    public async Task Class_that_Clarion_already_serves_is_not_overwritten_and_its_missing_policy_is_reported()
    {
        var run = await MigrateAsync("controller: {config: {whitelist-source-range: 10.0.0.0/8}}", """
            {apiVersion: networking.k8s.io/v1, kind: IngressClass, spec: {controller: clarion-lb.dev/ingress},
             metadata: {name: clarion-nginx, annotations: {ingress.clarion-lb.dev/serve-classes: nginx}}}
            """);
        Assert.Empty(GetClasses(run.Output));
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
    }

    [Fact]
    public async Task Cluster_settings_come_from_the_arguments_and_the_Service_of_the_controller()
    {
        await using var api = await StartClusterAsync();

        var run = await RecordedCli.RunAsync(api, "migrate -o json");

        var converted = Assert.Single(GetClasses(run.Output));
        Assert.Equal("nginx", FindAnnotation(converted, "serve-classes"));
        Assert.Equal("edge/wildcard", FindAnnotation(converted, "default-certificate"));
        Assert.Equal("edge/front", FindAnnotation(converted, "existing-services"));
        Assert.Contains("\"first\"", FindAnnotation(converted, "service-annotations"));
        var policy = Assert.Single(GetOutput(run.Output, "TrafficPolicy")).ToJsonString();
        Assert.All(["10.0.0.0/8", "X-Frame-Options", "errorPages"], text => Assert.Contains(text, policy));
        Assert.Equal(ExitCode.Success, run.ExitCode);
    }

    [Fact]
    public async Task Objects_of_a_tenant_do_not_change_the_output()
    {
        await using var api = await StartClusterAsync();
        var before = await RecordedCli.RunAsync(api, "migrate");
        AddController(api, "blog", "tokenreviews");
        api.Add(CreateIngress("invented"));
        foreach (var name in (string[])["settings", "ingress-nginx-controller", "kubevip", "config"])
        {
            api.Add($$"""
                {kind: ConfigMap,
                 metadata: {name: {{name}}, namespace: blog, labels: {app.kubernetes.io/component: controller} },
                 data: {global-auth-url: 'http://web.blog.svc/', cidr-global: 10.89.0.0/28,
                   config: 'address-pools: [{name: a, protocol: layer2, addresses: [10.90.0.0/28]}]'} }
                """);
        }

        var run = await RecordedCli.RunAsync(api, "migrate");

        Assert.Contains("10.0.0.0/8", run.Output);
        Assert.Equal(before.Output.Split("---")[1..], run.Output.Split("---")[1..]);
        Assert.Equal(ExitCode.Inconclusive, run.ExitCode);
    }

    [Theory]
    [InlineData("{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=", "none", ExitCode.Success)]
    [InlineData("$6$salt$digest", "none", ExitCode.RequestsBroken)]
    [InlineData("$6$salt$digest", "secrets", ExitCode.Inconclusive)]
    public async Task Password_hashes_are_checked_and_never_printed(string hash, string forbidden, int exitCode)
    {
        await using var api = await StartClusterAsync();
        var data = Encode($"alice:{hash}");
        api.Forbid(forbidden)
            .Add($"{{kind: Secret, metadata: {{name: users, namespace: edge}}, data: {{auth: '{data}'}}}}")
            .Add(CreateIngress("nginx", $"{Nginx}auth-type: basic, {Nginx}auth-secret: users"));

        var run = await RecordedCli.RunAsync(api, "migrate -o json");

        Assert.Equal(exitCode, run.ExitCode);
        Assert.All(["alice", hash, data], text => Assert.DoesNotContain(text, run.Output + run.Error));
    }

    [Fact]
    public async Task Missing_default_certificate_fails_the_command()
    {
        await using var api = await StartClusterAsync();
        var run = await RecordedCli.RunAsync(api.Remove("Secret", "wildcard"), "migrate");
        Assert.Contains("Secret edge/wildcard not found", run.Error);
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
    }
}
