using System.Net;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>The expected ports are those of <c>getEndpointsFromSlices</c> in ingress-nginx.</summary>
public sealed class HandWrittenEndpointTests : AnnotationTest
{
    [Theory]
    [InlineData("name: http, targetPort: 1", "{name: http, port: PORT}", "200", "200")]
    [InlineData("targetPort: 1", "{name: dns, port: 1, protocol: UDP}, {name: http, port: PORT}", "200", "503")]
    [InlineData("name: http, targetPort: PORT", "{port: 1}", "200", "503")]
    [InlineData("name: http, targetPort: PORT", "{name: web, port: 1}", "200", "503")]
    [InlineData("name: http, targetPort: PORT", "", "200", "503")]
    [InlineData("name: http, targetPort: web", "{name: web, port: PORT}", "503", "503")]
    [InlineData("name: http, targetPort: PORT", "{name: dns, port: PORT, protocol: UDP}", "503", "503")]
    [InlineData("name: http, targetPort: 10250", "{name: web, port: PORT}", "500", "500")]
    public async Task Only_the_class_nginx_accepts_another_port_name(
        string servicePort, string slicePorts, string nginx, string other)
    {
        await using var backend = await TestBackend.StartAsync(_ => Task.CompletedTask);
        var port = $"{IPEndPoint.Parse(backend.Endpoint).Port}";
        Cluster.Put(
            Cluster.Informers.Services,
            $"{{metadata: {{namespace: a, name: nas}}, spec: {{ports: [{{port: 80, {servicePort}}}]}}}}"
                .Replace("PORT", port));
        Cluster.Put(Cluster.Informers.EndpointSlices, $$"""
            metadata: {namespace: a, name: nas, labels: {kubernetes.io/service-name: nas} }
            addressType: IPv4
            endpoints: [{addresses: [127.0.0.1]}]
            ports: [{{slicePorts.Replace("PORT", port)}}]
            """);
        Cluster.ConfigureClass("serve-nginx-class=true");
        Cluster.PutIngress("a/old", $"ingressClassName: nginx, rules: [{IngressCluster.Rule("old", "Prefix / nas")}]");
        Cluster.PutIngress("a/new", $"rules: [{IngressCluster.Rule("new", "Prefix / nas")}]");

        await AssertOutcomesAsync($"http://old/ -> {nginx}", $"http://new/ -> {other}");
    }
}
