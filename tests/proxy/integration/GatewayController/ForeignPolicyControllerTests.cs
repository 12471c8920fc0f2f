using Clarion.Distribution.Server;
using Clarion.GatewayController;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Kubernetes.Informers;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Proxy.GatewayController;

/// <summary>Tests the gateway controller with a SecurityPolicy whose CRD is installed while it runs.</summary>
[NeedsApiServer]
public sealed class ForeignPolicyControllerTests : IAsyncLifetime
{
    private const string GatewayGroup = "gateway.networking.k8s.io";

    private const string Site =
        """
        apiVersion: gateway.networking.k8s.io/v1
        kind: GatewayClass
        metadata: {name: clarion}
        spec: {controllerName: clarion-lb.dev/gateway}
        ---
        apiVersion: gateway.networking.k8s.io/v1
        kind: Gateway
        metadata: {name: new}
        spec: {gatewayClassName: clarion, listeners: [{name: web, port: 8080, protocol: HTTP}]}
        ---
        apiVersion: gateway.networking.k8s.io/v1
        kind: HTTPRoute
        metadata: {name: wiki}
        spec: {parentRefs: [{name: old}, {name: new}], rules: [{backendRefs: [{name: wiki, port: 80}]}]}
        """;

    private const string Policy =
        """
        apiVersion: gateway.envoyproxy.io/v1alpha1
        kind: SecurityPolicy
        metadata: {name: staff}
        spec:
          targetSelectors: [{kind: HTTPRoute, matchLabels: {private: "true"}}]
          oidc: {clientID: wiki}
        """;

    private LocalApiServer server = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        server = await LocalApiServer.StartAsync();
        await InstallCrdAsync(GatewayGroup, "v1", "GatewayClass", "gatewayclasses");
        await InstallCrdAsync(GatewayGroup, "v1", "Gateway", "gateways");
        await InstallCrdAsync(GatewayGroup, "v1", "HTTPRoute", "httproutes");
        await RunKubectlAsync("create service clusterip wiki --tcp 80");
        await RunKubectlAsync("apply -f -", Site);
    }

    public async ValueTask DisposeAsync() => await server.DisposeAsync();

    [Fact]
    public async Task Route_fails_closed_until_the_policy_is_acknowledged()
    {
        await using var client = Connect(server.CreateConfiguration());
        using var controller = new GatewayControllerComponent(
            "pod", "default", 0, client, TimeProvider.System, NullLoggerFactory.Instance);
        await using var tasks = new BackgroundTasks();
        tasks.Start(controller.RunAsync);
        await WaitForReasonsAsync("Accepted ResolvedRefs");

        await InstallCrdAsync("gateway.envoyproxy.io", "v1alpha1", "SecurityPolicy", "securitypolicies");
        await RunKubectlAsync("apply -f -", Policy);
        await RunKubectlAsync("label httproute wiki private=true");
        await WaitForReasonsAsync("Accepted ResolvedRefs ForeignPolicyBlocksTraffic");
        await WaitForOutputAsync(
            "Warning ForeignPolicyBlocksTraffic",
            "get events --field-selector involvedObject.kind=HTTPRoute -o 'jsonpath={..type} {..reason}'");
        await VerifyRestartWaitsForThePoliciesAsync(client);
        await VerifyMissingPermissionIsOnlyAWarningAsync();

        await RunKubectlAsync("annotate httproute wiki clarion-lb.dev/acknowledge-unsupported=SecurityPolicy/staff");
        await WaitForReasonsAsync("Accepted ResolvedRefs SettingAcknowledged");
        await RunKubectlAsync("label httproute wiki private-");
        await WaitForReasonsAsync("Accepted ResolvedRefs");
        Assert.Empty((await RunKubectlAsync("get securitypolicy staff -o jsonpath={.status}")).Trim());
    }

    private static KubernetesClient Connect(ClientConfiguration configuration) =>
        KubernetesClient.Connect(configuration, TimeProvider.System, NullLoggerFactory.Instance);

    private static Task<bool> WaitUntilAsync(string goal, Func<bool> isReached) => Eventually.WaitUntilAsync(
        goal, TimeSpan.FromMinutes(1), _ => Task.FromResult(isReached()), reached => reached, Cancellation);

    /// <summary>Runs the translation of a new replica, and delays its informer for SecurityPolicies.</summary>
    private static async Task VerifyRestartWaitsForThePoliciesAsync(KubernetesClient client)
    {
        var time = TimeProvider.System;
        var informers = new GatewayInformers(client, "default", time, NullLogger.Instance);
        var credentials = new ProxyCredentialProvisioner(client, "default", time, NullLogger.Instance);
        var loop = new TranslationLoop(informers, new SnapshotSource(), credentials, time, NullLogger.Instance);
        IInformer delayed = informers.ForeignPolicies.All[0];
        await using var tasks = new BackgroundTasks();
        foreach (var informer in informers.All.Except([delayed]))
            tasks.Start(informer.RunAsync);
        tasks.Start(credentials.RunAsync);
        tasks.Start(loop.RunAsync);

        await WaitUntilAsync(
            "only the policies are missing",
            () => loop.LastIteration is not null && informers.Unsynced.SequenceEqual([delayed]));
        var iteration = loop.LastIteration;
        await WaitUntilAsync("the loop has run again", () => loop.LastIteration != iteration);
        Assert.Null(loop.Current);

        tasks.Start(delayed.RunAsync);
        await WaitUntilAsync("the first result exists", () => loop.Current is not null);
        Assert.True(Assert.Single(loop.Current!.Snapshot.Policies).Value.DeniesAll);
    }

    private async Task VerifyMissingPermissionIsOnlyAWarningAsync()
    {
        await RunKubectlAsync("create serviceaccount limited");
        var token = (await RunKubectlAsync("create token limited")).Trim();
        await using var client = Connect(server.CreateConfiguration(token: token));
        using var logs = new TestLogs();
        var informers = new ForeignPolicyInformers(client, TimeProvider.System, logs);
        await using var tasks = new BackgroundTasks();
        foreach (var informer in informers.All)
            tasks.Start(informer.RunAsync);

        await WaitUntilAsync("all lists have failed", () => informers.All.All(informer => informer.Error is not null));

        Assert.Empty(informers.GetUnsynced());
        Assert.Contains(
            logs.Warnings,
            line => line.Contains("securitypolicies.gateway.envoyproxy.io, so Clarion", StringComparison.Ordinal));
    }

    private Task<string> InstallCrdAsync(string group, string version, string kind, string plural) =>
        RunKubectlAsync(
            "create -f -", MinimalCrds.Create(group, version, kind, plural, isNamespaced: kind != "GatewayClass"));

    private Task<string> WaitForReasonsAsync(string expected) =>
        WaitForOutputAsync(expected, "get httproute wiki -o jsonpath={..reason}");

    private Task<string> WaitForOutputAsync(string expected, string arguments) => Eventually.WaitUntilAsync(
        $"kubectl {arguments} shows {expected}", TimeSpan.FromMinutes(1), _ => RunKubectlAsync(arguments),
        output => output.Trim() == expected, Cancellation);

    private Task<string> RunKubectlAsync(string arguments, string? input = null) =>
        server.RunKubectlAsync(arguments, input, Cancellation);
}
