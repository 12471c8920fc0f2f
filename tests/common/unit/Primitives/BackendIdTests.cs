using System.Text.Json;
using Clarion.Api.Views;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Primitives;

public sealed class BackendIdTests
{
    [Fact]
    public void Text_has_the_format_that_other_versions_use()
    {
        var web = BackendId.ForService("shop", "web", 80);

        Assert.Equal("shop/web:80", web.Text);
        Assert.Equal("shop/web:80 (TLS of shop/www)", web.CreateVariant("TLS of shop/www").Text);
        Assert.Equal("shop/dns:53/udp", BackendId.ForService("shop", "dns", 53, isUdp: true).Text);
        Assert.Equal("dns:auth.example:80", BackendId.ForHost("auth.example", 80, usesTls: false).Text);
        Assert.Equal("dns:fd00::1:443/tls", BackendId.ForHost("fd00::1", 443, usesTls: true).Text);
    }

    [Theory]
    [InlineData("shop/web:80", "Service/shop/web", 80)]
    [InlineData("shop/dns:53/udp", "Service/shop/dns", 53)]
    [InlineData("dns/web:443 (TLS of dns/www)", "Service/dns/web", 443)]
    [InlineData("shop/web:", "Service/shop/web", null)]
    [InlineData("dns:auth.example:443/tls", "", null)]
    [InlineData("dns:2001:db8::1:80", "", null)]
    [InlineData("unknown", "", null)]
    [InlineData("", "", null)]
    public void Only_the_port_of_a_Service_has_parts(string text, string service, int? port)
    {
        var id = BackendId.Parse(text);

        Assert.Equal(service, id.Service.ToString());
        Assert.Equal(port, id.ServicePort);
    }

    [Fact]
    public void Variant_differs_from_its_backend_until_the_label_is_removed()
    {
        var web = BackendId.ForService("shop", "web", 80);
        var variant = web.CreateVariant("TLS of shop/www");

        Assert.NotEqual(web, variant);
        Assert.Equal(web, variant.WithoutVariant);
        Assert.Equal(web.GetHashCode(), variant.WithoutVariant.GetHashCode());
    }

    [Theory]
    [InlineData("shop/web:80")]
    [InlineData("shop/web:443 (TLS of shop/www)")]
    [InlineData("dns:auth.example:443/tls")]
    [InlineData("future://a/b/c (")]
    [InlineData("")]
    public void Any_text_survives_a_round_trip_as_a_JSON_key_and_value(string text)
    {
        var json = $$"""
            {"unresolvedBackends":{"{{text}}":"cause"},"tracksAllRoutes":false,"checkRequests":[{"id":"1",
            "client":"192.0.2.1","backend":"{{text}}","usesBackendTls":false,"isAuthorized":false}]}
            """.ReplaceLineEndings("");

        var view = JsonSerializer.Deserialize(json, ViewJson.Default.ProxyFailuresView)!;

        Assert.Equal("cause", view.UnresolvedBackends![BackendId.Parse(text)]);
        Assert.Equal(text, view.CheckRequests![0].Backend!.Text);
        Assert.Equal(json, JsonSerializer.Serialize(view, ViewJson.Default.ProxyFailuresView));
    }
}
