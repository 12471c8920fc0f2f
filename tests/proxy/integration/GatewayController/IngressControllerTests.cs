using System.Text;
using System.Text.Json;
using Clarion.GatewayController;
using Clarion.Kubernetes.Client;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;
using Clarion.Translation.Views;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Proxy.GatewayController;

/// <summary>Tests the gateway controller with Ingress enabled, on an API server without Gateway API CRDs.</summary>
[NeedsApiServer]
public sealed class IngressControllerTests : IAsyncLifetime
{
    private const string ClassManifest =
        """
        apiVersion: networking.k8s.io/v1
        kind: IngressClass
        metadata:
          name: clarion
          annotations:
            ingress.clarion-lb.dev/serve-nginx-class: "true"
            ingress.clarion-lb.dev/write-nginx-status: "false"
            ingress.clarion-lb.dev/load-balancer-ips: 192.0.2.10
            ingress.clarion-lb.dev/external-traffic-policy: Cluster
            ingress.clarion-lb.dev/service-annotations: '{"team": "edge"}'
        spec: {controller: clarion-lb.dev/ingress}
        """;

    private const string GetSlicePorts = "get endpointslice ingress-clarion-v4 --ignore-not-found -o jsonpath={..port}";

    private const string ClassLabel = "ingress.clarion-lb.dev/class";

    private const string GetOwnService = "get service ingress-clarion --ignore-not-found "
        + "-o 'jsonpath={.spec.type} {..externalTrafficPolicy} {..loadBalancerSourceRanges[*]}'";

    private const string GetExistingPorts =
        "get endpointslice -n edge front-v4 --ignore-not-found -o 'jsonpath={.ports[*].name} {..port}'";

