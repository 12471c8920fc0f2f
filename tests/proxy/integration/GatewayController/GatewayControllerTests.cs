using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Clarion.Distribution.Client;
using Clarion.Distribution.Server;
using Clarion.GatewayController;
using Clarion.Kubernetes.Client;
using Clarion.Routing.Distribution;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Network;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Proxy.GatewayController;

/// <summary>
/// Tests gateway controllers against an API server that has only a subset of the Gateway API CRDs. Some of the CRDs use
/// the older API versions from 2024.
/// </summary>
[NeedsApiServer]
public sealed class GatewayControllerTests : IAsyncLifetime
{
    private const string Group = "gateway.networking.k8s.io";

    /// <summary>The Service that the controller creates for the Gateway <c>one</c>.</summary>
    private const string Service = "one-ba2719ef";

    private static readonly (string Kind, string Plural, string Version, string Spec)[] Objects =
    [
        ("GatewayClass", "gatewayclasses", "v1", "controllerName: clarion-lb.dev/gateway"),
        ("Gateway", "gateways", "v1", "gatewayClassName: one, listeners: [{name: tcp, port: 25, protocol: TCP}]"),
        ("TCPRoute", "tcproutes", "v1alpha2",
            "parentRefs: [{name: one}], rules: [{backendRefs: [{name: mail, port: 25}]}]"),
        ("BackendTLSPolicy", "backendtlspolicies", "v1alpha3",
            "targetRefs: [{group: '', kind: Service, name: mail}], validation: {hostname: mail.example, "
            + "caCertificateRefs: [{group: certificates.k8s.io, kind: ClusterTrustBundle, name: ca}]}"),
    ];

