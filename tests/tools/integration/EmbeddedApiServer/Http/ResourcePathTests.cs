using Clarion.EmbeddedApiServer.Http;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Http;

public sealed class ResourcePathTests
{
    [Theory]
    [InlineData("/api/v1/services", "||services|||")]
    [InlineData("/api/v1/namespaces", "||namespaces|||")]
    [InlineData("/api/v1/namespaces/t", "||namespaces|t||")]
    [InlineData("/api/v1/namespaces/t/status", "||namespaces|t|status|")]
    [InlineData("/api/v1/namespaces/t/finalize", "||namespaces|t|finalize|")]
    [InlineData("/api/v1/namespaces/t/services", "|t|services|||")]
    [InlineData("/api/v1/namespaces/t/services/s/status", "|t|services|s|status|")]
    [InlineData("/api/v1/namespaces/t/pods/p:80/proxy/a/b", "|t|pods|p:80|proxy|/a/b")]
    [InlineData("/apis/metallb.io/v1beta1/namespaces/t/ipaddresspools/p", "metallb.io|t|ipaddresspools|p||")]
    [InlineData("/apis/metallb.io/v1beta1/", "metallb.io|||||")]
    public void Parse_splits_a_path_into_its_parts(string path, string parts)
    {
        var parsed = ResourcePath.Parse(path)!;
        Assert.Equal(parts, string.Join('|', [
            parsed.Group, parsed.Namespace ?? "", parsed.Plural, parsed.Name ?? "", parsed.Subresource,
            parsed.RemainingPath,
        ]));
        Assert.False(parsed.IsWatch);
    }

    [Fact]
    public void Parse_recognizes_the_legacy_watch_prefix()
    {
        var parsed = ResourcePath.Parse("/api/v1/watch/namespaces/t/services/s")!;
        Assert.Equal((true, "t", "services", "s"), (parsed.IsWatch, parsed.Namespace, parsed.Plural, parsed.Name));
    }

    [Theory]
    [InlineData("/")]
    [InlineData("/foo")]
    [InlineData("/api/v1//services")]
    public void Parse_returns_null_for_an_invalid_path(string path) => Assert.Null(ResourcePath.Parse(path));
}
