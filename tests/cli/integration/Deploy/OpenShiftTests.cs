using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.GatewayController;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>Tests the shipped permissions on an API server that imitates OpenShift's admission rules.</summary>
[NeedsApiServer]
public sealed class OpenShiftTests : IAsyncLifetime
{
    private const string GetProgrammed = "get gateway shop -o 'jsonpath={range .status.conditions[?(@.type==\""
        + "Programmed\")]}{.status} {.reason}: {.message}{end}'";

    /// <summary>The condition when all writes have succeeded. No proxy runs in these tests.</summary>
    private const string OnlyProxiesAreMissing = "False NoProxyReady";

    /// <summary>The policy stands in for the admission plugin RestrictedEndpointsAdmission.</summary>
    private const string Objects = """
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata: {name: endpoints}
        spec:
          matchConstraints:
            resourceRules:
              - apiGroups: [discovery.k8s.io]
                apiVersions: [v1]
                resources: [endpointslices]
                operations: [CREATE, UPDATE]
          validations:
            - reason: Forbidden
              message: restricted address
              expression: >-
                authorizer.group('discovery.k8s.io').resource('endpointslices').subresource('restricted')
                .namespace(request.namespace).check('create').allowed()
        ---
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicyBinding
        metadata: {name: endpoints}
        spec: {policyName: endpoints, validationActions: [Deny]}
        ---
        apiVersion: gateway.networking.k8s.io/v1
        kind: GatewayClass
        metadata: {name: clarion}
        spec: {controllerName: clarion-lb.dev/gateway}
        ---
        apiVersion: gateway.networking.k8s.io/v1
        kind: Gateway
        metadata: {name: shop}
        spec:
          gatewayClassName: clarion
          addresses: [{routability: Cluster}]
          listeners: [{name: http, port: 80, protocol: HTTP}]
        """;

    private static readonly string Manifests = Path.Combine(SourceTree.Root, "deploy/manifests");

