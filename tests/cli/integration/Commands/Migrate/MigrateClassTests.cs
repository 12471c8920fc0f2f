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
    [InlineData("{readTimeout: 90s, sendTimeout: 60s}", ExitCode.Success)]
    [InlineData("{readTimeout: 60s}", ExitCode.Inconclusive)]
    public async Task Existing_class_is_compared_only_on_configured_settings(string upstream, int exitCode)
    {
        var values = $"controller: {{config: {{proxy-read-timeout: 90}}, service: {{{FixedIP}}}}}";
        var plan = (await MigrateAsync(values, Pool)).Output;
        var ingressClass = GetOutput(plan, "IngressClass").Single();
        ingressClass["metadata"]!["annotations"]!.AsObject().Remove("ingress.clarion-lb.dev/default-certificate");
        var policy = "{apiVersion: clarion-lb.dev/v1alpha1, kind: TrafficPolicy, "
            + $"metadata: {{name: clarion-nginx, namespace: clarion-gateway}}, spec: {{upstream: {upstream}}}}}";

        Assert.Equal(exitCode, (await MigrateAsync(values, Pool, ingressClass.ToJsonString(), policy)).ExitCode);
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