    private readonly AdjustableClock clock = new();
    private LocalApiServer server = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        server = await LocalApiServer.StartAsync(
            "--feature-gates=ClusterTrustBundle=true",
            "--runtime-config=certificates.k8s.io/v1beta1=true");
        await RunKubectlAsync("create -f -", string.Join('\n', Objects.Select(resource => MinimalCrds.Create(
            Group, resource.Version, resource.Kind, resource.Plural, isNamespaced: resource.Kind != "GatewayClass"))));
        await RunKubectlAsync("apply -f -", string.Join("\n---\n", Objects.Select(resource =>
            $"apiVersion: {Group}/{resource.Version}\nkind: {resource.Kind}\nmetadata: {{name: one}}\nspec: "
                + $"{{{resource.Spec}}}")));
        await RunKubectlAsync("create service clusterip mail --tcp 25");
        // An application's Service may have the name of the Gateway.
        await RunKubectlAsync("create service clusterip one --tcp 80");
    }

    public async ValueTask DisposeAsync() => await server.DisposeAsync();

    [Fact]
    public async Task Successive_controllers_reconcile_statuses_Services_and_EndpointSlices()
    {
        using var stopAll = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        using var stopFirst = CancellationTokenSource.CreateLinkedTokenSource(stopAll.Token);
        var controllersTask = RunControllerAsync("first", stopFirst.Token);
        try
        {
            await WaitForOutputAsync("Accepted ResolvedRefs", "get tcproute one -o jsonpath={..reason}");
            controllersTask = Task.WhenAll(controllersTask, RunControllerAsync("second", stopAll.Token));
            // ClusterTrustBundle reached v1beta1 in Kubernetes 1.33.
            if (await server.GetMinorVersionAsync(Cancellation) >= 33)
                await VerifyTrustBundleAsync();
            await stopFirst.CancelAsync();
            await RunKubectlAsync(
                $$"""patch endpointslice {{Service}}-v4 -p '{"endpoints": [{"addresses": ["192.0.2.66"]}]}'""");
            await WaitForOutputAsync(
                "20000[]", $"get endpointslice {Service}-v4 -o 'jsonpath={{..port}}[{{..addresses}}]'");
            await VerifyRoutabilityChangesAsync();
        }
        finally
        {
            await stopAll.CancelAsync();
            await controllersTask;
        }
    }

    [Fact]
    public async Task Controller_applies_a_TrafficPolicy_and_follows_its_Secret()
    {
        const string GetStatus = "get trafficpolicy one -o jsonpath={.status..message}[{.status..reason}]";
        await RunKubectlAsync($"create -f {Path.Combine(SourceTree.Root, "deploy/chart/clarion-crds.yaml")}");
        await RunKubectlAsync(
            "patch gateway one --type merge -p 'spec: {listeners: [{name: a, port: 80, protocol: HTTP}]}'");
        await RunKubectlAsync("apply -f -", """
            apiVersion: clarion-lb.dev/v1alpha1
            kind: TrafficPolicy
            metadata: {name: one}
            spec:
              targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: one}]
              basicAuth: {secretRef: {name: users}}
              sourceRanges: {allow: [10.0.0.0/8]}
              headers: {request: {remove: [X-Debug]}}
              service: {loadBalancerClass: example.com/internal}
            """);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var controller = RunControllerAsync("first", stop.Token);
        try
        {
            await WaitForOutputAsync("Secret default/users not found", GetStatus);
            await WaitForOutputAsync(Service, "get service");
            await RunKubectlAsync($"create secret generic users --from-literal auth=ann:{{SHA}}{new string('A', 27)}=");
            await WaitForOutputAsync("[Accepted ResolvedRefs]", GetStatus);
            await WaitForOutputAsync(
                "example.com/internal10.0.0.0/8",
                "get service -o jsonpath={..loadBalancerClass}{..loadBalancerSourceRanges[0]}");
            await VerifyRestartWaitsForTheSecretAsync();
            await RunKubectlAsync("delete secret users");
            await WaitForOutputAsync("Secret default/users not found", GetStatus);
        }
        finally
        {
            await stop.CancelAsync();
            await controller;
        }
    }

    [Fact]
    public async Task Surviving_controller_reports_a_stale_proxy_and_removes_a_dead_one()
    {
        const string GetReadiness = "get endpointslice -o jsonpath={..conditions.ready} "
            + "-l endpointslice.kubernetes.io/managed-by=gateway.clarion-lb.dev";
        await RunKubectlAsync("patch gateway one --type merge -p 'spec: {addresses: [{routability: Cluster}]}'");
        await RunKubectlAsync("apply -f -", "apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: default}");
        await RunKubectlAsync("run proxy --image none --labels app=metallb,component=gateway-proxy");
        await SetProxyReadinessAsync("True");
        await using var leaderNetwork = TcpProxy.Start(server.Port);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        List<Task> tasks = [RunControllerAsync("first", leaderNetwork.Port, proxyPort: 0, stop.Token)];
        try
        {
            await WaitForOutputAsync("true", GetReadiness);
            var port = FreePorts.Take(1)[0];
            tasks.Add(RunControllerAsync("second", server.Port, port, stop.Token));
            tasks.Add(RunRejectingProxyAsync(port, stop.Token));
            await RunKubectlAsync("wait gateway/one --for condition=Programmed=True --timeout 1m");

            // The leader's node dies, so the leader does not release its Lease.
            leaderNetwork.RefusesConnections = true;
            leaderNetwork.Freeze();
            await RunKubectlAsync("wait gateway/one --for condition=Programmed=False --timeout 2m");
            await WaitForOutputAsync("rejected the configuration: Broken.", "get gateway one -o jsonpath={..message}");

            await SetProxyReadinessAsync("False");
            await WaitForOutputAsync("false", GetReadiness);
            await WaitForOutputAsync("No proxy is Ready", "get gateway one -o jsonpath={..message}");
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(tasks).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    [Fact]
    public async Task Controller_records_its_namespace_and_reports_a_certificate_that_expires_later()
    {
        const string GetReasons = "get gateway one -o jsonpath={.status.listeners..reason}";
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=site", key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, clock.GetUtcNow().AddHours(1));
        await RunKubectlAsync("create -f -", $$"""
            {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "site"}, "type": "kubernetes.io/tls",
             "stringData": {"tls.crt": "{{certificate.ExportCertificatePem().ReplaceLineEndings("\\n")}}",
               "tls.key": "{{key.ExportPkcs8PrivateKeyPem().ReplaceLineEndings("\\n")}}"} }
            """);
        await RunKubectlAsync("patch gateway one --type merge -p 'spec: {addresses: [{routability: Cluster}], "
            + "listeners: [{name: a, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: site}]}}]}'");
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var controller = RunControllerAsync("first", stop.Token);
        try
        {
            await WaitForOutputAsync("ResolvedRefs Programmed", GetReasons);
            Assert.DoesNotContain("CertificateExpired", await RunKubectlAsync(GetReasons), StringComparison.Ordinal);

            clock.Offset = TimeSpan.FromHours(2);
            await WaitForOutputAsync("Programmed NoConflicts CertificateExpired", GetReasons);

            await WaitForOutputAsync("default", "get gatewayclass one -o 'jsonpath="
                + $"{{.status.conditions[?(@.type==\"clarion-lb.dev/ComponentNamespace\")].message}}'");
        }
        finally
        {
            await stop.CancelAsync();
            await controller;
        }
    }

    private Task<string> SetProxyReadinessAsync(string status) => RunKubectlAsync(
        "patch pod proxy --subresource status --type merge -p 'status: {podIP: 192.0.2.7, podIPs: [{ip: 192.0.2.7}], "
        + $"conditions: [{{type: Ready, status: \"{status}\"}}]}}'");

    private async Task RunRejectingProxyAsync(int port, CancellationToken cancellationToken)
    {
        var folder = Directory.CreateDirectory(Path.Combine(server.Folder, "proxy")).FullName;
        await WaitForOutputAsync("tls.key", "get secret clarion-gateway-proxy --ignore-not-found -o jsonpath={.data}");
        var data = await RunKubectlAsync("get secret clarion-gateway-proxy -o jsonpath={.data}");
        foreach (var (name, value) in JsonNode.Parse(data)!.AsObject())
        {
            await File.WriteAllBytesAsync(
                Path.Combine(folder, name), Convert.FromBase64String((string)value!), cancellationToken);
        }

        var connector = new ControllerConnector(new DnsEndPoint("127.0.0.1", port), folder, TimeProvider.System);
        var client = new SnapshotClient(connector, "proxy", TimeProvider.System, NullLogger.Instance);
        await client.RunAsync(Reject, cancellationToken);

        Task<bool> Reject(SnapshotChange? _)
        {
            client.Reject(new InvalidOperationException("Broken."));
            return Task.FromResult(false);
        }
    }

    /// <summary>Runs the translation of a new replica, and delays its first request for the Secret.</summary>
    private async Task VerifyRestartWaitsForTheSecretAsync()
    {
        await using var client =
            KubernetesClient.Connect(server.CreateConfiguration(), TimeProvider.System, NullLoggerFactory.Instance);
        var informers = new GatewayInformers(client, "default", clock, NullLogger.Instance);
        var credentials = new ProxyCredentialProvisioner(client, "default", clock, NullLogger.Instance);
        var loop = new TranslationLoop(informers, new SnapshotSource(), credentials, clock, NullLogger.Instance);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        List<Task> tasks =
        [
            .. informers.All.Select(informer => informer.RunAsync(stop.Token)),
            credentials.RunAsync(stop.Token), loop.RunAsync(stop.Token),
        ];
        try
        {
            await WaitUntilAsync("the Secret is looked up", () => informers.NamedSecrets.IsLoading);
            var iteration = loop.LastIteration;
            await WaitUntilAsync("the translation has ended", () => loop.LastIteration != iteration);
            Assert.Null(loop.Current);

            tasks.Add(informers.NamedSecrets.RunAsync(stop.Token));
            await WaitUntilAsync("the first result exists", () => loop.Current is not null);
            Assert.NotNull(loop.Current!.Snapshot.Policies["default/one"].BasicAuth);
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(tasks).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        static Task WaitUntilAsync(string goal, Func<bool> isReached) => Eventually.WaitUntilAsync(
            goal, TimeSpan.FromSeconds(60), _ => Task.FromResult(isReached()), reached => reached, Cancellation);
    }

    private async Task VerifyTrustBundleAsync()
    {
        await WaitForOutputAsync("NoValidCACertificate", "get backendtlspolicy one -o jsonpath={..reason}");
        using var certificates = new TestCertificateAuthority();
        await RunKubectlAsync("create -f -", $$"""
            {"apiVersion": "certificates.k8s.io/v1beta1", "kind": "ClusterTrustBundle", "metadata": {"name": "ca"},
             "spec": {"trustBundle": "{{certificates.CertificatePem.ReplaceLineEndings("\\n")}}"} }
            """);
        await WaitForOutputAsync("Accepted ResolvedRefs", "get backendtlspolicy one -o jsonpath={..reason}");
    }

    private async Task VerifyRoutabilityChangesAsync()
    {
        await RequestAddressAsync("routability: Cluster");
        await WaitForOutputAsync("ClusterIP", $"get service {Service} -o jsonpath={{.spec.type}}");
        await RequestAddressAsync("routability: Cluster, value: 192.0.2.1");
        await WaitForOutputAsync("failed to allocate", "get gateway one -o jsonpath={.status.conditions}");
        await RequestAddressAsync("routability: Cluster, value: 192.0.2.2");
        await WaitForOutputAsync("failed to allocate IP 192.0.2.2", "get gateway one -o jsonpath={.status.conditions}");
        await RequestAddressAsync("routability: Cluster, value: 10.0.0.9");
        await WaitForOutputAsync("10.0.0.9", "get gateway one -o jsonpath={.status.addresses}");
        await RequestAddressAsync("");
        await WaitForOutputAsync("LoadBalancer", $"get service {Service} -o jsonpath={{.spec.type}}");

        Task RequestAddressAsync(string address) =>
            RunKubectlAsync($"patch gateway one --type merge -p 'spec: {{addresses: [{{{address}}}]}}'");
    }

    private Task RunControllerAsync(string pod, CancellationToken cancellationToken) =>
        RunControllerAsync(pod, server.Port, proxyPort: 0, cancellationToken);

    private async Task RunControllerAsync(string pod, int apiPort, int proxyPort, CancellationToken cancellationToken)
    {
        await using var client = KubernetesClient.Connect(
            server.CreateConfiguration() with { Server = new Uri($"https://127.0.0.1:{apiPort}") }, TimeProvider.System,
            NullLoggerFactory.Instance);
        using var controller = new GatewayControllerComponent(
            pod, "default", proxyPort, client, clock, NullLoggerFactory.Instance);
        await controller.RunAsync(cancellationToken);
    }

    private Task<string> WaitForOutputAsync(string expected, string arguments) => Eventually.WaitUntilAsync(
        $"kubectl {arguments} shows {expected}", TimeSpan.FromMinutes(1), _ => RunKubectlAsync(arguments),
        output => output.Contains(expected, StringComparison.Ordinal), Cancellation);

    private Task<string> RunKubectlAsync(string arguments, string? input = null) =>
        server.RunKubectlAsync(arguments, input, Cancellation);

    /// <summary>The system's time provider with a wall clock that a test can set ahead.</summary>
    private sealed class AdjustableClock : TimeProvider
    {
        public TimeSpan Offset { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Offset;
    }
}
