using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests the rules of ingress-nginx for selecting a path that apply in every class.</summary>
public sealed class NginxPathTests : AnnotationTest
{
    private const string Shop = "http://shop.example/";

    private static readonly string[] Login = ["auth-type=basic", "auth-secret=users"];

    [Fact]
    public async Task Rewrite_of_the_root_path_to_itself_leaves_the_paths_literal()
    {
        PutSite([.. Login, "rewrite-target=/"]);
        Put("a/api", "Prefix /api api");
        Put("a/health", "Exact /health api");

        await AssertOutcomesAsync($"{Shop}api-keys -> 401", $"{Shop}health/details -> 401", $"{Shop}api/x -> a/api");
    }

    [Theory]
    [InlineData("permanent-redirect=https://new.example/", "301 https://new.example/")]
    [InlineData("rewrite-target=https://new.example/", "302 https://new.example/")]
    [InlineData("force-ssl-redirect=true", "308 https://shop.example/x")]
    [InlineData("allowlist-source-range=192.0.2.1", "403")]
    [InlineData("allowlist-source-range=127.0.0.1", "404")]
    public async Task Rule_without_paths_applies_its_annotations_to_unmatched_requests(string setting, string expected)
    {
        Cluster.PutIngress("a/site", "rules: [{host: shop.example}]", Nginx(setting));
        Put("a/api", "Prefix /api api");

        await AssertOutcomesAsync($"{Shop}x -> {expected}", $"{Shop}api -> a/api");
    }
}
