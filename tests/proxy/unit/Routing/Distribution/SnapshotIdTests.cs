using System.Text.Json;
using Clarion.Routing.Distribution;

namespace Clarion.Tests.Unit.Routing.Distribution;

/// <summary>Tests that the IDs of routes and backends are plain strings between controllers and proxies.</summary>
public sealed class SnapshotIdTests
{
    [Theory]
    [InlineData("shop/www", "shop/web:80")]
    [InlineData("shop/www (Ingress)", "shop/web:443 (TLS of shop/www)")]
    [InlineData("cluster/shop/www (Future", "future://a/b")]
    [InlineData("", "")]
    public void Part_with_any_IDs_is_readable_and_keeps_its_JSON(string route, string backend)
    {
        var json = CreateChange($"\"{route}\"", $"\"{backend}\"");

        var change = JsonSerializer.Deserialize(json, SnapshotJson.Default.SnapshotChange)!;

        var part = Assert.Single(change.Parts);
        var rule = Assert.Single(part.Route!.Streams);
        Assert.Null(part.Unreadable);
        Assert.Equal((route, backend), (rule.Route.Text, rule.Backends[0].Name!.Text));
        Assert.Equal(json, JsonSerializer.Serialize(change, SnapshotJson.Default.SnapshotChange));
    }

    [Theory]
    [InlineData("null", false)]
    [InlineData("80", true)]
    [InlineData("{}", true)]
    public void Backend_that_is_not_a_string_affects_only_its_rule(string backend, bool isGuarded)
    {
        var change = JsonSerializer.Deserialize(
            CreateChange("\"shop/www\"", backend), SnapshotJson.Default.SnapshotChange)!;

        var rule = Assert.Single(Assert.Single(change.Parts).Route!.Streams);
        Assert.Equal("shop/www", rule.Route.Text);
        Assert.Equal(isGuarded ? [PartGuard.Policy] : null, rule.Policies);
    }

    private static string CreateChange(string route, string backend) => $$$"""
        {"to":"1","parts":[{"key":{"kind":1,"name":"shop/www (TCPRoute)"},"route":{"listeners":[],"rules":[],
        "streams":[{"route":{{{route}}},"hostnames":[],"backends":[{"name":{{{backend}}},"weight":1,"filters":[],
        "usesHttp2":false,"mirrors":[]}]}]}}],"removed":[]}
        """.ReplaceLineEndings("");
}
