using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests the annotations that turn the access log off for a site.</summary>
public sealed class AccessLogAnnotationTests : AnnotationTest
{
    private const string Site = "http://shop.example/";

    [Theory]
    [Covers("enable-access-log")]
    [InlineData("enable-access-log=true", "/own /sibling")]
    [InlineData("enable-access-log=false", "/sibling")]
    [InlineData("configuration-snippet=access_log off;", "/sibling")]
    [InlineData("server-snippet=access_log off;", "")]
    public async Task Log_omits_only_the_paths_that_nginx_omits(string annotation, string expected)
    {
        PutSite(annotation);
        Put("a/sibling", "Prefix /sibling web");

        await AssertOutcomesAsync($"{Site}own -> a/web", $"{Site}sibling -> a/web", "http://other.example/last -> 404");

        var log = await Eventually.WaitUntilAsync(
            "the last request is logged", TimeSpan.FromMinutes(1), _ => Task.FromResult(string.Concat(Logs.Lines)),
            text => $"{expected} /last".Split(' ').All(text.Contains), Cancellation);
        string[] paths = ["/own", "/sibling"];
        Assert.Equal(
            expected, string.Join(' ', paths.Where(path => log.Contains($"example{path}", StringComparison.Ordinal))));
        Assert.Empty(Cluster.GetProblems("a/site"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Annotation_applies_to_passthrough_connections(bool isLogged)
    {
        PutSite("ssl-passthrough=true", $"enable-access-log={isLogged}");

        var rule = Assert.Single(
            Cluster.Translate().Parts.FullUpdate.Parts.SelectMany(part => part.Host?.TlsListener?.Streams ?? []));

        Assert.Equal(!isLogged, rule.IsUnlogged);
    }
}
