namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests the replacements for settings in ingress-nginx's ConfigMap.</summary>
public sealed class ControllerSettingTests : AnnotationTest
{
    private const string Url = "http://shop.example/";

    [Theory]
    [InlineData("true", "ssl-redirect=false", "308 https://shop.example/")]
    [InlineData("true", "force-ssl-redirect=false", "a/web")]
    [InlineData("false", "ssl-redirect=true", "a/web")]
    public async Task Class_sets_the_default_for_forced_redirects(string value, string annotation, string expected)
    {
        PutSite(annotation);
        Assert.Equal("a/web", await GetOutcomeAsync(Url));

        Cluster.ConfigureClass($"force-ssl-redirect={value}");

        Assert.Equal(expected, await GetOutcomeAsync(Url));
        Assert.Equal("a/web", await GetOutcomeAsync($"{Url}.well-known/acme-challenge/token"));
    }

    [Theory]
    [InlineData(0, "Crawler", "403")]
    [InlineData(0, "Crawler/2", "a/web")]
    [InlineData(0, "Mozilla/5.0 (compatible; gptbot/1.0)", "403")]
    [InlineData(500, "GPTBot", "403")]
    [InlineData(25_000, "Firefox", "a/web")]
    public async Task Policy_blocks_matching_user_agents(int padding, string userAgent, string expected)
    {
        PutSite();
        Cluster.PutPolicy("a/bots", "site", @"blockedUserAgents: ['(?i)\Qcrawler\E', '(?i).*(?:GPTBot*).*']");

        Assert.Equal(expected, await GetOutcomeAsync(Url, Header("User-Agent", new string('g', padding) + userAgent)));
        Assert.Equal("a/web", await GetOutcomeAsync(Url));
    }
}