    private LocalApiServer server = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        server = await LocalApiServer.StartAsync("--enable-admission-plugins=OwnerReferencesPermissionEnforcement");
        await RunKubectlAsync($"apply -f {Manifests}/clarion-native.yaml -f {Manifests}/clarion-ingress.yaml -n ''");
    }

    public async ValueTask DisposeAsync() => await server.DisposeAsync();

    [Fact]
    public async Task New_speaker_takes_over_the_report_of_its_predecessor()
    {
        const string AsSpeaker = "-n metallb-system --as system:serviceaccount:metallb-system:speaker";
        await RunKubectlAsync($"create -f - {AsSpeaker}", CreateReport("old"));

        await RunKubectlAsync($"replace -f - {AsSpeaker}", CreateReport("new"));

        Assert.Equal("new", await RunKubectlAsync("get speakerreports -A -o jsonpath={..ownerReferences[0].name}"));

        static string CreateReport(string pod) => $$"""
            apiVersion: {{Kinds.SpeakerReport.ApiVersion}}
            kind: SpeakerReport
            metadata: {name: n1, ownerReferences: [{apiVersion: v1, kind: Pod, name: {{pod}}, uid: {{pod}}}]}
            """;
    }

    [Fact]
    public async Task Gateway_and_IngressClass_report_rejected_endpoints_until_the_permission_returns()
    {
        await CreateGatewayAsync();
        await using var client = Connect();
        using var controller = CreateController(client);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var run = controller.RunAsync(stop.Token);
        try
        {
            await WaitForOutputAsync("IPv4 IPv6", "get endpointslices -n clarion-gateway -o jsonpath={..addressType}");
            await WaitForOutputAsync(OnlyProxiesAreMissing, GetProgrammed);

            await RevokeRestrictedPermissionAsync();
            await AddProxyAsync("192.0.2.7");
            var condition = await WaitForOutputAsync("False WriteRejected", GetProgrammed);
            Assert.Contains("restricted address", condition, StringComparison.Ordinal);
            Assert.DoesNotContain("grant verb", condition, StringComparison.Ordinal);
            await WaitForOutputAsync(
                "restricted address", "get events -A --field-selector involvedObject.kind=IngressClass");

            await RunKubectlAsync($"apply -f {Manifests}/clarion-ingress.yaml -n ''");
            await AddProxyAsync("192.0.2.8");
            await WaitForOutputAsync("192.0.2.7,192.0.2.8", "get endpointslices");
            await WaitForOutputAsync(OnlyProxiesAreMissing, GetProgrammed);
        }
        finally
        {
            await stop.CancelAsync();
            await run;
        }
    }

    [Fact]
    public async Task Gateway_reports_an_admission_webhook_that_does_not_respond()
    {
        await CreateGatewayAsync();
        using var silentWebhook = new TcpListener(IPAddress.Loopback, 0);
        silentWebhook.Start();
        await RunKubectlAsync("create -f -", $$"""
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingWebhookConfiguration
            metadata: {name: silent}
            webhooks:
              - name: silent.example.com
                admissionReviewVersions: [v1]
                sideEffects: None
                clientConfig: {url: "https://{{silentWebhook.LocalEndpoint}}"}
                rules: [{apiGroups: ["*"], apiVersions: [v1], resources: [endpointslices], operations: [CREATE]}]
            """);
        await using var client = Connect();
        using var controller = CreateController(client);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var run = controller.RunAsync(stop.Token);
        try
        {
            var condition = await WaitForOutputAsync("False WriteRejected", GetProgrammed);
            Assert.Contains("failed calling webhook \"silent.example.com\"", condition, StringComparison.Ordinal);

            await RunKubectlAsync("delete validatingwebhookconfiguration silent");
            await WaitForOutputAsync(OnlyProxiesAreMissing, GetProgrammed);
        }
        finally
        {
            await stop.CancelAsync();
            await run;
        }
    }

    /// <summary>OpenShift 4.19 installs Gateway API 1.2.1, whose GatewayClass has no supportedFeatures.</summary>
    [Fact]
    public async Task Status_that_an_older_CRD_prunes_is_not_written_again()
    {
        await CreateGatewayAsync();
        const string Crd = "crd/gatewayclasses.gateway.networking.k8s.io";
        await RunKubectlAsync($"patch {Crd} --type json --patch-file /dev/stdin", """
            - op: add
              path: /spec/versions/0/schema/openAPIV3Schema/properties
              value:
                status:
                  type: object
                  properties:
                    conditions: {type: array, items: {type: object, x-kubernetes-preserve-unknown-fields: true}}
            """);
        await using var client = Connect();
        using var controller = CreateController(client);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var run = controller.RunAsync(stop.Token);
        try
        {
            await WaitForOutputAsync("Accepted", "get gatewayclass clarion -o jsonpath={.status}");
            await ChangePortAsync(81);
            var writes = await GetClassWriteCountsAsync();

            await ChangePortAsync(82);
            await ChangePortAsync(83);

            Assert.Empty(await RunKubectlAsync("get gatewayclass clarion -o jsonpath={.status.supportedFeatures}"));
            Assert.NotEmpty(writes);
            Assert.Equal(writes, await GetClassWriteCountsAsync());
        }
        finally
        {
            await stop.CancelAsync();
            await run;
        }

        async Task ChangePortAsync(int port)
        {
            await RunKubectlAsync("patch gateway shop --type merge -p "
                + $"'spec: {{listeners: [{{name: port-{port}, port: {port}, protocol: HTTP}}]}}'");
            await WaitForOutputAsync($"port-{port}", "get gateway shop -o jsonpath={.status.listeners}");
        }

        Task<string> GetClassWriteCountsAsync() =>
            RunKubectlAsync("get --raw /metrics | grep '^apiserver_request_total.*gatewayclasses.*status.*PATCH'");
    }

    private static GatewayControllerComponent CreateController(KubernetesClient client) => new(
        "first", "clarion-gateway", port: 0, client, TimeProvider.System, NullLoggerFactory.Instance,
        servesIngress: true);

    private KubernetesClient Connect() => KubernetesClient.Connect(
        server.CreateConfiguration() with
        {
            Impersonation = new Impersonation("system:serviceaccount:clarion-gateway:gateway-controller"),
        },
        TimeProvider.System, NullLoggerFactory.Instance);

    private async Task CreateGatewayAsync()
    {
        await RunKubectlAsync(
            "create -f -", MinimalCrds.Create(Kinds.GatewayClass) + MinimalCrds.Create(Kinds.Gateway));
        await RunKubectlAsync("apply -f -", Objects);

        // The API server loads a new policy in the background.
        const string Probe = "apiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\nmetadata: {name: a}\n"
            + "addressType: IPv4";
        await RunKubectlAsync("create role probe --verb create --resource endpointslices");
        await RunKubectlAsync("create rolebinding probe --role probe --user bob");
        await Eventually.WaitUntilAsync(
            "the policy is enforced", TimeSpan.FromMinutes(1),
            _ => RunKubectlAsync("create -f - --as bob --dry-run=server 2>&1 || true", Probe),
            output => output.Contains("restricted address", StringComparison.Ordinal), Cancellation);
    }

    private async Task RevokeRestrictedPermissionAsync()
    {
        var role = JsonNode.Parse(await RunKubectlAsync("get clusterrole metallb-system:gateway-controller -o json"))!;
        role["rules"]!.AsArray().RemoveAll(rule => (string?)rule!["resources"]![0] == "endpointslices/restricted");
        await RunKubectlAsync("replace -f -", role.ToJsonString());
    }

    /// <summary>Adds a proxy pod that is not Ready, so that it cannot count as stale.</summary>
    private async Task AddProxyAsync(string address)
    {
        var pod = $"proxy-{address.Replace('.', '-')} -n clarion-gateway";
        await RunKubectlAsync("label namespace clarion-gateway pod-security.kubernetes.io/enforce-");
        await RunKubectlAsync($"run {pod} --image none --labels app=metallb,component=gateway-proxy");
        await RunKubectlAsync($"patch pod {pod} --subresource status --type merge "
            + $"-p 'status: {{podIP: {address}, podIPs: [{{ip: {address}}}]}}'");
    }

    private Task<string> WaitForOutputAsync(string expected, string arguments) => Eventually.WaitUntilAsync(
        $"kubectl {arguments} shows {expected}", TimeSpan.FromMinutes(1), _ => RunKubectlAsync(arguments),
        output => output.Contains(expected, StringComparison.Ordinal), Cancellation);

    private Task<string> RunKubectlAsync(string arguments, string? input = null) =>
        server.RunKubectlAsync(arguments, input, Cancellation);
}
