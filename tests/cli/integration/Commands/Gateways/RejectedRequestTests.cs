namespace Clarion.Tests.Integration.Commands.Gateways;

/// <summary>Runs <c>clarion gateway routes</c> for requests that a proxy rejects although a rule matches.</summary>
public sealed class RejectedRequestTests
{
    [Theory]
    [InlineData("/a/../b", "handles the request")]
    [InlineData("/../b", "rejects the request")]
    public async Task Path_above_the_root_is_rejected_for_the_class_nginx(string path, string expected)
    {
        await using var api = await RecordedApiServer.StartAsync("ingresses");
        api.Set("IngressClass/clarion/metadata/annotations", "{ingress.clarion-lb.dev/serve-nginx-class: 'true'}")
            .Add("""
                {kind: Ingress, metadata: {name: app, namespace: shop},
                 spec: {ingressClassName: nginx, rules: [{host: app.example, http:
                   {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}}
                """);

        var run = await RecordedCli.RunAsync(api, $"gateway routes app.example{path}");

        Assert.True(run.Output.Contains(expected, StringComparison.Ordinal), run.ToString());
    }
}
