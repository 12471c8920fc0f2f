using System.Text.Json.Nodes;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests the reports on path selection, and on the annotations of other proxies.</summary>
public sealed class MigratePathTests
{
    private const string Nginx = "nginx.ingress.kubernetes.io/";
    private const string Private = $"{Nginx}allowlist-source-range: 192.0.2.1";

    [Theory]
    [InlineData("/app/(.*)", $"{Nginx}rewrite-target: /$1", "stay encoded")]
    [InlineData("/", $"{Nginx}app-root: /app", "omits the port")]
    public async Task Difference_is_reported_only_for_an_affected_Ingress(string path, string annotation, string text)
    {
        Assert.Contains(text, await MigrateAsync(Create("a", path, annotation)), StringComparison.Ordinal);
        Assert.DoesNotContain(text, await MigrateAsync(Create("a", "/", "")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/(.*)", $"{Nginx}use-regex: 'true'", true)]
    [InlineData("/", $"{Nginx}use-regex: 'true'", false)]
    public async Task Protected_path_is_reported_only_if_another_namespace_hides_it(
        string path, string annotation, bool isReported)
    {
        var output = await MigrateAsync(Create("a", "/api", Private), Create("b", path, annotation));

        Assert.Equal(isReported, GetImpacts(output, "lacks that protection").Contains("accessControl"));
    }

    [Theory]
    [InlineData("/(.*)", Private, "nginx", true)]
    [InlineData("/api", $"{Nginx}auth-type: basic, {Nginx}auth-secret: users", "nginx", true)]
    [InlineData("/", Private, "nginx", false)]
    [InlineData("/(.*)", Private, "clarion", false)]
    public async Task Protected_path_that_takes_requests_from_an_open_path_is_listed(
        string openPath, string control, string className, bool isListed)
    {
        var output = await MigrateAsync(
            Create("a", openPath, $"{Nginx}use-regex: 'true'", className, name: "open"),
            Create("a", "/api", control, className));

        Assert.Equal(isListed ? ["stopsWorking"] : [], GetImpacts(output, "would have to pass"));
        Assert.Empty(GetImpacts(output, "lacks that protection"));
    }

    [Theory]
    [InlineData("pomerium", "ingress.pomerium.io/allow_any_authenticated_user")]
    [InlineData("kong", "konghq.com/plugins")]
    [InlineData("apisix", "k8s.apisix.apache.org/allowlist-source-range")]
    public async Task Access_control_of_another_proxy_closes_the_site(string className, string annotation)
    {
        var output = await MigrateAsync(Create("a", "/", $"{annotation}: x", className));

        Assert.Contains("stopsWorking", GetImpacts(output, annotation));
    }

    private static IEnumerable<string?> GetImpacts(string output, string text) =>
        JsonNode.Parse(output)!["objects"]!.AsArray().SelectMany(report => report!["lost"]!.AsArray())
            .Where(loss => loss!.ToJsonString().Contains(text, StringComparison.Ordinal))
            .Select(loss => (string?)loss!["impact"]);

    private static async Task<string> MigrateAsync(params string[] documents) =>
        (await CliRun.RunAsync(["migrate", "-", "-o", "json"], string.Join("\n---\n", documents))).Output;

    private static string Create(
        string ns, string path, string annotations, string className = "nginx", string name = "site") => $$"""
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata: {namespace: {{ns}}, name: {{name}}, annotations: { {{annotations}} } }
        spec:
          ingressClassName: {{className}}
          rules:
            - host: shop.example
              http:
                paths: [{path: '{{path}}', pathType: Prefix, backend: {service: {name: web, port: {number: 80} } } }]
        """;
}
