using System.Text.RegularExpressions;

namespace Clarion.Tests.Integration.Commands.Explain;

/// <summary>Tests that <c>clarion explain</c> shows why the parents of a route pass no traffic to it.</summary>
public sealed class BlockedRouteTests
{
    private const string OnGateway = "{name: front, sectionName: http}";
    private const string OnSet = "{kind: ListenerSet, name: extra}";
    private const string BlockedState = "accepted, but its Gateway or listener reports";

    [Theory]
    [InlineData(OnGateway, "{kind: Gateway, name: front}", true)]
    [InlineData(OnGateway, "{kind: Gateway, name: front, sectionName: http}", true)]
    [InlineData(OnGateway, "{kind: Gateway, name: front, sectionName: renamed}", true)]
    [InlineData(OnGateway, "{kind: Gateway, name: front, sectionName: admin}", false)]
    [InlineData("{name: front}", "{kind: Gateway, name: front, sectionName: admin}", false)]
    [InlineData(OnGateway, "{kind: ListenerSet, name: extra}", false)]
    [InlineData(OnSet, "{kind: ListenerSet, name: extra}", true)]
    [InlineData(OnSet, "{kind: Gateway, name: front}", true)]
    [InlineData(OnSet, "{kind: Gateway, name: front, sectionName: http}", false)]
    public async Task Policy_is_shown_only_if_it_blocks_a_listener_of_the_route(
        string parent, string target, bool isBlocked)
    {
        (string Kind, string Field, string Cause)[] policies =
        [
            ("TrafficPolicy", "basicAuth: {secretRef: {name: missing}}", "Secret shop/missing"),
            ("SecurityPolicy", "jwt: {}", "SecurityPolicy shop/staff (spec.jwt)"),
        ];
        foreach (var (kind, field, cause) in policies)
        {
            var output = await ExplainAsync(parent, "{conditions: [{type: Programmed, status: 'True'}]}", $$"""
                kind: {{kind}}
                metadata: {name: staff, namespace: shop}
                spec: {targetRefs: [{{target}}], {{field}} }
                """);

            Assert.True(isBlocked == output.Contains(cause, StringComparison.Ordinal), output);
            Assert.True(isBlocked == output.Contains(BlockedState, StringComparison.Ordinal), output);
        }
    }

    /// <summary>Without a gateway controller to query, the recorded status is shown.</summary>
    [Theory]
    [InlineData("""
        {conditions: [{type: clarion-lb.dev/ForeignPolicy, status: 'True', reason: ForeignPolicyBlocksTraffic,
                       message: All traffic of Gateway shop/front is rejected because of the cause.}]}
        """)]
    [InlineData("""
        {listeners: [{name: http, attachedRoutes: 1, supportedKinds: [], conditions: [
          {type: Programmed, status: 'False', reason: InvalidCertificateRef, message: This is the cause.}]}]}
        """)]
    public async Task Block_that_only_the_status_of_the_Gateway_records_is_shown(string status)
    {
        var output = await ExplainAsync(OnGateway, status.ReplaceLineEndings(" "));

        Assert.Contains("the cause.", output, StringComparison.Ordinal);
        Assert.Contains(BlockedState, output, StringComparison.Ordinal);
    }

    /// <returns>The output without line breaks.</returns>
    private static async Task<string> ExplainAsync(string parent, string gatewayStatus, string? policy = null)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Add("{kind: GatewayClass, metadata: {name: clarion}, spec: {controllerName: clarion-lb.dev/gateway}}")
            .Add($$"""
                kind: Gateway
                metadata: {name: front, namespace: shop, uid: g}
                spec:
                  gatewayClassName: clarion
                  allowedListeners: {namespaces: {from: Same} }
                  listeners:
                  - {name: http, port: 80, protocol: HTTP}
                  - {name: admin, port: 80, protocol: HTTP, hostname: admin.example.com}
                status: {{gatewayStatus}}
                """)
            .Add("""
                kind: ListenerSet
                metadata: {name: extra, namespace: shop}
                spec: {parentRef: {name: front}, listeners: [{name: http, port: 8080, protocol: HTTP}]}
                """)
            .Add($$"""
                kind: HTTPRoute
                metadata: {name: www, namespace: shop}
                spec:
                  parentRefs: [{{parent}}]
                  hostnames: [www.example.com]
                  rules: [{filters: [{type: RequestRedirect, requestRedirect: {scheme: https} }]}]
                status: {parents: [{parentRef: {{parent}}, controllerName: clarion-lb.dev/gateway, conditions: []}]}
                """);
        if (policy is not null)
        {
            api.Add(policy).AddGatewayController().Add("""
                kind: Pod
                metadata: {name: proxy, namespace: metallb-system, labels: {app: metallb, component: gateway-proxy}}
                status: {conditions: [{type: Ready, status: "True"}]}
                """).Add("""
                kind: Service
                metadata: {name: front, namespace: shop,
                  ownerReferences: [{apiVersion: v1, kind: Gateway, name: front, uid: g}]}
                spec: {type: LoadBalancer, loadBalancerClass: other}
                status: {loadBalancer: {ingress: [{ip: 203.0.113.1}]}}
                """);
        }

        var run = await RecordedCli.RunAsync(api, "explain httproute/www -n shop");
        return Regex.Replace(run.Output + run.Error, @"\s+", " ");
    }
}
