using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Gateways;

/// <summary>Runs <c>kubectl exec</c> through a Gateway whose backend is the API server.</summary>
[NeedsLabCluster]
public sealed class KubectlExecTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    private const string Host = "api.example";

    /// <summary>The listener uses HTTPS, because kubectl sends its token only over TLS.</summary>
    private const string Manifest =
        """
        apiVersion: gateway.networking.k8s.io/v1
        kind: Gateway
        metadata: {name: api, namespace: default}
        spec:
          gatewayClassName: clarion
          listeners: [{name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: api}]}}]
        ---
        apiVersion: gateway.networking.k8s.io/v1
        kind: HTTPRoute
        metadata: {name: api, namespace: default}
        spec:
          parentRefs: [{name: api}]
          rules: [{backendRefs: [{name: kubernetes, port: 443}]}]
        ---
        apiVersion: gateway.networking.k8s.io/v1
        kind: BackendTLSPolicy
        metadata: {name: api, namespace: default}
        spec:
          targetRefs: [{group: "", kind: Service, name: kubernetes}]
          validation:
            hostname: kubernetes.default.svc
            caCertificateRefs: [{group: "", kind: ConfigMap, name: kube-root-ca.crt}]
        """;

    private readonly string folder = Directory.CreateTempSubdirectory("clarion-exec-").FullName;

    protected override async Task PrepareAsync()
    {
        await base.PrepareAsync();
        await RunShell(GatewayApiCrds.InstallCommand);
        await RunShell(@"sed -E 's/^( +- )gateway-controller$/&\n\1--allow-control-plane-backends/' "
            + "deploy/manifests/clarion-gateway.yaml | kubectl apply -f -");
        await RunShell($"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={Host} "
            + $"-addext subjectAltName=DNS:{Host} -keyout {folder}/tls.key -out {folder}/tls.crt");
        await RunShell($"kubectl create secret tls api -n default --cert={folder}/tls.crt --key={folder}/tls.key");
        await Apply(Manifest);
    }

    protected override async Task CleanUpAsync()
    {
        await RunShell("kubectl delete -n default --ignore-not-found --cascade=foreground "
            + "gateway/api httproute/api backendtlspolicy/api secret/api; "
            + GatewayRemoval.Commands
            + GatewayApiCrds.DeleteCommand);
        ExpectHeldAddresses();
        Directory.Delete(folder, recursive: true);
        await base.CleanUpAsync();
    }

    [Fact]
    public async Task Kubectl_exec_streams_input_and_output_over_WebSocket_and_SPDY()
    {
        var address = await Eventually.WaitUntilAsync(
            "the Gateway has an address", TimeSpan.FromSeconds(120),
            _ => RunShell("kubectl get gateway -n default api -o jsonpath='{.status.addresses[0].value}'"),
            text => text.Length > 0, Cancellation);
        await RunShell("kubectl rollout status -n clarion-gateway daemonset/gateway-proxy --timeout=90s");
        await Eventually.WaitUntilAsync(
            "the API server is reachable through the Gateway", TimeSpan.FromSeconds(60),
            token => CreateKubectl(address, [], "get", "--raw=/livez", "--request-timeout=3s").RunAsync(token),
            result => result.Succeeded, Cancellation);

        await AssertExecUpgrades(address, useWebSocket: true, expectedMethod: "GET");
        await AssertExecUpgrades(address, useWebSocket: false, expectedMethod: "POST");
    }

    /// <param name="expectedMethod">
    /// The method of the handshake. It shows that kubectl has not fallen back from WebSocket to SPDY.
    /// </param>
    private async Task AssertExecUpgrades(string address, bool useWebSocket, string expectedMethod)
    {
        var command = CreateKubectl(
            address, [$"KUBECTL_REMOTE_COMMAND_WEBSOCKETS={(useWebSocket ? "true" : "false")}"],
            "exec", "-v=6", "--stdin", "-n", "web", "deploy/page", "--", "/usr/bin/perl", "-e", "print uc <STDIN>");
        var result = await (command with { Input = "hello\n" }).RunAsync(Cancellation);

        Assert.True(result.Succeeded, result.ToString());
        Assert.Equal("HELLO\n", result.Output);
        var handshake = Assert.Single(
            result.Error.Split('\n'), line => line.Contains("101 Switching Protocols", StringComparison.Ordinal));
        Assert.Contains(expectedMethod, handshake, StringComparison.Ordinal);
    }

    /// <summary>Creates a kubectl command that runs on the client host and connects to the Gateway.</summary>
    /// <param name="variables">Environment variables in the form <c>NAME=VALUE</c>.</param>
    private Command CreateKubectl(string address, string[] variables, params string[] arguments) =>
        Client.CreateCommand(
            "env",
            [
                "no_proxy=*", "NO_PROXY=*", "KUBECONFIG=/dev/null", .. variables,
                TestTools.GetPath("kubectl"), $"--server=https://{address}", $"--tls-server-name={Host}",
                $"--certificate-authority={folder}/tls.crt", "--token=admin-token", $"--cache-dir={folder}/cache",
                .. arguments,
            ]);
}
