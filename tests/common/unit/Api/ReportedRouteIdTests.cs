using System.Text.Json;
using Clarion.Api.Views;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Api;

/// <summary>Checks the text with which the proxies of all versions name a route in their reports.</summary>
public sealed class ReportedRouteIdTests
{
    [Theory]
    [InlineData("HTTPRoute", "HTTPRoute/a/www")]
    [InlineData("Gateway", "Gateway/a/www")]
    [InlineData("Ingress", "Ingress/a/www (Ingress)")]
    public void Failing_route_identifies_its_object(string kind, string text)
    {
        var json = $$"""{"failingRoutes":[{"route":"{{text}}"}]}""";

        var view = JsonSerializer.Deserialize(json, ViewJson.Default.ProxyFailuresView)!;

        Assert.Equal(ReportedRouteId.ForObject(new ObjectId(kind, "a", "www")), view.FailingRoutes![0].Route);
        Assert.Contains($"\"route\":\"{text}\"", Serialize(view), StringComparison.Ordinal);
    }

    [Fact]
    public void Request_names_an_Ingress_without_the_suffix()
    {
        const string Json = """{"checkRequests":[{"request":{"route":"Ingress/a/www"}},{"request":{}}]}""";

        var view = JsonSerializer.Deserialize(Json, ViewJson.Default.ProxyFailuresView)!;

        Assert.Equal(
            [new ObjectId("Ingress", "a", "www"), null], view.CheckRequests!.Select(check => check.Request.Route));
        Assert.Contains("\"route\":\"Ingress/a/www\"", Serialize(view), StringComparison.Ordinal);
    }

    private static string Serialize(ProxyFailuresView view) =>
        JsonSerializer.Serialize(view, ViewJson.Default.ProxyFailuresView);
}
