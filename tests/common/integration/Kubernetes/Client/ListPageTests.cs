using System.Text;
using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Kubernetes.Client;

namespace Clarion.Tests.Integration.Kubernetes.Client;

public sealed class ListPageTests
{
    [Theory]
    [InlineData("{}")]
    [InlineData("""{"metadata": null, "items": null}""")]
    [InlineData("""{"items": [], "metadata": {"continue": ""}, "more": [{}]}""")]
    public void Parse_treats_missing_fields_as_empty(string json)
    {
        var page = Parse(json);
        Assert.Empty(page.Items);
        Assert.Equal("", page.ResourceVersion);
        Assert.Null(page.Continue);
    }

    [Theory]
    [InlineData("""{"metadata": {"name": "b", "uid": "7"}, "data": 5}""", "data")]
    [InlineData("""{"metadata": {"uid": "7", "labels": {"a.b/c": 1}, "name": "b"}, "data": []}""", "metadata.labels")]
    [InlineData("""{"metadata": {"name": "b", "uid": "7", "ownerReferences": [{}, []]}}""", "metadata.ownerReferences")]
    public void Parse_marks_an_invalid_item_as_unreadable_and_reads_the_other_items(string item, string field)
    {
        var page = Parse($$"""
            {"items": [{"metadata": {"name": "a"} }, {{item}}, {"metadata": {"name": "c"}, "data": {"k": "v"} }],
             "metadata": {"resourceVersion": "42", "continue": "next"} }
            """);
        Assert.Equal(["a", "b", "c"], page.Items.Select(map => map.Metadata.Name));
        Assert.Equal("v", page.Items[2].Data!["k"]);
        Assert.Equal("7", page.Items[1].Metadata.Uid);
        Assert.StartsWith(field, page.Items[1].Metadata.Unreadable, StringComparison.Ordinal);
        Assert.Null(page.Items[0].Metadata.Unreadable);
        Assert.Equal(("42", "next"), (page.ResourceVersion, page.Continue));
    }

    [Fact]
    public void Parse_keeps_the_addresses_of_a_Service_with_many_invalid_fields()
    {
        var conditions = string.Join(",", Enumerable.Repeat("""{"type": [], "status": "True"}""", 100));
        var page = ListPage<Service>.Parse(
            Encoding.UTF8.GetBytes($$"""
                {"items": [null, [], {"metadata": {"name": "a"}, "spec": {"ports": [{"port": "http"}, {"port": null}]},
                 "status": {"conditions": [{{conditions}}], "loadBalancer": {"ingress": [{"ip": "10.0.0.1"}]} } }]}
                """),
            Kinds.Service);
        var service = Assert.Single(page.Items);
        Assert.Equal("10.0.0.1", Assert.Single(service.Status.LoadBalancer.Ingress!).Ip);
        Assert.Equal("spec.ports[0].port", service.Metadata.Unreadable);
    }

    [Theory]
    [InlineData("null")]
    [InlineData("[]")]
    [InlineData("")]
    [InlineData("""{"items": [{"metadata": {"name": "a"}}""")]
    [InlineData("""{"items": [{"metadata": {"name": "a"}}], "metadata": {"resourceVersion": "4""")]
    public void Parse_throws_when_the_JSON_is_not_a_list_or_is_truncated(string json) =>
        Assert.ThrowsAny<JsonException>(() => Parse(json));

    private static ListPage<ConfigMap> Parse(string json) =>
        ListPage<ConfigMap>.Parse(Encoding.UTF8.GetBytes(json), Kinds.ConfigMap);
}