    private LocalApiServer server = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        server = await LocalApiServer.StartAsync();
    }

    public async ValueTask DisposeAsync() => await server.DisposeAsync();

    [Fact]
    public async Task Controller_reads_the_Opaque_Secret_that_an_Ingress_names()
    {
        using var authority = new TestCertificateAuthority();
        var (chain, key) = authority.Issue("other.example");
        await RunKubectlAsync("apply -f -", ClassManifest);
        await RunKubectlAsync(
            "create -f -",
            $$"""
            {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "cert"}, "stringData": {
              "tls.crt": "{{chain.ReplaceLineEndings("\\n")}}", "tls.key": "{{key.ReplaceLineEndings("\\n")}}"} }
            """);

        await WithControllerAsync(async () =>
        {
            await WaitForOutputAsync("20000 20001", GetSlicePorts);
            await RunKubectlAsync("create ingress shop --class nginx --rule 'shop.example/*=web:80,tls=cert'");

            // Only a controller that has parsed the certificate can report its names.
            var message = await Eventually.WaitUntilAsync(
                "the certificate has an Event", TimeSpan.FromMinutes(1),
                _ => RunKubectlAsync(
                    "get events --field-selector reason=InvalidCertificateRef -o jsonpath={..message}"),
                output => output.Trim().Length > 0, Cancellation);
            Assert.Contains("does not cover host shop.example", message, StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task Controller_writes_a_fixed_status_and_generates_the_self_signed_certificate()
    {
        await RunKubectlAsync("apply -f -", ClassManifest);
        await RunKubectlAsync("annotate ingressclass clarion ingress.clarion-lb.dev/default-certificate=self-signed "
            + "ingress.clarion-lb.dev/status-address=edge.example,192.0.2.7");
        await RunKubectlAsync("create ingress shop --class clarion --rule 'shop.example/*=web:80'");

        await WithControllerAsync(async controller =>
        {
            await WaitForOutputAsync("edge.example 192.0.2.7", "get ingress shop -o 'jsonpath={..hostname} {..ip}'");
            var token = await RunKubectlAsync("get secret clarion-gateway-viewer -o jsonpath={.data.token}");
            using var body = new MemoryStream();
            var context = new DefaultHttpContext { Response = { Body = body } };
            context.Request.Headers["Clarion-Token"] = Encoding.ASCII.GetString(Convert.FromBase64String(token));
            await controller.ServedViewHandler(context);

            var view = JsonSerializer.Deserialize(body.ToArray(), ServedJson.Default.ServedView)!;
            Assert.True(Assert.Single(view.Certificates.Values).IsSelfSigned);
        });
    }

    [Fact]
    public async Task View_requires_the_viewer_token_and_contains_no_Secret_data()
    {
        const string PasswordHash = "{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=";
        using var authority = new TestCertificateAuthority();
        var (chain, key) = authority.Issue("shop.example");
        await RunKubectlAsync("apply -f -", ClassManifest);
        await RunKubectlAsync($"create secret generic users '--from-literal=auth=alice:{PasswordHash}'");
        await RunKubectlAsync("create service clusterip web --tcp=80");
        await RunKubectlAsync(
            "create -f -",
            $$"""
            {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "cert"}, "type": "kubernetes.io/tls",
             "stringData": {
              "tls.crt": "{{chain.ReplaceLineEndings("\\n")}}", "tls.key": "{{key.ReplaceLineEndings("\\n")}}"} }
            """);
        await RunKubectlAsync("create ingress shop --class nginx --rule 'shop.example/*=web:80,tls=cert' "
            + "--annotation nginx.ingress.kubernetes.io/auth-type=basic "
            + "--annotation nginx.ingress.kubernetes.io/auth-secret=users "
            + "--annotation nginx.ingress.kubernetes.io/affinity=cookie");

        await WithControllerAsync(async controller =>
        {
            await WaitForOutputAsync("20000 20001", GetSlicePorts);
            var token = await Eventually.WaitUntilAsync(
                "the token exists", TimeSpan.FromMinutes(1),
                _ => RunKubectlAsync("get secret clarion-gateway-viewer --ignore-not-found -o jsonpath={.data.token}"),
                output => output.Length > 0, Cancellation);
            Assert.Equal(401, (await QueryAsync(controller, "")).Status);
            Assert.Equal(401, (await QueryAsync(controller, "guess")).Status);

            var (_, body) = await QueryAsync(controller, Encoding.ASCII.GetString(Convert.FromBase64String(token)));

            var view = JsonSerializer.Deserialize(body, ServedJson.Default.ServedView)!;
            var rule = Assert.Single(view.Matches!, match => match.Rule.Protocol == ServedProtocol.Https).Rule;
            Assert.True(view.IsLeader);
            Assert.Equal("Basic authentication", rule.Protection);
            Assert.True(view.Certificates[rule.Certificates![0]].Covers("shop.example"));

            // Private keys, certificates and session keys are long runs of base64.
            Assert.DoesNotMatch("alice|5en6G6|[A-Za-z0-9+/]{40}", body);
        });

        static async Task<(int Status, string Body)> QueryAsync(GatewayControllerComponent controller, string token)
        {
            using var body = new MemoryStream();
            var context = new DefaultHttpContext { Response = { Body = body } };
            context.Request.Headers["Clarion-Token"] = token;
            context.Request.QueryString = new QueryString(new ServedQuery(Url: "shop.example/").ToQueryString());
            await controller.ServedViewHandler(context);
            return (context.Response.StatusCode, Encoding.UTF8.GetString(body.ToArray()));
        }
    }

    [Fact]
    public async Task Controller_manages_the_Service_statuses_and_Events_of_a_class()
    {
        await RunKubectlAsync("apply -f -", ClassManifest);
        foreach (var name in new[] { "clarion", "nginx", "unknown" })
            await RunKubectlAsync($"create ingress {name} --class {name} --rule '{name}.example/*=web:80'");
        await SetAddressAsync("ingress nginx", "192.0.2.99");

        await WithControllerAsync(async () =>
        {
            await WaitForOutputAsync(
                "LoadBalancer 80 443 Cluster 192.0.2.10 edge IngressClass",
                "get service ingress-clarion --ignore-not-found -o 'jsonpath={.spec.type} {..port} "
                    + "{..externalTrafficPolicy} {..loadBalancerIP} {..annotations.team} {..ownerReferences..kind}'");
            await WaitForOutputAsync("example.com/lb", "get service ingress-clarion -o jsonpath={..loadBalancerClass}");
            await WaitForOutputAsync("20000 20001", GetSlicePorts);
            await SetAddressAsync("service ingress-clarion", "192.0.2.10");
            await WaitForAddressesAsync("clarion=192.0.2.10 nginx=192.0.2.99 unknown=");
            await WaitForOutputAsync(
                "clarion Warning BackendNotFound 1,nginx Warning BackendNotFound 1,",
                "get events --field-selector involvedObject.kind=Ingress "
                    + "-o 'jsonpath={range .items[*]}{.involvedObject.name} {.type} {.reason} {.count},{end}'");

            await SetClassAsync("clarion", "other");
            await SetClassAsync("unknown", "clarion");
            await WaitForAddressesAsync("clarion= nginx=192.0.2.99 unknown=192.0.2.10");
        });

        await SetClassAsync("unknown", "other");
        await WithControllerAsync(async () =>
        {
            await WaitForAddressesAsync("clarion= nginx=192.0.2.99 unknown=");
            await RunKubectlAsync("annotate ingressclass clarion ingress.clarion-lb.dev/write-nginx-status-");
            await WaitForAddressesAsync("clarion= nginx=192.0.2.10 unknown=");

            await RunKubectlAsync("delete ingressclass clarion");
            await WaitForAddressesAsync("clarion= nginx= unknown=");
            await WaitForOutputAsync("", "get service,endpointslice -l ingress.clarion-lb.dev/service -o name");
        });
    }

    [Fact]
    public async Task Existing_Service_has_endpoints_only_between_the_cutover_and_the_rollback()
    {
        await CreateExistingServiceAsync();

        await WithControllerAsync(async () =>
        {
            await WaitForOutputAsync("LoadBalancer Cluster 10.0.0.0/8", GetOwnService);
            await WaitForOutputAsync("20000 20001", GetSlicePorts);
            await WaitForOutputAsync("SingleStack", "get service ingress-clarion -o jsonpath={..ipFamilyPolicy}");
            Assert.Empty((await RunKubectlAsync(GetExistingPorts)).Trim());

            await RunKubectlAsync($"label service -n edge front {ClassLabel}=clarion");
            await WaitForOutputAsync("plain https 20000 20001", GetExistingPorts);
            await WaitForOutputAsync("ClusterIP", GetOwnService);
            await WaitForAddressesAsync("shop=192.0.2.99");

            await RunKubectlAsync($"label service -n edge front {ClassLabel}-");
            await WaitForOutputAsync("", GetExistingPorts);
            await WaitForOutputAsync("LoadBalancer Cluster 10.0.0.0/8", GetOwnService);
            await WaitForAddressesAsync("shop=192.0.2.99");
        });
    }

    [Fact]
    public async Task Existing_Service_and_its_address_outlast_the_class()
    {
        await CreateExistingServiceAsync();
        await RunKubectlAsync($"set selector service -n edge front {ClassLabel}=clarion");
        var before = await RunKubectlAsync("get service -n edge front -o yaml");

        await WithControllerAsync(async () =>
        {
            await WaitForOutputAsync("plain https 20000 20001", GetExistingPorts);
            await WaitForAddressesAsync("shop=192.0.2.99");
            await RunKubectlAsync("delete ingressclass clarion");
            await WaitForOutputAsync("", GetExistingPorts);
            await WaitForAddressesAsync("shop=192.0.2.99");
        });

        Assert.Equal(before, await RunKubectlAsync("get service -n edge front -o yaml"));
    }

    [Fact]
    public async Task Endpoints_that_return_are_reported_and_an_unlisted_Service_gets_none()
    {
        await CreateExistingServiceAsync();
        await RunKubectlAsync("create service clusterip -n edge other --tcp 80");
        await RunKubectlAsync($"label service -n edge front other {ClassLabel}=clarion");

        await WithControllerAsync(async () =>
        {
            await WaitForOutputAsync("front-v4 front-v6", "get endpointslice -n edge -o jsonpath={..metadata.name}");
            await WaitForOutputAsync("clarion", GetEventSubjects("SettingIgnored"));
            await RunKubectlAsync("create -n edge -f -", """
                apiVersion: discovery.k8s.io/v1
                kind: EndpointSlice
                metadata: {name: front-old, namespace: edge, labels: {kubernetes.io/service-name: front}}
                addressType: IPv4
                endpoints: [{addresses: [10.244.0.5]}]
                """);
            await WaitForOutputAsync("clarion", GetEventSubjects("ForeignEndpoints"));
        });
    }

    [Theory]
    [InlineData("delete service -n edge front")]
    [InlineData("annotate --overwrite ingressclass clarion ingress.clarion-lb.dev/existing-services=front")]
    [InlineData("patch service -n edge front --type merge -p '{\"metadata\": {\"annotations\": null}, "
        + "\"spec\": {\"type\": \"ClusterIP\"}}'")]
    public async Task Class_gets_a_load_balancer_IP_only_if_its_existing_Service_has_one(string edit)
    {
        await CreateExistingServiceAsync();
        await RunKubectlAsync(edit);

        await WithControllerAsync(() => WaitForOutputAsync("ClusterIP", GetOwnService));
    }

    [Fact]
    public async Task Recreated_Service_of_a_class_gets_the_address_record_of_the_deleted_one()
    {
        const string Record = "service=default/ingress-clarion ips=192.0.2.7";
        const string Output = @"--ignore-not-found -o 'jsonpath={..annotations.clarion-lb\.dev/address-record}'";
        await RunKubectlAsync("apply -f -", ClassManifest);

        await WithControllerAsync(async () =>
        {
            await WaitForOutputAsync("20000 20001", GetSlicePorts);
            await RunKubectlAsync($"annotate service ingress-clarion 'clarion-lb.dev/address-record={Record}'");
            await WaitForOutputAsync(Record, $"get ingressclass clarion {Output}");
        });
        await RunKubectlAsync("delete service ingress-clarion");

        await WithControllerAsync(() => WaitForOutputAsync(Record, $"get service ingress-clarion {Output}"));
    }

    [Fact]
    public async Task Ingress_that_loses_a_path_to_another_namespace_gets_an_Event()
    {
        await RunKubectlAsync("apply -f -", ClassManifest);
        await RunKubectlAsync("create namespace shop");
        await RunKubectlAsync("create ingress old --class clarion --rule 'shop.example/*=web:80'");
        await RunKubectlAsync("create ingress site -n shop --class clarion --rule 'shop.example/*=web:80'");

        await WithControllerAsync(() => WaitForOutputAsync(
            "site", GetEventSubjects("PathNotServed")));
    }

    [Fact]
    public async Task Class_gets_its_EndpointSlice_if_every_write_takes_three_seconds()
    {
        await RunKubectlAsync("apply -f -", ClassManifest);

        await WithControllerAsync(
            _ => WaitForOutputAsync("20000 20001", GetSlicePorts), InterceptingHandler.Delay(TimeSpan.FromSeconds(3)));
    }

    private static string GetEventSubjects(string reason) =>
        $"get events -A --field-selector reason={reason} -o jsonpath={{..involvedObject.name}}";

    private async Task CreateExistingServiceAsync()
    {
        await RunKubectlAsync("create namespace edge");
        await RunKubectlAsync("create -n edge -f -", """
            apiVersion: networking.k8s.io/v1
            kind: IngressClass
            metadata:
              name: clarion
              annotations:
                ingress.clarion-lb.dev/serve-classes: nginx
                ingress.clarion-lb.dev/existing-services: edge/front
            spec: {controller: clarion-lb.dev/ingress}
            ---
            apiVersion: v1
            kind: Service
            metadata:
              name: front
              namespace: edge
              annotations: {service.beta.kubernetes.io/load-balancer-source-ranges: 10.0.0.0/8}
            spec:
              type: LoadBalancer
              selector: {app: nginx}
              ports: [{name: plain, port: 80}, {name: https, port: 8443}, {name: ssh, port: 22}]
            """);
        await SetAddressAsync("service -n edge front", "192.0.2.99");
        await RunKubectlAsync("create ingress shop --class nginx --rule 'shop.example/*=web:80'");
    }

    private Task WithControllerAsync(Func<Task> steps) => WithControllerAsync(_ => steps());

    /// <summary>Runs a controller during some steps, and asserts that it becomes ready without warnings.</summary>
    private async Task WithControllerAsync(
        Func<GatewayControllerComponent, Task> steps, WriteInterceptor? intercept = null)
    {
        using var logs = new TestLogs();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        await using var client = intercept is null
            ? KubernetesClient.Connect(server.CreateConfiguration(), TimeProvider.System, NullLoggerFactory.Instance)
            : InterceptingHandler.CreateClient(server, intercept);
        using var controller = new GatewayControllerComponent(
            "pod", "default", 0, client, TimeProvider.System, logs, servesIngress: true)
        {
            DefaultLoadBalancerClass = "example.com/lb",
        };
        var run = controller.RunAsync(stop.Token);
        try
        {
            await steps(controller);
            Assert.Null(controller.NotReadyReason);
            Assert.DoesNotContain(
                logs.Warnings, line => line.Contains("gateway.networking", StringComparison.Ordinal));
        }
        finally
        {
            await stop.CancelAsync();
            await run;
        }
    }

    private Task<string> SetClassAsync(string ingress, string className) =>
        RunKubectlAsync($"patch ingress {ingress} --type merge -p 'spec: {{ingressClassName: {className}}}'");

    private Task<string> SetAddressAsync(string target, string ip) => RunKubectlAsync(
        $"patch {target} --subresource status --type merge -p 'status: {{loadBalancer: {{ingress: [{{ip: {ip}}}]}}}}'");

    private Task<string> WaitForAddressesAsync(string expected) => WaitForOutputAsync(
        expected, "get ingress -o 'jsonpath={range .items[*]}{.metadata.name}={.status..ip} {end}'");

    private Task<string> WaitForOutputAsync(string expected, string arguments) => Eventually.WaitUntilAsync(
        $"kubectl {arguments} shows {expected}", TimeSpan.FromMinutes(1), _ => RunKubectlAsync(arguments),
        output => output.Trim() == expected, Cancellation);

    private Task<string> RunKubectlAsync(string arguments, string? input = null) =>
        server.RunKubectlAsync(arguments, input, Cancellation);
}
