using System.Text.Json.Nodes;
using Clarion.CommandLine;

namespace Clarion.Tests.Integration.Inspection.Findings;

/// <summary>Tests how the commands report the pools and annotations of Cilium and kube-vip.</summary>
public sealed class ForeignAnnotationTests
{
    private const string CiliumPool =
        "{apiVersion: cilium.io/v2, kind: CiliumLoadBalancerIPPool, metadata: {name: lan}}";

    [Theory]
    [InlineData("warnings")]
    [InlineData("status")]
    public async Task Cilium_pool_is_a_notice_that_recommends_a_class(string command)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        var run = await RecordedCli.RunAsync(api.Add(CiliumPool), command);
        Assert.Contains("CiliumLoadBalancerIPPool/lan", run.Output, StringComparison.Ordinal);
        Assert.Contains("loadBalancerClass", run.Output, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Success, run.ExitCode);
    }

    [Theory]
    [InlineData("warnings")]
    [InlineData("explain web")]
    public async Task Request_that_would_move_an_IP_is_reported(string command)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Modify("Service", "web", service =>
        {
            service["metadata"]!["annotations"] ??= new JsonObject();
            service["metadata"]!["annotations"]!["lbipam.cilium.io/ips"] = "203.0.113.9";
        });
        var run = await RecordedCli.RunAsync(api, $"{command} -o json");
        Assert.Contains("requests 203.0.113.9, but the Service keeps", run.Output, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Success, run.ExitCode);
    }

    [Theory]
    [InlineData("kube-vip.io/loadbalancerIPs: 0.0.0.0", "DHCP", false)]
    [InlineData("kube-vip.io/egress: 'true'", "kube-vip.io/egress", true)]
    [InlineData("lbipam.cilium.io/ips: 192.0.2.1, metallb.io/loadBalancerIPs: 192.0.2.2", "precedence", true)]
    public async Task Validate_command_checks_Services_and_Gateways(string annotations, string text, bool isValid)
    {
        string[] manifests =
        [
            $$"""
            apiVersion: v1
            kind: Service
            metadata: {name: web, annotations: { {{annotations}} } }
            spec: {type: LoadBalancer, ports: [{port: 80}]}
            """,
            $$"""
            apiVersion: gateway.networking.k8s.io/v1
            kind: Gateway
            metadata: {name: edge}
            spec:
              gatewayClassName: clarion
              infrastructure: {annotations: { {{annotations}} } }
              listeners: [{name: http, port: 80, protocol: HTTP}]
            """,
        ];
        foreach (var manifest in manifests)
        {
            var run = await CliRun.RunAsync(["validate", "-"], manifest);
            Assert.Contains(text, run.Output, StringComparison.Ordinal);
            Assert.Equal(isValid, run.ExitCode == ExitCode.Success);
        }
    }
}
